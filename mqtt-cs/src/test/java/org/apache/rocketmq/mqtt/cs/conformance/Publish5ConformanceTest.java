// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.contentType;
import static org.apache.rocketmq.mqtt.cs.Bytes5.messageExpiry;
import static org.apache.rocketmq.mqtt.cs.Bytes5.payloadFormat;
import static org.apache.rocketmq.mqtt.cs.Bytes5.properties;
import static org.apache.rocketmq.mqtt.cs.Bytes5.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.reasonString;
import static org.apache.rocketmq.mqtt.cs.Bytes5.responseTopic;
import static org.apache.rocketmq.mqtt.cs.Bytes5.resume;
import static org.apache.rocketmq.mqtt.cs.Bytes5.retain;
import static org.apache.rocketmq.mqtt.cs.Bytes5.sessionExpiry;
import static org.apache.rocketmq.mqtt.cs.Bytes5.subscriptionIdentifier;
import static org.apache.rocketmq.mqtt.cs.Bytes5.userProperty;
import static org.apache.rocketmq.mqtt.cs.Bytes5.willDelay;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.apache.rocketmq.mqtt.cs.PacketText5.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.DenyingAuthorizer;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0, sections 3.3 to 3.7: messages from clients and their acknowledgements. */
@AlsoWithMoves
final class Publish5ConformanceTest {

    private final FakePorts fakes = new FakePorts();
    private final DenyingAuthorizer denials = new DenyingAuthorizer();
    private final TestGateway gateway = gateway();
    private final TestClient client = connected(gateway, connect("c"));

    private TestGateway gateway() {
        fakes.authorizer = denials;
        return new TestGateway(fakes, TestSettings.defaults());
    }

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    private List<String> stored() {
        return fakes.store.appended().stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    private List<String> retained() {
        TestClient reader = connected(gateway, connect("reader"));
        reader.send(Bytes5.subscribe(1, "#", 0));
        List<String> all = received(reader);
        return all.subList(1, all.size());
    }

    static Stream<Arguments> invalidPublishes() {
        byte[] none = properties();
        return Stream.of(
                Arguments.of("DUP with QoS 0 [3.3.1-2]", 0x81, frame(0x38, text("a"), none)),
                Arguments.of("QoS 3 [3.3.1-4]", 0x81, frame(0x36, text("a"), number(1), none)),
                Arguments.of("no topic [3.3.2-1]", 0x81, frame(0x30)),
                Arguments.of("ill-formed topic [3.3.2-1]", 0x81, frame(0x30, number(1), bytes(0xFF), none)),
                Arguments.of("empty topic without alias", 0x82, publish("", "m")),
                Arguments.of("wildcard in the topic [3.3.2-2]", 0x90, publish("a/+", "m")),
                Arguments.of("two expiries", 0x82, publish("a", "m", messageExpiry(1), messageExpiry(1))),
                Arguments.of("payload format 2", 0x82, publish("a", "m", payloadFormat(2))),
                Arguments.of(
                        "ill-formed response topic [3.3.2-13]",
                        0x81,
                        publish("a", "m", joined(bytes(8), number(1), bytes(0xFF)))),
                Arguments.of(
                        "wildcard in the response topic [3.3.2-14]", 0x82, publish("a", "m", responseTopic("b/#"))),
                Arguments.of(
                        "ill-formed content type [3.3.2-19]",
                        0x81,
                        publish("a", "m", joined(bytes(3), number(1), bytes(0xFF)))),
                Arguments.of("subscription identifier [3.3.4-6]", 0x82, publish("a", "m", subscriptionIdentifier(1))),
                Arguments.of("property of another packet", 0x81, publish("a", "m", willDelay(1))),
                Arguments.of("no properties", 0x81, frame(0x30, text("a"))),
                Arguments.of("packet id 0 [2.2.1-3]", 0x82, publish("a", "m", 1, 0)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidPublishes")
    void
            closesOnAnInvalidPublish_MQTT5_3_3_1_2_MQTT5_3_3_1_4_MQTT5_3_3_2_1_MQTT5_3_3_2_2_MQTT5_3_3_2_13_MQTT5_3_3_2_14_MQTT5_3_3_2_19_MQTT5_3_3_4_6(
                    String what, int reasonCode, byte[] packet) {
        client.send(packet);
        assertThat(received(client))
                .singleElement()
                .asString()
                .startsWith(String.format("DISCONNECT 0x%02X", reasonCode));
        assertThat(client.isOpen()).isFalse();
        assertThat(stored()).isEmpty();
    }

    @Test
    void answersAsTheQosDemands_MQTT5_3_3_4_1_MQTT5_4_3_2_4_MQTT5_4_3_3_8_MQTT5_4_3_3_11() {
        client.send(publish("a", "0"), publish("a", "1", 1, 7), publish("a", "2", 2, 8), Bytes.pubRel(8));
        assertThat(received(client)).containsExactly("PUBACK 7 0x00", "PUBREC 8 0x00", "PUBCOMP 8 0x00");
        assertThat(stored()).containsExactly("0", "1", "2");
    }

    @Test
    void doesNotPassDupOn_MQTT5_3_3_1_3() {
        TestClient reader = connected(gateway, connect("reader"));
        subscribe(reader, "a", 1);
        client.send(frame(0x3A, text("a"), number(7), properties(), utf8("m")));
        assertThat(received(reader)).containsExactly("PUBLISH q1 id=1 a m");
    }

    @Test
    void replacesTheRetainedMessageWithAllItsProperties_MQTT5_3_3_1_5() {
        client.send(retain("a", "old", contentType("old")), retain("a", "new", userProperty("k", "v")));
        assertThat(retained()).containsExactly("PUBLISH q0 retain a new {user=k:v}");
    }

    @Test
    void anEmptyPayloadRemovesTheRetainedMessage_MQTT5_3_3_1_6_MQTT5_3_3_1_7() {
        client.send(retain("a", "m"), retain("a", "", contentType("none")), retain("b", ""));
        assertThat(retained()).isEmpty();
        assertThat(stored()).containsExactly("m", "", "");
    }

    @Test
    void aMessageWithoutRetainLeavesTheRetainedOne_MQTT5_3_3_1_8() {
        client.send(retain("a", "kept"), publish("a", "passing"), publish("a", ""), publish("b", "passing"));
        assertThat(retained()).containsExactly("PUBLISH q0 retain a kept");
    }

    @Test
    void saysThatAMessageIsRefusedAndGoesOn_MQTT5_3_4_2_1_MQTT5_3_5_2_1() {
        denials.closed.add("shut");
        client.send(
                publish("shut", "0"),
                publish("shut", "1", 1, 7),
                publish("shut", "2", 2, 8),
                publish("a", "3", 1, 9),
                publish("a", "4", 2, 8));
        assertThat(received(client))
                .containsExactlyInAnyOrder("PUBACK 7 0x87", "PUBREC 8 0x87", "PUBACK 9 0x00", "PUBREC 8 0x00");
        assertThat(stored()).as("4 is a new message [4.3.3-9]").containsExactly("3", "4");
    }

    @Test
    void aRefusedPacketIdIsNewOnTheNextConnectionToo_MQTT5_4_3_3_9() {
        TestClient device = connected(gateway, resume("device", sessionExpiry(60)));
        device.send(publish("shut", "1", 2, 7));
        device.drop();
        denials.closed.add("shut");
        device = connected(gateway, resume("device", sessionExpiry(60)));
        device.send(frame(0x3C, text("shut"), number(7), properties(), utf8("1")));
        assertThat(received(device)).containsExactly("PUBREC 7 0x87");
        device.drop();
        device = connected(gateway, resume("device", sessionExpiry(60)));
        device.send(publish("a", "2", 2, 7));
        assertThat(received(device)).containsExactly("PUBREC 7 0x00");
        assertThat(stored()).containsExactly("1", "2");
    }

    @Test
    void storesAQos2MessageOnceUntilItIsReleased_MQTT5_4_3_3_10_MQTT5_4_3_3_12() {
        byte[] again = frame(0x3C, text("a"), number(7), properties(), utf8("m"));
        client.send(publish("a", "m", 2, 7), again, Bytes.pubRel(7), publish("a", "next", 2, 7));
        assertThat(received(client))
                .containsExactly("PUBREC 7 0x00", "PUBREC 7 0x00", "PUBCOMP 7 0x00", "PUBREC 7 0x00");
        assertThat(stored()).containsExactly("m", "next");
    }

    @Test
    void storesEachQos1MessageEvenWithDup_MQTT5_4_3_2_5() {
        client.send(publish("a", "m", 1, 7), frame(0x3A, text("a"), number(7), properties(), utf8("m")));
        assertThat(received(client)).containsExactly("PUBACK 7 0x00", "PUBACK 7 0x00");
        assertThat(stored()).containsExactly("m", "m");
    }

    /** So they are never too large, and suit clients that want no problem information. */
    @Test
    void
            acknowledgementsHaveNoProperties_MQTT5_3_4_2_2_MQTT5_3_4_2_3_MQTT5_3_5_2_2_MQTT5_3_5_2_3_MQTT5_3_6_2_2_MQTT5_3_6_2_3_MQTT5_3_7_2_2_MQTT5_3_7_2_3() {
        denials.closed.add("shut");
        client.send(
                publish("a", "1", 1, 7),
                publish("shut", "2", 1, 8),
                publish("a", "3", 2, 9),
                publish("shut", "4", 2, 10),
                Bytes.pubRel(9),
                Bytes.pubRel(11),
                Bytes.pubRec(12));
        assertThat(received(client))
                .containsExactlyInAnyOrder(
                        "PUBACK 7 0x00",
                        "PUBACK 8 0x87",
                        "PUBREC 9 0x00",
                        "PUBREC 10 0x87",
                        "PUBCOMP 9 0x00",
                        "PUBCOMP 11 0x92",
                        "PUBREL 12 0x92");
    }

    @Test
    void answersAnUnknownPubRel_MQTT5_3_7_2_1() {
        client.send(Bytes.pubRel(7), pubRel(8, 0x92, reasonString("lost")));
        assertThat(received(client)).containsExactly("PUBCOMP 7 0x92", "PUBCOMP 8 0x92");
        assertThat(client.isOpen()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0x60, 0x61, 0x63, 0x6A})
    void closesOnAPubRelWithOtherFlags_MQTT5_3_6_1_1(int firstByte) {
        client.send(frame(firstByte, number(1)));
        assertThat(received(client)).singleElement().asString().startsWith("DISCONNECT 0x81");
        assertThat(client.isOpen()).isFalse();
    }

    static Stream<byte[]> invalidAcknowledgements() {
        return Stream.of(
                Bytes5.pubAck(1, 0x92),
                Bytes5.pubRec(1, 0x01),
                Bytes5.pubRel(1, 0x80),
                Bytes5.pubComp(1, 0x87),
                Bytes5.pubAck(1, 0, contentType("text")),
                Bytes5.pubAck(1, 0, reasonString("a"), reasonString("b")),
                Bytes5.pubAck(0, 0));
    }

    @ParameterizedTest
    @MethodSource("invalidAcknowledgements")
    void closesOnAnInvalidAcknowledgement_MQTT5_3_4_2_1_MQTT5_3_5_2_1_MQTT5_3_6_2_1_MQTT5_3_7_2_1(byte[] packet) {
        client.send(packet);
        assertThat(received(client)).singleElement().asString().matches("DISCONNECT 0x8[12].*");
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void acceptsAcknowledgementsOfAllLengths() {
        subscribe(client, "#", 2);
        for (int i = 0; i < 5; i++) {
            gateway.store("a", "m", 1);
        }
        client.send(
                Bytes.pubAck(1),
                frame(0x40, number(2), bytes(0)),
                frame(0x40, number(3), bytes(0x10)),
                Bytes5.pubAck(4, 0),
                Bytes5.pubAck(5, 0x10, reasonString("nobody"), userProperty("a", "b"), userProperty("a", "b")));
        assertThat(received(client)).hasSize(5);
        assertThat(gateway.gauge("mqtt_inflight")).isZero();
    }
}
