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
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.api.Test;

/** Short stories of gateways that have only a summary of the routes. Times are in milliseconds. */
final class RouteSummaryStoriesTest {

    private static final String ASSUMED = "mqtt_meta_routes_assumed";
    private static final String QUERIES = "mqtt_meta_queries kind FindRoutes";

    private static final Profile READER = Profile.of("reader", Profile.Protocol.MQTT5, 0, Profile.LASTING);
    private static final Profile WRITER = Profile.of("writer", Profile.Protocol.MQTT5, 2, 0);
    private static final List<String> TOPICS =
            IntStream.range(0, 20).mapToObj(i -> "a/x/" + i).toList();

    private final List<Step> steps = new ArrayList<>();

    RouteSummaryStoriesTest() {
        TOPICS.subList(0, 10)
                .forEach(topic ->
                        steps.add(new ClientStep(Plans.BEGIN, new Action.Subscribe(READER, topic, 1, List.of()))));
        at(6_000, new Action.Connect(WRITER));
    }

    @Test
    void commandsToManyTopicsShareQueriesAndKeepTheirOrder() {
        publish(9_000, TOPICS);

        Map<String, Long> counts = counts();

        assertThat(counts).doesNotContainKey(ASSUMED);
        assertThat(counts.get(QUERIES)).isBetween(1L, 5L);
    }

    @Test
    void soDoThoseOfAService() {
        at(9_000, new Action.Send(new Content(TOPICS, 1, Content.Option.NONE, 0)));

        assertThat(counts()).doesNotContainKey(ASSUMED).containsKey(QUERIES);
    }

    @Test
    void topicsWithoutTheShapeOfAFilterNeedNoQuery() {
        Long ofFinalProbes = counts().get(QUERIES);
        publish(9_000, List.of("a/y/0", "a/y/1"));

        assertThat(counts().get(QUERIES)).isEqualTo(ofFinalProbes);
    }

    @Test
    void connectedClientsGetMessagesOfUnknownRoutesWithoutMetadata() {
        for (int gateway = 0; gateway < 3; gateway++) {
            steps.add(new NetworkFault(
                    Duration.ofSeconds(8),
                    Target.gateway(gateway),
                    List.of(Target.MEMBERS),
                    NetworkFault.How.PARTITION,
                    Duration.ofSeconds(5)));
        }
        publish(8_500, TOPICS);
        publish(10_000, TOPICS);

        assertThat(counts()).containsKey(ASSUMED).doesNotContainKey("mqtt_store_route_requests");
    }

    private void publish(long millis, List<String> topics) {
        at(millis, new Action.Publish(WRITER, new Content(topics, 1, Content.Option.NONE, 0)));
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    private Map<String, Long> counts() {
        Variant variant = new Variant(Variant.plain().brokers(), new TreeMap<>(Map.of(Variant.MOST_ROUTES, "4")));

        Outcome outcome = Run.of(new Plan<>(1, variant, steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("out-of-order excused"));
        return outcome.counts();
    }
}
