// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The brokers do not answer for twenty seconds, then recover. Uses the default settings. */
final class StoreOutageTest {

    private static final Duration TICK = Duration.ofMillis(100);
    private static final int TICKS_OF_OUTAGE = 200;
    private static final int PUBLISHERS = 20;
    private static final Message PROBE =
            new Message(new TopicName("probe"), Payload.ofUtf8("m"), Qos.AT_MOST_ONCE, false, null);

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final AtomicLong clock = new AtomicLong();
    /** Like that of the gateway, but with the clock of the test. */
    private final StoreLatency latency =
            new StoreLatency(fakes.ports().store(), clock::get, TestSettings.OVERLOAD.storeLatency());

    private OverloadState expected = OverloadState.NORMAL;
    private final List<TestClient> publishers = new ArrayList<>();
    private int sent;

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    /** Simulates 100 ms in which each publisher sends a message; other messages measure the latency. */
    private void tick(boolean publishing) {
        clock.addAndGet(TICK.toNanos());
        LoadSample sample = new LoadSample(0, 0, 0, latency.measure());
        expected = expected.next(sample, TestSettings.OVERLOAD);
        gateway.overload().update(sample);
        if (publishing) {
            sent++;
            publishers.forEach(publisher -> publisher.send(publish("a", "m" + sent, sent % 2, sent)));
        }
        for (int i = 0; i < 4; i++) {
            var _ = latency.append(PROBE);
        }
        gateway.pass(TICK);
    }

    @Test
    void slowsPublishersDuringAnOutageAndResumesThemAfterwards() {
        IntStream.range(0, PUBLISHERS).forEach(i -> publishers.add(gateway.connect(connect("p" + i, 2))));
        TestClient subscriber = gateway.connect(connect("s", 2));
        subscriber.subscribe("other", 0);
        for (int i = 0; i < 10; i++) {
            tick(true);
        }
        assertThat(gateway.overload().status()).isEqualTo("none");

        fakes.appends.shut();
        int slowedAt = 0;
        for (int i = 1; i <= TICKS_OF_OUTAGE; i++) {
            tick(true);
            slowedAt = slowedAt == 0 && !expected.isNormal() ? i : slowedAt;
            subscriber.send(pingReq());
            assertThat(subscriber.received()).containsExactly("PINGRESP");
        }
        assertThat(slowedAt).as("tenths of a second").isBetween(20, 45);
        assertThat(expected.rejectsClients()).isFalse();
        assertThat(publishers)
                .as("silent for longer than their keep-alive, since we do not read")
                .allMatch(TestClient::isOpen);
        gateway.connect("comes meanwhile");

        fakes.appends.open();
        gateway.run();
        int easyAt = 0;
        for (int i = 1; i <= 30; i++) {
            tick(false);
            easyAt = easyAt == 0 && expected.isNormal() ? i : easyAt;
        }
        assertThat(easyAt).as("tenths of a second").isBetween(1, 15);
        assertThat(gateway.overload().status()).isEqualTo("none");
        assertThat(fakes.store.appended().stream()
                        .filter(message -> message.topic().value().equals("a"))
                        .count())
                .isEqualTo((long) sent * PUBLISHERS);
        for (TestClient publisher : publishers) {
            assertThat(publisher.isRead()).isTrue();
            assertThat(publisher.received())
                    .as("one PUBACK for every other message")
                    .hasSize((sent + 1) / 2);
        }
    }
}
