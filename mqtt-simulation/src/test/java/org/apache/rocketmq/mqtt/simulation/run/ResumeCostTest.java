// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Action.Leave.SessionEnd;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the requests to brokers for a session that goes on at another gateway. Times are in milliseconds. */
final class ResumeCostTest {
    private static final Profile WRITER = Profile.of("writer", Profile.Protocol.MQTT5, 2, Profile.LASTING);
    private static final int DEVICES = 20;
    private static final int FLEET = 200;
    private static final List<String> TOPICS =
            IntStream.range(0, DEVICES).mapToObj(i -> "a/x/" + i).toList();
    /** As many as in a fleet of 200,000. */
    private static final List<String> IN_ONE_BUCKET = IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "a/x/" + i)
            .filter(topic -> bucketOf(topic).equals(LmqNames.BUCKET + "0"))
            .limit(65)
            .toList();

    /** With room for few light queues, buckets are used from the start, or from when most filters have a queue. */
    @ParameterizedTest
    @CsvSource({"10000, 5", "4, 10", "6115, 10"})
    void aResumeAndTheNextMessageCostFewRequests(int maxLightQueues, double most) {
        long requests = requests(maxLightQueues, true) - requests(maxLightQueues, false);

        assertThat((double) requests / DEVICES).isBetween(1.0, most);
    }

    /** Each device has missed one message, and the bucket has those of all. The checks of the run find one that is lost. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void devicesOfOneBucketReturnWithFewRequests(boolean isBurst) {
        long requests = requestsOfOneBucket(isBurst, true) - requestsOfOneBucket(isBurst, false);

        assertThat((double) requests / IN_ONE_BUCKET.size()).isPositive().isLessThan(2.0);
    }

    /** A fleet leaves, and returns within a fifth of a second. The figures include eight early questions for ends of queues. */
    @ParameterizedTest
    @CsvSource({
        "NO_MESSAGE, V5, 10000, 0.3",
        "ONE_WAS_DELIVERED, V5, 10000, 0.3",
        "ONE_WAITS, V5, 10000, 1.5",
        "FIRST_WAITS_IN_A_BURST, V5, 10000, 1.5",
        "ONE_WAS_DELIVERED, V5, 4, 2.05",
        "ONE_WAITS, V5, 4, 4.3",
        "ONE_WAS_DELIVERED, V4_9, 10000, 2.2",
        "ONE_WAITS, V4_9, 10000, 4.3",
        "ONE_WAS_DELIVERED, V5_3, 10000, 2.25",
        "ONE_WAITS, V5_3, 10000, 4.3"
    })
    void aReturningFleetCostsFewRequests(Past past, Flavour flavour, int maxLightQueues, double most) {
        long requests = requests(flavour, maxLightQueues, fleet(past, true))
                - requests(flavour, maxLightQueues, fleet(past, false));

        assertThat((double) requests / FLEET).isPositive().isLessThan(most);
    }

    enum Past {
        NO_MESSAGE,
        ONE_WAITS,
        FIRST_WAITS_IN_A_BURST,
        ONE_WAS_DELIVERED
    }

    /** @param resumes if not, the fleet stays, or discards its sessions so that it reads no waiting message */
    private static List<Step> fleet(Past past, boolean resumes) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < FLEET; i++) {
            Profile device = Profile.of("device" + i, Profile.Protocol.MQTT5, 0, Profile.LASTING);
            steps.add(new ClientStep(Plans.BEGIN, new Action.Subscribe(device, "a/x/" + i, 1, List.of())));
            if (past == Past.FIRST_WAITS_IN_A_BURST) {
                steps.add(at(14_000, new Action.Publish(WRITER, Content.of("a/x/" + i, 1))));
            } else if (past != Past.NO_MESSAGE) {
                Content command = new Content(List.of("a/x/" + i), 1, Content.Option.NONE, 0);
                steps.add(at(8_000 + 5L * i, new Action.Publish(WRITER, command)));
                if (past == Past.ONE_WAITS) {
                    steps.add(at(14_000 + 5L * i, new Action.Publish(WRITER, command)));
                }
            }
            if (resumes || past == Past.ONE_WAITS || past == Past.FIRST_WAITS_IN_A_BURST) {
                SessionEnd end = resumes ? SessionEnd.NONE : SessionEnd.CLEAN_START;
                steps.add(at(12_000, new Action.Leave(device, Connection.End.DISCONNECTED, 8_000 + i, 0, end, false)));
            }
        }
        return steps;
    }

    private static long requestsOfOneBucket(boolean isBurst, boolean leaves) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < IN_ONE_BUCKET.size(); i++) {
            Profile device = Profile.of("device" + i, Profile.Protocol.MQTT5, 0, Profile.LASTING);
            steps.add(new ClientStep(Plans.BEGIN, new Action.Subscribe(device, IN_ONE_BUCKET.get(i), 1, List.of())));
            if (leaves) {
                steps.add(at(12_000, new Action.Leave(device, Connection.End.DISCONNECTED, 8_000 + 50 * i, 0)));
            }
        }
        for (int i = 0; i < IN_ONE_BUCKET.size(); i++) {
            Content command = new Content(List.of(IN_ONE_BUCKET.get(i)), 1, Content.Option.NONE, 0);
            steps.add(at(14_000 + (isBurst ? i / 5 * 5 : i) * 20L, new Action.Publish(WRITER, command)));
        }
        return requests(Flavour.V5, 4, steps);
    }

    private static String bucketOf(String topic) {
        return LmqNames.bucketOf(LmqNames.of(new TopicFilter(topic)).value());
    }

    private static long requests(int maxLightQueues, boolean moves) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < DEVICES; i++) {
            Profile device = Profile.of("device" + i, Profile.Protocol.MQTT5, 0, Profile.LASTING);
            steps.add(new ClientStep(Plans.BEGIN, new Action.Subscribe(device, TOPICS.get(i), 1, List.of())));
            if (moves) {
                steps.add(at(18_000 + 10L * i, new Action.Leave(device, Connection.End.DISCONNECTED, 10, 1)));
            }
        }
        for (long millis : new long[] {7_000, 12_000, 13_000, 14_000, 15_000, 16_000, 20_000}) {
            for (int i = 0; i < DEVICES; i++) {
                Content command = new Content(List.of(TOPICS.get(i)), 1, Content.Option.NONE, 0);
                steps.add(at(millis + 20L * i, new Action.Publish(WRITER, command)));
            }
        }
        return requests(Flavour.V5, maxLightQueues, steps);
    }

    private static long requests(Flavour flavour, int maxLightQueues, List<Step> steps) {
        Map<String, String> settings = Map.of("maxFileLightQueues", String.valueOf(maxLightQueues));
        Variant variant = new Variant(List.of(BrokerSetup.plain(flavour)), new TreeMap<>(settings));
        Outcome outcome = Run.of(new Plan<>(1, variant, steps));
        assertThat(outcome.findings()).isEmpty();
        // Each gateway pings the broker once a second, and the runs that are compared do not last equally long.
        long pings = variant.topology().size * outcome.simulated().toSeconds();
        return outcome.counts().get("mqtt_broker_requests kind pull")
                + outcome.counts().get("mqtt_broker_requests kind other")
                - pings;
    }

    private static Step at(long millis, Action action) {
        return new ClientStep(Duration.ofMillis(millis), action);
    }
}
