// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.BrokerCommand;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.StorageFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.faults.UseUpNames;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerGroup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Devices get a message, leave, and return together, so that the gateway compares the ends of their queues with what their sessions know. The
 * checks of a run find a message that is lost, repeated or late. Times are in milliseconds.
 */
final class KnownEntryStoriesTest {
    private static final Profile WRITER = Profile.of("writer", Profile.Protocol.MQTT5, 2, Profile.LASTING);

    /** Enough to share their questions. */
    private static final int DEVICES = 30;

    private static final long ABSENT = 13_000;
    private static final long RETURN = 20_000;

    private final List<Step> steps = new ArrayList<>();
    private final TreeMap<String, String> keys = new TreeMap<>();
    private BrokerSetup broker = BrokerSetup.plain(Flavour.V5);
    private String prefix = "a/x/";

    @ParameterizedTest
    @CsvSource({"V5, 10000", "V5, 4", "V5, 6115", "V5_3, 10000", "V5_3, 4", "V4_9, 10000", "V4_9, 4"})
    void eachBrokerDeliversWhatWasMissed(Flavour flavour, String maxLightQueues) {
        broker = BrokerSetup.plain(flavour);
        keys.put("maxFileLightQueues", maxLightQueues);
        leaveUntil(RETURN);
        for (int i = 0; i < DEVICES; i++) {
            for (int missed = 0; missed < i % 12; missed++) {
                publish(ABSENT + 300L * missed + 5L * i, i);
            }
        }
        publishToAll(RETURN + 5_000);

        assertNothingIsExcused();
    }

    @Test
    void messagesThatWereSentButNotAcknowledgedAreNotSkipped() {
        keys.put("maxInflight", "1");
        leaveUntil(RETURN);
        for (int i = 0; i < DEVICES; i++) {
            at(9_000, new Action.Stall(device(i), Action.Stall.Way.DOES_NOT_ACKNOWLEDGE, 4_000));
        }
        publishToAll(9_500);
        publishToAll(10_000);

        assertNoFindings();
    }

    @ParameterizedTest
    @ValueSource(longs = {8_100, 10_500, RETURN + 20})
    void aGatewayCrashes(long millis) {
        leaveUntil(RETURN);
        publishToAll(10_400);
        publishToAll(ABSENT);
        steps.add(new ServerFault(
                Duration.ofMillis(millis),
                Target.gateway(millis < RETURN ? 0 : 1),
                ServerFault.How.CRASH,
                Duration.ofSeconds(2)));

        assertNoFindings();
    }

    @ParameterizedTest
    @EnumSource(names = {"INDEX_LAG", "SLOW_SENDS"})
    void theEndOfAQueueIsLate(BrokerFault how) {
        leaveUntil(RETURN);
        fault(RETURN - 500, how, 1_000);
        publishToAll(RETURN - 400);

        assertNoFindings();
    }

    @Test
    void aServiceNamesTheQueueInATopicThatNoGatewayReads() {
        leaveUntil(RETURN);
        at(6_000, new Action.Publish(WRITER, Content.of("b/creates/its/topic", 1)));
        for (int i = 0; i < DEVICES; i++) {
            at(ABSENT, new Action.Send(new Content(List.of(prefix + i), 1, Content.Option.NAMED_QUEUE, 1)));
        }

        assertNothingIsExcused();
    }

    @Test
    void aNewMasterLacksTheKnownEntryAndGrowsToTheSameEnd() {
        broker = new BrokerSetup(Flavour.V5, Replication.ASYNC_SLAVE, false, true, false);
        leaveUntil(40_000);
        fault(7_900, BrokerFault.REPLICATION_LAG, 6_000);
        fault(ABSENT, BrokerFault.FAILOVER, 2_000);
        publishToAll(35_000);

        assertNoFindings();
    }

    @Test
    void aSlaveThatIsBehindAnswers() {
        broker = new BrokerSetup(Flavour.V5, Replication.ASYNC_SLAVE, false, true, false);
        leaveUntil(RETURN);
        fault(ABSENT - 100, BrokerFault.REPLICATION_LAG, 12_000);
        publishToAll(ABSENT);
        fault(ABSENT + 2_000, BrokerFault.RESTART, 10_000);

        assertNoFindings();
    }

    @Test
    void theBrokerGetsItsBoundary() {
        broker = new BrokerSetup(Flavour.V5, Replication.NONE, false, true, true);
        keys.put(Variant.MOST_NAMES, "1000000");
        leaveUntil(RETURN);
        steps.add(new UseUpNames(Duration.ofMillis(ABSENT), 0, 16, Duration.ZERO));
        publishToAll(RETURN - 1_000);

        assertThat(assertNoFindings().counts().get("mqtt_store_bucket_entries")).isPositive();
    }

    @Test
    void aQueueExpiresAndGrowsToTheSameEnd() {
        leaveUntil(30_000);
        deleteQueues(true);
        publishToAll(ABSENT + 1_000);
        // A new process asks at once where the log begins.
        steps.add(new ServerFault(
                Duration.ofMillis(RETURN), Target.gateway(1), ServerFault.How.STOP, Duration.ofSeconds(1)));

        assertNoFindings();
    }

    @Test
    void theNextMessageShowsThatAQueueWasDeletedByHand() {
        leaveUntil(RETURN);
        deleteQueues(false);
        publishToAll(ABSENT + 1_000);
        publishToAll(RETURN + 300);

        assertNothingIsExcused();
    }

    @Test
    void theBrokerRefusesTheSharedQuestion() {
        leaveUntil(RETURN);
        steps.add(new BrokerCommand(Duration.ofMillis(ABSENT), "no right on groups", BrokerGroup::denyGroups));
        publishToAll(ABSENT);

        assertNothingIsExcused();
    }

    @Test
    void namesHaveTheSeparatorOfTheSharedQuestion() {
        prefix = "a/x;y/";
        leaveUntil(RETURN);
        publishToAll(ABSENT);

        assertNothingIsExcused();
    }

    private static Profile device(int number) {
        return Profile.of("device" + number, Profile.Protocol.MQTT5, 0, Profile.LASTING);
    }

    private void leaveUntil(long millis) {
        at(5_000, new Action.Publish(WRITER, Content.of("a/creates/its/topic", 1)));
        for (int i = 0; i < DEVICES; i++) {
            at(5_000, new Action.Subscribe(device(i), prefix + i, 1, List.of()));
            at(11_000, new Action.Leave(device(i), Connection.End.DISCONNECTED, (int) millis - 11_000 + i, 1));
        }
        publishToAll(8_000);
    }

    private void deleteQueues(boolean haveExpired) {
        for (int i = 0; i < DEVICES; i++) {
            String queue = LmqNames.of(new TopicFilter(prefix + i)).value();
            steps.add(new BrokerCommand(
                    Duration.ofMillis(ABSENT),
                    queue + " is deleted",
                    each -> each.deleteLightQueue(queue, haveExpired)));
        }
    }

    private void publishToAll(long millis) {
        for (int i = 0; i < DEVICES; i++) {
            publish(millis + 10L * i, i);
        }
    }

    private void publish(long millis, int device) {
        at(millis, new Action.Publish(WRITER, Content.of(prefix + device, 1)));
    }

    private void fault(long millis, BrokerFault how, long lastsMillis) {
        steps.add(new StorageFault(Duration.ofMillis(millis), Target.master(0), how, Duration.ofMillis(lastsMillis)));
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    private Outcome assertNoFindings() {
        Outcome outcome = Run.of(new Plan<>(1, new Variant(List.of(broker), keys), steps));
        assertThat(outcome.findings()).isEmpty();
        return outcome;
    }

    private void assertNothingIsExcused() {
        assertThat(assertNoFindings().counts().keySet()).noneMatch(key -> key.contains("excused"));
    }
}
