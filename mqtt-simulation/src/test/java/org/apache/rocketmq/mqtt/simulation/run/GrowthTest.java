// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Times;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.meta.MetaGroup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts what further gateways, brokers and event loops change. Prints the figures. */
@Tag("slow")
final class GrowthTest {
    private static final int DEVICES = 480;
    private static final Map<String, String> SUMMARIES = Map.of(Variant.MOST_ROUTES, "100");

    /** Long enough for the service to store the whole backlog. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Its devices stay, so it has no changes of its own. */
    private static final String BYSTANDER = "gateway-0";

    @ParameterizedTest
    @ValueSource(ints = {3, 12, 48})
    void aCommandAndAReconnectCostTheMembersTheSameWithAnyNumberOfGateways(int gateways) {
        try (CountedCluster fleet = new CountedCluster(gateways, 1, 2, SUMMARIES)) {
            fleet.addDevices(DEVICES, device -> 1 + device % (gateways - 1));
            MetaGroup group = fleet.cluster.metadata();
            fleet.sendCommands(DEVICES);
            fleet.runUntilDelivered();

            long rowsOfRoute = rowsToFind(group, 11) - rowsToFind(group, 1);
            MetaGroup.Work atStart = group.workOfLeader();
            fleet.world.runFor(Duration.ofSeconds(2));
            MetaGroup.Work afterIdle = group.workOfLeader();
            for (Profile device : fleet.devices) {
                fleet.clients.perform(new Action.Leave(device, Connection.End.DISCONNECTED, 10, 0));
                fleet.world.runFor(Duration.ofSeconds(2).dividedBy(DEVICES));
            }
            MetaGroup.Work afterReconnects = group.workOfLeader();

            long scannedIdle = afterIdle.scannedNodes() - atStart.scannedNodes();
            long scanned = afterReconnects.scannedNodes() - afterIdle.scannedNodes();
            long polls =
                    afterReconnects.polls().get(BYSTANDER) - afterIdle.polls().get(BYSTANDER);
            System.out.println(gateways + " gateways: " + rowsOfRoute / 10.0 + " rows for a route, " + scannedIdle
                    + " node rows in 2 idle seconds and " + scanned + " with reconnects, " + polls / 2
                    + " polls a second");
            assertThat(rowsOfRoute).as("rows for ten routes").isEqualTo(20);
            // The leader checks the leases four times a second, and writes an entry for them at times.
            assertThat(List.of(scannedIdle, scanned)).allMatch(rows -> rows <= 12L * gateways);
            assertThat(polls / 2).as("polls a second").isBetween(30L, 60L);
        }
    }

    private static long rowsToFind(MetaGroup group, int filters) {
        long before = group.workOfLeader().lookups();
        List<String> topics =
                IntStream.range(0, filters).mapToObj(CountedCluster::topicOf).toList();
        Answer.FoundRoutes found = (Answer.FoundRoutes) group.askLeader(new Query.FindRoutes(topics, List.of()));
        assertThat(found.rows()).as("the stored session and its gateway").hasSize(2 * filters);
        return group.workOfLeader().lookups() - before;
    }

    /** The brokers are far away. Otherwise the slowest of eight links with random delays would decide. */
    @Test
    void eightBrokersDrainABacklogFourTimesAsFastAsOneAndShareTheLoops() {
        Drain one = drain(1);
        Drain eight = drain(8);

        System.out.println("one broker: " + one + ", eight brokers: " + eight);
        assertThat(eight.perSecond / one.perSecond).isGreaterThan(4);
        assertThat(eight.largestShare).isLessThan(0.25);
    }

    /** @param largestShare of one thread, in the tasks of the gateway that reads the topic */
    private record Drain(double perSecond, double largestShare) {}

    private static Drain drain(int brokers) {
        Map<String, String> keys = Map.of("brokerBy", "device", "nettyWorkerThreadNum", "16");
        try (CountedCluster fleet = new CountedCluster(3, brokers, 4, keys)) {
            fleet.addDevices(DEVICES, device -> device % CountedCluster.READER);
            fleet.separate("gateway", "broker");
            fleet.sendCommands(2 * DEVICES); // so that the queues are being read
            fleet.runUntilDelivered();
            SimProcess reader =
                    fleet.cluster.gateway(CountedCluster.READER).process().orElseThrow();
            fleet.world.runFor(Duration.ofSeconds(1));
            long earlier = dispatched(fleet);
            List<Long> before = reader.tasksOfThreads();

            reader.pause(PAUSE);
            long start = fleet.world.nanos() + PAUSE.toNanos();
            int commands = 4_000 * brokers;
            fleet.sendCommands(commands);
            fleet.world.runFor(PAUSE);
            assertThat(dispatched(fleet)).as("while the reader is paused").isEqualTo(earlier);
            // The deliveries would measure the one thread of the simulated devices.
            fleet.runUntil(() -> dispatched(fleet) == earlier + commands);
            long nanos = fleet.world.nanos() - start;
            fleet.runUntilDelivered();

            List<Long> after = reader.tasksOfThreads();
            LongSummaryStatistics tasks = IntStream.range(0, before.size())
                    .mapToLong(i -> after.get(i) - before.get(i))
                    .summaryStatistics();
            return new Drain((double) commands * Times.SECOND / nanos, (double) tasks.getMax() / tasks.getSum());
        }
    }

    private static long dispatched(CountedCluster fleet) {
        return fleet.cluster.counts().sum("mqtt_store_dispatched");
    }
}
