// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.properties;
import static org.apache.rocketmq.mqtt.cs.Bytes5.pubRec;
import static org.apache.rocketmq.mqtt.cs.Bytes5.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes5.unsubscribe;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.hostile.HostileTexts;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.PacketText5;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** MQTT 5.0, chapters 1 and 2: strings, numbers, flags, packet identifiers, properties. */
@AlsoWithMoves
final class Encoding5ConformanceTest {

    private static final byte[] NONE = properties();
    private static final int CONTENT_TYPE = 0x03;
    private static final int REASON_STRING = 0x1F;
    private static final int USER_PROPERTY = 0x26;

    private final TestGateway gateway = new TestGateway();

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    /** Expects that a packet ends the connection as malformed, and that later packets are ignored. */
    private void isMalformed(byte[] packet) {
        refuses(packet, "DISCONNECT 0x81");
    }

    private void refuses(byte[] packet, String disconnect) {
        TestClient client = connected(gateway, connect("c"));
        client.send(packet, publish("a", "behind"));
        assertThat(received(client)).singleElement().asString().startsWith(disconnect);
        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.fakes.store.appended()).isEmpty();
    }

    /** Packets with a text in each place where a session may have one. */
    private static Stream<byte[]> packetsWith(byte[] text) {
        byte[] field = joined(number(text.length), text);
        return Stream.of(
                frame(0x30, field, NONE),
                frame(0x30, text("a"), properties(joined(bytes(CONTENT_TYPE), field))),
                frame(0x82, number(1), NONE, field, bytes(0)),
                frame(0xA2, number(1), NONE, field),
                frame(0xE0, bytes(0), properties(joined(bytes(REASON_STRING), field))));
    }

    @Test
    void refusesIllFormedUtf8_MQTT5_1_5_4_1() {
        HostileTexts.illFormed().stream()
                .flatMap(Encoding5ConformanceTest::packetsWith)
                .forEach(this::isMalformed);
    }

    @Test
    void refusesTheNullCharacter_MQTT5_1_5_4_2() {
        packetsWith(bytes('a', 0, 'b')).forEach(this::isMalformed);
    }

    @Test
    void keepsAByteOrderMark_MQTT5_1_5_4_3() {
        TestClient client = connected(gateway, connect("c"));
        PacketText5.subscribe(client, "\uFEFFa", 0);
        client.send(publish("\uFEFFa", "marked"), publish("a", "bare"));
        assertThat(received(client)).containsExactly("PUBLISH q0 \uFEFFa marked");
    }

    static Stream<Arguments> numbersInTooManyBytes() {
        return Stream.of(
                Arguments.of("remaining length", bytes(0xC0, 0x80, 0x00)),
                Arguments.of("length of the properties", frame(0x30, text("a"), bytes(0x80, 0x00))),
                Arguments.of("property identifier", frame(0x30, text("a"), bytes(3, 0x81, 0x00, 0))),
                Arguments.of(
                        "subscription identifier",
                        frame(0x82, number(1), bytes(3, 0x0B, 0x81, 0x00), text("a"), bytes(0))),
                Arguments.of(
                        "number of five bytes",
                        frame(0x82, number(1), bytes(6, 0x0B, 0x81, 0x81, 0x81, 0x81, 0x01), text("a"), bytes(0))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("numbersInTooManyBytes")
    void refusesNumbersInMoreBytesThanNecessary_MQTT5_1_5_5_1(String what, byte[] packet) {
        isMalformed(packet);
    }

    @Test
    void refusesIllFormedUserProperties_MQTT5_1_5_7_1() {
        byte[] illFormed = bytes(0, 1, 0xFF);
        isMalformed(frame(0x30, text("a"), properties(joined(bytes(USER_PROPERTY), illFormed, text("value")))));
        isMalformed(frame(0x30, text("a"), properties(joined(bytes(USER_PROPERTY), text("name"), illFormed))));
        isMalformed(frame(0x30, text("a"), properties(joined(bytes(USER_PROPERTY), text("without a value")))));
    }

    @Test
    void setsReservedFlags_MQTT5_2_1_3_1() {
        TestClient client = connected(gateway, connect("c"));
        client.send(
                subscribe(1, "a", 2),
                publish("b", "", 1, 2),
                publish("b", "", 2, 3),
                pubRel(3, 0),
                unsubscribe(4, "a"),
                subscribe(5, "a", 2),
                pingReq());
        assertThat(client.receivedBytes())
                .isEqualTo("900400010002" + "40020002" + "50020003" + "70020003" + "b00400040000" + "900400050002"
                        + "d000");
        client.send(publish("a", "", 2, 5));
        client.receivedBytes();
        client.send(pubRec(1, 0));
        assertThat(client.receivedBytes()).isEqualTo("62020001");
    }

    static Stream<Arguments> wrongFlags() {
        return Stream.of(
                Arguments.of("PUBACK", frame(0x41, number(1))),
                Arguments.of("PUBREC", frame(0x58, number(1))),
                Arguments.of("PUBREL", frame(0x60, number(1))),
                Arguments.of("PUBREL with DUP", frame(0x6A, number(1))),
                Arguments.of("PUBCOMP", frame(0x72, number(1))),
                Arguments.of("SUBSCRIBE", frame(0x80, number(1), NONE, text("a"), bytes(0))),
                Arguments.of("UNSUBSCRIBE", frame(0xA0, number(1), NONE, text("a"))),
                Arguments.of("PINGREQ", frame(0xC4)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("wrongFlags")
    void refusesWrongFlags_MQTT5_2_1_3_1(String what, byte[] packet) {
        isMalformed(packet);
    }

    @Test
    void sendsQos0WithoutAnId_MQTT5_2_2_1_2() {
        TestClient client = connected(gateway, connect("c"));
        PacketText5.subscribe(client, "a", 0);
        gateway.store("a", "m", 1);
        assertThat(client.receivedBytes()).isEqualTo("3005" + "000161" + "00" + "6d");
    }

    static Stream<Arguments> withoutId() {
        return Stream.of(
                Arguments.of("PUBLISH at QoS 1", publish("a", "m", 1, 0)),
                Arguments.of("PUBLISH at QoS 2", publish("a", "m", 2, 0)),
                Arguments.of("SUBSCRIBE", subscribe(0, "a", 0)),
                Arguments.of("UNSUBSCRIBE", unsubscribe(0, "a")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("withoutId")
    void refusesTheId0_MQTT5_2_2_1_3(String what, byte[] packet) {
        refuses(packet, "DISCONNECT 0x82");
    }

    @Test
    void givesInFlightMessagesUniqueIds_MQTT5_2_2_1_4() {
        TestClient client = connected(gateway, connect("c"));
        PacketText5.subscribe(client, "a", 2);
        for (int i = 0; i < 3; i++) {
            gateway.store("a", "m" + i, 1 + i % 2);
        }
        assertThat(received(client))
                .containsExactly("PUBLISH q1 id=1 a m0", "PUBLISH q2 id=2 a m1", "PUBLISH q1 id=3 a m2");
    }

    @Test
    void acknowledgesWithTheIdOfTheMessage_MQTT5_2_2_1_5() {
        TestClient client = connected(gateway, connect("c"));
        client.send(publish("a", "m", 1, 65_535), publish("a", "m", 2, 258), pubRel(258, 0));
        assertThat(received(client)).containsExactly("PUBACK 65535 0x00", "PUBREC 258 0x00", "PUBCOMP 258 0x00");
    }

    @Test
    void answersRequestsWithTheirIds_MQTT5_2_2_1_6() {
        TestClient client = connected(gateway, connect("c"));
        client.send(subscribe(300, "a", 1), unsubscribe(65_535, "a"));
        assertThat(received(client)).containsExactly("SUBACK 300 [0x01]", "UNSUBACK 65535 [0x00]");
    }

    static Stream<Arguments> withoutPropertyLength() {
        return Stream.of(
                Arguments.of("PUBLISH", frame(0x30, text("a"))),
                Arguments.of("PUBLISH at QoS 1", frame(0x32, text("a"), number(1))),
                Arguments.of("SUBSCRIBE", frame(0x82, number(1), text("a"), bytes(0))),
                Arguments.of("UNSUBSCRIBE", frame(0xA2, number(1), text("a"))));
    }

    /** Read as properties, the filter of the last two begins with the length 0, and is then too short. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("withoutPropertyLength")
    void refusesPacketsWithoutTheLengthOfTheirProperties_MQTT5_2_2_2_1(String what, byte[] packet) {
        isMalformed(packet);
    }
}
