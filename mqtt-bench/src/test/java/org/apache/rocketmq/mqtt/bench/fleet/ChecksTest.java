// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each kind of fault fails the run, and what MQTT allows does not. */
final class ChecksTest {
    private static final String CAR = "car-1";
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final List<String> console = new ArrayList<>();
    private final History history = new History(new PrintWriter(new StringWriter()), console::add);
    private final Checks checks = Checks.of(7, history, true);
    private final MessageChecker messages = checks.messages();
    private final ConnectionChecker connections = checks.connections();
    private final Crashes crashes = checks.crashes();
    private final Report report = new Report("test");

    private int flow(int qos) {
        int flow = messages.addFlow(CAR, "car/1/cmd", qos);
        messages.expect(CAR, flow);
        return flow;
    }

    private ConnectionChecker.Attempt attempt(int node) {
        return connections.attempt(CAR, crashes.linkTo(node));
    }

    private ConnectionChecker.Attempt connected(int node) {
        var attempt = attempt(node);
        connections.accepted(attempt);
        return attempt;
    }

    private void kill(int node, long nanos) {
        crashes.killBegins(node, nanos);
        crashes.died(node);
    }

    private Stamp stored(int flow) {
        Publish message = messages.next(flow, Stamp.BYTES, false);
        messages.acknowledged(message);
        return message.stamp();
    }

    private List<String> faults() {
        checks.times().rolloutBegins(0);
        checks.times().record(0, 1);
        checks.describe(report, true);
        return report.faults();
    }

    @Test
    void acceptsCorrectServer() {
        int flow = flow(1);
        messages.arrived(CAR, stored(flow), 1, false);
        messages.arrived(CAR, stored(flow), 1, false);
        var broken = attempt(0);
        connections.broken(broken, 60, 0);
        connections.ended(broken, "left open", 0);
        connections.willArrived(broken.will);
        var next = attempt(0);
        connections.leaving(next);
        connections.ended(next, "closed", 0);
        connections.checkDeadlines(1_000 * SECOND);
        assertThat(messages.outstanding()).isZero();
        assertThat(faults()).isEmpty();
    }

    @Test
    void findsLostAndUnacknowledgedMessages() {
        stored(flow(1));
        messages.next(flow(1), Stamp.BYTES, false);
        assertThat(messages.outstanding()).isEqualTo(2);
        assertThat(faults()).contains("1 " + MessageChecker.LOST, "1 " + MessageChecker.UNACKNOWLEDGED);
    }

    @Test
    void printsWrongOrderAtOnceWithTheEventsOfTheDevice() {
        int flow = flow(1);
        Stamp first = stored(flow);
        messages.arrived(CAR, stored(flow), 1, false);
        assertThat(console).singleElement().asString().contains("stored car/1/cmd #0", "#1 (expected: #0)");
        messages.arrived(CAR, first, 1, false);
        assertThat(faults()).contains("1 " + MessageChecker.GAP).doesNotContain("1 " + MessageChecker.LOST);
    }

    @Test
    void allowsOneRepeatForEachLostAcknowledgement() {
        Stamp message = stored(flow(1));
        messages.arrived(CAR, message, 1, false);
        messages.allowRepeat(CAR, message);
        messages.arrived(CAR, message, 1, true);
        assertThat(history.findings()).isEmpty();
        messages.arrived(CAR, message, 1, true);
        assertThat(faults()).containsExactly("1 " + MessageChecker.REPEATED);
    }

    @Test
    void allowsNoRepeatAtQos2() {
        Stamp message = stored(flow(2));
        messages.arrived(CAR, message, 2, false);
        messages.allowRepeat(CAR, message);
        messages.arrived(CAR, message, 2, true);
        assertThat(faults()).contains("1 " + MessageChecker.REPEATED);
    }

    @Test
    void findsMessageOfAnotherDevice() {
        messages.arrived("car-3", stored(flow(1)), 1, false);
        assertThat(faults()).contains("1 " + MessageChecker.FOREIGN);
    }

    @Test
    void findsDamagedPayloads() {
        Rollout rollout = new Rollout(checks, 1_000, 2);
        Publish image = rollout.newImage(Rollout.PUSHED);
        rollout.arrived(CAR, image.stamp(), Unpooled.wrappedBuffer(image.payload(), 0, 100));
        checks.arrivedAtBackend(Unpooled.EMPTY_BUFFER, 1, false);
        assertThat(faults()).contains("2 " + Checks.DAMAGED);
    }

    @Test
    void findsDisconnectOfHealthyDevice() {
        connections.ended(attempt(0), "closed", 0);
        assertThat(faults()).containsExactly("1 " + ConnectionChecker.DISCONNECTED);
    }

    @Test
    void findsForbiddenAndRepeatedWills() {
        connections.willArrived(attempt(0).will);
        var left = attempt(0);
        connections.leaving(left);
        connections.willArrived(left.will);
        var broken = attempt(0);
        connections.broken(broken, 60, 0);
        connections.willArrived(broken.will);
        connections.willArrived(broken.will);
        assertThat(faults())
                .containsExactly("2 " + ConnectionChecker.FORBIDDEN_WILL, "1 " + ConnectionChecker.REPEATED_WILL);
    }

    @Test
    void findsMissingWillAlsoAfterTakeover() {
        var broken = attempt(0);
        connections.broken(broken, 60, 0);
        connections.replaced(broken);
        connections.checkDeadlines(120 * SECOND);
        assertThat(history.findings()).isEmpty();
        connections.checkDeadlines(121 * SECOND);
        assertThat(faults()).containsExactly("1 " + ConnectionChecker.MISSING_WILL);
    }

    @Test
    void killExplainsOnlyTheEndsOfConnectionsOfItsProcess() {
        var hit = connected(0);
        var other = connected(1);
        kill(0, 0);
        connections.willArrived(hit.will);
        connections.ended(hit, "reset", 0);
        connections.ended(attempt(0), "cannot connect", 0);
        var early = connected(0);
        crashes.returned(0);
        connections.checkDeadlines(1_000 * SECOND);
        assertThat(history.findings()).isEmpty();

        connections.ended(other, "closed", 0);
        connections.ended(attempt(1), "refused", 0);
        connections.ended(early, "closed", 0);
        connections.ended(attempt(0), "refused", 0);
        assertThat(faults()).containsExactly("4 " + ConnectionChecker.DISCONNECTED);
    }

    @Test
    void killRequiresWillsOfConnectedDevicesAndForbidsThoseOfDevicesThatLeftBefore() {
        var connected = connected(0);
        var left = connected(0);
        var leaving = connected(0);
        connections.leaving(left);
        connections.ended(left, "closed", 0);
        connections.leaving(leaving);
        kill(0, 0);
        connections.ended(connected, "reset", 0);
        connections.ended(leaving, "reset", 0);
        connections.willArrived(left.will);
        connections.willArrived(leaving.will);
        connections.checkDeadlines(41 * SECOND);
        assertThat(faults())
                .containsExactly("1 " + ConnectionChecker.FORBIDDEN_WILL, "1 " + ConnectionChecker.MISSING_WILL);
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 9, true", "1, 0, 11, true", "1, 0, 8, false", "1, 1, 9, false", "2, 0, 9, false"})
    void killAllowsRepeatsOfQos1FromTheLastSecondOfItsNode(int qos, int node, int second, boolean isAllowed) {
        Stamp message = stored(flow(qos));
        Crashes.Link link = crashes.linkTo(node);
        messages.arrived(CAR, message, qos, false);
        if (second < 10) {
            link.delivered(CAR, message, second * SECOND);
            kill(0, 10 * SECOND);
        } else {
            kill(0, 10 * SECOND);
            link.delivered(CAR, message, second * SECOND);
        }
        messages.arrived(CAR, message, qos, true);
        assertThat(history.findings().isEmpty()).isEqualTo(isAllowed);

        messages.arrived(CAR, message, qos, true);
        assertThat(history.findings()).containsOnlyKeys(MessageChecker.REPEATED);
    }

    @Test
    void killedBackendGetsAWillAgainAndRepeatsItsCommands() {
        var hit = connected(0);
        Stamp command = stored(flow(1));
        checks.arrivedAtBackend(hit.will, 1, false);
        assertThat(history.findings()).containsOnlyKeys(ConnectionChecker.FORBIDDEN_WILL);
        crashes.linkTo(1).delivered(MessageChecker.BACKEND, hit.will, 0);
        kill(1, 0);
        messages.resent(command);
        messages.arrived(CAR, command, 1, false);
        messages.arrived(CAR, command, 1, false);
        checks.arrivedAtBackend(hit.will, 1, true);
        assertThat(history.findings()).containsOnlyKeys(ConnectionChecker.FORBIDDEN_WILL);

        messages.arrived(CAR, command, 1, false);
        checks.arrivedAtBackend(hit.will, 1, true);
        assertThat(history.findings()).containsKeys(MessageChecker.REPEATED, ConnectionChecker.REPEATED_WILL);
    }

    @Test
    void cleanSessionLosesOnlyMessagesThatWereOnTheirWay() {
        int flow = flow(1);
        messages.sessionEnded(CAR, stored(flow).dueNanos());
        messages.arrived(CAR, stored(flow), 1, false);
        assertThat(messages.outstanding()).isZero();
        assertThat(history.findings()).isEmpty();

        messages.sessionEnded(CAR, stored(flow).dueNanos() + 11 * SECOND);
        assertThat(faults()).contains("1 " + MessageChecker.LOST);
    }

    @Test
    void judgesCommandsThatWereSentDuringTheRollout() {
        CommandTimes times = checks.times();
        times.rolloutBegins(10 * SECOND);
        times.rolloutEnds(20 * SECOND);
        times.record(0, 9 * SECOND);
        times.record(19 * SECOND, 21 * SECOND);
        times.record(21 * SECOND, 30 * SECOND);
        times.describe(report);
        assertThat(report.faults()).containsExactly("p99 of commands during the roll-out: 2000 ms (expected: < 100)");
    }

    @Test
    void findsGrowingHeapButIgnoresOnePeak() {
        HeapGrowth.describe("level", List.of(90., 91., 90., 92., 90., 91., 90., 120., 91.), report);
        HeapGrowth.describe("leak", List.of(90., 91., 92., 93., 94., 95., 96., 97., 98.), report);
        assertThat(report.faults()).containsExactly("leak grew from 91 to 97 MB in the second half");
    }

    @Test
    void failsWithoutMeasurements() {
        HeapGrowth.describe("heap", List.of(90.), report);
        checks.times().describe(report);
        assertThat(report.faults())
                .containsExactly(
                        "heap: 1 samples in the second half (expected: >= 6)",
                        "no command was measured during the roll-out");
    }
}
