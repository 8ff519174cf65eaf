// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import static org.apache.rocketmq.mqtt.bench.hosts.History.NEVER;
import static org.apache.rocketmq.mqtt.bench.hosts.History.SERVICE;
import static org.apache.rocketmq.mqtt.bench.hosts.Story.ENDED;
import static org.apache.rocketmq.mqtt.bench.hosts.Story.FOLLOWER;
import static org.apache.rocketmq.mqtt.bench.hosts.Story.HEALED;
import static org.apache.rocketmq.mqtt.bench.hosts.Story.LEADER;
import static org.apache.rocketmq.mqtt.bench.hosts.Story.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.bench.hosts.Verdict.Finding;
import org.apache.rocketmq.mqtt.bench.hosts.Verdict.Promise;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each promise is kept just within its limit, and broken just beyond it. */
final class JudgeTest {

    private static Story sickLeader() {
        return new Story(HostFault.LEADER_INBOUND);
    }

    private static void assertKept(Story story) {
        assertThat(Judge.of(story.history()).findings()).isEmpty();
    }

    private static void assertBroken(Story story, Promise promise, String words) {
        List<Finding> findings = Judge.of(story.history()).findings();
        assertThat(findings).extracting(Finding::promise).containsExactly(promise);
        assertThat(findings.get(0).text()).contains(words);
    }

    @ParameterizedTest
    @EnumSource(HostFault.class)
    void aFaultThatNoClientNoticesPassesWithTheSameColumns(HostFault fault) {
        Verdict verdict = Judge.of(new Story(fault).history());

        assertThat(verdict.findings()).isEmpty();
        assertThat(String.join(" ", verdict.figures().keySet()))
                .isEqualTo(
                        "fault sick serves_s wait_s sick_wait_s closed closed_s back_s wills named_s well_s messages twice");
    }

    @ParameterizedTest
    @CsvSource({
        "LEADER_INBOUND, 15",
        "LEADER_KILLED, 15",
        "FOLLOWER_FROM_ALL, 15",
        "LEADER_FROM_NODES, 20",
        "NO_NODE_HEARS_LEADER, 20"
    })
    void healthyNodesServeWithinTheLimitOfTheFault(HostFault fault, int limit) {
        assertKept(new Story(fault).isOut(OTHER, 0, limit - 1));
        assertBroken(new Story(fault).isOut(OTHER, 0, limit), Promise.SERVICE, "h3 serves without a break only from");
    }

    @Test
    void healthyNodesKeepServingAlsoAfterTheFault() {
        assertBroken(sickLeader().fails(OTHER, 40, 41), Promise.SERVICE, "41.1 s");
        assertBroken(sickLeader().fails(OTHER, 65, 66), Promise.SERVICE, "66.1 s");
    }

    @Test
    void healthyNodesAlsoAcceptStoredSessions() {
        assertKept(sickLeader().isRefused(4, OTHER, 14).isRefused(4, LEADER, 30));
        assertBroken(sickLeader().isRefused(4, OTHER, 16), Promise.SERVICE, "1 attempts");
    }

    @Test
    void healthyNodesDisconnectNoDevice() {
        assertKept(sickLeader().leaves(OTHER, 5));
        assertBroken(sickLeader().closes(OTHER, 5), Promise.HEALTHY_DEVICES, "1 devices were disconnected");
    }

    @ParameterizedTest
    @CsvSource({"-1", "2"})
    void noMessageToAHealthyNodeWaitsLongerThanTheLimit(int source) {
        assertKept(sickLeader().message(source, OTHER, 1, 30, 30.1, 44.9));
        assertBroken(sickLeader().message(source, OTHER, 1, 30, 30.1, 45.1), Promise.HEALTHY_DEVICES, "1 messages");
    }

    @Test
    void aWaitThatEndsBeforeTheFaultIsNotJudgedButARepeatIs() {
        assertKept(sickLeader().message(FOLLOWER, OTHER, 2, -30, -1, -1));
        assertBroken(sickLeader().message(FOLLOWER, OTHER, 2, -2, 14, 14), Promise.HEALTHY_DEVICES, "1 messages");
        assertBroken(sickLeader().message(FOLLOWER, OTHER, 2, -30, -29, -29, -1), Promise.MESSAGES, "twice");
    }

    @Test
    void aMessageAlsoWaitsUntilItsAcknowledgement() {
        assertBroken(sickLeader().message(FOLLOWER, OTHER, 2, 1, 17, 1.1), Promise.HEALTHY_DEVICES, "1 messages");
    }

    @Test
    void aMessageWaitsAtHealthyNodesFromWhenItsDeviceHasMovedThere() {
        assertKept(movedAt21().message(SERVICE, LEADER, 1, 1, 1.1, 35).message(LEADER, OTHER, 2, 1, 35, 35));
        assertBroken(movedAt21().message(SERVICE, LEADER, 1, 1, 1.1, 37), Promise.HEALTHY_DEVICES, "1 messages");
        assertBroken(movedAt21().message(LEADER, OTHER, 2, 1, 37, 37), Promise.HEALTHY_DEVICES, "1 messages");
    }

    private static Story movedAt21() {
        return sickLeader().closes(LEADER, 20).connects(LEADER, FOLLOWER, 21);
    }

    @Test
    void roamingBetweenHealthyNodesDoesNotShortenAWait() {
        Story story = sickLeader().leaves(OTHER, 10).connects(OTHER, FOLLOWER, 11);

        assertBroken(story.message(SERVICE, OTHER, 1, 1, 1.1, 17), Promise.HEALTHY_DEVICES, "1 messages");
    }

    @Test
    void aSourceThatRoamsToTheSickNodeExcusesNoMessageThatItHasHandedOver() {
        Story story = sickLeader().leaves(FOLLOWER, 2).connects(FOLLOWER, LEADER, 3);

        assertBroken(story.message(FOLLOWER, OTHER, 1, 1, 1.1, 17), Promise.HEALTHY_DEVICES, "1 messages");
    }

    @Test
    void theSickNodeMayKeepDevicesWhoseMessagesFlowInBothDirections() {
        assertKept(sickLeader().message(SERVICE, LEADER, 1, 30, 30, 44).message(LEADER, OTHER, 2, 30, 44, 44));
        assertBroken(sickLeader().message(SERVICE, LEADER, 1, 30, 30, 46), Promise.SICK_DEVICES, "neither served");
        assertBroken(sickLeader().message(LEADER, OTHER, 2, 30, 46, 46), Promise.SICK_DEVICES, "neither served");
        assertBroken(sickLeader().message(LEADER, OTHER, 1, 30, 30.1, 46), Promise.SICK_DEVICES, "neither served");
    }

    @ParameterizedTest
    @CsvSource({"1", "18"})
    void aDeviceThatIsNotServedIsClosedWithin25Seconds(double made) {
        assertKept(closedWithAWaitingMessage(made, 24.9));
        assertBroken(closedWithAWaitingMessage(made, 25.1), Promise.SICK_DEVICES, "closed within 25 s");
    }

    private static Story closedWithAWaitingMessage(double made, double closed) {
        return sickLeader()
                .closes(LEADER, closed)
                .connects(LEADER, OTHER, 26)
                .message(SERVICE, LEADER, 1, made, made, 27);
    }

    @Test
    void noWillIsPublishedWhileItsConnectionToAHealthyNodeStands() {
        assertKept(sickLeader().will(LEADER, 12).leaves(OTHER, 5).will(OTHER, 6));
        assertBroken(sickLeader().will(OTHER, 12), Promise.WILLS, "1 were published");
        assertBroken(sickLeader().will(OTHER, 12).leaves(OTHER, 13), Promise.WILLS, "1 were published");
    }

    @Test
    void nothingIsLostAlsoAtTheSickNode() {
        assertBroken(sickLeader().message(OTHER, LEADER, 1, 100, 100.1), Promise.MESSAGES, "did not arrive");
        assertBroken(sickLeader().message(LEADER, OTHER, 1, 100, NEVER, 101), Promise.MESSAGES, "not acknowledged");
        assertBroken(sickLeader().violated("a stored session was lost"), Promise.MESSAGES, "session was lost");
    }

    @Test
    void messagesOfOnePublisherKeepTheirOrder() {
        assertKept(sickLeader().message(LEADER, OTHER, 1, 1, 2, 4).message(FOLLOWER, OTHER, 1, 2, 3, 3));
        assertBroken(
                sickLeader().message(LEADER, OTHER, 1, 1, 2, 4).message(LEADER, OTHER, 1, 2, 3, 3),
                Promise.MESSAGES,
                "before an earlier one");
    }

    @Test
    void onlyQos1MayArriveTwice() {
        assertKept(sickLeader().message(LEADER, OTHER, 1, 1, 2, 2, 5).message(LEADER, OTHER, 1, 2, 3, 3));
        assertBroken(sickLeader().message(LEADER, OTHER, 2, 1, 2, 2, 5), Promise.MESSAGES, "twice at QoS 2");
    }

    @Test
    void aRunWithoutCommandsProvesNothing() {
        assertBroken(sickLeader().withoutMessages(), Promise.MESSAGES, "no command");
    }

    @Test
    void aNodeThatDoesNotServeSaysSo() {
        assertKept(sickLeader().fails(LEADER, 0, 19).isOut(LEADER, 19, HEALED));
        assertBroken(sickLeader().fails(LEADER, 0, 20), Promise.RECOVERY, "ready but useless for 20 s");
    }

    @Test
    void allIsWellSoonAfterTheFault() {
        assertKept(sickLeader().isOut(LEADER, 5, HEALED + 29));
        assertBroken(sickLeader().isOut(LEADER, 5, HEALED + 31), Promise.RECOVERY, "after the fault");
        assertBroken(sickLeader().isOut(LEADER, 5, ENDED), Promise.RECOVERY, "not well at the end");
        assertBroken(sickLeader().says(OTHER, HEALED, ENDED, 200, "ready, but x"), Promise.RECOVERY, "ready, but x");
    }

    @Test
    void eachHealthyNodeNamesTheSickHostWithTheReasonAndNoOther() {
        String slow = "metadata member h1.test:8081 has a slow disk";
        String both = "metadata member h1.test:8081 runs, but accepts no connections; metadata member h2.test:8081 too";

        assertBroken(sickLeader().says(OTHER, 50, HEALED, 200, "ready"), Promise.DIAGNOSIS, "h3 says");
        assertBroken(sickLeader().says(OTHER, 0, HEALED, 200, slow), Promise.DIAGNOSIS, "h3 says");
        assertBroken(sickLeader().says(OTHER, 0, HEALED, 200, both), Promise.DIAGNOSIS, "h3 says");
    }

    @Test
    void aSilentMemberIsNamedOnlyAfterALongFault() {
        assertKept(new Story(HostFault.LEADER_KILLED)
                .says(OTHER, 0, HEALED, 200, "ready")
                .healedAt(44));
        assertBroken(new Story(HostFault.LEADER_KILLED).says(OTHER, 0, HEALED, 200, "ready"), Promise.DIAGNOSIS, "h3");
    }

    @Test
    void aNodeWithoutItsBrokerSaysThatItHasSteppedBack() {
        Story story = new Story(HostFault.FOLLOWER_BROKER).says(FOLLOWER, 0, HEALED, 503, "no broker");

        assertBroken(story, Promise.DIAGNOSIS, "stepped back");
    }

    @Test
    void ofACutBetweenTwoNodesOnlyOneOfThemMayBeSick() {
        assertKept(new Story(HostFault.LEADER_FOLLOWER).closes(LEADER, 10));
        assertKept(new Story(HostFault.LEADER_FOLLOWER).closes(FOLLOWER, 10));
        assertBroken(new Story(HostFault.LEADER_FOLLOWER).closes(OTHER, 10), Promise.HEALTHY_DEVICES, "disconnected");
        assertBroken(
                new Story(HostFault.LEADER_FOLLOWER).closes(LEADER, 10).closes(FOLLOWER, 10),
                Promise.HEALTHY_DEVICES,
                "disconnected");
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "LOSS", "FORGET"})
    void aFaultOfAllExcusesNoNode(HostFault fault) {
        assertBroken(new Story(fault).closes(LEADER, 10), Promise.HEALTHY_DEVICES, "disconnected");
    }

    @Test
    void theFiguresAreTheWorstTimes() {
        Story story = movedAt21()
                .fails(FOLLOWER, 0, 3)
                .fails(OTHER, 0, 7)
                .isOut(LEADER, 0, HEALED + 4)
                .will(LEADER, 12)
                .message(FOLLOWER, OTHER, 1, 1, 2, 9, 10);

        assertThat(Judge.of(story.history()).figures())
                .hasToString("{fault=leader-inbound, sick=h1, serves_s=7.1, wait_s=8.0, sick_wait_s=-, closed=1, "
                        + "closed_s=20.0, back_s=21.1, wills=1, named_s=4.0, well_s=4.1, messages=2, twice=1}");
    }

    @Test
    void theChartHasACharacterForEachSecond() {
        History history = sickLeader().healedAt(5).isOut(LEADER, 1, 3).history();

        assertThat(Timeline.chart(history).get(0)).startsWith("leader   h1 readyz R--RR|RR");
        assertThat(Timeline.chart(history).get(1)).startsWith("leader   h1 probe  .CC..|..");
    }
}
