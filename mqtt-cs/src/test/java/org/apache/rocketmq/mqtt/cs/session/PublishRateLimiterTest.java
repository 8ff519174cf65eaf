// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.ClientLimits;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients that publish too fast are slowed, without a loss of messages. */
final class PublishRateLimiterTest {

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(
            fakes, TestSettings.defaults().with(s -> s.clientLimits = new ClientLimits(4_096, 256, 256, 10, 1_000)));

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private static byte[] messages(int count) {
        return Bytes.joined(
                IntStream.range(0, count).mapToObj(i -> publish("a", "m" + i)).toArray(byte[][]::new));
    }

    private int stored() {
        return fakes.store.appended().size();
    }

    private long throttled(String reason) {
        return gateway.count("mqtt_slowed", "reason", reason);
    }

    @Test
    void acceptsABurstOfOneSecond() {
        TestClient client = gateway.connect("c");
        client.send(messages(25));
        assertThat(stored()).isEqualTo(10);
        assertThat(client.isRead()).isFalse();
        gateway.pass(Duration.ofMillis(100));
        assertThat(stored()).isEqualTo(11);
        gateway.pass(Duration.ofMillis(99));
        assertThat(stored()).isEqualTo(11);
        gateway.pass(Duration.ofMillis(1));
        assertThat(stored()).isEqualTo(12);
        for (int i = 0; i < 13; i++) {
            gateway.pass(Duration.ofMillis(100));
        }
        assertThat(stored()).isEqualTo(25);
        gateway.pass(Duration.ofMillis(100));
        assertThat(client.isRead()).isTrue();
        assertThat(client.isOpen()).isTrue();
        assertThat(throttled("rate")).isEqualTo(16);
        assertThat(throttled("bytes")).isZero();
    }

    @Test
    void acceptsALargeMessageAndPausesAfterwards() {
        TestClient client = gateway.connect("c");
        client.send(publish("a", "x".repeat(2_999)), publish("a", "y"));
        assertThat(stored()).isEqualTo(1);
        gateway.pass(Duration.ofSeconds(2));
        assertThat(stored()).isEqualTo(1);
        gateway.pass(Duration.ofMillis(1));
        assertThat(stored()).isEqualTo(2);
        assertThat(throttled("bytes")).isEqualTo(2);
        assertThat(throttled("rate")).isZero();
    }

    @Test
    void oneClientDoesNotSlowAnother() {
        gateway.connect("fast").send(messages(30));
        TestClient other = gateway.connect("other");
        other.send(messages(9));
        assertThat(stored()).isEqualTo(10 + 9);
        assertThat(other.isRead()).isTrue();
    }

    @Test
    void doesNotTimeOutAClientThatIsNotRead_MQTT_3_1_2_24() {
        TestClient client = gateway.connect(connect("c", 1));
        client.send(publish("a", "x".repeat(9_000)), pingReq());
        for (int i = 0; i < 8; i++) {
            gateway.pass(Duration.ofSeconds(1));
            assertThat(client.isOpen()).isTrue();
        }
        assertThat(client.received()).isEmpty();
        gateway.pass(Duration.ofSeconds(1));
        assertThat(client.received()).containsExactly("PINGRESP");
    }

    @Test
    void readsWaitingPacketsWhenTheConnectionEnds() {
        TestClient client = gateway.connect("c");
        client.send(messages(25), disconnect());
        client.drop();
        assertThat(stored()).isEqualTo(25);
        assertThat(gateway.count("mqtt_disconnects", "reason", "disconnect")).isEqualTo(1);
    }

    @Test
    void doesNotSlowClientsWithoutALimit() {
        FakePorts free = new FakePorts();
        try (TestGateway open = new TestGateway(free, TestSettings.defaults())) {
            TestClient client = open.connect("c");
            client.send(messages(5_000));
            assertThat(free.store.appended()).hasSize(5_000);
            assertThat(client.isRead()).isTrue();
        }
    }
}
