// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.junit.jupiter.api.Test;

/** Short stories about a fleet on several brokers. Times are in milliseconds. */
final class SpreadTest {

    private static final Profile WRITER = client("writer", 0);
    private static final Profile READER = client("reader", 1);

    private final List<Step> steps = new ArrayList<>();
    private final SortedMap<String, String> keys = new TreeMap<>(Map.of("brokerBy", "device"));

    @Test
    void theBusiestOfFourBrokersHasAtMostThirtyPercentOfAFleet() {
        for (int hundred = 0; hundred < 10; hundred++) {
            List<String> topics = IntStream.range(100 * hundred, 100 * hundred + 100)
                    .mapToObj(device -> "a/car-" + device + "/speed")
                    .toList();
            at(6_000 + 200 * hundred, new Action.Publish(WRITER, content(topics, 1)));
        }

        Outcome outcome = assertNoFindings(4);

        List<Long> shares =
                IntStream.range(0, 4).mapToObj(i -> storedAt(outcome, i)).toList();
        assertThat(shares.stream().mapToLong(Long::longValue).sum()).isBetween(1_000L, 1_020L);
        assertThat(shares).allMatch(share -> share <= 300);
    }

    @Test
    void eachDeviceKeepsItsOrderInBothDirections() {
        Profile absent = client("absent", 2);
        at(5_000, new Action.Subscribe(READER, "#", 1, List.of()));
        at(5_000, new Action.Subscribe(absent, "a/#", 1, List.of()));
        at(6_000, new Action.Leave(absent, Connection.End.DISCONNECTED, 3_000, 1));
        List<String> topics = IntStream.range(0, 48)
                .mapToObj(i -> "a/car-" + i % 8 + "/" + i % 3)
                .toList();
        at(7_000, new Action.Publish(WRITER, content(topics, 1)));
        at(7_000, new Action.Send(content(topics, 1)));

        Outcome outcome = assertNoFindings(4);

        assertThat(IntStream.range(0, 4).filter(i -> storedAt(outcome, i) >= 12))
                .hasSizeGreaterThan(2);
    }

    private static long storedAt(Outcome outcome, int broker) {
        return outcome.counts().getOrDefault("stored at " + Cluster.brokerName(broker), 0L);
    }

    private static Content content(List<String> topics, int qos) {
        return new Content(topics, qos, Content.Option.NONE, 0);
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    private Outcome assertNoFindings(int brokers) {
        Variant variant = new Variant(Collections.nCopies(brokers, BrokerSetup.plain(Flavour.V5)), keys);
        Outcome outcome = Run.of(new Plan<>(1, variant, steps));
        assertThat(outcome.findings()).isEmpty();
        return outcome;
    }

    private static Profile client(String name, int gateway) {
        return new Profile(name, Profile.Protocol.MQTT5, gateway, Profile.LASTING, 60, 20, 0, 0);
    }
}
