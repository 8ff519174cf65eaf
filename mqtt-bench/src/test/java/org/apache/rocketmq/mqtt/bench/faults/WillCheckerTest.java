// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.faults.Fault.Kind;
import org.apache.rocketmq.mqtt.bench.faults.WillChecker.Circumstances;
import org.apache.rocketmq.mqtt.bench.faults.WillChecker.Deadline;
import org.apache.rocketmq.mqtt.bench.faults.WillChecker.Stay;
import org.apache.rocketmq.mqtt.bench.faults.WillChecker.Times;
import org.apache.rocketmq.mqtt.bench.faults.WillChecker.Will;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker.Receiver;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.apache.rocketmq.mqtt.common.rules.WillRules.Cause;
import org.apache.rocketmq.mqtt.common.rules.WillRules.End;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WillCheckerTest {
    private static final Times TIMES =
            new Times(Duration.ofSeconds(10), Duration.ofMillis(7_500), Duration.ofSeconds(1), millis(50_000));

    private final DeliveryChecker deliveries = new DeliveryChecker();
    private final int flow = deliveries.addFlow(2, false);
    private final Receiver[] watchers = {watcher("w0"), watcher("w1")};
    private final WillChecker checker = new WillChecker(deliveries);
    private final List<InjectedFault> faults = new ArrayList<>();
    private final List<Stay> stays = new ArrayList<>(List.of(stay(1), stay(3)));

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private static Stay stay(int gateway) {
        return new Stay(gateway, 0, millis(1_000_000));
    }

    private Receiver watcher(String name) {
        Receiver watcher = deliveries.addReceiver(name, false);
        watcher.allow(flow, 2);
        watcher.expect(flow, true);
        return watcher;
    }

    /** The will of a connection to gateway 2 that ended so. */
    private Will will(End how, long endedMillis) {
        Will will = checker.attempt(new Stamp(1, flow, deliveries.next(flow, 0), 0), 2);
        if (how != End.NONE) {
            checker.ended(will, how, millis(90_000), millis(endedMillis));
        }
        return will;
    }

    private void arrive(Will will, long atMillis, Receiver... receivers) {
        for (Receiver receiver : receivers) {
            receiver.arrived(flow, will.stamp.sequence(), 2, false);
            checker.arrived(will.stamp, millis(atMillis));
        }
    }

    private Report report() {
        Report report = new Report("test");
        checker.describe(new Circumstances(faults, stays, 3, TIMES), report);
        deliveries.describe(report);
        return report;
    }

    @Test
    void acceptsWillsOfDeadClientsOnceAndOfOthersNever() {
        arrive(will(End.DIED, 100_000), 100_100, watchers);
        arrive(will(End.UNKNOWN, 100_000), 100_100, watchers);
        will(End.UNKNOWN, 100_000);
        will(End.DISCONNECTED, 100_000);
        will(End.NONE, 0);
        assertThat(checker.living()).isEqualTo(1);
        assertThat(report().text()).endsWith("ok\n");
    }

    @Test
    void reportsAWillThatOneWatcherMisses() {
        arrive(will(End.DIED, 100_000), 100_100, watchers[0]);
        assertThat(report().text()).contains("FAULT: 1 acknowledged messages missing (QoS 2 to 2)");
    }

    @Test
    void reportsARepeatedWillAlsoIfItMayBePublishedOrNot() {
        Will will = will(End.UNKNOWN, 100_000);
        arrive(will, 100_100, watchers);
        arrive(will, 100_200, watchers[1]);
        assertThat(report().text()).contains("FAULT: 1 messages delivered twice (QoS 2 to 2)");
    }

    @Test
    void reportsWillsOfClientsThatDisconnectedOrAreConnected() {
        arrive(will(End.DISCONNECTED, 100_000), 100_100, watchers[0]);
        arrive(will(End.NONE, 0), 100_100, watchers[0]);
        assertThat(report().text()).contains("FAULT: 2 wills of clients that sent DISCONNECT or are connected");
    }

    @Test
    void reportsLateWillsAlsoAfterAFault() {
        fault(Kind.KILL, "broker-1", 200_000, 210_000);
        arrive(will(End.DIED, 100_000), 100_010, watchers);
        arrive(will(End.DIED, 120_000), 120_030, watchers);
        arrive(will(End.DIED, 140_000), 141_001, watchers);
        arrive(will(End.DIED, 201_000), 216_000, watchers);
        arrive(will(End.DIED, 201_000), 220_000, watchers);
        assertThat(report().text())
                .contains("FAULT: 2 wills late")
                .containsPattern("connection ended +5 +2 +0 +1001 +19000 +1000");
    }

    private void fault(Kind kind, String target, long fromMillis, long toMillis) {
        Fault fault = new Fault(faults.size() + 1, 0, 1, kind, target, 0, 0);
        InjectedFault injected = new InjectedFault(fault, target, millis(fromMillis));
        injected.healed = millis(toMillis);
        faults.add(injected);
    }

    /** Of a connection to gateway 2 that ended then. */
    private Deadline deadline(int gateways, long endedMillis) {
        return new Circumstances(faults, stays, gateways, TIMES).deadline(2, millis(90_000), millis(endedMillis));
    }

    private void assertDeadline(Cause cause, long fromMillis, long dueMillis) {
        assertThat(deadline(3, 100_000)).isEqualTo(new Deadline(cause, millis(fromMillis), millis(dueMillis), false));
    }

    @Test
    void aWillIsDueAtOnceIfTheGatewayCouldSeeTheEnd() {
        assertDeadline(Cause.SEEN, 100_000, 101_000);
        fault(Kind.CUT, "clients>gateway-2", 99_000, 110_000);
        assertDeadline(Cause.SEEN, 100_000, 101_000);
    }

    @Test
    void theWillsOfAKilledGatewayAreDueWhenItsLeaseIsOver() {
        fault(Kind.KILL, "gateway-1", 99_900, 105_000);
        assertDeadline(Cause.SEEN, 100_000, 101_000);
        fault(Kind.KILL, "gateway-2", 99_900, 105_000);
        faults.remove(0);
        assertDeadline(Cause.GATEWAY_KILLED, 99_900, 110_900);
        assertThat(deadline(1, 100_000).due()).isEqualTo(millis(126_100)); // no other gateway can publish them
    }

    @Test
    void aWillIsDueAfterTheKeepAliveIfTheLinkWasSilent() {
        fault(Kind.SILENCE, "clients>gateway-2", 99_000, 102_000);
        assertDeadline(Cause.UNSEEN, 100_000, 108_500);
    }

    @Test
    void theTimeOfAWillBeginsAfterTheWarmUp() {
        assertThat(deadline(3, 40_000).due()).isEqualTo(millis(51_000));
    }

    @ParameterizedTest
    @CsvSource({
        "KILL, slave-1, 101000", "KILL, meta-follower, 101000", "KILL, names-1, 101000", "CUT, gateway-1>meta, 101000",
        "CUT, gateway-1>broker-1, 101000", "PAUSE, gateway-1, 101000", "KILL, meta-leader, 104100",
                "SLOW, meta-leader>meta, 116100",
        "CUT, gateway-2>meta, 116100", "KILL, broker-1, 116100", "PAUSE, gateway-2, 116100", "PAUSE, front-1, 116100"
    })
    void aFaultPostponesAWillOnlyWhileItPreventsIt(Kind kind, String target, long dueMillis) {
        fault(kind, target, 98_000, 110_000);
        assertDeadline(Cause.SEEN, 100_000, dueMillis);
    }

    @Test
    void aFaultOfAnotherGatewayPostponesIfNoWatcherWasElsewhere() {
        fault(Kind.PAUSE, "gateway-1", 100_500, 110_000);
        stays.remove(1);
        assertDeadline(Cause.SEEN, 100_000, 116_100);
    }

    @Test
    void aWillIsExcusedOnlyIfNoWatcherReturns() {
        stays.clear();
        stays.add(new Stay(1, 0, millis(100_500)));
        assertThat(deadline(3, 100_000).excused()).isTrue();
        stays.add(new Stay(1, millis(103_000), millis(200_000)));
        assertDeadline(Cause.SEEN, 100_000, 104_000);
    }
}
