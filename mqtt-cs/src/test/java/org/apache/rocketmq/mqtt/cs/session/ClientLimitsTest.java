// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.connectWithWill;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.cs.ClientLimits;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Limits of topics, filters, client IDs and subscriptions. */
final class ClientLimitsTest {

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway =
            new TestGateway(fakes, TestSettings.defaults().with(s -> {
                s.maxSubscriptionsPerClient = 2;
                s.clientLimits = new ClientLimits(10, 3, 30, 0, 0);
            }));

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private long limited(String limit) {
        return gateway.count("mqtt_limited", "limit", limit);
    }

    @Test
    void closesOnAPublishToATopicThatIsTooLongOrDeep() {
        TestClient longer = gateway.connect("longer");
        longer.send(publish("a".repeat(10), "m"), publish("a".repeat(11), "m"));
        assertThat(longer.isOpen()).isFalse();
        TestClient deeper = gateway.connect("deeper");
        deeper.send(publish("//c", "m"), publish("///", "m"));
        assertThat(deeper.isOpen()).isFalse();
        assertThat(fakes.store.appended()).hasSize(2);
        assertThat(limited("topic_length")).isEqualTo(1);
        assertThat(limited("topic_levels")).isEqualTo(1);
        assertThat(gateway.count("mqtt_disconnects", "reason", "over_limit")).isEqualTo(2);
    }

    @Test
    void measuresTopicsInBytes() {
        TestClient client = gateway.connect("c");
        client.send(publish("é".repeat(5), "m"));
        assertThat(client.isOpen()).isTrue();
        client.send(publish("é".repeat(5) + "a", "m"));
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void refusesAFilterThatIsTooLongOrDeep() {
        TestClient client = gateway.connect("c");
        client.send(frame(
                0x82, number(1), text("a".repeat(11)), bytes(0), text("a/b/c/#"), bytes(0), text("a/b/#"), bytes(0)));
        assertThat(client.received()).containsExactly("SUBACK 1 [128, 128, 0]");
        assertThat(limited("topic_length")).isEqualTo(1);
        assertThat(limited("topic_levels")).isEqualTo(1);
    }

    @Test
    void refusesAClientWhoseWillTopicIsTooLongOrDeep() {
        TestClient client = gateway.open();
        client.send(connectWithWill("c", "a/b/c/d", "gone"));
        assertThat(client.received()).containsExactly("CONNACK 5");
        assertThat(gateway.present()).isZero();
        assertThat(limited("topic_levels")).isEqualTo(1);
    }

    @Test
    void refusesAClientIdThatIsTooLong_MQTT_3_1_3_9() {
        gateway.connect("c".repeat(30));
        TestClient client = gateway.open();
        client.send(connect("c".repeat(31)));
        assertThat(client.received()).containsExactly("CONNACK 2");
        assertThat(client.isOpen()).isFalse();
        assertThat(limited("client_id_length")).isEqualTo(1);
    }

    @Test
    void acceptsGeneratedClientIdsOfAnyLength() {
        try (TestGateway tight = new TestGateway(
                TestSettings.defaults().with(s -> s.clientLimits = new ClientLimits(4_096, 256, 23, 0, 0)))) {
            tight.connect("");
        }
    }

    @Test
    void refusesAndCountsOneFilterTooMany() {
        TestClient client = gateway.connect("c");
        client.send(subscribe(1, "a", 0), subscribe(2, "b", 0), subscribe(3, "c", 0), subscribe(4, "a", 1));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "SUBACK 2 [0]", "SUBACK 3 [128]", "SUBACK 4 [1]");
        assertThat(limited("subscriptions")).isEqualTo(1);
    }
}
