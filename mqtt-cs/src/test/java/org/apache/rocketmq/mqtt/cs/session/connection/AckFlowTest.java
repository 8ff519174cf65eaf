// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRec;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class AckFlowTest {

    private final TestGateway gateway = new TestGateway();
    private final TestClient client = gateway.connect("c");

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    static Stream<Arguments> wrongAcknowledgements() {
        return Stream.of(
                Arguments.of("PUBREC for QoS 1", 1, pubRec(1)),
                Arguments.of("PUBCOMP for QoS 1", 1, pubComp(1)),
                Arguments.of("PUBACK for QoS 2", 2, pubAck(1)),
                Arguments.of("PUBCOMP before PUBREL", 2, pubComp(1)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("wrongAcknowledgements")
    void closesOnTheWrongAcknowledgement_MQTT_4_8_0_1(String what, int qos, byte[] acknowledgement) {
        client.subscribe("a", qos);
        gateway.store("a", "m", qos);
        assertThat(client.received()).containsExactly("PUBLISH q" + qos + " id=1 a m");

        client.send(acknowledgement);

        assertThat(client.isOpen()).isFalse();
        assertThat(client.received()).isEmpty();
        assertThat(gateway.count("mqtt_protocol_errors", "reason", "wrong_ack")).isEqualTo(1);
    }

    @Test
    void closesOnPubackForAReleasedMessage_MQTT_4_8_0_1() {
        client.subscribe("a", 2);
        gateway.store("a", "m", 2);
        client.send(pubRec(1));
        client.send(pubAck(1));
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void ignoresLateAcknowledgements() {
        client.subscribe("a", 1);
        gateway.store("a", "m", 1);
        client.send(pubAck(1), pubAck(1), pubComp(1), pubComp(9), pubAck(9), pubRec(9));
        assertThat(client.isOpen()).isTrue();
        assertThat(client.received()).containsExactly("PUBLISH q1 id=1 a m", "PUBREL 9");
        assertThat(gateway.count("mqtt_acks_unexpected")).isEqualTo(5);
    }
}
