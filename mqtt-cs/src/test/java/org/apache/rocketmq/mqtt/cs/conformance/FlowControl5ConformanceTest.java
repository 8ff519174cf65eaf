// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRec;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.maximumPacketSize;
import static org.apache.rocketmq.mqtt.cs.Bytes5.properties;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.receiveMaximum;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.apache.rocketmq.mqtt.cs.PacketText5.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0, section 4.9: Receive Maximum in both directions. */
@AlsoWithMoves
final class FlowControl5ConformanceTest {

    private static final int MOST_FROM_CLIENT = 4;

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway =
            new TestGateway(fakes, TestSettings.defaults().with(s -> {
                s.maxUnansweredPublishes = MOST_FROM_CLIENT;
                s.receiveMaximum = MOST_FROM_CLIENT;
            }));

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    /** Acknowledges each message as soon as it comes, until none is left. Asserts that only one is in flight. */
    private static List<String> readOneByOne(TestClient client, List<String> first) {
        List<String> messages = new ArrayList<>();
        List<String> packets = first;
        while (!packets.isEmpty()) {
            assertThat(packets).hasSize(1);
            String packet = packets.get(0);
            int id = Integer.parseInt(packet.replaceAll(".*id=(\\d+) .*", "$1"));
            if (packet.startsWith("PUBLISH q2")) {
                client.send(pubRec(id));
                assertThat(received(client)).containsExactly("PUBREL " + id + " 0x00");
                client.send(pubComp(id));
            } else {
                client.send(pubAck(id));
            }
            messages.add(packet.substring(packet.lastIndexOf(' ') + 1));
            packets = received(client);
        }
        return messages;
    }

    private List<String> storeMany(int count) {
        List<String> payloads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            gateway.store("a", "m" + i, 1 + i % 2);
            payloads.add("m" + i);
        }
        return payloads;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sendsOneMessageAtATime_MQTT5_3_3_4_9_MQTT5_4_9_0_1_MQTT5_4_9_0_2(boolean isStored) {
        TestClient client = isStored
                ? StoredSession5.begin(gateway, receiveMaximum(1))
                : connected(gateway, connect("c", receiveMaximum(1)));
        subscribe(client, "a", 2);
        List<String> sent = storeMany(100);
        assertThat(readOneByOne(client, received(client))).isEqualTo(sent);
    }

    @Test
    void sendsOneMessageAtATimeAfterAResume_MQTT5_3_3_4_9_MQTT5_4_6_0_1() {
        TestClient client = StoredSession5.begin(gateway);
        subscribe(client, "a", 2);
        List<String> sent = storeMany(100);
        assertThat(received(client)).as("limited by maxInflight").hasSize(32);
        client.drop();
        client = StoredSession5.resume(gateway, receiveMaximum(1));
        assertThat(readOneByOne(client, StoredSession5.afterConnAck(client))).isEqualTo(sent);
    }

    @Test
    void acceptsAcknowledgementsOfTheLastConnectionAfterAResume_MQTT5_3_3_4_9() {
        TestClient client = StoredSession5.begin(gateway);
        subscribe(client, "a", 2);
        for (int qos : new int[] {1, 1, 1, 2, 1}) {
            gateway.store("a", "m", qos);
        }
        client.drop();
        client = StoredSession5.resume(gateway, receiveMaximum(1));
        client.send(pubAck(3), pubRec(4));
        assertThat(StoredSession5.afterConnAck(client)).containsExactly("PUBLISH q1 id=1 dup a m", "PUBREL 4 0x00");
        client.send(pubAck(1), pubComp(4));
        assertThat(received(client)).containsExactly("PUBLISH q1 id=2 dup a m");
        client.send(pubAck(2));
        assertThat(received(client)).containsExactly("PUBLISH q1 id=5 dup a m");
    }

    @Test
    void aMessageOfAFailedBrokerPrecedesItsNewOnes() {
        fakes.brokersHaveFailed = true;
        TestClient client = StoredSession5.begin(gateway);
        subscribe(client, "a", 1);
        gateway.store("a", "1", 1);
        gateway.store("a", "2", 1);
        client.drop();
        fakes.reads.breakDown();
        client = StoredSession5.resume(gateway, receiveMaximum(1));
        gateway.store("a", "3", 1);
        gateway.store("a", "4", 1);
        assertThat(StoredSession5.afterConnAck(client)).isEmpty();
        fakes.reads.repair();
        gateway.pass(Duration.ofSeconds(10));
        assertThat(received(client)).containsExactly("PUBLISH q1 id=1 dup a 1");
        client.send(pubAck(1));
        assertThat(received(client)).containsExactly("PUBLISH q1 id=2 dup a 2");
        client.send(pubAck(2));
        assertThat(received(client)).containsExactly("PUBLISH q1 id=3 a 3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFullWindowDelaysNothingElse_MQTT5_3_3_4_10_MQTT5_4_9_0_3(boolean isResumed) {
        TestClient client = StoredSession5.begin(gateway);
        subscribe(client, "a", 1);
        subscribe(client, "b", 0);
        if (!isResumed) {
            client.drop();
            client = StoredSession5.resume(gateway, receiveMaximum(2));
            assertThat(StoredSession5.afterConnAck(client)).isEmpty();
        }
        for (int i = 0; i < 5; i++) {
            gateway.store("a", "m" + i, 1);
        }
        if (isResumed) {
            client.drop();
            client = StoredSession5.resume(gateway, receiveMaximum(2));
            assertThat(StoredSession5.afterConnAck(client)).hasSize(2);
        } else {
            assertThat(received(client)).hasSize(2);
        }
        gateway.store("b", "QoS 0", 1);
        client.send(pingReq(), Bytes5.subscribe(2, "c", 1), publish("d", "m", 2, 7), pubRel(7));
        assertThat(received(client))
                .containsExactlyInAnyOrder(
                        "PUBLISH q0 b QoS 0", "PINGRESP", "SUBACK 2 [0x01]", "PUBREC 7 0x00", "PUBCOMP 7 0x00");
        client.send(pubAck(1));
        assertThat(received(client)).singleElement().asString().endsWith("a m2");
    }

    @ParameterizedTest
    @CsvSource({"1,135", "2,135", "1,151"})
    void aRefusedMessageCountsAsAcknowledged_MQTT5_4_4_0_2(int qos, int reasonCode) {
        TestClient client = StoredSession5.begin(gateway, receiveMaximum(1));
        subscribe(client, "a", 2);
        gateway.store("a", "refused", qos);
        gateway.store("a", "next", qos);
        assertThat(received(client)).hasSize(1);
        client.send(qos == 1 ? Bytes5.pubAck(1, reasonCode) : Bytes5.pubRec(1, reasonCode));
        assertThat(received(client)).containsExactly("PUBLISH q" + qos + " id=2 a next");
        client.drop();
        client = StoredSession5.resume(gateway);
        assertThat(StoredSession5.afterConnAck(client)).containsExactly("PUBLISH q" + qos + " id=2 dup a next");
    }

    @Test
    void waitsForPubCompOfMessagesOfQos2_MQTT5_3_3_4_9() {
        TestClient client = connected(gateway, connect("c", receiveMaximum(1)));
        subscribe(client, "a", 2);
        gateway.store("a", "1", 2);
        gateway.store("a", "2", 2);
        client.send(pubRec(1));
        assertThat(received(client)).containsExactly("PUBLISH q2 id=1 a 1", "PUBREL 1 0x00");
        client.send(pubComp(1));
        assertThat(received(client)).containsExactly("PUBLISH q2 id=2 a 2");
    }

    @Test
    void retainedMessagesAreLimitedToo_MQTT5_3_3_4_9() {
        TestClient publisher = connected(gateway, connect("publisher"));
        for (int i = 0; i < 50; i++) {
            publisher.send(frame(0x33, text("a/" + i), number(1), properties(), utf8("m" + i)));
        }
        TestClient client = connected(gateway, connect("c", receiveMaximum(1)));
        client.send(Bytes5.subscribe(1, "a/#", 1));
        List<String> packets = received(client);
        assertThat(readOneByOne(client, packets.subList(1, packets.size()))).hasSize(50);
    }

    @Test
    void neverSendsAgainOnTheSameConnection_MQTT5_4_4_0_1() {
        TestClient client = connected(gateway, connect("c"));
        subscribe(client, "a", 2);
        gateway.store("a", "1", 1);
        gateway.store("a", "2", 2);
        assertThat(received(client)).hasSize(2);
        for (int i = 0; i < 10; i++) {
            gateway.pass(Duration.ofMinutes(10));
        }
        assertThat(received(client)).isEmpty();
        client.send(pubAck(1), pubRec(2), pubComp(2));
        assertThat(gateway.gauge("mqtt_inflight")).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void readsOtherPacketsWhileAllMessagesOfTheClientAreUnanswered_MQTT5_4_9_0_3(int qos) {
        TestClient client = connected(gateway, connect("c"));
        client.send(publish("a", "m", 2, 100));
        assertThat(received(client)).containsExactly("PUBREC 100 0x00");
        fakes.appends.shut();
        for (int id = 1; id < MOST_FROM_CLIENT; id++) {
            client.send(publish("a", "m", qos, id));
        }
        client.send(pingReq(), publish("a", "QoS 0"), pubRel(100), publish("a", "m", qos, 101), pingReq());
        assertThat(received(client)).containsExactly("PINGRESP", "PUBCOMP 100 0x00", "PINGRESP");
        fakes.appends.open();
        gateway.run();
        assertThat(received(client)).hasSize(MOST_FROM_CLIENT);
    }

    @Test
    void closesOnMoreMessagesThanTheReceiveMaximum_MQTT5_3_3_4_7() {
        TestClient client = connected(gateway, connect("c"));
        fakes.appends.shut();
        for (int id = 1; id <= MOST_FROM_CLIENT; id++) {
            client.send(publish("a", "m", 2, id));
        }
        assertThat(received(client)).isEmpty();
        client.send(publish("a", "one too many", 2, 99));
        assertThat(received(client)).singleElement().asString().startsWith("DISCONNECT 0x93");
        assertThat(client.isOpen()).isFalse();
        fakes.appends.open();
        gateway.run();
    }

    /** Some client libraries ignore the Receive Maximum. */
    @Test
    void slowsAClientThatSendsTooManyMessagesOfQos1() {
        TestClient client = connected(gateway, connect("c"));
        fakes.appends.shut();
        byte[][] messages = new byte[20 * MOST_FROM_CLIENT][];
        Arrays.setAll(messages, i -> publish("a", "m" + i, 1, i + 1));
        client.send(messages);
        assertThat(client.isRead()).isFalse();
        fakes.appends.open();
        gateway.run();
        assertThat(received(client)).hasSize(messages.length).endsWith("PUBACK " + messages.length + " 0x00");
        assertThat(client.isRead()).isTrue();
        assertThat(fakes.store.appended()).hasSize(messages.length);
    }

    /** MQTT.js ignores the Receive Maximum. Its PUBREL packets are behind the last message. */
    @Test
    void slowsABurstOfQos2WithTheDefaultSettings() {
        try (TestGateway usual = new TestGateway()) {
            TestClient client = connected(usual, connect("c"));
            usual.fakes.appends.shut();
            byte[][] messages = new byte[500][];
            Arrays.setAll(messages, i -> publish("a", "m" + i, 2, i + 1));
            client.send(messages);
            assertThat(usual.fakes.appends.size()).isEqualTo(128);
            usual.fakes.appends.open();
            usual.run();
            assertThat(received(client)).hasSize(500).endsWith("PUBREC 500 0x00");
            assertThat(usual.fakes.store.appended()).hasSize(500);
            assertThat(client.isOpen()).isTrue();
        }
    }

    /** Paho for Python sends all unacknowledged messages at once after a reconnect. */
    @Test
    void acceptsAllMessagesOfQos2ThatAClientSendsAgain() {
        TestClient client = connected(gateway, connect("c"));
        fakes.appends.shut();
        byte[][] messages = new byte[20 * MOST_FROM_CLIENT][];
        Arrays.setAll(messages, i -> frame(0x3C, text("a"), number(i + 1), properties(), utf8("m" + i)));
        client.send(messages);
        fakes.appends.open();
        gateway.run();
        assertThat(received(client)).hasSize(messages.length).endsWith("PUBREC " + messages.length + " 0x00");
        assertThat(fakes.store.appended()).hasSize(messages.length);
        client.send(publish("a", "one too many", 2, 99));
        assertThat(received(client)).singleElement().asString().startsWith("DISCONNECT 0x93");
    }

    /** Its CONNACK has no room for the Receive Maximum, so the client may send more messages. */
    @Test
    void aClientThatAcceptsOnlySmallPacketsHasNoReceiveMaximum_MQTT5_3_3_4_7() {
        TestClient client = connected(gateway, connect("c", maximumPacketSize(20)));
        for (int id = 1; id <= 5 * MOST_FROM_CLIENT; id++) {
            client.send(publish("a", "m", 2, id));
        }
        assertThat(received(client)).hasSize(5 * MOST_FROM_CLIENT);
        assertThat(client.isOpen()).isTrue();
    }

    @Test
    void aMessageOfQos2CountsUntilItIsReleased_MQTT5_3_3_4_7() {
        TestClient client = connected(gateway, connect("c"));
        for (int id = 1; id <= MOST_FROM_CLIENT; id++) {
            client.send(publish("a", "m", 2, id));
        }
        client.send(pubRel(1), publish("a", "m", 1, 7), publish("a", "m", 2, 8));
        assertThat(received(client)).hasSize(MOST_FROM_CLIENT + 3);
        client.send(publish("a", "one too many", 2, 9));
        assertThat(received(client)).singleElement().asString().startsWith("DISCONNECT 0x93");
    }
}
