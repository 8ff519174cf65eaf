// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;

/**
 * The wall clock of a machine jumps, and jumps back at the end.
 *
 * @param driftPerMille how much faster both clocks of the machine run meanwhile
 */
public record ClockFault(Duration at, Target target, Duration jump, int driftPerMille, Duration lasts)
        implements Fault {
    /** A run must heal in time. */
    private static final Duration LONGEST_TRACE = Duration.ofMinutes(1);

    @Override
    public void inject(Cluster cluster, FaultLog log) {
        Machine machine = target.machines(cluster).get(0);
        machine.jumpWallClock(jump);
        machine.setClockRate(1 + driftPerMille / 1_000.0);
        cluster.world().after(lasts, () -> {
            machine.setClockRate(1);
            machine.jumpWallClock(Duration.ofMillis(cluster.clients().millis() - machine.millis()));
        });
        Disturbance.Kind kind = driftPerMille == 0 && isOutvoted(cluster, machine)
                ? Disturbance.Kind.CLOCK_OUTVOTED
                : Disturbance.Kind.CLOCK_SKEW;
        // The store times of a broker stay in the future when its clock is right again.
        boolean leavesTimes = target.role() == Target.Role.MASTER && jump.isPositive();
        log.add(
                kind,
                target.gatewayOrAny(),
                Disturbance.ANY,
                leavesTimes ? lasts.plus(Collections.min(List.of(jump, LONGEST_TRACE))) : lasts);
    }

    /** Gateways and members take the time of most members, and a front needs none. Brokers keep their own. */
    private boolean isOutvoted(Cluster cluster, Machine machine) {
        long right = cluster.clients().millis();
        long rightMembers = cluster.members().stream()
                .filter(member -> !member.equals(machine) && Math.abs(member.millis() - right) <= 1)
                .count();
        return target.role() != Target.Role.MASTER
                && cluster.members().size() > 1
                && rightMembers > cluster.members().size() / 2;
    }

    @Override
    public Fault lasting(Duration time) {
        return new ClockFault(at, target, jump, driftPerMille, time);
    }

    @Override
    public String toString() {
        return "the clock of " + target + " is " + Durations.text(jump.abs())
                + (jump.isNegative() ? " behind" : " ahead")
                + (driftPerMille == 0 ? "" : " and drifts by " + driftPerMille + " per mille") + " for "
                + Durations.text(lasts);
    }
}
