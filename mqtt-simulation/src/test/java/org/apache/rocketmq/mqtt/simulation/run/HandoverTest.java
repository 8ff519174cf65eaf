// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.MemberFault;
import org.apache.rocketmq.mqtt.simulation.faults.NetworkFault;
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
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

/** A gateway keeps its work exactly as long as its lease. */
final class HandoverTest {

    private static final Duration FAULT_AT = Duration.ofSeconds(8);
    private static final Duration THREE_LEASES = Duration.ofSeconds(30);

    /** For a gateway that is cut off at {@link #FAULT_AT}: a lease after its last renewal. */
    private static final Duration LEASE_ENDS = Duration.ofMillis(16_670);

    private static final Profile WRITER = Profile.of("writer", Profile.Protocol.MQTT5, 2, 0);

    @Test
    void aSuspendedGatewayPassesTheProgressOn() {
        Profile reader = Profile.of("reader", Profile.Protocol.MQTT5, 0, Profile.LASTING);

        Outcome outcome = run(
                reader,
                new ServerFault(FAULT_AT, Target.gateway(0), ServerFault.How.PAUSE, Duration.ofSeconds(6)),
                new ClientStep(FAULT_AT.plusSeconds(1), new Action.Leave(reader, Connection.End.CLOSED, 0, 1)));

        assertThat(outcome.findings()).isEmpty();
        assertThat(count(outcome, "mqtt_takeovers")).isOne();
        assertThat(count(outcome, "mqtt_takeovers_unanswered")).isZero();
    }

    @ParameterizedTest
    @EnumSource(NetworkFault.How.class)
    void gatewaysThatAreApartPassTheProgressOnThroughTheMetadata(NetworkFault.How how) {
        Profile reader = Profile.of("reader", Profile.Protocol.MQTT5, 0, Profile.LASTING);
        Duration leaves = FAULT_AT.plusSeconds(2);

        Outcome outcome = run(
                reader,
                new NetworkFault(FAULT_AT, Target.gateway(1), List.of(Target.gateway(0)), how, THREE_LEASES),
                new ClientStep(leaves.minusMillis(50), new Action.Publish(WRITER, Content.of("a/x", 1))),
                new ClientStep(leaves, new Action.Leave(reader, Connection.End.SILENT, 0, 1)));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("repeated excused"));
    }

    @Test
    void aDisconnectEndsTheSessionIfTheNextGatewayCannotAskForIt() {
        Profile device = Profile.of("device", Profile.Protocol.MQTT5, 0, Profile.LASTING);
        Duration leaves = FAULT_AT.plusSeconds(2);
        NetworkFault.How how = NetworkFault.How.PARTITION;

        Outcome outcome = run(
                device,
                new NetworkFault(FAULT_AT, Target.gateway(1), List.of(Target.gateway(0)), how, THREE_LEASES),
                // The end of the claim waits for the write of this message, so the next claim comes first.
                new ClientStep(leaves.minusMillis(4), new Action.Publish(device, Content.of("b/x", 2))),
                new ClientStep(
                        leaves,
                        new Action.Leave(
                                device,
                                Connection.End.DISCONNECTED,
                                0,
                                1,
                                Action.Leave.SessionEnd.EXPIRY_ZERO,
                                false)));

        assertThat(outcome.findings()).isEmpty();
        assertThat(count(outcome, "mqtt_meta_queries kind FindLateEnd")).isPositive();
    }

    /** The gateway learns of the end of its lease while it opens a connection to the broker. */
    @ParameterizedTest
    @ValueSource(ints = {750, 1_500})
    void aMessageThatWaitsForAConnectionIsLeftToTheNextGateway(int millis) {
        Profile device = Profile.of("device", Profile.Protocol.MQTT5, 0, Profile.LASTING);
        List<Target> others = List.of(Target.MEMBERS, Target.gateway(1), Target.gateway(2));
        NetworkFault.How mute = NetworkFault.How.MUTE;
        Duration publishes = FAULT_AT.plusSeconds(1);
        Duration apart = Duration.ofMillis(5_500 + millis);

        Outcome outcome = run(
                new Variant(Variant.plain().brokers(), new TreeMap<>(Map.of("nodeLeaseMs", "4000"))),
                device,
                new NetworkFault(
                        FAULT_AT,
                        Target.gateway(0),
                        List.of(Target.master(0)),
                        NetworkFault.How.RESET,
                        Duration.ofMillis(1)),
                new NetworkFault(FAULT_AT, Target.gateway(0), List.of(Target.master(0)), mute, apart.plusMillis(1_700)),
                new ClientStep(publishes, new Action.Publish(device, Content.of("b/x", 2))),
                new NetworkFault(publishes.plusMillis(100), Target.gateway(0), others, mute, apart),
                new ClientStep(publishes.plusMillis(4_300), new Action.Leave(device, Connection.End.SILENT, 0, 1)));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("stored-twice excused"));
    }

    @Test
    void aGatewayWithoutItsLeaseSearchesForAMessageThatItHasNotSentYet_MQTT_4_3_3_2() {
        Profile device = Profile.of("device", Profile.Protocol.MQTT5, 0, Profile.LASTING);
        Action publish = new Action.Publish(device, Content.of("a/x", 2));
        List<Target> others = List.of(Target.MEMBERS, Target.gateway(1), Target.gateway(2));
        Variant shortLease = new Variant(Variant.plain().brokers(), new TreeMap<>(Map.of("nodeLeaseMs", "4000")));

        Outcome outcome = run(
                shortLease,
                WRITER,
                new ClientStep(FAULT_AT.minusSeconds(1), publish),
                new NetworkFault(
                        FAULT_AT,
                        Target.gateway(0),
                        List.of(Target.master(0)),
                        NetworkFault.How.MUTE,
                        Duration.ofSeconds(8)),
                new ClientStep(FAULT_AT.plusMillis(600), new Action.Together(List.of(publish, publish))),
                new NetworkFault(
                        FAULT_AT.plusMillis(700),
                        Target.gateway(0),
                        others,
                        NetworkFault.How.PARTITION,
                        Duration.ofSeconds(12)),
                new ClientStep(FAULT_AT.plusSeconds(1), new Action.Leave(device, Connection.End.SILENT, 0, 1)));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts()).containsKey("mqtt_store_searches_found");
    }

    @Test
    void aConnectionWithAWillStoresItsProgressAfterTheEndOfTheLease() {
        Profile device = new Profile("device", Profile.Protocol.MQTT5, 0, Profile.LASTING, 10, 20, 1, 0);
        Duration cut = Duration.ofSeconds(12);

        Outcome outcome = run(
                device,
                new NetworkFault(FAULT_AT, Target.gateway(0), List.of(Target.MEMBERS), NetworkFault.How.PARTITION, cut),
                new ClientStep(FAULT_AT.plusSeconds(3), new Action.Leave(device, Connection.End.CLOSED, 15_000, 1)));

        assertThat(outcome.findings()).isEmpty();
    }

    /** The next gateway gets late answers, so it has not heard of the end of the lease when it claims. */
    @Test
    void aGatewayWithoutALeasePassesTheProgressToOneWithAnOutdatedList() {
        Profile reader = Profile.of("reader", Profile.Protocol.MQTT5, 0, Profile.LASTING);
        List<Target> members = List.of(Target.MEMBERS);

        Outcome outcome = run(
                reader,
                new NetworkFault(FAULT_AT, Target.gateway(0), members, NetworkFault.How.PARTITION, THREE_LEASES),
                new NetworkFault(
                        LEASE_ENDS.minusMillis(500),
                        Target.gateway(1),
                        members,
                        NetworkFault.How.LATE_ANSWERS,
                        Duration.ofSeconds(3)),
                new ClientStep(LEASE_ENDS, new Action.Leave(reader, Connection.End.CLOSED, 200, 1)));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("repeated excused"));
    }

    /** The answer waits for the reader's last message, which the old gateway cannot store. */
    @Test
    void aGatewayPassesTheProgressOnIfItsLeaseEndsDuringTheTakeover() {
        Profile reader = Profile.of("reader", Profile.Protocol.MQTT5, 0, Profile.LASTING);
        NetworkFault.How cut = NetworkFault.How.PARTITION;
        Duration leaves = LEASE_ENDS.minusMillis(500);

        Outcome outcome = run(
                reader,
                new NetworkFault(FAULT_AT, Target.gateway(0), List.of(Target.MEMBERS), cut, THREE_LEASES),
                new NetworkFault(FAULT_AT, Target.gateway(0), List.of(Target.master(0)), cut, THREE_LEASES),
                new ClientStep(leaves.minusSeconds(1), new Action.Publish(reader, Content.of("b/x", 1))),
                new ClientStep(leaves, new Action.Leave(reader, Connection.End.CLOSED, 0, 1)));

        assertThat(outcome.findings()).isEmpty();
        assertThat(count(outcome, "mqtt_takeovers")).isOne();
        assertThat(count(outcome, "mqtt_takeovers_unanswered")).isZero();
    }

    @Test
    void aCleanSessionEndsWithTheLeaseOfItsGateway() {
        Outcome outcome = run(
                Profile.of("reader", Profile.Protocol.MQTT5, 0, 0),
                new NetworkFault(
                        FAULT_AT, Target.gateway(0), List.of(Target.MEMBERS), NetworkFault.How.PARTITION, THREE_LEASES),
                new ClientStep(FAULT_AT.plusSeconds(15), new Action.Publish(WRITER, Content.of("a/x", 1))));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("delivery-late excused"));
    }

    /** The reader gets the message in time only if its gateway has closed it, so that it has subscribed elsewhere. */
    @ParameterizedTest
    @CsvSource({"false, 15", "true, 24"})
    void aGatewayThatReachesNoOtherClosesItsClients(boolean lacksBroker, int bySecond) {
        List<Target> others = new ArrayList<>(List.of(Target.MEMBERS, Target.gateway(1), Target.gateway(2)));
        if (lacksBroker) {
            others.add(Target.master(0));
        }

        Outcome outcome = run(
                Profile.of("reader", Profile.Protocol.MQTT5, 0, 0),
                new NetworkFault(
                        FAULT_AT, Target.gateway(0), others, NetworkFault.How.PARTITION, Duration.ofMinutes(1)),
                new ClientStep(FAULT_AT.plusSeconds(bySecond), new Action.Publish(WRITER, Content.of("a/x", 1))));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet())
                .filteredOn(key -> key.contains("excused"))
                .containsExactly("connection-lost excused: LEASE_LOST");
    }

    @Test
    void aCleanSessionGetsNoGapBeforeItsGatewayLearnsOfTheEndOfItsLease() {
        Action publish = new Action.Publish(WRITER, Content.of("a/x", 1));
        Duration waits = FAULT_AT.plusSeconds(5);

        Outcome outcome = run(
                Profile.of("reader", Profile.Protocol.MQTT5, 0, 0),
                new NetworkFault(
                        FAULT_AT, Target.gateway(0), List.of(Target.MEMBERS), NetworkFault.How.PARTITION, THREE_LEASES),
                new ClientStep(waits, publish),
                // These packets follow each other from the end of the lease on.
                new ClientStep(waits.plusMillis(1), new Action.Subscribe(WRITER, "a/new", 1, List.of())),
                new ClientStep(waits.plusMillis(2), publish),
                new ClientStep(waits.plusMillis(3), new Action.Subscribe(WRITER, "a/x", 1, List.of())),
                new ClientStep(waits.plusMillis(4), publish));

        assertThat(outcome.findings()).isEmpty();
    }

    @Test
    void messagesOfAGatewayWithoutALeaseReachNewSubscriptions() {
        Profile reader = Profile.of("reader", Profile.Protocol.MQTT5, 1, Profile.LASTING);
        Profile writer = Profile.of("writer", Profile.Protocol.MQTT5, 0, 0);
        List<Target> others = List.of(Target.MEMBERS, Target.gateway(1), Target.gateway(2));
        List<Step> steps = List.of(
                new ClientStep(Plans.BEGIN, new Action.Publish(writer, Content.of("a/x", 1))),
                new NetworkFault(
                        FAULT_AT, Target.gateway(0), others, NetworkFault.How.PARTITION, Duration.ofSeconds(16)),
                // The SUBACK waits for the end of the lease, and the gateway learns of that a second later.
                new ClientStep(LEASE_ENDS.minusSeconds(2), new Action.Subscribe(reader, "a/+", 1, List.of())),
                new ClientStep(LEASE_ENDS.plusMillis(800), new Action.Publish(writer, Content.of("a/x", 1))));

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(count(outcome, "mqtt_store_route_requests")).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theyAlsoReachNewSubscriptionsIfAFailoverLosesThem(int qos) {
        Profile reader = Profile.of("reader", Profile.Protocol.MQTT5, 1, Profile.LASTING);
        Profile writer = Profile.of("writer", Profile.Protocol.MQTT5, 0, 0);
        List<Target> others = List.of(Target.MEMBERS, Target.gateway(1), Target.gateway(2));
        Duration lasts = Duration.ofSeconds(5);
        List<Step> steps = List.of(
                new ClientStep(Plans.BEGIN, new Action.Publish(writer, Content.of("a/x", 1))),
                new NetworkFault(
                        FAULT_AT, Target.gateway(0), others, NetworkFault.How.PARTITION, Duration.ofSeconds(16)),
                new ClientStep(LEASE_ENDS.minusSeconds(2), new Action.Subscribe(reader, "a/+", 2, List.of())),
                new StorageFault(LEASE_ENDS.minusSeconds(1), Target.master(0), BrokerFault.REPLICATION_LAG, lasts),
                new ClientStep(LEASE_ENDS.plusMillis(100), new Action.Publish(writer, Content.of("a/x", qos))),
                new StorageFault(LEASE_ENDS.plusMillis(1_500), Target.master(0), BrokerFault.FAILOVER, lasts));
        BrokerSetup broker = new BrokerSetup(Flavour.V4_9, Replication.ASYNC_SLAVE, false, true, false);

        Outcome outcome = Run.of(new Plan<>(1, new Variant(List.of(broker), new TreeMap<>()), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.matches("(lost|repeated|qos2-twice) excused.*"));
        assertThat(count(outcome, "mqtt_spare_restored"))
                .as("the message, its route request and its copy")
                .isEqualTo(3);
    }

    @Test
    void aDisconnectDiscardsTheWillIfTheGatewaysAreApart() {
        Profile device = new Profile("device", Profile.Protocol.MQTT5, 0, Profile.LASTING, 10, 20, 1, 0);
        Duration leaves = FAULT_AT.plusSeconds(1);

        Outcome outcome = run(
                device,
                new NetworkFault(
                        FAULT_AT,
                        Target.gateway(0),
                        List.of(Target.gateway(1)),
                        NetworkFault.How.PARTITION,
                        THREE_LEASES),
                // The DISCONNECT waits for a SUBACK, and that for the lease of this gateway.
                new ServerFault(FAULT_AT, Target.gateway(2), ServerFault.How.CRASH, THREE_LEASES),
                new ClientStep(leaves, new Action.Subscribe(device, "a/new", 1, List.of())),
                new ClientStep(leaves.plusMillis(1), new Action.Leave(device, Connection.End.DISCONNECTED, 700, 1)));

        assertThat(outcome.findings()).isEmpty();
    }

    /** If all gateways lose their leases, the will returns to the first that joins. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aWaitingWillIsPublishedOnceAfterALostLease(int cutOff) {
        Profile device = new Profile("device", Profile.Protocol.MQTT5, 0, 0, 10, 20, 1, 0);
        NetworkFault.How cut = NetworkFault.How.PARTITION;
        List<Step> story = new ArrayList<>();
        story.add(new ClientStep(FAULT_AT.plusSeconds(1), new Action.Leave(device, Connection.End.CLOSED, 60_000, 0)));
        for (int index = 0; index < 3; index++) {
            Target gateway = Target.gateway(index);
            story.add(new NetworkFault(FAULT_AT, gateway, List.of(Target.master(0)), cut, THREE_LEASES));
            if (index < cutOff) {
                story.add(new NetworkFault(
                        FAULT_AT.plusSeconds(2),
                        gateway,
                        List.of(Target.MEMBERS),
                        cut,
                        Duration.ofSeconds(12 + 4 * index)));
            }
        }

        Outcome outcome = run(device, story.toArray(Step[]::new));

        assertThat(outcome.findings()).isEmpty();
    }

    @Test
    void aDisconnectThatWaitsDiscardsTheWillBeforeItsGatewayCrashes() {
        Profile device = new Profile("device", Profile.Protocol.MQTT5, 0, Profile.LASTING, 10, 20, 1, 0);
        Duration leaves = FAULT_AT.plusSeconds(1);

        Outcome outcome = run(
                device,
                // The DISCONNECT waits for a SUBACK, and that for the lease of this gateway.
                new ServerFault(FAULT_AT, Target.gateway(2), ServerFault.How.CRASH, THREE_LEASES),
                new ClientStep(leaves, new Action.Subscribe(device, "a/new", 1, List.of())),
                new ClientStep(leaves.plusMillis(1), new Action.Leave(device, Connection.End.DISCONNECTED, 15_000, 1)),
                new ServerFault(leaves.plusSeconds(2), Target.gateway(0), ServerFault.How.CRASH, THREE_LEASES));

        assertThat(outcome.findings()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"CLOSED", "DISCONNECTED", "SILENT"})
    void aSuspendedGatewayDropsMessagesThatLaterOnesHaveOvertaken(Connection.End end) {
        Profile sensor = Profile.of("sensor", Profile.Protocol.MQTT5, 0, 0);
        Action publish = new Action.Publish(sensor, Content.of("a/x", 0));

        Outcome outcome = run(
                Profile.of("reader", Profile.Protocol.MQTT5, 1, 0),
                new ClientStep(Plans.BEGIN, new Action.Connect(sensor)),
                new ServerFault(FAULT_AT, Target.gateway(0), ServerFault.How.PAUSE, Duration.ofSeconds(15)),
                new ClientStep(FAULT_AT.plusSeconds(1), publish),
                new ClientStep(FAULT_AT.plusSeconds(2), new Action.Leave(sensor, end, 10_000, 1)),
                new ClientStep(FAULT_AT.plusSeconds(13), publish));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts()).anySatisfy((name, count) -> {
            assertThat(name).contains("qos0_overtaken");
            assertThat(count).isOne();
        });
    }

    @Test
    void aSlowDiskOfTheLeaderEndsNoLease() {
        Outcome outcome = run(
                Profile.of("reader", Profile.Protocol.MQTT5, 0, Profile.LASTING),
                new MemberFault(FAULT_AT.plusSeconds(6), Target.LEADER, MemberFault.How.SLOW_DISK, THREE_LEASES));

        assertThat(outcome.findings()).isEmpty();
    }

    /** The front holds the sensor's second connection, because it has no link. The third one is direct. */
    @ParameterizedTest
    @CsvSource({"CLOSED, 3000, 1, 1", "CLOSED, 3000, 2, 1", "SILENT, 20000, 1, 0"})
    void aHeldConnectTakesEffectUnlessItsClientUsesALaterConnection(
            Connection.End first, int sleepMillis, int move, int overtaken) {
        Profile sensor = Profile.of("sensor", Profile.Protocol.MQTT5, 2, 0);
        List<Target> gateways = List.of(Target.gateway(0), Target.gateway(1), Target.gateway(2));
        Duration wakes = FAULT_AT.plusSeconds(5);

        Outcome outcome = run(
                Profile.of("reader", Profile.Protocol.MQTT5, 0, 0),
                new NetworkFault(FAULT_AT, Target.FRONT, gateways, NetworkFault.How.PARTITION, Duration.ofSeconds(10)),
                new ClientStep(
                        wakes.minusSeconds(1),
                        new Action.Leave(sensor, first, 900, 1, Action.Leave.SessionEnd.NONE, true)),
                new ClientStep(wakes, new Action.Publish(sensor, Content.of("a/x", 1))),
                new ClientStep(wakes, new Action.Leave(sensor, Connection.End.DISCONNECTED, sleepMillis, move)));

        assertThat(outcome.findings()).isEmpty();
        assertThat(count(outcome, "mqtt_connects result overtaken")).isEqualTo(overtaken);
        assertThat(outcome.counts().keySet().stream().filter(key -> key.startsWith("publish-ignored excused")))
                .hasSize(overtaken);
    }

    /** The gateway that gets the held CONNECT cannot reach that of the later connection, or lacks its route. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHeldConnectWaitsUntilItKnowsOfALaterConnection(boolean isPeerAway) {
        Profile sensor = Profile.of("sensor", Profile.Protocol.MQTT5, 2, 0);
        List<Target> gateways = List.of(Target.gateway(0), Target.gateway(1), Target.gateway(2));
        NetworkFault.How cut = NetworkFault.How.PARTITION;
        Duration wakes = FAULT_AT.plusSeconds(5);

        Outcome outcome = run(
                Profile.of("reader", Profile.Protocol.MQTT5, 0, 0),
                new NetworkFault(FAULT_AT, Target.FRONT, gateways, cut, Duration.ofSeconds(10)),
                new NetworkFault(FAULT_AT, Target.FRONT, gateways.subList(0, 2), cut, THREE_LEASES),
                new NetworkFault(
                        wakes.plusMillis(2_500),
                        Target.gateway(2),
                        isPeerAway ? gateways.subList(0, 2) : List.of(Target.MEMBERS),
                        cut,
                        Duration.ofMillis(4_500)),
                new ClientStep(
                        wakes.minusSeconds(1),
                        new Action.Leave(sensor, Connection.End.CLOSED, 900, 1, Action.Leave.SessionEnd.NONE, true)),
                new ClientStep(wakes, new Action.Publish(sensor, Content.of("a/x", 1))),
                new ClientStep(wakes, new Action.Leave(sensor, Connection.End.DISCONNECTED, 3_000, 1)));

        assertThat(outcome.findings()).isEmpty();
        assertThat(count(outcome, "mqtt_connects result overtaken")).isOne();
        assertThat(count(outcome, "mqtt_takeovers")).isZero();
    }

    @Test
    void aMessageWaitsForOnlyOneOfTwoSilentGateways() {
        Profile other = Profile.of("other", Profile.Protocol.MQTT5, 1, 0);
        Duration lasts = Duration.ofSeconds(6);
        NetworkFault.How cut = NetworkFault.How.PARTITION;

        Outcome outcome = run(
                Profile.of("reader", Profile.Protocol.MQTT5, 0, 0),
                new ClientStep(Plans.BEGIN, new Action.Subscribe(other, "a/y", 1, List.of())),
                new ClientStep(Plans.BEGIN, new Action.Subscribe(other, "a/z", 1, List.of())),
                new NetworkFault(FAULT_AT, Target.gateway(2), List.of(Target.gateway(0)), cut, lasts),
                new NetworkFault(FAULT_AT.plusSeconds(1), Target.gateway(2), List.of(Target.gateway(1)), cut, lasts),
                new ClientStep(FAULT_AT.plusMillis(1), new Action.Publish(WRITER, Content.of("a/x", 1))),
                new ClientStep(FAULT_AT.plusMillis(2), new Action.Publish(WRITER, Content.of("a/y", 1))),
                new ClientStep(FAULT_AT.plusMillis(2), new Action.Publish(WRITER, Content.of("a/z", 1))));

        assertThat(outcome.findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"11500, 0", "11500, 40", "25000, 40"})
    void aGatewayThatWasSuspendedBeyondItsLeaseDeliversNothingBehindAGap(int pauseMillis, int cutSeconds) {
        Profile other = Profile.of("other", Profile.Protocol.MQTT5, 1, 0);
        Action publish = new Action.Publish(WRITER, Content.of("a/x", 1));
        Outcome outcome = run(
                Profile.of("reader", Profile.Protocol.MQTT5, 0, 0),
                new ServerFault(FAULT_AT, Target.gateway(0), ServerFault.How.PAUSE, Duration.ofMillis(pauseMillis)),
                new NetworkFault(
                        FAULT_AT,
                        Target.gateway(0),
                        List.of(Target.MEMBERS),
                        NetworkFault.How.PARTITION,
                        Duration.ofSeconds(cutSeconds)),
                new ClientStep(FAULT_AT.plusMillis(10_500), publish),
                new ClientStep(FAULT_AT.plusSeconds(11), new Action.Subscribe(other, "a/x", 1, List.of(publish))));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("skipped excused"));
    }

    @ParameterizedTest
    @CsvSource({"4, 0", "12, 1"})
    void aGatewayThatWakesUpWithoutMetadataDeliversUnlessItsLeaseMayHaveEnded(int pauseSeconds, int held) {
        Outcome outcome = run(
                Profile.of("reader", Profile.Protocol.MQTT5, 0, 0),
                new MemberFault(FAULT_AT, Target.MEMBERS, MemberFault.How.CRASH, THREE_LEASES.multipliedBy(2)),
                new ServerFault(FAULT_AT, Target.gateway(0), ServerFault.How.PAUSE, Duration.ofSeconds(pauseSeconds)),
                new ClientStep(FAULT_AT.plus(THREE_LEASES), new Action.Publish(WRITER, Content.of("a/x", 1))));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet())
                .filteredOn(key -> key.startsWith("delivery-late excused"))
                .hasSize(held);
    }

    /** Its request to join has waited for half a minute, and the next renewal is due only 8 s after the cut. */
    @Test
    void aGatewayThatWasCutOffAcceptsClientsSoonAfterItsReturn() {
        Duration returns = Duration.ofSeconds(67);

        Outcome outcome = run(
                new Variant(Variant.plain().brokers(), new TreeMap<>(Map.of("nodeLeaseMs", "25000"))),
                Profile.of("reader", Profile.Protocol.MQTT5, 1, 0),
                new NetworkFault(
                        FAULT_AT,
                        Target.gateway(0),
                        List.of(Target.MEMBERS),
                        NetworkFault.How.PARTITION,
                        returns.minus(FAULT_AT)),
                new ClientStep(
                        returns.plusMillis(6_500),
                        new Action.Connect(Profile.of("new", Profile.Protocol.MQTT5, 0, 0))));

        assertThat(outcome.findings()).isEmpty();
    }

    /** The clients behind the front cannot move while their messages wait, and are closed when these fail. */
    @Test
    void clientsThatCannotMoveDoNotProlongAStepBack() {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            Profile device = Profile.of("device" + i, Profile.Protocol.MQTT5, 3, 0);
            steps.add(
                    new ClientStep(Plans.BEGIN.plusMillis(100L * i), new Action.Publish(device, Content.of("a/x", 1))));
            steps.add(new ClientStep(
                    FAULT_AT.plusMillis(1_000 + 700L * i), new Action.Publish(device, Content.of("a/x", 1))));
        }
        steps.add(new NetworkFault(
                FAULT_AT, Target.gateway(1), List.of(Target.BROKERS), NetworkFault.How.PARTITION, THREE_LEASES));
        List<String> log = new ArrayList<>();

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps), world -> world.logTo(log::add, Level.INFO));

        assertThat(outcome.findings()).isEmpty();
        assertThat(secondsAt(log, "gives up its lease") - secondsAt(log, "has stepped back"))
                .isLessThan(4.25);
    }

    private static double secondsAt(List<String> log, String text) {
        String line =
                log.stream().filter(each -> each.contains(text)).findFirst().orElseThrow();
        return Double.parseDouble(line.substring(0, line.indexOf('[')));
    }

    /** The client begins to connect before the crash, and its CONNECT reaches the next process. */
    @Test
    void aCrashBeforeTheConnectDoesNotMakeTheWillDue() {
        Profile device = new Profile("device", Profile.Protocol.MQTT5, 0, 0, 30, 20, 1, 0);

        Outcome outcome = run(
                Profile.of("reader", Profile.Protocol.MQTT5, 1, 0),
                new ServerFault(FAULT_AT, Target.gateway(0), ServerFault.How.POWER_OFF, Duration.ofSeconds(3)),
                new ClientStep(FAULT_AT.plusMillis(100), new Action.Connect(device)),
                new ClientStep(FAULT_AT.plusMillis(101), new Action.Leave(device, Connection.End.SILENT, 60_000, 0)),
                new ServerFault(FAULT_AT.plusMillis(200), Target.gateway(0), ServerFault.How.CRASH, Duration.ZERO),
                new ClientStep(FAULT_AT.plusSeconds(55), new Action.Publish(WRITER, Content.of("a/x", 1))));

        assertThat(outcome.findings()).isEmpty();
    }

    private static long count(Outcome outcome, String name) {
        return outcome.counts().getOrDefault(name, 0L);
    }

    private static Outcome run(Profile reader, Step... story) {
        return run(Variant.plain(), reader, story);
    }

    private static Outcome run(Variant variant, Profile reader, Step... story) {
        List<Step> steps = new ArrayList<>();
        steps.add(new ClientStep(Plans.BEGIN, new Action.Subscribe(reader, "a/x", 1, List.of())));
        steps.add(new ClientStep(FAULT_AT.minusMillis(200), new Action.Publish(WRITER, Content.of("a/x", 1))));
        steps.addAll(List.of(story));
        return Run.of(new Plan<>(1, variant, steps));
    }
}
