// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.unsubscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client whose subscriptions take several slices. */
final class ManySubscriptionsTest {
    private static final int FILTERS = 8 * Slices.SIZE + 1;

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final TestClient hub = connectHub();

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    @Test
    void aSlowSubscribeThatAdvancesIsAnsweredBeforeLaterOnes() {
        hub.received();
        fakes.writes.shut();
        hub.send(subscribeAll(), subscribe(2, "later", 0));
        assertThat(gateway.gauge("mqtt_subscriptions")).isEqualTo(Slices.SIZE);

        while (fakes.writes.size() > 0) {
            gateway.pass(Duration.ofSeconds(4)); // one time-out of the metadata for each slice
            fakes.writes.carryOut(0);
            gateway.run();
        }
        fakes.writes.open();

        assertThat(hub.received()).containsExactly("SUBACK 1 " + Collections.nCopies(FILTERS, 1), "SUBACK 2 [0]");
    }

    @Test
    void missedMessagesKeepTheirOrderAcrossSlices_MQTT_4_6_0_5() {
        hub.send(subscribeAll());
        hub.drop();
        List<String> sent = IntStream.range(0, 20).mapToObj(i -> "t/" + i * 200).toList();
        sent.forEach(topic -> gateway.store(topic, topic, 1));

        TestClient again = connectHub();

        assertThat(again.received())
                .filteredOn(packet -> packet.startsWith("PUBLISH"))
                .map(packet -> packet.substring(packet.lastIndexOf(' ') + 1))
                .isEqualTo(sent);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTakeoverKeepsTheSlicesThatHaveNotBegun(boolean unsubscribes) {
        if (unsubscribes) {
            hub.send(subscribeAll());
        }
        fakes.writes.shut();
        hub.send(unsubscribes ? unsubscribeAll() : subscribeAll());

        TestClient again = connectHub();
        gateway.pass(Duration.ofMillis(900));
        fakes.writes.open();
        gateway.run();

        assertThat(again.isOpen()).isTrue();
        assertThat(gateway.gauge("mqtt_subscriptions")).isEqualTo(unsubscribes ? 0 : FILTERS);
    }

    @Test
    void unsubscribesFromAllAndAnswersInOrder() {
        hub.send(subscribeAll());
        hub.received();

        hub.send(unsubscribeAll(), unsubscribe(3, "other"));

        assertThat(hub.received()).containsExactly("UNSUBACK 2", "UNSUBACK 3");
        assertThat(gateway.gauge("mqtt_subscriptions")).isZero();
    }

    @Test
    void fullMemoryRefusesOnlyClientsWithManySubscriptions() {
        long bytes = SubscriptionMemory.bytesOf(FILTERS, 0);
        SubscriptionMemory memory = new SubscriptionMemory(bytes);

        memory.add(bytes);
        assertThat(memory.allows(FILTERS)).isFalse();
        assertThat(memory.allows(SubscriptionMemory.UNCOUNTED_FILTERS)).isTrue();
        memory.add(-bytes);
        assertThat(memory.allows(FILTERS)).isTrue();
    }

    private TestClient connectHub() {
        TestClient client = gateway.open();
        client.send(frame(0x10, text("MQTT"), bytes(4, 0), number(0), text("hub")));
        return client;
    }

    private static byte[] subscribeAll() {
        return frame(0x82, number(1), filters(bytes(1)));
    }

    private static byte[] unsubscribeAll() {
        return frame(0xA2, number(2), filters(bytes()));
    }

    private static byte[] filters(byte[] options) {
        return joined(IntStream.range(0, FILTERS)
                .mapToObj(i -> joined(text("t/" + i), options))
                .toArray(byte[][]::new));
    }
}
