// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static org.apache.rocketmq.mqtt.amqp.codec.Frames.publish;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.startOk;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.ClientLimits;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.guard.TestLoad;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class BlockingTest extends WireTestBase {

    private static final String BLOCKED = "connection.blocked messages wait to be stored";
    private static final String UNBLOCKED = "connection.unblocked";
    private static final List<String> TEXTS =
            IntStream.rangeClosed(1, 100).mapToObj(Integer::toString).toList();
    private static final byte[] MESSAGES =
            joined(TEXTS.stream().map(text -> publish(1, text)).toArray(byte[][]::new));

    private void assertAllConfirmed(List<String> received) {
        assertThat(received)
                .filteredOn(each -> each.startsWith("basic.ack"))
                .isEqualTo(TEXTS.stream().map(text -> "basic.ack " + text).toList());
        assertThat(gateway.stored()).filteredOn(TEXTS::contains).isEqualTo(TEXTS);
    }

    static Stream<Consumer<TestSettings>> limits() {
        return Stream.of(
                s -> s.maxUnansweredPublishes = 4,
                s -> s.maxUnansweredBytes = 1_000,
                s -> s.maxUnansweredBytesOfNode = 1_000);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("limits")
    void aSlowStoreBlocksAndLosesNothing(Consumer<TestSettings> limit) {
        restartWith(limit);
        gateway.fakes.appends.shut();
        WireClient client = gateway.connect().send(MESSAGES).expect();

        gateway.passSeconds(5);
        client.expect(BLOCKED);
        assertThat(gateway.fakes.appends.size()).isBetween(1, 5);
        assertThat(gateway.fakes.meters.gauge("mqtt_amqp_connections_blocked")).isOne();

        gateway.fakes.appends.open();
        assertAllConfirmed(client.received());
        gateway.passSeconds(1);
        client.expect(UNBLOCKED);
    }

    @Test
    void overloadBlocksOnlyPublishersAndLosesNothing() {
        WireClient consumer = gateway.connect().consume(1);
        WireClient publisher = gateway.connect();
        TestLoad.SLOWING.applyTo(gateway.node.overload());

        publisher.send(MESSAGES);
        gateway.store("a");
        gateway.passSeconds(2);
        assertThat(gateway.stored()).hasSizeLessThan(TEXTS.size());
        consumer.expect("basic.deliver", "a");
        TestLoad.NORMAL.applyTo(gateway.node.overload());
        gateway.passSeconds(1);

        List<String> received = publisher.received();
        assertAllConfirmed(received);
        assertThat(received)
                .filteredOn(each -> each.startsWith("connection"))
                .containsExactly("connection.blocked the gateway is overloaded", UNBLOCKED);
    }

    @Test
    void thePublishRateIsLimited() {
        restartWith(s -> s.clientLimits = new ClientLimits(4_096, 256, 256, 20, 0));
        WireClient client = gateway.connect().send(MESSAGES);

        gateway.passSeconds(1);
        assertThat(gateway.stored()).hasSize(40);
        gateway.passSeconds(3);

        assertAllConfirmed(client.received());
    }

    @Test
    void aClientWithoutTheCapabilityIsNotTold() {
        gateway.fakes.appends.shut();
        WireClient client =
                gateway.greeted().logIn(startOk(Map.of()), WireClient.TUNE_OK).send(MESSAGES);

        gateway.passSeconds(5);

        client.expect();
        assertThat(gateway.fakes.meters.gauge("mqtt_amqp_connections_blocked")).isOne();
    }

    @Test
    void storesWhatItHasReadFromABlockedClientThatLeaves() {
        gateway.fakes.appends.shut();
        gateway.connect().send(MESSAGES).drop();

        gateway.fakes.appends.open();
        gateway.run();

        assertThat(gateway.stored()).isEqualTo(TEXTS);
    }

    @Test
    void aBlockedConnectionGetsMessagesAndIsNotBlamedForUnreadAcknowledgements() {
        WireClient client = gateway.connect().consume(1);
        gateway.fakes.appends.shut();
        client.send(MESSAGES);
        gateway.store("a");
        gateway.store("b");
        client.expect("basic.deliver", "a").send(1, new Basic.Ack(1, false));

        gateway.passSeconds(WireGateway.CONSUMER_TIMEOUT_SECONDS + 1);
        client.expect(BLOCKED);
        gateway.fakes.appends.open();
        gateway.passSeconds(1);

        List<String> received = client.received();
        assertAllConfirmed(received);
        assertThat(received).endsWith("basic.deliver", "b", UNBLOCKED);
        gateway.passSeconds(WireGateway.CONSUMER_TIMEOUT_SECONDS);
        client.expect("channel.close 406");
    }

    @Test
    void aConsumerCanPublishWhileItsDeliveriesFillTheSocket() {
        WireClient client = gateway.connect().consume(0);
        client.setReading(false);
        for (int i = 0; i < 5; i++) {
            gateway.store("x".repeat(100_000));
        }
        assertThat(client.socket.isWritable()).isFalse();

        client.send(MESSAGES);
        assertThat(gateway.stored()).containsSequence(TEXTS);
        client.setReading(true);

        assertThat(client.received()).filteredOn("basic.deliver"::equals).hasSize(5);
    }

    @Test
    void stopsReadingFromAClientThatReadsNoAnswers() {
        restartWith(s -> {
            s.maxPacketSize = 100;
            s.writeBufferLow = 100;
            s.writeBufferHigh = 200;
        });
        WireClient client = gateway.connect();
        client.setReading(false);

        client.send(MESSAGES);
        assertThat(gateway.stored()).hasSizeLessThan(TEXTS.size() / 2);
        client.setReading(true);

        assertAllConfirmed(client.received());
    }

    @Test
    void withoutConfirmsMessagesWaitInOrderUntilTheStoreWorksAgain() {
        gateway.fakes.appends.shut();
        WireClient client =
                gateway.connect().send(2, new AMQImpl.Channel.Open("")).expect("channel.open-ok");
        TEXTS.subList(0, 10).forEach(text -> client.send(publish(2, text)));
        gateway.fakes.appends.fail(3);
        gateway.fakes.appends.breakDown();
        client.send(TEXTS.stream().skip(10).map(text -> publish(2, text)).toArray(byte[][]::new));
        gateway.passSeconds(60);
        client.expect(BLOCKED);

        gateway.fakes.appends.repair();
        gateway.fakes.appends.open();
        gateway.passSeconds(2);

        assertThat(gateway.stored()).isEqualTo(TEXTS);
        client.expect(UNBLOCKED);
    }
}
