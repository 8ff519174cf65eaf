// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.meta.MetaGroup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The end of an upgrade gives each filter a row with its gateways, in steps. */
@Tag("slow")
final class FilledRoutesTest {
    /** They take three steps. */
    private static final int FILTERS = 4_500;

    private static final int DEVICES = 45;
    private static final int LAST = 1;

    /** The sessions are clean, so a filter has no other route than that of its gateway. */
    @Test
    void commandsFindTheirDevicesWhileTheLeaderCrashesBetweenTwoSteps() {
        Map<String, String> keys = Map.of("compatibleWith", "5", Variant.MOST_ROUTES, "100");
        try (CountedCluster fleet = new CountedCluster(3, 1, 2, keys)) {
            Cluster cluster = fleet.cluster;
            MetaGroup group = cluster.metadata();
            cluster.finishUpgrade();
            restart(fleet, 0);
            restart(fleet, CountedCluster.READER);
            for (int i = 0; i < FILTERS; i++) {
                Profile device = Profile.of("device" + i % DEVICES, Profile.Protocol.MQTT5, 0, 0);
                fleet.clients.perform(new Action.Subscribe(device, CountedCluster.topicOf(i), 1, List.of()));
            }
            fleet.world.runFor(Duration.ofSeconds(5));
            int rowsBefore = indexRows(group);

            cluster.gateway(LAST).stop(Duration.ofMillis(100));
            fleet.runUntil(() -> indexRows(group) > rowsBefore + FILTERS / 3);
            assertThat(indexRows(group)).as("rows at the crash").isLessThan(rowsBefore + FILTERS);
            group.crash(group.leader().orElseThrow());
            for (int i = 0; i < FILTERS; i++) {
                fleet.clients.perform(new Action.Send(Content.of(CountedCluster.topicOf(i), 1)));
                fleet.world.runFor(Duration.ofMillis(1));
            }
            fleet.runUntilDelivered();

            long before = group.workOfLeader().lookups();
            Query last = new Query.FindRoutes(List.of(CountedCluster.topicOf(999)), List.of());
            assertThat(((Answer.FoundRoutes) group.askLeader(last)).rows()).hasSize(1);
            assertThat(group.workOfLeader().lookups() - before)
                    .as("no row for each gateway")
                    .isEqualTo(4);
        }
    }

    private static void restart(CountedCluster fleet, int gateway) {
        fleet.cluster.gateway(gateway).stop(Duration.ofMillis(100));
        fleet.runUntil(() -> fleet.cluster.problems().isEmpty());
        fleet.world.runFor(Duration.ofSeconds(2));
    }

    private static int indexRows(MetaGroup group) {
        return group.rows(group.leader().orElseThrow()).getOrDefault("removed", 0);
    }
}
