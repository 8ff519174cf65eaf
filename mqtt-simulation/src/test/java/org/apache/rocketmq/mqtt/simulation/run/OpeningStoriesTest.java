// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class OpeningStoriesTest {

    private static final Profile SENSOR = Profile.of("sensor", Profile.Protocol.MQTT5, 1, Profile.LASTING);
    private static final Profile PANEL = Profile.of("panel", Profile.Protocol.MQTT5, 0, Profile.LASTING);
    private static final Profile REPLAY = Profile.of("r0", Profile.Protocol.MQTT5, 2, Profile.LASTING);
    private static final Duration OPENING = Plans.BEGIN.plusSeconds(5);

    /** More than one step of the copy takes. */
    private static final int MESSAGES = 210;

    /** The last message comes a second after the opening. */
    private static long copiesAfter(OpenTopic opening) {
        List<String> topics = IntStream.range(0, MESSAGES)
                .mapToObj(i -> OpenTopic.NAME + "/x/" + i % 5)
                .toList();
        List<Step> steps = new ArrayList<>(List.of(
                new ClientStep(Plans.BEGIN, new Action.Subscribe(PANEL, OpenTopic.NAME + "/#", 2, List.of())),
                new ClientStep(
                        Plans.BEGIN.plusSeconds(1),
                        new Action.Publish(SENSOR, new Content(topics, 1, Content.Option.NONE, 0))),
                opening,
                new ClientStep(OPENING.plusSeconds(1), new Action.Publish(SENSOR, Content.of(topics.get(0), 2)))));
        if (opening.interruption() == null) {
            steps.add(new ClientStep(
                    OPENING.plusSeconds(30),
                    new Action.Subscribe(REPLAY, "$s/earliest/" + OpenTopic.NAME + "/#", 2, List.of())));
        }

        Outcome outcome = Run.of(new Plan<>(1, OpenTopic.addTo(Variant.plain()), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().get(OpeningScene.INTERRUPTIONS)).isEqualTo(opening.interruption() == null ? 0 : 1);
        return outcome.counts().get(OpeningScene.COPIES);
    }

    @Test
    void anOpeningAloneCopiesNothing() {
        assertThat(copiesAfter(new OpenTopic(OPENING, true, false, true, null))).isZero();
    }

    @Test
    void bringsAlsoWhatAGatewayDivertsBeforeItHearsOfTheOpening() {
        assertThat(copiesAfter(new OpenTopic(OPENING, false, true, false, null)))
                .isEqualTo(MESSAGES + 1);
    }

    @Test
    void bringsAtMostAThousandMessagesInASecond() {
        try (CountedCluster run = new CountedCluster(1, 1, 1, Map.of("maxNumberedTopics", "0"))) {
            List<String> topics = Collections.nCopies(1_100, OpenTopic.NAME + "/x");
            Profile panel = Profile.of("panel", Profile.Protocol.MQTT5, 0, 0);
            Action publish = new Action.Publish(panel, new Content(topics, 0, Content.Option.NONE, 0));
            run.clients.perform(new Action.Subscribe(panel, OpenTopic.NAME + "/x", 0, List.of(publish)));
            run.runUntil(() -> run.messages().size() == topics.size());
            run.runUntilDelivered();
            List<Long> copiedAtMillis = new ArrayList<>();
            run.cluster.rocketMq().onStored(message -> {
                if (message.isBrought()) {
                    copiedAtMillis.add(message.storedMillis());
                }
            });

            run.cluster.gateway(0).tell(parts -> {
                var _ = parts.health().topics().orElseThrow().openAndBring(OpenTopic.NAME);
            });
            run.runUntil(() -> copiedAtMillis.size() == topics.size());

            // Simulated time, with a margin for the way of the first copy to its broker.
            assertThat(copiedAtMillis)
                    .filteredOn(millis -> millis < copiedAtMillis.getFirst() + 950)
                    .hasSizeLessThanOrEqualTo(1_000);
        }
    }

    @Test
    void copiesThatAFailoverLosesAreMadeAgain() {
        BrokerStory story = new BrokerStory();
        story.set("maxNumberedTopics", "0");
        story.at(5_000, new Action.Subscribe(PANEL, OpenTopic.NAME + "/#", 1, List.of()));
        List<String> topics = Collections.nCopies(5, OpenTopic.NAME + "/x/0");
        story.at(6_000, new Action.Publish(SENSOR, new Content(topics, 1, Content.Option.NONE, 0)));
        story.fault(9_500, 0, BrokerFault.REPLICATION_LAG, 6_000);
        story.add(new OpenTopic(Duration.ofSeconds(10), true, true, true, null));
        story.fault(14_000, 0, BrokerFault.FAILOVER, 100);

        Outcome outcome = story.run(new BrokerSetup(Flavour.V5, Replication.CONTROLLER_ASYNC, false, true, false), 1);

        assertThat(outcome.counts().get(OpeningScene.COPIES)).isEqualTo(2L * topics.size());
    }

    @Test
    void bringsTheMessagesThatABrokerIndexesLate() {
        BrokerStory story = new BrokerStory();
        story.set("maxNumberedTopics", "0");
        story.set("nodeLeaseMs", "4000");
        story.at(5_000, new Action.Subscribe(PANEL, OpenTopic.NAME + "/#", 1, List.of()));
        story.at(6_000, new Action.Publish(SENSOR, Content.of(OpenTopic.NAME + "/x/0", 1)));
        story.fault(8_000, 0, BrokerFault.INDEX_LAG, 50_000);
        story.at(8_100, new Action.Publish(SENSOR, Content.of(OpenTopic.NAME + "/x/0", 1)));
        story.add(new OpenTopic(Duration.ofSeconds(10), true, true, true, null));

        assertThat(story.run(BrokerSetup.plain(Flavour.V5), 1).counts().get(OpeningScene.COPIES))
                .isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"CRASH", "PAUSE"})
    void bringsEachMessageOnceAlthoughItsGatewayFails(ServerFault.How how) {
        assertThat(copiesAfter(new OpenTopic(OPENING, true, true, true, how))).isEqualTo(MESSAGES);
    }
}
