// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.maximumPacketSize;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.receiveMaximum;
import static org.apache.rocketmq.mqtt.cs.Bytes5.retain;
import static org.apache.rocketmq.mqtt.cs.Bytes5.subscriptionIdentifier;
import static org.apache.rocketmq.mqtt.cs.Bytes5.topicAliasMaximum;
import static org.apache.rocketmq.mqtt.cs.Bytes5.userProperty;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.apache.rocketmq.mqtt.cs.PacketText5.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0, section 3.1.2.11.4: Maximum Packet Size in both directions. */
@AlsoWithMoves
final class PacketSize5ConformanceTest {

    private final TestGateway gateway = new TestGateway();
    private final TestClient publisher = connected(gateway, connect("publisher"));

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    @ParameterizedTest
    @CsvSource({"100,0", "100,1", "100,2", "128,1", "129,2", "130,1", "1500,0", "16386,1", "16387,0", "16389,2"})
    void sendsPacketsUpToTheLimit_MQTT5_3_1_2_24_MQTT5_3_1_2_25(int limit, int qos) {
        TestClient client = connected(gateway, connect("c", maximumPacketSize(limit), receiveMaximum(1)));
        subscribe(client, "a", qos, subscriptionIdentifier(200));
        byte[] property = userProperty("k", "v");
        int size = limit;
        while (packet(size, qos, property, subscriptionIdentifier(200)).length > limit) {
            size--;
        }
        send(size + 1, qos, property);
        send(size, qos, property);
        byte[] taken = client.takenBytes();
        assertThat(taken).hasSize(packet(size, qos, property, subscriptionIdentifier(200)).length);
        assertThat(taken.length).isBetween(limit - 1, limit);
        assertThat(gateway.gauge("mqtt_inflight")).isEqualTo(qos == 0 ? 0 : 1);
    }

    private static byte[] packet(int size, int qos, byte[]... properties) {
        String payload = "x".repeat(size);
        return qos == 0 ? publish("a", payload, properties) : publish("a", payload, qos, 1, properties);
    }

    private void send(int size, int qos, byte[]... properties) {
        publisher.send(packet(size, qos, properties));
        if (qos == 2) {
            publisher.send(pubRel(1));
        }
    }

    /** An alias replaces the topic, but needs three bytes of its own. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "ab", "abc", "abcd", "long/topic"})
    void anAliasMakesNoPacketTooLarge_MQTT5_3_1_2_24(String topic) {
        int limit = 160;
        TestClient client = connected(gateway, connect("c", maximumPacketSize(limit), topicAliasMaximum(5)));
        subscribe(client, "#", 0);
        publisher.send(publish(topic, "sets the alias"));
        client.ignore();
        int delivered = 0;
        for (int size = 0; size <= limit; size++) {
            byte[] sent = publish(topic, "x".repeat(size), userProperty("k", "x".repeat(120)));
            publisher.send(sent);
            byte[] taken = client.takenBytes();
            assertThat(taken.length).isLessThanOrEqualTo(limit);
            assertThat(taken.length > 0)
                    .as("packet of " + sent.length + " bytes")
                    .isEqualTo(sent.length <= limit);
            delivered += taken.length > 0 ? 1 : 0;
        }
        assertThat(delivered).isPositive();
    }

    @Test
    void aTooLargeMessageBlocksNothing_MQTT5_3_1_2_25() {
        publisher.send(retain("a/1", "x".repeat(200)), retain("a/2", "small"));
        TestClient client = StoredSession5.begin(gateway, maximumPacketSize(100), receiveMaximum(1));
        client.send(Bytes5.subscribe(1, "a/#", 2));
        publisher.send(publish("a/3", "x".repeat(200), 1, 7), publish("a/3", "live", 1, 8));
        assertThat(received(client))
                .containsExactly("SUBACK 1 [0x02]", "PUBLISH q0 retain a/2 small", "PUBLISH q1 id=1 a/3 live");
        client.send(pubAck(1));
        client.drop();
        assertThat(StoredSession5.afterConnAck(StoredSession5.resume(gateway))).isEmpty();
    }

    @Test
    void aMessageInFlightMayBeTooLargeForTheNextConnection_MQTT5_3_1_2_25() {
        TestClient client = StoredSession5.begin(gateway);
        subscribe(client, "a", 2);
        publisher.send(
                publish("a", "x".repeat(200), 1, 7), publish("a", "x".repeat(200), 2, 8), publish("a", "small", 1, 9));
        client.drop();
        client = StoredSession5.resume(gateway, maximumPacketSize(100), receiveMaximum(1));
        // The last connection has got the message of QoS 2, so the client holds its ID [MQTT-4.3.3-2].
        assertThat(StoredSession5.afterConnAck(client)).containsExactly("PUBREL 2 0x00");
        client.send(pubComp(2));
        assertThat(received(client)).containsExactly("PUBLISH q1 id=3 dup a small");
        client.drop();
        assertThat(StoredSession5.afterConnAck(StoredSession5.resume(gateway)))
                .containsExactly("PUBLISH q1 id=3 dup a small");
    }

    @ParameterizedTest
    @CsvSource({"0,true", "1,false"})
    void acceptsPacketsUpToItsOwnLimit(int more, boolean accepted) {
        int limit = TestSettings.defaults().maxPacketSize;
        int payload = limit - publish("a", "x".repeat(limit - 100)).length + limit - 100;
        publisher.send(publish("a", "x".repeat(payload + more)));
        assertThat(publisher.isOpen()).isEqualTo(accepted);
        if (!accepted) {
            assertThat(received(publisher)).singleElement().asString().startsWith("DISCONNECT 0x95");
        }
    }
}
