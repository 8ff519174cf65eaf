// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.bench.faults.RecoveryTimes.Recovery;
import org.apache.rocketmq.mqtt.bench.faults.RecoveryTimes.Spread;
import org.junit.jupiter.api.Test;

class RecoveryTimesTest {
    private static final long MILLI = 1_000_000L;

    private final RecoveryTimes times = new RecoveryTimes(List.of("a", "b", "c"));

    private void arrive(String path, long dueMillis, long atMillis) {
        times.arrived(path, dueMillis * MILLI, atMillis * MILLI);
    }

    private static List<Long> of(Recovery recovery) {
        return List.of(recovery.connectMillis(), recovery.halfMillis(), recovery.allMillis());
    }

    @Test
    void aPathWorksAgainWithAMessageThatWasDueAfterTheFault() {
        Recovery recovery = times.begin(100 * MILLI);
        arrive("a", 99, 101);
        arrive("a", 100, 105);
        arrive("b", 110, 120);
        arrive("b", 130, 140);
        assertThat(of(recovery)).containsExactly(-1L, 20L, -1L);
        assertThat(recovery.missing()).containsExactly("c");
        assertThat(recovery.slowest()).isEqualTo("c");
        arrive("c", 150, 160);
        assertThat(of(recovery)).containsExactly(-1L, 20L, 60L);
        assertThat(recovery.missing()).isEmpty();
        assertThat(recovery.slowest()).isEqualTo("c");
    }

    private static InjectedFault fault(Fault.Kind kind, String target, long fromMillis, long toMillis) {
        InjectedFault fault = new InjectedFault(new Fault(1, 0, 0, kind, target, 0, 0), target, fromMillis * MILLI);
        fault.healed = toMillis * MILLI;
        return fault;
    }

    @Test
    void onlyFaultsThatHoldMessagesExplainASlowRecovery() {
        Recovery recovery = times.begin(100 * MILLI);
        List.of("a", "b", "c").forEach(path -> arrive(path, 110, 1_100));
        assertThat(recovery.unexplainedMillis(List.of())).isEqualTo(1_000);
        assertThat(recovery.unexplainedMillis(List.of(
                        fault(Fault.Kind.KILL, "gateway-1", 10, 50),
                        fault(Fault.Kind.STARVE, "broker-1", 60, 300),
                        fault(Fault.Kind.CUT, "gateway-1>meta", 150, 200),
                        fault(Fault.Kind.READ_ONLY, "broker-2", 400, 500),
                        fault(Fault.Kind.KILL, "meta-follower", 500, 600),
                        fault(Fault.Kind.PAUSE, "gateway-2", 1_000, 2_000),
                        fault(Fault.Kind.KILL, "broker-1", 3_000, 4_000))))
                .isEqualTo(700);
    }

    @Test
    void halfIsOfAllPathsAlsoIfSomeNeverWorkAgain() {
        Recovery recovery = times.begin(100 * MILLI);
        arrive("b", 110, 120);
        assertThat(of(recovery)).containsExactly(-1L, -1L, -1L);
        arrive("a", 130, 140);
        assertThat(of(recovery)).containsExactly(-1L, 40L, -1L);
    }

    @Test
    void connectingWorksAgainWithAConnectThatWasSentAfterTheFault() {
        Recovery recovery = times.begin(100 * MILLI);
        times.accepted(99 * MILLI, 110 * MILLI);
        assertThat(recovery.connectMillis()).isEqualTo(-1);
        times.accepted(100 * MILLI, 130 * MILLI);
        times.accepted(140 * MILLI, 150 * MILLI);
        assertThat(recovery.connectMillis()).isEqualTo(30);
    }

    @Test
    void eachFaultHasTimesOfItsOwn() {
        Recovery first = times.begin(100 * MILLI);
        Recovery second = times.begin(200 * MILLI);
        List.of("a", "b", "c").forEach(path -> arrive(path, 210, 220));
        assertThat(first.allMillis()).isEqualTo(120);
        assertThat(second.allMillis()).isEqualTo(20);
    }

    @Test
    void aSpreadHasTheMedianAndTheWorst() {
        assertThat(Spread.of(List.of(30L, 10L, 20L))).isEqualTo(new Spread(3, 20, 30));
        assertThat(Spread.of(List.of(20L, 10L))).isEqualTo(new Spread(2, 20, 20));
        assertThat(Spread.of(List.of(-1L, 10L, 20L))).isEqualTo(new Spread(3, 20, -1));
        assertThat(Spread.of(List.of())).isEqualTo(new Spread(0, -1, -1));
    }
}
