// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.LayoutChange;
import org.apache.rocketmq.mqtt.simulation.faults.NetworkFault;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.StorageFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Parcel;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Short stories in which a fault meets work that takes several steps. Times are in milliseconds. */
final class InterruptedWorkTest {
    private static final Profile WRITER =
            new Profile("writer", Profile.Protocol.MQTT5, 0, Profile.LASTING, 60, 20, 0, 0);
    private static final Profile READER =
            new Profile("reader", Profile.Protocol.MQTT5, 1, Profile.LASTING, 60, 20, 0, 0);
    private static final List<String> BURST = List.of("a/x/0", "a/x/1", "a/x/0", "a/x/1");

    private final List<Step> steps = new ArrayList<>(List.of(
            new ClientStep(Plans.BEGIN, new Action.Subscribe(READER, "a/x/#", 2, List.of())),
            new ClientStep(Plans.BEGIN.plusSeconds(1), new Action.Publish(WRITER, Content.of("a/x/0", 2)))));

    /** The writer's next gateway stores copies. Its first one, which never stores the reference, then ends. */
    @Test
    void aFailoverDoesNotRestoreABurstWhoseMessagesHaveCopies() {
        Profile late = Profile.of("late", Profile.Protocol.MQTT5, 1, Profile.LASTING);
        fault(7_000, BrokerFault.SLOW_SENDS, 500);
        publish(7_100, BURST, 2);
        at(7_200, new Action.Leave(WRITER, Connection.End.REPLACED, 0, 2));
        at(10_000, new Action.Subscribe(late, "a/+/+", 2, List.of()));
        steps.add(new ServerFault(millis(11_000), Target.gateway(0), ServerFault.How.CRASH, millis(2_000)));
        fault(12_000, BrokerFault.REPLICATION_LAG, 8_000);
        publish(12_500, List.of("a/x/0"), 2);
        fault(16_000, BrokerFault.FAILOVER, 2_500);
        at(35_000, new Action.Connect(late));

        Outcome outcome = assertNoFindings(brokers(1, Replication.CONTROLLER_ASYNC));

        assertThat(outcome.counts()).containsKey("mqtt_store_reference_copies");
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("older-than-subscription excused"));
    }

    @Test
    void aBurstGetsNoCopiesElsewhereWhileAStalledIndexHoldsItsReference() {
        fault(8_400, BrokerFault.INDEX_LAG, 15_000);
        at(6_500, new Action.Subscribe(READER, "a/y/#", 1, List.of()));
        publish(8_500, List.of("a/y/0", "a/y/1", "a/y/0", "a/y/1"), 1);
        at(30_000, new Action.Connect(READER));

        Outcome outcome = assertNoFindings(brokers(2, Replication.NONE).with("storeTimeoutMs", "4000"));

        assertThat(outcome.counts().getOrDefault("mqtt_store_reference_copies", 0L))
                .isZero();
    }

    /** The first broker has messages on both sides of the cut. The second has those of the time in between. */
    @Test
    void aBacklogKeepsItsOrderBehindAChangeOfBrokers() {
        at(6_500, new Action.Subscribe(READER, "a/y/#", 1, List.of()));
        at(6_900, new Action.Stall(READER, Action.Stall.Way.DOES_NOT_ACKNOWLEDGE, 2_000));
        publish(7_000, List.of("a/x/0", "a/y/0"), 1);
        at(7_500, new Action.Leave(READER, Connection.End.DISCONNECTED, 45_000, 0));
        publish(7_700, List.of("a/x/0", "a/y/0"), 1);
        steps.add(new LayoutChange(millis(8_000), LayoutChange.How.ADD_BROKER, Duration.ZERO));
        fault(20_000, BrokerFault.DISK_FULL, 8_000);
        publish(21_000, List.of("a/x/0"), 1);
        publish(26_000, List.of("a/x/0"), 1);
        publish(45_000, List.of("a/x/0"), 1);
        at(55_000, new Action.Connect(READER));

        Outcome outcome = assertNoFindings(Variant.plain());

        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("out-of-order excused"));
    }

    /** The gateway still hears of the change, and cannot read it. So its channel waits while the lease is sure. */
    @Test
    void amqpMessagesAreStoredIfTheMetadataFailsDuringAChangeOfExchanges() {
        Profile owner = Profile.of("parcels0", Profile.Protocol.AMQP, 0, 0);
        Profile publisher = Profile.of("parcels1", Profile.Protocol.AMQP, 1, 0);
        at(5_000, new Action.Connect(owner));
        at(5_500, new Action.Connect(publisher));
        at(7_000, new Action.Rebind(owner, Parcel.Part.EXCHANGE, true));
        at(7_500, new Action.PublishParcels(publisher, Parcel.Way.CHAINED, 1, true));
        for (int gateway = 0; gateway < 3; gateway++) {
            steps.add(new NetworkFault(
                    millis(gateway == 1 ? 8_000 : 8_300),
                    Target.gateway(gateway),
                    List.of(Target.MEMBERS),
                    NetworkFault.How.MUTE,
                    millis(12_000)));
        }
        at(8_000, new Action.Rebind(owner, Parcel.Part.EXCHANGE, false));
        at(8_500, new Action.PublishParcels(publisher, Parcel.Way.CHAINED, 3, true));
        at(25_000, new Action.PublishParcels(publisher, Parcel.Way.CHAINED, 1, true));

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain().with("nodeLeaseMs", "14000"), steps));

        assertThat(outcome.findings()).allMatch(finding -> finding.kind().equals("answer-late"));
        assertThat(outcome.counts()).containsEntry("parcel-misrouted judged", 5L);
        assertThat(outcome.counts()).doesNotContainKey("mqtt_amqp_errors code 541");
    }

    /** With two of three gateways affected, none steps back. */
    @Test
    void aPublisherDoesNotWaitUntilItsFormerGatewayReachesTheBrokerAgain() {
        for (int gateway = 0; gateway < 2; gateway++) {
            steps.add(new NetworkFault(
                    millis(7_000),
                    Target.gateway(gateway),
                    List.of(Target.master(0)),
                    NetworkFault.How.LOST_ANSWERS,
                    millis(20_000)));
        }
        publish(7_001, List.of("a/x/0"), 2);
        at(9_000, new Action.Leave(WRITER, Connection.End.REPLACED, 0, 2));
        publish(9_100, List.of("a/x/0"), 2);

        Outcome outcome = assertNoFindings(Variant.plain().with("storeTimeoutMs", "30000"));

        assertThat(outcome.counts().keySet()).noneMatch(key -> key.matches("(answer-late|.*twice) excused.*"));
    }

    @ParameterizedTest
    @ValueSource(ints = {9_000, 11_000, 14_000})
    void aSendThatASuspendedBrokerReadsLateIsNotStoredAgainByTheNextGateway(int suspended) {
        fault(7_000, BrokerFault.PAUSE, suspended);
        publish(7_100, List.of("a/x/0"), 2);
        at(7_500, new Action.Leave(WRITER, Connection.End.REPLACED, 0, 2));

        Outcome outcome = assertNoFindings(Variant.plain().with("storeTimeoutMs", "30000"));

        assertThat(outcome.counts().keySet()).noneMatch(key -> key.contains("twice excused"));
    }

    private void publish(long millis, List<String> topics, int qos) {
        at(millis, new Action.Publish(WRITER, new Content(topics, qos, Content.Option.NONE, 0)));
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(millis(millis), action));
    }

    private void fault(long millis, BrokerFault how, long lasts) {
        steps.add(new StorageFault(millis(millis), Target.master(0), how, millis(lasts)));
    }

    private static Duration millis(long millis) {
        return Duration.ofMillis(millis);
    }

    private static Variant brokers(int count, Replication replication) {
        return new Variant(
                Collections.nCopies(count, new BrokerSetup(Flavour.V5, replication, false, true, false)),
                new TreeMap<>());
    }

    private Outcome assertNoFindings(Variant variant) {
        Outcome outcome = Run.of(new Plan<>(1, variant, steps));
        assertThat(outcome.findings()).isEmpty();
        return outcome;
    }
}
