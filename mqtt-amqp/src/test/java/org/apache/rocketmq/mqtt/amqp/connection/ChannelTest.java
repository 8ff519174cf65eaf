// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static org.apache.rocketmq.mqtt.amqp.codec.Frames.header;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.method;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publishMethod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.AMQImpl.Channel;
import com.rabbitmq.client.impl.AMQImpl.Queue;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.amqp.codec.Frames;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.junit.jupiter.api.Test;

/** How a channel closes, publishes and delivers, frame by frame. */
final class ChannelTest extends WireTestBase {
    @Test
    void reportsAnErrorBeforeItAnswersTheCloseOfTheClient() {
        WireClient client = gateway.connect();
        byte[] close = method(1, new Channel.Close(200, "", 0, 0));

        client.send(method(1, new Basic.Publish(0, "missing", "a", false, false)), header(1, 0), close, close);

        client.expect("channel.close 404", "channel.close-ok");
        client.send(1, new Channel.CloseOk()).send(1, new Channel.Open("")).expect("channel.open-ok");
    }

    @Test
    void storesAConfirmedMessageOfDeliveryMode1WithAKey() {
        WireClient client = gateway.connect();
        gateway.fakes.stalls.tick(); // after a pause of the process, the store searches for each key
        gateway.fakes.stallClock.addAndGet(TimeUnit.SECONDS.toNanos(3));

        client.send(
                publishMethod(1),
                header(1, 0, new BasicProperties.Builder().deliveryMode(1).build()));

        client.expect("basic.ack 1");
        assertThat(gateway.fakes.lookedFor).hasValue(1);
    }

    @Test
    void dropsAMessageThatExpiresWhileTheChannelIsFull() {
        WireClient client = gateway.connect().consume(0);
        gateway.store("a");
        client.send(1, new Basic.Qos(0, 1, true)).expect("basic.deliver", "a", "basic.qos-ok");
        client.send(
                method(1, new Basic.Publish(0, "", "q", false, false)),
                header(1, 0, new BasicProperties.Builder().expiration("300").build()));
        gateway.store("b");
        long expiresAt = gateway.fakes.store.appended().get(1).properties().expiresAtMillis();
        await().until(() -> System.currentTimeMillis() > expiresAt);

        client.send(1, new Basic.Ack(1, false));

        client.expect("basic.ack 1", "basic.deliver", "b");
    }

    @Test
    void refusesAConsumerThatWantsNoMessagesOfItsOwnConnection() {
        WireClient client = gateway.connect().consume(0);

        client.send(1, new Basic.Consume(0, "q", "other", true, false, false, false, Map.of()));

        client.expect("connection.close 540");
    }

    @Test
    void removesTheUserIdOfAnAnonymousClient() {
        gateway.fakes.authenticator = credentials -> CompletableFuture.completedStage(new Authenticator.Accepted(""));
        WireClient client = gateway.connect().consume(0);

        client.send(
                method(1, new Basic.Publish(0, "", "q", false, false)),
                header(1, 0, new BasicProperties.Builder().userId("root").build()));

        assertThat(client.received()).contains("basic.deliver");
        assertThat(client.properties.get(0).getUserId()).isNull();
    }

    @Test
    void aWaitingRemovalDoesNotRunAfterTheGatewayHasClosedTheConnection() {
        WireClient client = gateway.connect().consume(0);
        gateway.fakes.appends.shut();
        client.send(Frames.publish(1, "a")).send(1, new Queue.Delete(0, "q", false, false, false));
        client.socket.pipeline().fireUserEventTriggered(EndRequest.STOP);
        gateway.passSeconds(3);
        client.expect("connection.close 320");

        gateway.fakes.appends.open();
        gateway.passSeconds(1);

        Queue.Declare passive = new Queue.Declare(0, "q", true, true, false, false, false, Map.of());
        gateway.connect().send(1, passive).expect("queue.declare-ok");
        assertThat(gateway.stored()).containsExactly("a");
    }

    @Test
    void aStoppingGatewayStoresTheResultOfAnAcknowledgedMessage() {
        WireClient worker = gateway.connect().consume(0);
        gateway.store("job");
        worker.socket.pipeline().fireUserEventTriggered(EndRequest.STOP);

        worker.send(Frames.publish(1, "result")).send(1, new Basic.Ack(1, false));
        gateway.passSeconds(1);

        worker.expect("basic.deliver", "job", "basic.ack 1", "connection.close 320");
        assertThat(gateway.stored()).containsExactly("job", "result");
    }
}
