// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRec;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A connected client that reads but does not acknowledge. */
final class AckTimeoutsTest {

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway =
            new TestGateway(fakes, TestSettings.defaults().with(s -> {
                s.maxInflight = 2;
                s.retryAfter = INTERVAL;
                s.maxAttempts = 3;
            }));

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private TestClient subscriber(int qos) {
        TestClient client = gateway.connect("c");
        client.subscribe("a", qos);
        return client;
    }

    /** The client sends its pings meanwhile. */
    private void intervals(TestClient client, int count) {
        for (int i = 0; i < count; i++) {
            client.send(pingReq());
            gateway.pass(INTERVAL);
        }
    }

    private static List<String> packets(TestClient client) {
        return client.received().stream()
                .filter(packet -> !packet.equals("PINGRESP"))
                .toList();
    }

    /** The client acknowledges a later message, and has thereby skipped the others. */
    private void skip(TestClient client, int laterId) {
        gateway.store("a", "later", 1);
        client.send(pubAck(laterId));
        client.ignore();
    }

    /** The client ignores a full window, and acknowledges the next message. */
    private void skipTwo(TestClient client) {
        gateway.store("a", "m1", 1);
        gateway.store("a", "m2", 1);
        intervals(client, 3);
        skip(client, 3);
        intervals(client, 2);
        assertThat(gateway.count("mqtt_set_aside")).isEqualTo(2);
    }

    @Test
    void movesUnacknowledgedMessagesToTheRetryQueue() {
        TestClient client = subscriber(1);
        for (int i = 1; i <= 3; i++) {
            gateway.store("a", "m" + i, 1);
        }
        assertThat(packets(client)).containsExactly("PUBLISH q1 id=1 a m1", "PUBLISH q1 id=2 a m2");
        client.send(pubAck(2));
        assertThat(packets(client)).containsExactly("PUBLISH q1 id=3 a m3");
        client.send(pubAck(3));
        intervals(client, 2);
        assertThat(gateway.count("mqtt_set_aside")).isEqualTo(1);
        intervals(client, 1);
        assertThat(packets(client)).containsExactly("PUBLISH q1 id=4 a m1");
    }

    @Test
    void aSlowClientThatMakesProgressGetsEachMessageOnceAndInOrder() {
        try (TestGateway wide = new TestGateway(TestSettings.defaults().with(s -> s.retryAfter = INTERVAL))) {
            TestClient client = wide.connect("c");
            client.subscribe("a", 1);
            List<String> messages =
                    IntStream.range(0, 100).mapToObj(i -> "m" + i).toList();
            messages.forEach(payload -> wide.store("a", payload, 1));
            for (int id = 1; id <= 100; id++) {
                wide.pass(INTERVAL.minusSeconds(1));
                client.send(pubAck(id));
            }
            assertThat(client.payloads()).isEqualTo(messages);
            assertThat(wide.count("mqtt_set_aside")).isZero();
        }
    }

    @Test
    void aClientThatContinuesAfterAPauseGetsNoCopies() {
        TestClient client = subscriber(1);
        skipTwo(client);
        for (int id = 1; id <= 2; id++) {
            gateway.pass(INTERVAL.minusSeconds(2));
            client.send(pubAck(id));
        }
        intervals(client, 3);
        assertThat(client.payloads()).isEmpty();
    }

    @Test
    void aMessageThatTheClientSkipsForEverComesAgainAfterTenIntervals() {
        TestClient client = subscriber(1);
        gateway.store("a", "skipped", 1);
        for (int id = 2; id <= 12; id++) {
            assertThat(gateway.count("mqtt_set_aside")).isZero();
            gateway.store("a", "m", 1);
            client.send(pubAck(id));
            intervals(client, 1);
        }
        client.ignore();
        intervals(client, 1);
        assertThat(client.payloads()).containsExactly("skipped");
    }

    @Test
    void nothingTimesOutWhileTheGatewayDoesNotReadFromTheClient() {
        TestClient client = subscriber(1);
        gateway.store("a", "m1", 1);
        fakes.appends.shut();
        IntStream.range(0, 64).forEach(i -> client.send(publish("b", "m")));
        client.send(pubAck(1));
        intervals(client, 3);
        fakes.appends.open();
        intervals(client, 3);
        assertThat(client.payloads()).containsExactly("m1");
        assertThat(gateway.count("mqtt_set_aside")).isZero();
    }

    @Test
    void doesNotReuseUnacknowledgedPacketIds_MQTT_2_3_1_4() {
        TestClient client = subscriber(1);
        skipTwo(client);
        assertThat(gateway.gauge("mqtt_inflight")).isZero();
        gateway.store("a", "next", 1);
        assertThat(packets(client)).containsExactly("PUBLISH q1 id=4 a next");
    }

    @Test
    void doesNotDeliverTheCopyOfAMessageAcknowledgedLate() {
        TestClient client = subscriber(1);
        gateway.store("a", "m1", 1);
        skip(client, 2);
        intervals(client, 2);
        assertThat(gateway.count("mqtt_set_aside")).isEqualTo(1);
        client.send(pubAck(1));
        assertThat(gateway.count("mqtt_acks_late")).isEqualTo(1);
        intervals(client, 3);
        assertThat(packets(client)).isEmpty();
    }

    @Test
    void anExpiredCopyLeavesNothingBehindForTheNextEqualMessage() {
        TestClient client = subscriber(1);
        fakes.setAside = message -> message.with(PublishProperties.NONE.expiringAt(1));
        gateway.store("a", "on", 1);
        skip(client, 2);
        intervals(client, 2);
        assertThat(gateway.count("mqtt_discard", "reason", "message_expired")).isOne();
        client.send(pubAck(1));
        fakes.setAside = message -> message;
        gateway.store("a", "on", 1);
        skip(client, 4);
        intervals(client, 3);
        assertThat(packets(client)).containsExactly("PUBLISH q1 id=5 a on");
    }

    @Test
    void movesAMessageToTheDeadLetterQueueAfterTheLastAttempt() {
        TestClient client = subscriber(1);
        gateway.store("a", "m1", 1);
        intervals(client, 20);
        assertThat(packets(client))
                .containsExactly("PUBLISH q1 id=1 a m1", "PUBLISH q1 id=1 dup a m1", "PUBLISH q1 id=1 dup a m1");
        assertThat(fakes.store.buried()).hasSize(1);
        assertThat(gateway.count("mqtt_discard", "reason", "dead_letter")).isEqualTo(1);
    }

    @Test
    void aLinkThatReturnsForOnePacketMakesNoDeadLetter() {
        try (TestGateway once = new TestGateway(TestSettings.defaults().with(s -> {
            s.retryAfter = INTERVAL;
            s.maxAttempts = 1;
        }))) {
            TestClient client = once.connect("c");
            client.subscribe("a", 1);
            once.store("a", "m1", 1);
            IntStream.range(0, 4).forEach(i -> once.pass(INTERVAL));

            client.send(pingReq());
            IntStream.range(0, 4).forEach(i -> once.pass(INTERVAL));
            assertThat(once.fakes.store.buried()).isEmpty();

            client.send(pingReq());
            once.pass(INTERVAL);
            assertThat(once.fakes.store.buried()).hasSize(1);
        }
    }

    @Test
    void aLinkThatDiesJustAfterASkipMakesNoDeadLetter() {
        try (TestGateway once = new TestGateway(TestSettings.defaults().with(s -> {
            s.retryAfter = INTERVAL;
            s.maxAttempts = 1;
        }))) {
            TestClient client = once.connect("c");
            client.subscribe("a", 1);
            once.store("a", "skipped", 1);
            once.store("a", "later", 1);
            client.send(pubAck(2));
            once.pass(INTERVAL);

            client.send(pingReq());
            IntStream.range(0, 4).forEach(i -> once.pass(INTERVAL));
            assertThat(once.fakes.store.buried()).isEmpty();

            client.send(pingReq());
            once.pass(INTERVAL);
            assertThat(once.fakes.store.buried()).hasSize(1);
        }
    }

    @Test
    void overdueQos2MessagesDoNotBlockTheWindow_MQTT_4_3_3_1() {
        TestClient client = subscriber(2);
        for (int i = 1; i <= 3; i++) {
            gateway.store("a", "m" + i, 2);
        }
        assertThat(packets(client)).hasSize(2);
        intervals(client, 3);
        assertThat(packets(client)).containsExactly("PUBLISH q2 id=3 a m3");
        client.send(pubRec(1), pubComp(1));
        assertThat(packets(client)).containsExactly("PUBREL 1");
        intervals(client, 10);
        assertThat(packets(client)).isEmpty();
        assertThat(gateway.count("mqtt_set_aside")).isZero();
    }

    @Test
    void keepsMessagesInFlightWhileTheRetryStoreIsUnavailable() {
        TestClient client = subscriber(1);
        gateway.store("a", "m1", 1);
        skip(client, 2);
        fakes.reads.shut();
        intervals(client, 2);
        fakes.reads.fail(0);
        gateway.run();
        fakes.reads.open();
        intervals(client, 1);
        assertThat(gateway.count("mqtt_set_aside")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"1, m2", "2, m1"})
    void theNextConnectionGetsNoCopyOfAMessageAcknowledgedLate(int packetId, String unacknowledged) {
        TestClient client = gateway.open();
        client.send(connect("MQTT", 4, 0, 0, text("c")));
        client.received();
        client.subscribe("a", 1);
        skipTwo(client);
        fakes.store.queue(fakes.store.retryQueueOf(new ClientId("c"))).forgetRead();
        client.send(pubAck(packetId));
        client.drop();
        TestClient again = gateway.open();
        again.send(connect("MQTT", 4, 0, 0, text("c")));
        assertThat(again.received()).containsExactly("CONNACK 0 present", "PUBLISH q1 id=1 a " + unacknowledged);
    }

    @Test
    void deliversFromTheRetryQueueAtOnceAfterAReconnect() {
        TestClient client = gateway.open();
        client.send(connect("MQTT", 4, 0, 0, text("c")));
        client.received();
        client.subscribe("a", 1);
        gateway.store("a", "m1", 1);
        skip(client, 2);
        intervals(client, 2);
        assertThat(gateway.count("mqtt_set_aside")).isEqualTo(1);
        client.drop();
        TestClient again = gateway.open();
        again.send(connect("MQTT", 4, 0, 0, text("c")));
        assertThat(again.received()).containsExactly("CONNACK 0 present", "PUBLISH q1 id=1 a m1");
    }

    /** Returns the next connection of a client that has left while a skipped message was on its way to the retry queue. */
    private TestClient reconnectDuringMove(boolean acknowledges) {
        TestClient client = gateway.connect(connect("MQTT", 4, 0, 0, text("c")));
        client.subscribe("a", 1);
        gateway.store("a", "m", 1);
        skip(client, 2);
        fakes.retryCopies.shut();
        intervals(client, 2);
        if (acknowledges) {
            client.send(pubAck(1));
        }
        client.drop();
        TestClient next = gateway.open();
        next.send(connect("MQTT", 4, 0, 0, text("c")));
        return next;
    }

    @ParameterizedTest
    @CsvSource({"true,0", "false,1"})
    void theNextConnectionSkipsACopyThatWasOnItsWay(boolean acknowledges, int resent) {
        TestClient next = reconnectDuringMove(acknowledges);
        next.send(pubAck(1));

        fakes.retryCopies.open();
        intervals(next, 3);

        assertThat(next.payloads()).hasSize(resent);
        assertThat(gateway.count("mqtt_set_aside_not_wanted")).isOne();
    }

    @Test
    void aCopyThatWasNeverStoredHidesNoLaterOne() {
        TestClient next = reconnectDuringMove(false);
        fakes.retryCopies.fail(0);
        fakes.retryCopies.open();

        skip(next, 2);
        intervals(next, 4);

        assertThat(next.payloads()).containsExactly("m");
    }

    @Test
    void aLateAcknowledgementAfterTheCopyHidesNoLaterCopy() {
        TestClient client = subscriber(1);
        gateway.store("a", "on", 1);
        skip(client, 2);
        intervals(client, 3);
        assertThat(packets(client)).containsExactly("PUBLISH q1 id=3 a on");
        client.send(pubAck(3));
        gateway.store("a", "on", 1);
        skip(client, 5);
        fakes.retryCopies.shut();
        intervals(client, 2);

        client.send(pubAck(1));
        fakes.retryCopies.open();
        intervals(client, 3);

        assertThat(packets(client)).startsWith("PUBLISH q1 id=6 a on");
    }

    @Test
    void skipsTheCopyOfAMessageThatWasAcknowledgedWhileTheCopyWasStored() {
        TestClient client = subscriber(1);
        gateway.store("a", "m", 1);
        skip(client, 2);
        fakes.retryCopies.shut();
        intervals(client, 2);

        client.send(pubAck(1));
        fakes.retryCopies.open();
        intervals(client, 3);

        assertThat(packets(client)).isEmpty();
        assertThat(gateway.count("mqtt_set_aside_not_wanted")).isOne();
    }

    @Test
    void aCopyWaitsWhileTheClientAcknowledgesOtherMovedMessages() {
        TestClient client = subscriber(1);
        skipTwo(client);
        // Both messages were repeated once, so their copies are due after two intervals.
        intervals(client, 1);
        gateway.pass(INTERVAL.minusSeconds(2));

        client.send(pubAck(2));
        gateway.pass(INTERVAL.minusSeconds(2));
        assertThat(client.payloads()).isEmpty();

        intervals(client, 1);
        assertThat(client.payloads()).containsExactly("m1");
    }
}
