// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.apache.rocketmq.mqtt.bench.faults.RedeliveryChecker.CHANGED;
import static org.apache.rocketmq.mqtt.bench.faults.RedeliveryChecker.FORGOTTEN;
import static org.apache.rocketmq.mqtt.bench.faults.RedeliveryChecker.REPEATED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.faults.Fault.Kind;
import org.apache.rocketmq.mqtt.bench.faults.RedeliveryChecker.Violation;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A subscriber gets a message from gateway 1 in second 100, and continues at gateway 2. */
class RedeliveryCheckerTest {
    private static final Stamp MESSAGE = new Stamp(1, 0, 0, second(99));
    private static final int ID = 7;

    private final List<InjectedFault> faults = new ArrayList<>();
    private final RedeliveryChecker checker = new RedeliveryChecker(faults);

    private static long second(int second) {
        return TimeUnit.SECONDS.toNanos(second);
    }

    @BeforeEach
    void deliver() {
        checker.published("p0", MESSAGE);
        checker.connected("s0", 1, false);
        checker.arrived("s0", MESSAGE, ID, false, second(100));
    }

    private void acknowledgeAndPing() {
        checker.acknowledged("s0", ID, second(100));
        checker.answered("s0", second(100) + 1);
    }

    private void move() {
        checker.disconnected("s0");
        checker.connected("s0", 2, false);
    }

    private void moveAndGetAgain(int packetId, boolean dup) {
        move();
        checker.arrived("s0", MESSAGE, packetId, dup, second(120));
        checker.acknowledged("s0", packetId, second(120));
    }

    private void fault(Kind kind, String target, int from, int to) {
        InjectedFault fault = new InjectedFault(new Fault(1, 0, 0, kind, target, 0, 0), target, second(from));
        fault.healed = second(to);
        faults.add(fault);
    }

    private List<String> found() {
        return checker.violations().stream().map(Violation::what).toList();
    }

    @Test
    void reportsAnAcknowledgedMessageThatComesAgain() {
        acknowledgeAndPing();
        moveAndGetAgain(ID, true);
        Report report = new Report("faults");
        checker.describe(report);
        assertThat(report.text()).contains("FAULT: 1 acknowledged messages came again (s0)");
    }

    @Test
    void acceptsAnAcknowledgedMessageThatStaysAway() {
        acknowledgeAndPing();
        move();
        assertThat(found()).isEmpty();
    }

    @Test
    void anEarlierPingDoesNotConfirmAnAcknowledgement() {
        checker.acknowledged("s0", ID, second(101));
        checker.answered("s0", second(100));
        moveAndGetAgain(ID, true);
        assertThat(found()).isEmpty();
    }

    @Test
    void aPingOfTheNextConnectionDoesNotConfirmAnAcknowledgement() {
        checker.acknowledged("s0", ID, second(100));
        move();
        checker.answered("s0", second(110));
        moveAndGetAgain(ID, true);
        assertThat(found()).isEmpty();
    }

    @Test
    void anUnconfirmedAcknowledgementMayHaveArrived() {
        checker.acknowledged("s0", ID, second(100));
        move();
        assertThat(found()).isEmpty();
    }

    @Test
    void acceptsAnUnacknowledgedMessageWithDupAndItsPacketId_MQTT_4_4_0_1() {
        moveAndGetAgain(ID, true);
        assertThat(found()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"7, false", "8, true"})
    void reportsAnUnacknowledgedMessageThatLooksNew_MQTT_4_4_0_1(int packetId, boolean dup) {
        moveAndGetAgain(packetId, dup);
        assertThat(found()).containsExactly(CHANGED);
    }

    @Test
    void reportsAnUnacknowledgedMessageThatStaysAway_MQTT_4_4_0_1() {
        move();
        assertThat(found()).containsExactly(FORGOTTEN);
    }

    @Test
    void aCleanSessionEndsWithItsConnection() {
        checker.disconnected("s0");
        checker.connected("s0", 2, true);
        assertThat(found()).isEmpty();
    }

    @Test
    void aPublisherThatLostItsConnectionSendsAnotherCopy() {
        acknowledgeAndPing();
        checker.disconnected("p0");
        moveAndGetAgain(8, false);
        assertThat(found()).isEmpty();
    }

    @Test
    void aPublisherThatHasItsAcknowledgementSendsNoOtherCopy() {
        acknowledgeAndPing();
        checker.stored("p0", MESSAGE, second(100));
        checker.disconnected("p0");
        moveAndGetAgain(8, false);
        assertThat(found()).containsExactly(REPEATED);
    }

    @ParameterizedTest
    @CsvSource({
        "KILL, gateway-1, 101, 110",
        "PAUSE, gateway-1, 101, 110",
        "KILL, gateway-2, 101, 110",
        "CUT, gateway-1>meta, 95, 110",
        "SILENCE, gateway-1>gateway, 95, 110"
    })
    void aCrashMayLoseTheLatestAcknowledgements(Kind kind, String target, int from, int to) {
        fault(kind, target, from, to);
        acknowledgeAndPing();
        moveAndGetAgain(8, false);
        assertThat(found()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "KILL, gateway-1, 102, 110",
        "KILL, gateway-1, 90, 99",
        "KILL, gateway-3, 101, 110",
        "STOP, gateway-1, 101, 110",
        "SLOW, gateway-1>meta, 95, 110",
        "CUT, clients>gateway-1, 101, 110",
        "CUT, gateway-1>names-1, 95, 110",
        "KILL, meta-follower, 95, 110",
        "KILL, meta-leader, 95, 99",
        "KILL, broker-2, 101, 110",
        "CUT, gateway-1>broker-1, 101, 110"
    })
    void otherFaultsLoseNoAcknowledgement(Kind kind, String target, int from, int to) {
        checker.stored("p0", MESSAGE, second(100));
        fault(kind, target, from, to);
        acknowledgeAndPing();
        moveAndGetAgain(8, false);
        assertThat(found()).containsExactly(REPEATED);
    }

    @ParameterizedTest
    @CsvSource({"KILL", "STOP"})
    void withoutALeaderALaterEndOfTheGatewayLosesAcknowledgements(Kind end) {
        fault(Kind.KILL, "meta-leader", 99, 110);
        fault(end, "gateway-1", 108, 115);
        acknowledgeAndPing();
        moveAndGetAgain(8, false);
        assertThat(found()).isEmpty();
    }

    @Test
    void aConnectionThatContinuesLosesNoAcknowledgement() {
        fault(Kind.CUT, "gateway-1>meta", 95, 110);
        acknowledgeAndPing();
        checker.arrived("s0", MESSAGE, 8, false, second(102));
        checker.acknowledged("s0", 8, second(102));
        assertThat(found()).containsExactly(REPEATED);
    }

    @Test
    void aSendWithoutAnAnswerMayBeStoredTwice() {
        fault(Kind.CUT, "gateway-1>broker-2", 101, 110);
        acknowledgeAndPing();
        moveAndGetAgain(8, false);
        assertThat(found()).isEmpty();
    }

    @Test
    void aFailoverMayLoseAnEntryThatIsAddedAgain() {
        checker.stored("p0", MESSAGE, second(100));
        fault(Kind.FAILOVER, "broker-1", 101, 110);
        acknowledgeAndPing();
        moveAndGetAgain(8, false);
        assertThat(found()).isEmpty();
    }

    @Test
    void aCrashMayLoseThePacketId() {
        fault(Kind.KILL, "gateway-1", 108, 115);
        moveAndGetAgain(8, false);
        assertThat(found()).isEmpty();
    }
}
