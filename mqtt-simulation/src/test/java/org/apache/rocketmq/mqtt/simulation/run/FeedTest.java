// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.NetworkFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A subscriber with many quiet filters reads one feed. Times are in milliseconds. */
final class FeedTest {
    private static final Profile READER = Profile.of("reader", Profile.Protocol.MQTT5, 0, Profile.LASTING);
    private static final Profile WRITER = Profile.of("writer", Profile.Protocol.MQTT5, 2, Profile.LASTING);
    private static final List<String> TOPICS =
            IntStream.range(0, 100).mapToObj(i -> "a/x/" + i).toList();

    private final List<Step> steps = new ArrayList<>();

    @BeforeEach
    void subscribe() {
        TOPICS.forEach(
                topic -> steps.add(new ClientStep(Plans.BEGIN, new Action.Subscribe(READER, topic, 1, List.of()))));
        at(7_000, publish(TOPICS));
    }

    @Test
    void tenMessagesCostLessThanOnePull() {
        at(12_000, new Action.Connect(READER));
        long before = pullsOf(run(Map.of()));
        for (int i = 0; i < 1_000; i++) {
            at(9_000 + i, publish(List.of(TOPICS.get(i % TOPICS.size()))));
        }

        assertThat(pullsOf(run(Map.of())) - before).isBetween(1L, 100L);
    }

    private static long pullsOf(Outcome outcome) {
        return outcome.counts().entrySet().stream()
                .filter(count -> count.getKey().matches("mqtt_pulls kind (tail|gateway|laggard)"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    @Test
    void topicsKeepTheirOrderWhileGatewaysCannotReachEachOther_MQTT_4_6_0_5() {
        steps.add(new NetworkFault(
                Duration.ofSeconds(9),
                Target.gateway(0),
                List.of(Target.gateway(1), Target.gateway(2)),
                NetworkFault.How.PARTITION,
                Duration.ofSeconds(20)));
        at(9_100, publish(TOPICS));
        at(15_000, publish(TOPICS));
        at(15_500, new Action.Leave(WRITER, Connection.End.DISCONNECTED, 0, 1));
        at(15_600, publish(TOPICS));

        Outcome outcome = run(Map.of());

        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("out-of-order excused"));
    }

    private static Action publish(List<String> topics) {
        return new Action.Publish(WRITER, new Content(topics, 1, Content.Option.NONE, 0));
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    private Outcome run(Map<String, String> settings) {
        Outcome outcome = Run.of(new Plan<>(1, new Variant(Variant.plain().brokers(), new TreeMap<>(settings)), steps));
        assertThat(outcome.findings()).isEmpty();
        return outcome;
    }
}
