// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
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
import org.junit.jupiter.params.provider.ValueSource;

/** Short stories about brokers that fail. Times are in milliseconds. */
final class BrokerFailuresTest {
    private static final Profile WRITER = client("writer", 0);
    private static final Profile READER = client("reader", 1);
    private static final Action PUBLISH = new Action.Publish(WRITER, Content.of("a/x/0", 2));

    private final List<Step> steps = new ArrayList<>(List.of(
            new ClientStep(Plans.BEGIN, new Action.Subscribe(READER, "a/x/#", 2, List.of())),
            new ClientStep(Plans.BEGIN.plusSeconds(1), PUBLISH)));

    @Test
    void aSearchWaitsForASendThatIsStuckInTheBroker() {
        fault(7_000, BrokerFault.SLOW_SENDS, 6_000);
        at(7_100, PUBLISH);

        assertNoFindings(Replication.NONE);
    }

    @Test
    void aGatewayThatDoesNotKnowTheTopicSearchesForRepeatedMessagesInParallel() {
        List<String> topics =
                IntStream.range(0, 60).mapToObj(i -> "a/x/" + i % 2).toList();
        at(
                7_000,
                new Action.Together(List.of(
                        new Action.Publish(WRITER, new Content(topics, 2, Content.Option.NONE, 0)),
                        new Action.Leave(WRITER, Connection.End.REPLACED, 0, 2))));

        assertNoFindings(Replication.CONTROLLER);
    }

    @Test
    void aReplacedMasterDeliversNoMessageOfTheNewOne() {
        fault(11_900, BrokerFault.FAILOVER, 10);
        at(13_500, new Action.Send(Content.of("a/x/0", 2)));

        assertNoFindings(Replication.CONTROLLER_ASYNC);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesOfAMasterThatWasASlaveInBetweenArriveOnce(boolean arePaused) {
        for (int gateway = 0; arePaused && gateway < 3; gateway++) {
            steps.add(new ServerFault(
                    Duration.ofMillis(11_800), Target.gateway(gateway), ServerFault.How.PAUSE, Duration.ofSeconds(2)));
        }
        fault(11_900, BrokerFault.FAILOVER, 10);
        fault(13_400, BrokerFault.FAILOVER, 10);
        at(13_600, new Action.Send(Content.of("a/x/0", 2)));
        at(21_000, PUBLISH);

        assertNoFindings(Replication.CONTROLLER_ASYNC);
    }

    @Test
    void aSlaveDeliversNoMessageOfARestartedMasterBeforeItsCheck() {
        steps.add(new NetworkFault(
                Duration.ofSeconds(7),
                Target.master(0),
                List.of(Target.NAME_SERVER),
                NetworkFault.How.PARTITION,
                Duration.ofSeconds(15)));
        fault(8_000, BrokerFault.RESTART, 4_000);
        at(12_100, new Action.Send(Content.of("a/x/0", 2)));

        assertNoFindings(Replication.ASYNC_SLAVE);
    }

    @Test
    void aLostCopyOfABurstIsStoredAgain() {
        at(6_500, new Action.Leave(READER, Connection.End.DISCONNECTED, 12_000, 0));
        burstWithoutReference();
        fault(7_000, BrokerFault.INDEX_LAG, 2_000); // the copies follow a search
        fault(8_500, BrokerFault.REPLICATION_LAG, 4_000);
        fault(11_000, BrokerFault.FAILOVER, 5_000);

        assertThat(assertNoFindings(Replication.ASYNC_SLAVE).counts().get("mqtt_store_reference_copies"))
                .isPositive();
    }

    @Test
    void noReaderWaitsForARepeatedMessageThatItsQueueLacks() {
        fault(7_000, BrokerFault.SLOW_SENDS, 500);
        at(7_100, PUBLISH);
        at(7_200, new Action.Subscribe(READER, "a/+/0", 1, List.of()));
        at(7_300, new Action.Leave(WRITER, Connection.End.REPLACED, 0, 2));

        assertThat(assertNoFindings(Replication.NONE).counts().getOrDefault("mqtt_pulls_given_up", 0L))
                .isZero();
    }

    @Test
    void noReaderWaitsForAMessageThatAFailoverHasLost() {
        fault(7_000, BrokerFault.REPLICATION_LAG, 3_000);
        fault(7_000, BrokerFault.INDEX_LAG, 3_000);
        at(7_500, PUBLISH);
        fault(8_000, BrokerFault.FAILOVER, 1_000);
        at(16_000, new Action.Connect(READER));
        Long untilNewMaster = assertNoFindings(Replication.ASYNC_SLAVE).counts().get("mqtt_pulls_given_up");
        at(70_000, new Action.Connect(READER));

        assertThat(assertNoFindings(Replication.ASYNC_SLAVE).counts())
                .containsEntry("mqtt_pulls_given_up", untilNewMaster);
    }

    @Test
    void subscribersGetALateSendOnceWithTwoBrokers() {
        steps.add(new NetworkFault(
                Duration.ofSeconds(7),
                Target.gateway(0),
                List.of(Target.master(0)),
                NetworkFault.How.LATE_REQUESTS,
                Duration.ofSeconds(22)));
        at(10_800, PUBLISH);

        assertThat(run(Replication.NONE, 2).findings())
                .noneMatch(finding -> finding.kind().equals("qos2-twice"));
    }

    /** One message gets a copy, three a reference. Gateway 2 reads the topic until its lease ends. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void subscribersGetTheLateSendOfAServicesReaderOnce(int messages) {
        Content content = new Content(Collections.nCopies(messages, "a/x/0"), 1, Content.Option.NONE, 0);
        Target reading = Target.gateway(2);

        steps.add(new NetworkFault(
                Duration.ofSeconds(7),
                reading,
                List.of(Target.MEMBERS),
                NetworkFault.How.PARTITION,
                Duration.ofSeconds(30)));
        steps.add(new NetworkFault(
                Duration.ofSeconds(7),
                reading,
                List.of(Target.master(0)),
                NetworkFault.How.LATE_REQUESTS,
                Duration.ofSeconds(40)));
        at(7_100, new Action.Send(content));

        assertNoFindings(Replication.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSingleGatewayMissesNoMessageOfAFormerMasterWithALongerLog(boolean restartsInBetween) {
        fault(7_000, BrokerFault.REPLICATION_LAG, 4_000);
        at(7_100, new Action.Publish(WRITER, new Content(List.of("b/x", "b/x"), 0, Content.Option.PADDING, 50_000)));
        fault(8_000, BrokerFault.FAILOVER, 20_000);
        at(13_000, PUBLISH);
        if (restartsInBetween) {
            steps.add(new ServerFault(
                    Duration.ofSeconds(14), Target.gateway(0), ServerFault.How.STOP, Duration.ofSeconds(1)));
        }
        fault(22_000, BrokerFault.FAILOVER, 20_000);
        at(40_000, PUBLISH);
        at(41_000, PUBLISH);
        BrokerSetup broker = new BrokerSetup(Flavour.V4_9, Replication.ASYNC_SLAVE, false, true, false);
        Variant single = new Variant(List.of(broker), new TreeMap<>(Map.of("topology", "SINGLE")));

        assertThat(Run.of(new Plan<>(1, single, steps)).findings()).isEmpty();
    }

    @Test
    void aSearchFindsAMessageThatTheIndexOfAFormerMasterHasSkipped() {
        fault(7_000, BrokerFault.REPLICATION_LAG, 2_000);
        at(7_100, new Action.Publish(WRITER, new Content(List.of("b/x", "b/x"), 0, Content.Option.PADDING, 50_000)));
        fault(8_000, BrokerFault.FAILOVER, 10);
        fault(18_000, BrokerFault.FAILOVER, 10);
        fault(32_000, BrokerFault.SLOW_SENDS, 500);
        at(32_100, PUBLISH);
        at(32_200, new Action.Leave(WRITER, Connection.End.REPLACED, 0, 2));

        assertNoFindings(Replication.CONTROLLER_ASYNC);
    }

    @Test
    void aStallEndsWhenTheMissingQueueAppears() {
        at(6_500, new Action.Subscribe(READER, "a/y/0", 1, List.of()));
        fault(7_000, BrokerFault.INDEX_LAG, 27_000);
        at(7_100, new Action.Publish(WRITER, Content.of("a/y/0", 0)));
        Long ofTheStall = assertNoFindings(Replication.NONE).counts().get("mqtt_store_retries");
        at(37_000, PUBLISH);

        assertThat(assertNoFindings(Replication.NONE).counts().get("mqtt_store_retries"))
                .isEqualTo(ofTheStall);
    }

    @Test
    void aMessageThatWaitsInAStalledIndexIsNotStoredAgain() {
        at(6_500, new Action.Subscribe(READER, "a/y/0", 1, List.of()));
        at(6_500, new Action.Subscribe(client("replay", 2), "$s/earliest/a/#", 1, List.of()));
        fault(7_000, BrokerFault.INDEX_LAG, 8_000);
        at(7_100, new Action.Publish(WRITER, Content.of("a/y/0", 1)));
        BrokerSetup broker = new BrokerSetup(Flavour.V5, Replication.NONE, false, true, false);
        Variant patient = new Variant(List.of(broker), new TreeMap<>(Map.of("storeTimeoutMs", "30000")));

        Outcome outcome = Run.of(new Plan<>(1, patient, steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().get("mqtt_store_searches_found")).isOne();
    }

    @Test
    void aGatewayWithoutTheNameServerStartsSubscriptionsInTheNewLog() {
        steps.add(new NetworkFault(
                Duration.ofSeconds(7),
                Target.gateway(2),
                List.of(Target.NAME_SERVER),
                NetworkFault.How.PARTITION,
                Duration.ofSeconds(40)));
        fault(8_000, BrokerFault.FAILOVER, 1_000);
        at(17_000, PUBLISH);
        at(40_000, new Action.Subscribe(client("late", 2), "a/x/#", 1, List.of()));

        assertNoFindings(Replication.ASYNC_SLAVE);
    }

    @Test
    void anIdleConnectionFromBeforeAPowerLossMovesNoTopicLater() {
        fault(7_000, BrokerFault.POWER_LOSS, 1_000);
        at(16_000, new Action.Connect(READER));
        Long ofThePowerLoss = assertNoFindings(Replication.NONE).counts().get("mqtt_broker_outages");
        at(15_000, PUBLISH);

        assertThat(assertNoFindings(Replication.NONE).counts()).containsEntry("mqtt_broker_outages", ofThePowerLoss);
    }

    @Test
    void aRejectedMessageWaitsForItsBrokerAndDoesNotReturn() {
        Profile consumer = Profile.of("consumer", Profile.Protocol.AMQP, 1, 0);
        at(6_500, new Action.Subscribe(consumer, "$share/q/a/y/0", 1, List.of()));
        at(7_000, new Action.Stall(consumer, Action.Stall.Way.DOES_NOT_ACKNOWLEDGE, 1_000));
        at(7_100, new Action.Publish(WRITER, new Content(List.of("a/y/0"), 1, Content.Option.REJECT, 0)));
        fault(7_500, BrokerFault.RESTART, 15_000);

        assertNoFindings(Replication.NONE);
    }

    @Test
    void subscribersGetABurstOnceIfItsReferenceWaitsInAStalledIndex() {
        at(6_500, new Action.Subscribe(READER, "a/y/+", 1, List.of()));
        fault(7_000, BrokerFault.INDEX_LAG, 7_500);
        at(
                7_010,
                new Action.Publish(
                        WRITER, new Content(List.of("a/x/0", "a/y/0", "a/y/1", "a/y/0"), 1, Content.Option.NONE, 0)));
        BrokerSetup broker = new BrokerSetup(Flavour.V5, Replication.NONE, false, true, false);
        Variant impatient = new Variant(List.of(broker), new TreeMap<>(Map.of("storeTimeoutMs", "4000")));

        Outcome outcome = Run.of(new Plan<>(1, impatient, steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().get("mqtt_store_reference_copies")).isPositive();
    }

    @Test
    void aBurstArrivesIfItsReferenceIsLostWithItsGateway() {
        at(6_500, new Action.Leave(READER, Connection.End.DISCONNECTED, 20_000, 1));
        at(
                7_000,
                new Action.Publish(
                        WRITER, new Content(List.of("a/x/0", "a/x/1", "a/x/0", "a/x/1"), 1, Content.Option.NONE, 0)));
        crash(8_000, 0);
        fault(8_000, BrokerFault.FAILOVER, 5_000);

        assertOnlyEntriesAreLost(Duration.ofSeconds(7));
    }

    /** The log has one batch for each topic. */
    @Test
    void aRestoredReferenceKeepsTheOrderAcrossTopics_MQTT_4_6_0_5() {
        at(6_200, new Action.Subscribe(READER, "b/x/#", 1, List.of()));
        at(6_300, new Action.Publish(WRITER, Content.of("b/x/0", 1)));
        at(6_500, new Action.Leave(READER, Connection.End.DISCONNECTED, 20_000, 1));
        at(
                7_000,
                new Action.Publish(
                        WRITER, new Content(List.of("a/x/0", "b/x/0", "a/x/0", "b/x/0"), 1, Content.Option.NONE, 0)));
        crash(8_000, 0);
        fault(8_000, BrokerFault.FAILOVER, 5_000);

        assertOnlyEntriesAreLost(Duration.ofSeconds(7));
    }

    /** The master gives up on its slave after three seconds, and the gateway then acknowledges the burst. */
    @Test
    void aBurstArrivesIfASynchronousSlaveLacksItsReferenceAndItsGatewayEnds() {
        at(6_500, new Action.Leave(READER, Connection.End.DISCONNECTED, 25_000, 1));
        at(
                7_000,
                new Action.Publish(
                        WRITER, new Content(List.of("a/x/0", "a/x/1", "a/x/0", "a/x/1"), 1, Content.Option.NONE, 0)));
        crash(11_000, 0);
        fault(11_000, BrokerFault.FAILOVER, 5_000);

        assertOnlyEntriesAreLost(Duration.ofSeconds(7), Replication.SYNC_SLAVE, Duration.ofSeconds(6));
    }

    /** The first master is back before the lease of the gateway ends, with the shorter log of its slave. */
    @Test
    void aBurstArrivesIfItsGatewayEndsAndItsFormerMasterReturnsWithoutItsReference() {
        at(6_500, new Action.Leave(READER, Connection.End.DISCONNECTED, 30_000, 1));
        at(
                7_000,
                new Action.Publish(
                        WRITER, new Content(List.of("a/x/0", "a/x/1", "a/x/0", "a/x/1"), 1, Content.Option.NONE, 0)));
        steps.add(new ServerFault(
                Duration.ofMillis(9_500), Target.gateway(0), ServerFault.How.CRASH, Duration.ofSeconds(20)));
        fault(9_500, BrokerFault.FAILOVER, 1_000);
        fault(14_500, BrokerFault.FAILOVER, 20);

        assertOnlyEntriesAreLost(Duration.ofSeconds(7));
    }

    /** The disk fills between the two steps of the burst, at one of these times. Nothing is stored there until the restart. */
    @Test
    void aBurstThatWasCopiedToAnotherBrokerIsNotRestoredAfterARestart_MQTT_4_3_3_2() {
        fault(7_000, BrokerFault.SLOW_SENDS, 500);
        at(
                7_100,
                new Action.Publish(
                        WRITER, new Content(List.of("a/x/0", "a/x/1", "a/x/0", "a/x/1"), 2, Content.Option.NONE, 0)));
        fault(10_000, BrokerFault.RESTART, 2_000);
        crash(25_000, 0);

        for (Duration full = Duration.ofMillis(7_500); full.toMillis() < 7_504; full = full.plusNanos(500_000)) {
            Step fault = new StorageFault(full, Target.master(0), BrokerFault.DISK_FULL, Duration.ofSeconds(3));
            steps.add(fault);
            Outcome outcome = run(Replication.ASYNC_SLAVE, 2);
            steps.remove(fault);
            assertThat(outcome.findings()).isEmpty();
            assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("qos2-twice excused"));
            if (outcome.counts().getOrDefault("mqtt_store_reference_copies", 0L) > 0) {
                return;
            }
        }
        throw new AssertionError("the disk never fills between the messages and their reference");
    }

    @Test
    void aCommandArrivesIfItsCopyIsLostWithAllGateways() {
        at(6_500, new Action.Leave(READER, Connection.End.DISCONNECTED, 20_000, 1));
        at(7_000, new Action.Send(Content.of("a/x/0", 1)));
        IntStream.range(0, 3).forEach(gateway -> crash(9_500, gateway));
        fault(9_500, BrokerFault.FAILOVER, 5_000);

        assertOnlyEntriesAreLost(Duration.ofSeconds(7));
    }

    /** The disk gets the command while no gateway runs. Its copy is too small for a flush of its own. */
    @Test
    void aCommandArrivesIfItsCopyIsLostWithTheBrokersPowerAndAllGateways() {
        at(6_500, new Action.Leave(READER, Connection.End.DISCONNECTED, 30_000, 1));
        for (int gateway = 0; gateway < 3; gateway++) {
            steps.add(new ServerFault(
                    Duration.ofSeconds(7), Target.gateway(gateway), ServerFault.How.CRASH, Duration.ofMillis(13_700)));
            crash(24_000, gateway);
        }
        at(7_100, new Action.Send(Content.of("a/x/0", 1)));
        fault(24_000, BrokerFault.POWER_LOSS, 2_000);

        assertThat(assertNoFindings(Replication.NONE).counts().get(Run.LOST_ENTRIES))
                .isPositive();
    }

    private void assertOnlyEntriesAreLost(Duration sent) {
        assertOnlyEntriesAreLost(sent, Replication.ASYNC_SLAVE, Duration.ofSeconds(3));
    }

    /** Stops the replication later and later, until the slave has the messages. It then lacks their entry. */
    private void assertOnlyEntriesAreLost(Duration sent, Replication replication, Duration lagLasts) {
        for (Duration cut = sent; cut.compareTo(sent.plusMillis(20)) < 0; cut = cut.plusNanos(400_000)) {
            Step lag = new StorageFault(cut, Target.master(0), BrokerFault.REPLICATION_LAG, lagLasts);
            steps.add(lag);
            Map<String, Long> counts = assertNoFindings(replication).counts();
            steps.remove(lag);
            assertThat(counts.keySet()).noneMatch(key -> key.matches("(lost|out-of-order) excused: BROKER_LOST_ENTRY"));
            if (counts.get(Run.LOST_ENTRIES) > 0) {
                return;
            }
        }
        throw new AssertionError("no cut lies between a message and its entry");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aBacklogKeepsItsOrderAfterItsTopicHasMovedAndReturned(int broker) {
        at(6_500, new Action.Leave(READER, Connection.End.DISCONNECTED, 20_000, 1));
        steps.add(new StorageFault(
                Duration.ofSeconds(8), Target.master(broker), BrokerFault.DISK_FULL, Duration.ofMillis(2_500)));
        for (long millis = 7_000; millis < 20_000; millis += 300) {
            at(millis, new Action.Publish(WRITER, Content.of("a/x/0", 1)));
            at(millis, new Action.Send(Content.of("a/x/1", 1)));
        }

        assertNothingExcused(run(Replication.NONE, 2), "out-of-order");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void noOtherBrokerStoresAMessageThatWaitsInAStalledIndex(int broker) {
        at(6_500, new Action.Subscribe(READER, "a/y/0", 1, List.of()));
        steps.add(new StorageFault(
                Duration.ofSeconds(7), Target.master(broker), BrokerFault.INDEX_LAG, Duration.ofSeconds(9)));
        at(7_100, new Action.Publish(WRITER, Content.of("a/y/0", 1)));

        assertNothingExcused(run(Replication.NONE, 2), "repeated");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void allTopicsOfADeviceReturnToARestartedBrokerTogether(int broker) {
        at(6_200, new Action.Subscribe(READER, "b/x/#", 2, List.of()));
        at(6_500, new Action.Publish(WRITER, Content.of("b/x/0", 1)));
        // The send fails, so the gateway looks the topic "a" up while the broker is down.
        fault(7_000, broker, BrokerFault.SLOW_SENDS, 500);
        at(7_100, new Action.Publish(WRITER, Content.of("a/x/0", 1)));
        fault(7_200, broker, BrokerFault.RESTART, 800);
        List<String> alternating = List.of("a/x/0", "b/x/0", "a/x/0", "b/x/0", "a/x/0", "b/x/0");
        at(14_500, new Action.Publish(WRITER, new Content(alternating, 1, Content.Option.NONE, 0)));

        assertNothingExcused(runByDevice(), "out-of-order");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aReplayKeepsTheOrderOfATopicThatHasMoved(int broker) {
        // The first broker has more messages than the replay reads before it joins the tail.
        at(
                6_500,
                new Action.Publish(WRITER, new Content(Collections.nCopies(100, "a/x/0"), 1, Content.Option.NONE, 0)));
        fault(8_000, broker, BrokerFault.DISK_FULL, 2_500);
        at(9_000, new Action.Publish(WRITER, Content.of("a/x/0", 1)));
        at(20_000, new Action.Subscribe(client("replay", 2), "$s/earliest/a/x/#", 1, List.of()));

        assertNothingExcused(run(Replication.NONE, 2), "out-of-order");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void anUnreadableMessageOfAQueueChangesNoOrderAtAnotherBroker(int broker) {
        for (int gateway = 1; gateway < 3; gateway++) {
            Profile consumer = Profile.of("q" + gateway, Profile.Protocol.AMQP, gateway, 0);
            at(5_000 + 500 * gateway, new Action.Subscribe(consumer, "$share/q/a/#", 1, List.of()));
        }
        // Gateway 1 holds the queue. Gateway 2 must read a large message itself, and does not reach its broker.
        steps.add(new NetworkFault(
                Duration.ofSeconds(7),
                Target.gateway(2),
                List.of(Target.master(broker)),
                NetworkFault.How.PARTITION,
                Duration.ofSeconds(5)));
        Content large = new Content(List.of(broker == 0 ? "a/x/0" : "a/y/0"), 1, Content.Option.PADDING, 80_000);
        at(7_100, new Action.Publish(client("first", 0), large));
        at(7_150, new Action.Publish(client("second", 0), large));
        for (long millis = 7_200; millis < 12_000; millis += 200) {
            at(millis, new Action.Publish(WRITER, Content.of(broker == 0 ? "a/y/0" : "a/x/0", 1)));
        }

        assertNothingExcused(runByDevice(), "queue-out-of-order");
    }

    private static void assertNothingExcused(Outcome outcome, String kind) {
        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet())
                .contains(kind + " judged")
                .noneMatch(key -> key.startsWith(kind + " excused"));
    }

    private void crash(long millis, int gateway) {
        steps.add(new ServerFault(
                Duration.ofMillis(millis), Target.gateway(gateway), ServerFault.How.CRASH, Duration.ofSeconds(2)));
    }

    /** The writer leaves between the two steps of its burst, and repeats the messages at another gateway. */
    private void burstWithoutReference() {
        fault(7_000, BrokerFault.SLOW_SENDS, 500);
        at(
                7_100,
                new Action.Publish(
                        WRITER, new Content(List.of("a/x/0", "a/x/1", "a/x/0", "a/x/1"), 2, Content.Option.NONE, 0)));
        at(7_200, new Action.Leave(WRITER, Connection.End.REPLACED, 0, 2));
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    private void fault(long millis, BrokerFault how, long lasts) {
        fault(millis, 0, how, lasts);
    }

    private void fault(long millis, int broker, BrokerFault how, long lasts) {
        steps.add(new StorageFault(Duration.ofMillis(millis), Target.master(broker), how, Duration.ofMillis(lasts)));
    }

    private Outcome runByDevice() {
        List<BrokerSetup> brokers = Collections.nCopies(2, BrokerSetup.plain(Flavour.V5));
        return Run.of(new Plan<>(1, new Variant(brokers, new TreeMap<>(Map.of("brokerBy", "device"))), steps));
    }

    private Outcome run(Replication replication, int brokers) {
        BrokerSetup broker = new BrokerSetup(Flavour.V5, replication, false, true, false);
        return Run.of(new Plan<>(1, new Variant(Collections.nCopies(brokers, broker), new TreeMap<>()), steps));
    }

    private Outcome assertNoFindings(Replication replication) {
        Outcome outcome = run(replication, 1);
        assertThat(outcome.findings()).isEmpty();
        return outcome;
    }

    private static Profile client(String name, int gateway) {
        return new Profile(name, Profile.Protocol.MQTT5, gateway, Profile.LASTING, 60, 20, 0, 0);
    }
}
