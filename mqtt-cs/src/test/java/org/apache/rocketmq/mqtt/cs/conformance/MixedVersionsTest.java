// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRec;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.maximumPacketSize;
import static org.apache.rocketmq.mqtt.cs.Bytes5.receiveMaximum;
import static org.apache.rocketmq.mqtt.cs.Bytes5.subscriptionIdentifier;
import static org.apache.rocketmq.mqtt.cs.Bytes5.topicAliasMaximum;
import static org.apache.rocketmq.mqtt.cs.Bytes5.userProperty;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.apache.rocketmq.mqtt.cs.PacketText5.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Clients of MQTT 3.1.1 and 5.0 share topics, and one client continues its session with the other version. */
@AlsoWithMoves
final class MixedVersionsTest {

    private final TestGateway gateway = new TestGateway();

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    /** Connects client {@code c} without Clean Session. */
    private TestClient with311() {
        TestClient client = gateway.open();
        client.send(Bytes.connect("MQTT", 4, 0, 0, text("c")));
        return client;
    }

    static Stream<Arguments> qosAndSizes() {
        return IntStream.of(1, 1_000, 1_030, 100_000, 900_000)
                .boxed()
                .flatMap(size -> IntStream.rangeClosed(0, 2).mapToObj(qos -> Arguments.of(qos, size)));
    }

    @ParameterizedTest
    @MethodSource("qosAndSizes")
    void eachGetsTheMessagesOfTheOther(int qos, int size) {
        List<TestClient> old = new ArrayList<>();
        List<TestClient> current = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            old.add(gateway.connect("old" + i));
            old.get(i).subscribe("long/+", i);
            current.add(connected(gateway, connect("current" + i, topicAliasMaximum(i))));
            subscribe(current.get(i), "long/+", i, subscriptionIdentifier(i + 1));
        }
        String payload = "x".repeat(size);
        old.get(0).send(qos == 0 ? Bytes.publish("long/a", payload) : Bytes.publish("long/a", payload, qos, 9));
        current.get(0)
                .send(
                        qos == 0
                                ? Bytes5.publish("long/a", payload, userProperty("k", "v"))
                                : Bytes5.publish("long/a", payload, qos, 9, userProperty("k", "v")));
        for (int i = 0; i < 3; i++) {
            int granted = Math.min(qos, i);
            String start = "PUBLISH q" + granted;
            String first = granted == 0 ? "" : " id=1";
            String second = granted == 0 ? "" : " id=2";
            String message = " long/a " + payload;
            assertThat(old.get(i).received()).contains(start + first + message, start + second + message);
            String identifier = "subscriptionIdentifier=" + (i + 1);
            String alias = i == 0 ? "" : ", topicAlias=1";
            String repeated = i == 0 ? message : "  " + payload;
            assertThat(received(current.get(i)))
                    .contains(
                            start + first + message + " {" + identifier + alias + "}",
                            start + second + repeated + " {" + identifier + alias + ", user=k:v}");
        }
    }

    @Test
    void mqtt311ContinuesASessionOfMqtt5() {
        TestClient client = StoredSession5.begin(gateway);
        subscribe(client, "a", 2 | Bytes5.RETAIN_AS_PUBLISHED, subscriptionIdentifier(3));
        TestClient publisher = connected(gateway, connect("publisher"));
        publisher.send(
                Bytes5.publish("a", "1", 1, 1, userProperty("k", "v")),
                Bytes5.publish("a", "2", 2, 2),
                Bytes5.publish("a", "3", 2, 3));
        client.send(pubRec(3));
        assertThat(received(client)).hasSize(4);
        client.drop();
        publisher.send(Bytes5.retain("a", "QoS 0"), Bytes5.publish("a", "4", 1, 4, userProperty("k", "v")));
        TestClient old = with311();
        publisher.send(Bytes5.retain("a", "live"));
        assertThat(old.received())
                .containsExactlyInAnyOrder(
                        "CONNACK 0 present",
                        "PUBREL 3",
                        "PUBLISH q1 id=1 dup a 1",
                        "PUBLISH q2 id=2 dup a 2",
                        "PUBLISH q1 id=4 a 4",
                        "PUBLISH q0 a live");
        old.send(pubAck(1), pubRec(2), pubComp(2), pubComp(3), pubAck(4));
        assertThat(gateway.gauge("mqtt_inflight")).isZero();
    }

    @Test
    void mqtt5ContinuesASessionOfMqtt311WithItsOwnLimits() {
        TestClient old = with311();
        old.send(Bytes.subscribe(1, "a", 2));
        for (int i = 1; i <= 4; i++) {
            gateway.store("a", i == 2 ? "x".repeat(200) : "m" + i, i == 4 ? 2 : 1);
        }
        old.send(pubRec(4));
        old.drop();
        TestClient client = StoredSession5.resume(gateway, receiveMaximum(2), maximumPacketSize(100));
        assertThat(StoredSession5.afterConnAck(client)).containsExactly("PUBREL 4 0x00", "PUBLISH q1 id=1 dup a m1");
        client.send(pubComp(4));
        assertThat(received(client)).containsExactly("PUBLISH q1 id=3 dup a m3");
        client.send(pubAck(1), pubAck(3));
        assertThat(gateway.gauge("mqtt_inflight")).isZero();
    }

    @Test
    void mqtt5ReadsTheRetryQueueOfMqtt311() {
        TestClient old = with311();
        old.send(Bytes.subscribe(1, "a", 2));
        gateway.store("a", "m", 1);
        gateway.pass(Duration.ofSeconds(61));
        gateway.pass(Duration.ofSeconds(1));
        assertThat(old.received()).contains("PUBLISH q1 id=1 a m");
        old.drop();
        TestClient client = StoredSession5.resume(gateway);
        assertThat(StoredSession5.afterConnAck(client))
                .singleElement()
                .asString()
                .endsWith(" a m");
    }
}
