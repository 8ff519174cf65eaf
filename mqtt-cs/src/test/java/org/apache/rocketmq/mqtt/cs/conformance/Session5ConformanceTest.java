// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRec;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.properties;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.resume;
import static org.apache.rocketmq.mqtt.cs.Bytes5.unsubscribe;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.apache.rocketmq.mqtt.cs.PacketText5.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0, sections 4.1 to 4.7: session state, sending again, order and topics. */
@AlsoWithMoves
final class Session5ConformanceTest {

    private final TestGateway gateway = new TestGateway();

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    private List<String> stored() {
        return gateway.fakes.store.appended().stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    @Test
    void sendsNewMessages_MQTT5_4_3_1_1_MQTT5_4_3_2_1_MQTT5_4_3_2_2_MQTT5_4_3_3_1_MQTT5_4_3_3_2() {
        TestClient client = connected(gateway, connect("c"));
        subscribe(client, "a", 2);
        for (int qos = 0; qos <= 2; qos++) {
            gateway.store("a", "m", qos);
        }
        assertThat(received(client)).containsExactly("PUBLISH q0 a m", "PUBLISH q1 id=1 a m", "PUBLISH q2 id=2 a m");
    }

    @Test
    void answersPubRecWithPubRel_MQTT5_4_3_3_4() {
        TestClient client = connected(gateway, connect("c"));
        subscribe(client, "a", 2);
        gateway.store("a", "m", 2);
        client.send(pubRec(1), Bytes5.pubRec(1, 0x10));
        assertThat(received(client)).containsExactly("PUBLISH q2 id=1 a m", "PUBREL 1 0x00", "PUBREL 1 0x00");
    }

    @Test
    void keepsTheStateOfAnOpenConnection_MQTT5_4_1_0_1() {
        TestClient client = connected(gateway, connect("c"));
        subscribe(client, "a", 1);
        for (int i = 0; i < 10; i++) {
            gateway.pass(Duration.ofHours(1));
        }
        gateway.store("a", "m", 1);
        assertThat(received(client)).containsExactly("PUBLISH q1 id=1 a m");
    }

    @Test
    void discardsTheStateWithTheConnectionIfItHasNoExpiry_MQTT5_4_1_0_2() {
        TestClient client = connected(gateway, resume("c"));
        subscribe(client, "a", 1);
        gateway.store("a", "m", 1);
        client.drop();
        gateway.store("a", "n", 1);
        TestClient again = gateway.open();
        again.send(resume("c"));
        gateway.store("a", "o", 1);
        assertThat(received(again))
                .singleElement()
                .asString()
                .startsWith("CONNACK 0x00")
                .doesNotContain("present");
    }

    @Test
    void addsMessagesToTheStateOfAbsentClients_MQTT5_4_5_0_1() {
        TestClient client = StoredSession5.begin(gateway);
        subscribe(client, "a", 2);
        client.drop();
        TestClient publisher = connected(gateway, connect("publisher"));
        publisher.send(publish("a", "1", 1, 7), publish("a", "2", 2, 8));
        assertThat(StoredSession5.afterConnAck(StoredSession5.resume(gateway)))
                .containsExactly("PUBLISH q1 id=1 a 1", "PUBLISH q2 id=2 a 2");
    }

    @Test
    void repeatsMessages_MQTT5_3_3_1_1_MQTT5_4_4_0_1_MQTT5_4_3_2_3_MQTT5_4_3_3_3_MQTT5_4_3_3_5_MQTT5_4_3_3_6() {
        TestClient client = StoredSession5.begin(gateway);
        subscribe(client, "a", 2);
        for (String message : List.of("acknowledged", "1", "2", "released", "completed")) {
            gateway.store(
                    "a", message, message.length() == 1 ? Integer.parseInt(message) : message.charAt(0) == 'a' ? 1 : 2);
        }
        client.send(pubAck(1), pubRec(4), pubRec(5), pubComp(5));
        assertThat(received(client)).hasSize(7).endsWith("PUBREL 4 0x00", "PUBREL 5 0x00");
        for (int i = 0; i < 2; i++) {
            client.drop();
            client = StoredSession5.resume(gateway);
            assertThat(StoredSession5.afterConnAck(client))
                    .containsExactlyInAnyOrder("PUBLISH q1 id=2 dup a 1", "PUBLISH q2 id=3 dup a 2", "PUBREL 4 0x00");
        }
        gateway.store("a", "new", 1);
        assertThat(received(client)).singleElement().asString().matches("PUBLISH q1 id=[^234] a new");
    }

    @Test
    void acceptsThatTheClientHasForgottenAReleasedMessage_MQTT5_4_3_3_5() {
        TestClient client = StoredSession5.begin(gateway);
        subscribe(client, "a", 2);
        gateway.store("a", "m", 2);
        client.send(pubRec(1));
        client.drop();
        client = StoredSession5.resume(gateway);
        client.send(Bytes5.pubComp(1, 0x92));
        assertThat(StoredSession5.afterConnAck(client)).containsExactly("PUBREL 1 0x00");
        assertThat(gateway.gauge("mqtt_inflight")).isZero();
        client.send(pubRec(1));
        assertThat(received(client)).containsExactly("PUBREL 1 0x92");
    }

    @Test
    void storesAMessageOnceIfTheClientSendsItAgain_MQTT5_4_3_3_10() {
        TestClient client = StoredSession5.begin(gateway);
        client.send(publish("a", "m", 2, 7));
        client.drop();
        client = StoredSession5.resume(gateway);
        client.send(frame(0x3C, text("a"), number(7), properties(), utf8("m")), pubRel(7), pubRel(7));
        assertThat(StoredSession5.afterConnAck(client))
                .containsExactly("PUBREC 7 0x00", "PUBCOMP 7 0x00", "PUBCOMP 7 0x92");
        assertThat(stored()).containsExactly("m");
    }

    @Test
    void keepsTheOrderOfOnePublisher_MQTT5_4_6_0_5_MQTT5_4_6_0_6() {
        TestClient reader = connected(gateway, connect("reader"));
        subscribe(reader, "a", 1);
        TestClient publisher = connected(gateway, connect("publisher"));
        List<String> expected = new ArrayList<>();
        for (int i = 1; i <= 30; i++) {
            publisher.send(
                    i % 7 == 0
                            ? frame(0x33, text("a"), number(i), properties(), utf8("m" + i))
                            : publish("a", "m" + i, 1, i));
            expected.add("PUBLISH q1 id=" + i + " a m" + i);
        }
        assertThat(received(reader)).isEqualTo(expected);
    }

    @Test
    void answersInTheOrderOfTheMessages_MQTT5_4_6_0_2_MQTT5_4_6_0_3_MQTT5_4_6_0_4() {
        TestClient publisher = connected(gateway, connect("publisher"));
        gateway.fakes.appends.shut();
        publisher.send(publish("a", "1", 1, 5), publish("b", "2", 1, 3), publish("c", "3", 1, 9));
        gateway.fakes.appends.carryOut(2);
        gateway.fakes.appends.carryOut(1);
        gateway.fakes.appends.open();
        gateway.run();
        assertThat(received(publisher)).containsExactly("PUBACK 5 0x00", "PUBACK 3 0x00", "PUBACK 9 0x00");
        TestClient reader = connected(gateway, connect("reader"));
        subscribe(reader, "a", 2);
        for (int i = 0; i < 3; i++) {
            gateway.store("a", "m", 2);
        }
        reader.send(pubRec(2), pubRec(3), pubRec(1));
        assertThat(received(reader)).endsWith("PUBREL 2 0x00", "PUBREL 3 0x00", "PUBREL 1 0x00");
    }

    @ParameterizedTest
    @CsvSource({
        "#,a/b,true",
        "#,$SYS/b,false",
        "+/b,$SYS/b,false",
        "$SYS/#,$SYS/b,true",
        "a/#,a,true",
        "a/+,a,false",
        "a/+,a/,true",
        "+/+,/b,true",
        "A/b,a/b,false",
        "a//b,a/b,false",
        "ä,a\u0308,false"
    })
    void matchesTopics_MQTT5_3_3_2_3_MQTT5_4_7_2_1_MQTT5_4_7_3_4(String filter, String topic, boolean matches) {
        TestClient reader = connected(gateway, connect("reader"));
        subscribe(reader, filter, 0);
        connected(gateway, connect("publisher")).send(publish(topic, "m"));
        assertThat(received(reader)).hasSize(matches ? 1 : 0);
    }

    static Stream<byte[]> invalidTopics() {
        return Stream.of(
                publish("a/#", "m"),
                publish("a\u0000", "m"),
                Bytes5.subscribe(1, "a#", 0),
                Bytes5.subscribe(1, "#/a", 0),
                Bytes5.subscribe(1, "a+/b", 0),
                Bytes5.subscribe(1, "+a", 0),
                Bytes5.subscribe(1, "", 0),
                Bytes5.subscribe(1, "a\u0000", 0),
                unsubscribe(1, ""),
                unsubscribe(1, "a#"));
    }

    @ParameterizedTest
    @MethodSource("invalidTopics")
    void closesOnAnInvalidTopic_MQTT5_4_7_0_1_MQTT5_4_7_1_1_MQTT5_4_7_1_2_MQTT5_4_7_3_1_MQTT5_4_7_3_2(byte[] packet) {
        TestClient client = connected(gateway, connect("c"));
        client.send(packet);
        assertThat(received(client)).singleElement().asString().matches("DISCONNECT 0x[89].*");
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void topicsFitIntoTheirLengthField_MQTT5_4_7_3_3() {
        for (Function<String, String> fault : List.<Function<String, String>>of(TopicName::fault, TopicFilter::fault)) {
            assertThat(fault.apply("ä".repeat(32_767) + "a")).isNull();
            assertThat(fault.apply("ä".repeat(32_768))).contains("65536 UTF-8 bytes");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUBREC for QoS 1", "PUBCOMP for QoS 1", "PUBACK for QoS 2", "PUBCOMP before PUBREL"})
    void closesOnTheWrongAcknowledgement_MQTT5_4_13_1_1(String what) {
        TestClient client = connected(gateway, connect("c"));
        subscribe(client, "a", 2);
        gateway.store("a", "m", what.endsWith("1") ? 1 : 2);
        assertThat(received(client)).hasSize(1);
        client.send(what.startsWith("PUBREC") ? pubRec(1) : what.startsWith("PUBACK") ? pubAck(1) : Bytes.pubComp(1));
        assertThat(received(client)).singleElement().asString().startsWith("DISCONNECT 0x82");
        assertThat(client.isOpen()).isFalse();
    }
}
