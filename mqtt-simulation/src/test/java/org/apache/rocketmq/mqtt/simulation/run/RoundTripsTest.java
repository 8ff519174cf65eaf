// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.Map;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Times;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts what gets done in one round trip while the brokers or the members are in another zone. Prints the figures. */
final class RoundTripsTest {
    private static final Profile PUBLISHER = Profile.of("publisher", Profile.Protocol.MQTT5, 1, 0);

    @Test
    void aBacklogOfCommandsFillsItsReferences() {
        try (CountedCluster fleet = new CountedCluster(3, 1, 4, Map.of())) {
            fleet.addDevices(30, device -> device % 3);
            fleet.separate("gateway", "broker");

            fleet.sendCommands(6_000);
            fleet.runUntilDelivered();

            LongSummaryStatistics times = fleet.messages().stream()
                    .mapToLong(each -> each.deliveries.get(0).at)
                    .summaryStatistics();
            assertThat(print("commands", perRoundTrip(times))).isGreaterThan(55);
        }
    }

    @Test
    void theGateOpensWiderWhileTheMembersAreFarButPrompt() {
        try (CountedCluster fleet = new CountedCluster(3, 1, 2, Map.of("nettyWorkerThreadNum", "2"))) {
            fleet.addDevices(1_200, device -> 0);
            fleet.separate("gateway", "broker");
            fleet.separate("gateway", "member");
            fleet.separate("member", "member");
            long before = fleet.world.nanos();

            fleet.devices.forEach(
                    each -> fleet.clients.perform(new Action.Leave(each, Connection.End.DISCONNECTED, 15_000, 0)));
            fleet.world.runFor(Duration.ofSeconds(20));

            LongSummaryStatistics times = fleet.clients.history().connections.stream()
                    .filter(each -> each.opened > before)
                    .mapToLong(each -> each.accepted)
                    .summaryStatistics();
            assertThat(times.getCount()).isEqualTo(fleet.devices.size());
            assertThat(print("CONNECTs", perRoundTrip(times))).isGreaterThan(60);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aReturningDeviceHasItsCommandAfterTwoRoundTripsToTheBroker(int earlierCommands) {
        try (CountedCluster fleet = new CountedCluster(3, 1, 2, Map.of())) {
            fleet.addDevices(2, device -> device); // each gateway reads its feed from its first subscriber on
            fleet.sendCommands(earlierCommands);
            fleet.world.runFor(Duration.ofSeconds(2));
            fleet.separate("gateway", "broker");
            fleet.clients.perform(new Action.Leave(fleet.devices.get(0), Connection.End.DISCONNECTED, 8_300, 1));
            fleet.world.runFor(Duration.ofSeconds(7));

            fleet.sendCommands(1);
            fleet.runUntilDelivered();

            Delivery delivery = fleet.messages().get(earlierCommands).deliveries.get(0);
            assertThat(print(
                            "round trips of a return",
                            CountedCluster.roundTrips(delivery.at - delivery.connection.opened)))
                    .isBetween(2.0, 2.5);
        }
    }

    @Test
    void aPublisherWithTenMessagesInFlightStoresThemTogether() {
        try (CountedCluster fleet = new CountedCluster(3, 1, 2, Map.of())) {
            fleet.addDevices(1, device -> 0);
            fleet.separate("gateway", "broker");
            Action publish = new Action.Publish(PUBLISHER, Content.of(CountedCluster.topicOf(0), 1));

            for (int sent = 0; sent < 300; ) {
                long answered = fleet.messages().stream()
                        .filter(each -> each.acknowledged != Times.NEVER)
                        .count();
                for (; sent < answered + 10; sent++) {
                    fleet.clients.perform(publish);
                }
                fleet.world.runFor(Duration.ofMillis(1));
            }
            fleet.runUntilDelivered();

            LongSummaryStatistics times = fleet.messages().stream()
                    .mapToLong(each -> each.deliveries.get(0).at)
                    .summaryStatistics();
            assertThat(print("messages of a publisher", perRoundTrip(times))).isGreaterThan(4);
        }
    }

    private static double perRoundTrip(LongSummaryStatistics times) {
        return times.getCount() / CountedCluster.roundTrips(times.getMax() - times.getMin());
    }

    private static double print(String what, double figure) {
        System.out.println(what + ": " + figure);
        return figure;
    }
}
