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
import org.apache.rocketmq.mqtt.simulation.faults.LayoutChange;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.StorageFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Short stories about a fleet on several brokers. Times are in milliseconds. */
final class SpreadTest {

    private static final Profile WRITER = client("writer", 0);
    private static final Profile READER = client("reader", 1);

    /** The forward gets the first. */
    private static final List<String> DEVICES = List.of("x", "y", "c", "d", "e", "f", "g", "h");

    private final List<Step> steps = new ArrayList<>();
    private final SortedMap<String, String> keys = new TreeMap<>(Map.of("brokerBy", "device"));
    private Flavour flavour = Flavour.V5;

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

    @Test
    void eachPublisherKeepsItsOrderForConsumersOfRocketMq() {
        keys.put("queueBy", "publisher");
        at(5_000, new Action.Subscribe(READER, "a/+/0", 1, List.of()));
        List<String> topics = IntStream.range(0, 48)
                .mapToObj(i -> "a/car-" + i % 8 + "/" + i % 3)
                .toList();
        for (int qos = 0; qos <= 2; qos++) {
            at(7_000, new Action.Publish(WRITER, content(topics, 2 - qos)));
        }

        assertThat(assertNoFindings(4).counts())
                .containsEntry("message-group-out-of-order judged", 3L * topics.size() - 8);
    }

    @ParameterizedTest
    @CsvSource({"V4_9, 0", "V5, 1"})
    void theOrderOutlastsADrainAndItsEnd(Flavour version, int broker) {
        flavour = version;
        stream(18_000);
        steps.add(new StorageFault(
                Duration.ofSeconds(7), Target.master(broker), BrokerFault.READ_ONLY, Duration.ofSeconds(5)));

        assertChanges(assertNoFindings(2), 2);
    }

    @ParameterizedTest
    @CsvSource({"V4_9, 0", "V5, 1"})
    void aBrokerWithAFullDiskCanBeDrained(Flavour version, int broker) {
        flavour = version;
        stream(10_000);
        steps.add(new StorageFault(
                Duration.ofSeconds(7), Target.master(broker), BrokerFault.DISK_FULL, Duration.ofSeconds(10)));
        steps.add(new StorageFault(
                Duration.ofSeconds(8), Target.master(broker), BrokerFault.READ_ONLY, Duration.ofSeconds(5)));

        assertChanges(assertNoFindings(2), 2);
    }

    @Test
    void theOrderOutlastsASecondBroker() {
        stream(14_000);
        steps.add(new LayoutChange(Duration.ofSeconds(7), LayoutChange.How.ADD_BROKER, Duration.ZERO));

        Outcome outcome = assertNoFindings(1);

        assertChanges(outcome, 1);
        assertThat(storedAt(outcome, 1)).isGreaterThan(20);
    }

    @Test
    void aReplayReadsANewBrokerPromptly() {
        keys.put("refreshIntervalMs", "500");
        at(6_900, new Action.Subscribe(READER, "$s/earliest/a/#", 1, List.of()));
        steps.add(new LayoutChange(Duration.ofSeconds(7), LayoutChange.How.ADD_BROKER, Duration.ZERO));
        List<String> topics =
                DEVICES.stream().map(device -> "a/" + device + "/0").toList();
        at(13_000, new Action.Publish(WRITER, content(topics, 1)));

        assertThat(storedAt(assertNoFindings(1), 1)).isPositive();
    }

    @Test
    void theOrderOutlastsASwitchOfBrokerBy() {
        keys.remove("brokerBy");
        stream(19_000);
        steps.add(new LayoutChange(Duration.ofSeconds(7), LayoutChange.How.SWITCH_BROKER_BY, Duration.ZERO));
        for (int i = 0; i < Cluster.GATEWAYS; i++) {
            steps.add(new ServerFault(
                    Duration.ofSeconds(8 + 3L * i), Target.gateway(i), ServerFault.How.STOP, Duration.ofMillis(200)));
        }

        // The change may begin as soon as the last gateway with the old value has stopped.
        assertThat(assertNoFindings(2).counts().get("mqtt_layout_changes result done"))
                .isBetween(2L, 3L);
    }

    @Test
    void aChangeWaitsForAGatewayThatHangs() {
        stream(20_000);
        steps.add(new StorageFault(
                Duration.ofSeconds(7), Target.master(0), BrokerFault.READ_ONLY, Duration.ofSeconds(13)));
        steps.add(new ServerFault(
                Duration.ofSeconds(7), Target.gateway(2), ServerFault.How.PAUSE, Duration.ofSeconds(4)));

        Outcome outcome = assertNoFindings(2);

        assertThat(outcome.counts().get("mqtt_layout_changes result done")).isGreaterThanOrEqualTo(3);
        assertThat(outcome.counts().keySet())
                .noneMatch(name -> name.contains("out-of-order") && name.contains("excused"));
    }

    /** The cut waits for an index that lags, so the pause is long. The pings show that the old messages were read. */
    @ParameterizedTest
    @CsvSource({"REPLACED, 0", "DISCONNECTED, 0", "CLOSED, 1"})
    void aPublisherThatChangesItsGatewayInALongPauseKeepsItsOrder(Connection.End end, int willQos) {
        keys.put("refreshIntervalMs", "500");
        at(5_000, new Action.Subscribe(READER, "#", 0, List.of()));
        steps.add(new StorageFault(
                Duration.ofSeconds(7), Target.master(0), BrokerFault.READ_ONLY, Duration.ofSeconds(8)));
        steps.add(new StorageFault(
                Duration.ofMillis(7_500), Target.master(1), BrokerFault.INDEX_LAG, Duration.ofMillis(3_900)));
        for (int home = 0; home < Cluster.GATEWAYS; home++) {
            Profile mover = new Profile("mover" + home, Profile.Protocol.MQTT5, home, 0, 1, 20, willQos, 0);
            for (int millis = 6_500; millis < 12_000; millis += 250) {
                at(millis, new Action.Publish(mover, content(List.of("a/x/" + home), 0)));
            }
            at(9_400, new Action.Leave(mover, end, 10, 1));
        }

        Outcome outcome = assertNoFindings(2);

        assertThat(outcome.counts().keySet())
                .noneMatch(name -> name.contains("out-of-order") && name.contains("excused"));
    }

    /** A device and a service send to eight devices, for all kinds of subscribers. One is away all the time. */
    private void stream(int untilMillis) {
        keys.put("refreshIntervalMs", "500");
        Profile absent = client("absent", 2);
        Profile slow = new Profile("slow", Profile.Protocol.MQTT5, 2, Profile.LASTING, 60, 1, 0, 0);
        at(5_000, new Action.Subscribe(READER, "#", 1, List.of()));
        at(5_000, new Action.Subscribe(absent, "a/+/0", 1, List.of()));
        at(5_000, new Action.Subscribe(absent, "a/+/1", 1, List.of()));
        at(5_000, new Action.Subscribe(slow, "a/#", 1, List.of()));
        Profile member = client("member", 1);
        at(5_000, new Action.Subscribe(member, "$oshare/g/a/#", 1, List.of()));
        at(6_000, new Action.Leave(member, Connection.End.DISCONNECTED, 6_000, 1));
        steps.add(new AddForward(Duration.ofSeconds(5)));
        at(6_000, new Action.Leave(absent, Connection.End.DISCONNECTED, untilMillis - 6_000, 1));
        at(6_600, new Action.Stall(slow, Action.Stall.Way.DOES_NOT_ACKNOWLEDGE, 4_000));
        for (int millis = 6_500, turn = 0; millis < untilMillis; millis += 200, turn++) {
            int level = turn % 2;
            int half = turn / 2 % 2;
            List<String> topics = IntStream.range(0, 4)
                    .mapToObj(device -> "a/" + DEVICES.get(device + 4 * half) + "/" + level)
                    .toList();
            at(millis, new Action.Publish(WRITER, content(topics, 1)));
            if (turn % 3 == 0) {
                at(millis, new Action.Send(content(topics, 1)));
            }
        }
    }

    /** Each gateway counts a change. */
    private static void assertChanges(Outcome outcome, int changes) {
        assertThat(outcome.counts())
                .containsEntry("mqtt_layout_changes result done", (long) Cluster.GATEWAYS * changes)
                .doesNotContainKey("mqtt_layout_changes result aborted");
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
        Variant variant = new Variant(Collections.nCopies(brokers, BrokerSetup.plain(flavour)), keys);
        Outcome outcome = Run.of(new Plan<>(1, variant, steps));
        assertThat(outcome.findings()).isEmpty();
        return outcome;
    }

    private static Profile client(String name, int gateway) {
        return new Profile(name, Profile.Protocol.MQTT5, gateway, Profile.LASTING, 60, 20, 0, 0);
    }
}
