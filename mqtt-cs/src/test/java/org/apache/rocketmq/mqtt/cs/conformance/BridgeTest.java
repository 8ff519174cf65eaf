// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bridges of mosquitto, which set the highest bit of the protocol level. */
@AlsoWithMoves
final class BridgeTest {

    private final TestGateway gateway = new TestGateway();
    private final TestClient device = gateway.connect("device");

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    private TestClient bridge(String protocol, int level) {
        TestClient bridge = gateway.open();
        bridge.send(connect(protocol, level, 0, 0, text("bridge")));
        return bridge;
    }

    @ParameterizedTest
    @CsvSource({"MQIsdp, 0x83", "MQTT, 0x84"})
    void doesNotGetItsOwnMessages(String protocol, int level) {
        TestClient bridge = bridge(protocol, level);
        assertThat(bridge.receivedBytes()).isEqualTo("20020000");
        bridge.subscribe("a", 0);
        device.subscribe("a", 0);
        bridge.send(publish("a", "up"));
        device.send(publish("a", "down"));
        assertThat(bridge.payloads()).containsExactly("down");
        assertThat(device.payloads()).containsExactly("up", "down");
    }

    @Test
    void hasAtMostTwentyMessagesInFlight() {
        TestClient bridge = bridge("MQTT", 0x84);
        bridge.ignore();
        bridge.subscribe("a", 2);
        for (int i = 0; i < 30; i++) {
            gateway.store("a", "m" + i, 2);
        }
        assertThat(bridge.payloads()).hasSize(20);
    }

    @Test
    void getsTheRetainFlagAsPublishedAlsoAfterAReconnect() {
        TestClient bridge = bridge("MQTT", 0x84);
        bridge.ignore();
        bridge.subscribe("a", 1);
        device.subscribe("a", 1);
        gateway.connect("publisher").send(frame(0x33, text("a"), number(1), utf8("m")));
        assertThat(bridge.receivedBytes()).isEqualTo("3306" + "000161" + "0001" + "6d");
        assertThat(device.receivedBytes()).isEqualTo("3206" + "000161" + "0001" + "6d");
        bridge.drop();
        assertThat(bridge("MQTT", 0x84).receivedBytes()).isEqualTo("20020100" + "3b06" + "000161" + "0001" + "6d");
    }
}
