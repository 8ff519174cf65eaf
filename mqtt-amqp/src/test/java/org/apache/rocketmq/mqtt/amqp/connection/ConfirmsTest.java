// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static org.apache.rocketmq.mqtt.amqp.codec.Frames.body;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.header;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.method;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publish;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publishMethod;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.AMQImpl.Channel;
import java.util.List;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.PortControl;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfirmsTest extends WireTestBase {

    private final PortControl appends = gateway.fakes.appends;
    private final WireClient client = gateway.connect();

    @BeforeEach
    void holdTheStore() {
        appends.shut();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void eachMessageGetsTheAnswerOfTheStore(int deliveryMode) {
        BasicProperties properties =
                new BasicProperties.Builder().deliveryMode(deliveryMode).build();
        for (String text : List.of("a", "b", "c")) {
            client.send(publishMethod(1), header(1, 1, properties), body(1, text));
        }
        gateway.passSeconds(5);
        client.expect();

        appends.carryOut(0);
        client.expect("basic.ack 1");
        appends.fail(0);
        client.expect("basic.nack 2");
        appends.carryOut(0);
        client.expect("basic.ack 3");
        assertThat(gateway.stored()).containsExactly("a", "c");
        assertThat(gateway.fakes.meters.discarded("store_failed")).isOne();
    }

    @Test
    void aConfirmDoesNotCoverAnEarlierMessageThatWaits() {
        client.send(publish(1, "a"), publish(1, "b"));

        appends.carryOut(1);
        appends.refuse(0);

        assertThat(client.received()).containsExactlyInAnyOrder("basic.nack 1", "basic.ack 2");
    }

    @Test
    void withoutConfirmsARefusalClosesTheConnection() {
        client.send(method(2, new Channel.Open("")), publish(2, "a")).expect("channel.open-ok");

        appends.refuse(0);

        client.expect("connection.close 541");
    }

    @Test
    void closeOkWaitsForTheStore() {
        client.send(publish(1, "a"), method(0, WireClient.CLOSE)).expect();

        appends.open();

        assertThat(client.expect("connection.close-ok").isOpen()).isFalse();
        assertThat(gateway.stored()).containsExactly("a");
    }

    @Test
    void aClosingClientLearnsOfAFailure() {
        client.send(method(2, new Channel.Open("")), publish(2, "a"), method(0, WireClient.CLOSE))
                .expect("channel.open-ok");

        appends.fail(0);

        assertThat(client.received()).startsWith("connection.close 541");
    }

    @Test
    void aStoppingGatewayWaitsForTheConfirms() {
        client.send(publish(1, "a"));
        client.socket.pipeline().fireUserEventTriggered(EndRequest.STOP);
        client.expect();

        appends.open();
        gateway.passSeconds(1);

        client.expect("basic.ack 1", "connection.close 320");
        assertThat(gateway.stored()).containsExactly("a");
    }
}
