// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each bucket holds the filters of three subscribers. Times are in milliseconds. */
final class SharedBucketsTest {
    private static final Profile WRITER = Profile.of("writer", Profile.Protocol.MQTT5, 2, Profile.LASTING);
    private static final List<String> TOPICS = IntStream.range(0, 2_000)
            .mapToObj(i -> "a/x/" + i)
            .collect(Collectors.groupingBy(SharedBucketsTest::bucketOf, TreeMap::new, Collectors.toList()))
            .values()
            .stream()
            .filter(sharing -> sharing.size() >= 3)
            .limit(10)
            .flatMap(sharing -> sharing.stream().limit(3))
            .toList();

    private final List<Step> steps = new ArrayList<>();

    private static String bucketOf(String topic) {
        return LmqNames.bucketOf(LmqNames.of(new TopicFilter(topic)).value());
    }

    /** A second gateway reads its own feed. The count then varies by a fifth with the order of events. */
    @ParameterizedTest
    @CsvSource({"1, 100", "2, 125"})
    void manyMessagesShareOnePull(int gateways, long mostPulls) {
        subscribeAt(gateways);
        at(15_000, new Action.Connect(reader(0)));
        Outcome before = run();
        publish(12_000, 1_000);

        Outcome after = run();

        long pulls = added("mqtt_broker_requests kind pull", before, after);
        long others = added("mqtt_broker_requests kind other", before, after);
        assertThat(added("mqtt_store_bucket_entries", before, after)).isPositive();
        assertThat(pulls).isBetween(1L, mostPulls);
        assertThat(others).isLessThan(150L);
    }

    /** The checks of the run find a message that is lost, repeated or late. */
    @Test
    void aSessionMovesWhileItsMessagesAreUnconfirmed() {
        subscribeAt(1);
        publish(12_000, 150);
        at(14_000, new Action.Leave(reader(0), Connection.End.DISCONNECTED, 100, 1));
        publish(14_000, 150);

        assertThat(run().counts().keySet()).noneMatch(key -> key.contains("excused"));
    }

    @Test
    void aSlowSubscriberGetsTheMessagesThatHaveLeftTheMemory() {
        subscribeAt(1);
        at(11_900, new Action.Stall(reader(0), Action.Stall.Way.DOES_NOT_ACKNOWLEDGE, 3_000));
        publish(12_000, 90);

        assertThat(run().counts().keySet()).noneMatch(key -> key.contains("excused"));
    }

    private void subscribeAt(int gateways) {
        for (int i = 0; i < TOPICS.size(); i++) {
            steps.add(new ClientStep(
                    Plans.BEGIN, new Action.Subscribe(reader(i % gateways), TOPICS.get(i), 1, List.of())));
        }
        at(9_000, new Action.Publish(WRITER, new Content(TOPICS, 1, Content.Option.NONE, 0)));
    }

    private static Profile reader(int gateway) {
        return Profile.of("reader" + gateway, Profile.Protocol.MQTT5, gateway, Profile.LASTING);
    }

    /** One message in each millisecond. */
    private void publish(long from, int messages) {
        for (int i = 0; i < messages; i++) {
            List<String> topic = List.of(TOPICS.get(i % TOPICS.size()));
            at(from + i, new Action.Publish(WRITER, new Content(topic, 1, Content.Option.NONE, 0)));
        }
    }

    private static long added(String count, Outcome before, Outcome after) {
        return after.counts().getOrDefault(count, 0L) - before.counts().getOrDefault(count, 0L);
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    private Outcome run() {
        Variant variant = new Variant(Variant.plain().brokers(), new TreeMap<>(Map.of("maxFileLightQueues", "4")));
        Outcome outcome = Run.of(new Plan<>(1, variant, steps));
        assertThat(outcome.findings()).isEmpty();
        return outcome;
    }
}
