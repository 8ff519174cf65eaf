// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.connect31;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Packets that mosquitto accepts from clients of MQTT 3.1, and that MQTT 3.1.1 forbids. */
final class Mqtt31Test {

    private final TestGateway gateway = new TestGateway();

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("connects")
    void acceptsAConnect(String what, byte[] header, int connectFlags) {
        for (String name : List.of("MQIsdp", "MQTT")) {
            boolean isOld = name.equals("MQIsdp");
            byte[] body = joined(text(name), bytes(isOld ? 3 : 4, connectFlags), number(0), text("c"));
            byte[] fixedHeader = header.clone();
            fixedHeader[1] = (byte) (fixedHeader[1] | body.length);
            TestClient client = gateway.open();
            for (byte each : joined(fixedHeader, body)) {
                client.send(new byte[] {each});
            }
            assertThat(client.received()).as(name).isEqualTo(isOld ? List.of("CONNACK 0") : List.of());
            assertThat(client.isOpen()).as(name).isEqualTo(isOld);
        }
    }

    static Stream<Arguments> connects() {
        return Stream.of(
                Arguments.of("QoS in the fixed header", bytes(0x12, 0), 0x02),
                Arguments.of("length in two bytes", bytes(0x10, 0x80, 0), 0x02),
                Arguments.of("reserved flag", bytes(0x10, 0), 0x03),
                Arguments.of("will QoS and retain without will", bytes(0x10, 0), 0x2A),
                Arguments.of("flags of an absent login", bytes(0x10, 0), 0xC2));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("packets")
    void answersAPacket(String what, byte[] packet, String answer) {
        TestClient old = gateway.connect(connect31("old"));
        old.send(packet);
        old.send(pingReq());
        assertThat(old.receivedBytes()).isEqualTo(answer + "d000");

        TestClient strict = gateway.connect(connect("strict"));
        strict.send(packet);
        assertThat(strict.isOpen()).isFalse();
    }

    static Stream<Arguments> packets() {
        return Stream.of(
                Arguments.of("SUBSCRIBE with QoS 0", frame(0x80, number(1), text("a"), bytes(1)), "9003000101"),
                Arguments.of("SUBSCRIBE without a filter", frame(0x82, number(1)), "90020001"),
                Arguments.of("UNSUBSCRIBE with QoS 0", frame(0xA0, number(1), text("a")), "b0020001"),
                Arguments.of("UNSUBSCRIBE without a filter", frame(0xA2, number(1)), "b0020001"),
                Arguments.of("PUBREL with QoS 0", frame(0x60, number(1)), "70020001"),
                Arguments.of("PUBACK with QoS 1", frame(0x42, number(1)), ""),
                Arguments.of("PUBACK with a further byte", frame(0x40, number(1), bytes(7)), ""),
                Arguments.of("PINGREQ with RETAIN", bytes(0xC1, 0), "d000"),
                Arguments.of("PINGREQ with its length in two bytes", bytes(0xC0, 0x80, 0), "d000"),
                Arguments.of("PUBLISH of QoS 0 with DUP", frame(0x38, text("a"), utf8("m")), ""));
    }
}
