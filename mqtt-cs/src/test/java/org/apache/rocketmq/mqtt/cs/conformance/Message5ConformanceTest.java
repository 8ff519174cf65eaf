// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes5.RETAIN_AS_PUBLISHED;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.contentType;
import static org.apache.rocketmq.mqtt.cs.Bytes5.correlationData;
import static org.apache.rocketmq.mqtt.cs.Bytes5.messageExpiry;
import static org.apache.rocketmq.mqtt.cs.Bytes5.payloadFormat;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.receiveMaximum;
import static org.apache.rocketmq.mqtt.cs.Bytes5.responseTopic;
import static org.apache.rocketmq.mqtt.cs.Bytes5.retain;
import static org.apache.rocketmq.mqtt.cs.Bytes5.userProperty;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.apache.rocketmq.mqtt.cs.PacketText5.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.ConformanceRun;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0, section 3.3.2.3: the properties of a message on its way to the receivers, and its expiry. */
@AlsoWithMoves
final class Message5ConformanceTest {

    private static final Pattern EXPIRY = Pattern.compile("messageExpiry=(\\d+)");

    private final TestGateway gateway = new TestGateway();
    private final TestClient publisher = connected(gateway, connect("publisher"));

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    private TestClient subscriber(String name, int options) {
        TestClient client = connected(gateway, connect(name));
        subscribe(client, "a/#", options);
        return client;
    }

    /** Stores a message that expires after a time, which may be negative. */
    private void storeExpiring(String payload, int qos, long millis) {
        gateway.store(new Message(new TopicName("a"), Payload.ofUtf8(payload), Qos.of(qos), false, null)
                .with(PublishProperties.NONE.expiringAt(System.currentTimeMillis() + millis)));
    }

    private static long expiryIn(String packet) {
        Matcher matcher = EXPIRY.matcher(packet);
        assertThat(matcher.find()).as(packet).isTrue();
        return Long.parseLong(matcher.group(1));
    }

    @ParameterizedTest
    @CsvSource({"1,0", "1,1", "1,2", "1500,0", "1500,1", "1500,2", "70000,1"})
    void sendsAllPropertiesUnaltered_MQTT5_3_3_2_4_MQTT5_3_3_2_15_MQTT5_3_3_2_16_MQTT5_3_3_2_17_MQTT5_3_3_2_18(
            int size, int qos) {
        TestClient one = subscriber("one", qos);
        TestClient two = subscriber("two", qos);
        TestClient old = gateway.connect("old");
        old.subscribe("a/#", qos);
        String payload = "x".repeat(size);
        byte[][] properties = {
            userProperty("b", "2"),
            payloadFormat(1),
            contentType("käse"),
            userProperty("a", "1"),
            responseTopic("a/answer"),
            correlationData("\u0001\u0002 ="),
            userProperty("a", "1"),
            userProperty("", "")
        };
        publisher.send(qos == 0 ? publish("a/b", payload, properties) : publish("a/b", payload, qos, 7, properties));
        String start = "PUBLISH q" + qos + (qos == 0 ? "" : " id=1") + " a/b " + payload;
        String expected = start + " {payloadFormat=1, contentType=käse, responseTopic=a/answer,"
                + " correlationData=\u0001\u0002 =, user=b:2, user=a:1, user=a:1, user=:}";
        assertThat(received(one)).containsExactly(expected);
        assertThat(received(two)).containsExactly(expected);
        assertThat(old.received()).containsExactly(start);
    }

    @Test
    void keepsAPropertyOfLength0_MQTT5_3_3_2_16_MQTT5_3_3_2_20() {
        TestClient client = subscriber("c", 0);
        publisher.send(publish("a", "m", contentType(""), correlationData("")));
        assertThat(received(client)).containsExactly("PUBLISH q0 a m {contentType=, correlationData=}");
    }

    @Test
    void sendsMessagesOfOlderClientsWithoutProperties() {
        TestClient client = subscriber("c", 2);
        gateway.connect("old").send(Bytes.publish("a", "m", 2, 7));
        assertThat(received(client)).containsExactly("PUBLISH q2 id=1 a m");
    }

    @Test
    void sendsTheRestOfTheExpiry_MQTT5_3_3_2_6() {
        TestClient client = subscriber("c", 1);
        publisher.send(publish("a", "m", 1, 7, messageExpiry(1_000)));
        storeExpiring("waited", 1, 500_000);
        List<String> received = received(client);
        assertThat(expiryIn(received.get(0))).isBetween(900L, 1_000L);
        assertThat(expiryIn(received.get(1))).isBetween(400L, 500L);
    }

    @Test
    void sendsTheLongestExpiry_MQTT5_3_3_2_6() {
        TestClient client = subscriber("c", 0);
        publisher.send(publish("a", "m", messageExpiry(0xFFFF_FFFFL)));
        assertThat(expiryIn(received(client).get(0))).isBetween(0xFFFF_FF00L, 0xFFFF_FFFFL);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void deletesAnExpiredLiveMessage_MQTT5_3_3_2_5(int qos) {
        TestClient client = subscriber("c", qos);
        TestClient old = gateway.connect("old");
        old.subscribe("a", qos);
        storeExpiring("late", qos, -60_000);
        gateway.store("a", "m", 0);
        assertThat(received(client)).containsExactly("PUBLISH q0 a m");
        assertThat(old.received()).containsExactly("PUBLISH q0 a m");
        assertThat(gateway.gauge("mqtt_inflight")).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void connectedSubscribersGetAMessageWithoutLifetime(int qos) {
        TestClient plain = subscriber("plain", qos);
        TestClient member = connected(gateway, connect("member"));
        subscribe(member, "$share/g/a", qos);
        TestClient resumed = StoredSession5.begin(gateway);
        subscribe(resumed, "a", qos);
        resumed.drop();
        publisher.send(publish("a", "while away", 1, 1, messageExpiry(0)));
        assertThat(received(plain)).hasSize(1);
        assertThat(received(member)).hasSize(1);
        resumed = StoredSession5.resume(gateway);
        assertThat(StoredSession5.afterConnAck(resumed)).isEmpty();

        publisher.send(publish("a", "now", 2, 2, messageExpiry(0)));
        assertThat(List.of(plain, member, resumed))
                .allSatisfy(client -> assertThat(received(client))
                        .singleElement()
                        .asString()
                        .startsWith("PUBLISH q" + qos)
                        .endsWith("a now {messageExpiry=0}"));
    }

    @Test
    void aGroupKeepsNoMessageWithoutLifetimeForItsNextMember_MQTT5_3_3_2_5() {
        TestClient first = connected(gateway, connect("first"));
        subscribe(first, "$share/g/a", 1);
        first.drop();
        gateway.run();
        publisher.send(publish("a", "late", 1, 1, messageExpiry(0)), publish("a", "kept", 1, 2));
        TestClient next = connected(gateway, connect("next"));
        next.send(Bytes5.subscribe(1, "$share/g/a", 1));
        assertThat(received(next))
                .filteredOn(packet -> packet.startsWith("PUBLISH"))
                .containsExactly("PUBLISH q1 id=1 a kept");
    }

    @Test
    void aWillKeepsPayloadFormat0AndNeedsNoLifetime() {
        TestClient client = subscriber("c", 0);
        byte[] properties = Bytes5.properties(payloadFormat(0), messageExpiry(0));
        connected(
                        gateway,
                        Bytes5.connect(
                                Bytes5.CLEAN_START | Bytes5.WILL,
                                0,
                                Bytes5.properties(),
                                Bytes.text("device"),
                                properties,
                                Bytes.text("a"),
                                Bytes.text("gone")))
                .drop();
        assertThat(received(client))
                .singleElement()
                .asString()
                .contains("a gone", "messageExpiry=0", "payloadFormat=0");
    }

    @Test
    void sendsPayloadFormat0Unaltered_MQTT5_3_3_2_4() {
        TestClient live = subscriber("live", 0);
        publisher.send(retain("a", "m", payloadFormat(0)), publish("a", "m"));
        assertThat(received(live)).containsExactly("PUBLISH q0 a m {payloadFormat=0}", "PUBLISH q0 a m");
        TestClient later = connected(gateway, connect("later"));
        later.send(Bytes5.subscribe(1, "a", 0));
        assertThat(received(later)).last().isEqualTo("PUBLISH q0 retain a m {payloadFormat=0}");
    }

    @Test
    void deletesAMessageThatExpiresWhileTheClientIsAway_MQTT5_3_3_2_5() {
        TestClient client = StoredSession5.begin(gateway);
        subscribe(client, "a", 1);
        client.drop();
        storeExpiring("late", 1, -1);
        storeExpiring("in time", 1, 500_000);
        assertThat(StoredSession5.afterConnAck(StoredSession5.resume(gateway)))
                .singleElement()
                .satisfies(packet -> {
                    assertThat(packet).startsWith("PUBLISH q1 id=1 a in time");
                    assertThat(expiryIn(packet)).isBetween(400L, 500L);
                });
    }

    @Test
    void deletesAMessageThatExpiresBehindAFullWindow_MQTT5_3_3_2_5() {
        TestClient client = connected(gateway, connect("c", receiveMaximum(1)));
        subscribe(client, "a", 1);
        gateway.store("a", "first", 1);
        storeExpiring("late", 1, -60_000);
        gateway.store("a", "last", 1);
        assertThat(received(client)).containsExactly("PUBLISH q1 id=1 a first");
        client.send(Bytes.pubAck(1));
        assertThat(received(client)).containsExactly("PUBLISH q1 id=2 a last");
    }

    @Test
    void deletesAnExpiredRetainedMessage_MQTT5_3_3_2_5_MQTT5_3_3_2_6() {
        publisher.send(retain("a/1", "late", messageExpiry(0)), retain("a/2", "in time", messageExpiry(1_000)));
        TestClient client = connected(gateway, connect("c"));
        client.send(Bytes5.subscribe(1, "a/#", 1));
        assertThat(received(client)).hasSize(2).last().satisfies(packet -> {
            assertThat(packet).startsWith("PUBLISH q0 retain a/2 in time");
            assertThat(expiryIn(packet)).isBetween(900L, 1_000L);
        });
    }

    @Test
    void completesAMessageThatExpiresInFlight_MQTT5_4_3_3_7_MQTT5_4_3_3_13() {
        ConformanceRun.needsFakes();
        Message expired = new Message(new TopicName("a"), Payload.ofUtf8("m"), Qos.EXACTLY_ONCE, true, null)
                .with(PublishProperties.NONE.expiringAt(1));
        ClaimRequest earlier = new ClaimRequest(new ClientId("c"), true, ClaimRequest.LONGEST, null, Map.of());
        gateway.fakes
                .metadata
                .claim(earlier)
                .thenAccept(claimed -> gateway.fakes.metadata.release(
                        claimed.claim(),
                        List.of(new SessionChange.Sent(
                                new Delivery(1, Qos.EXACTLY_ONCE, false, new Delivery.Held(expired))))));
        TestClient client = StoredSession5.resume(gateway);
        assertThat(StoredSession5.afterConnAck(client))
                .containsExactly("PUBLISH q2 id=1 dup retain a m {messageExpiry=0}");
        client.send(Bytes.pubRec(1), Bytes.pubComp(1));
        assertThat(received(client)).containsExactly("PUBREL 1 0x00");
    }

    @Test
    void theRetainFlagOfALiveMessageIsIndependentOfItsProperties_MQTT5_3_3_1_13() {
        TestClient client = subscriber("c", RETAIN_AS_PUBLISHED);
        publisher.send(retain("a", "m", userProperty("k", "v")), publish("a", "n", userProperty("k", "v")));
        assertThat(received(client)).containsExactly("PUBLISH q0 retain a m {user=k:v}", "PUBLISH q0 a n {user=k:v}");
    }
}
