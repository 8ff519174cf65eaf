// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;

/** A fault of the network between one machine and some others. */
public record NetworkFault(Duration at, Target from, List<Target> to, How how, Duration lasts) implements Fault {
    public enum How {
        PARTITION("is cut off from"),
        MUTE("cannot send to"),
        DEAF("hears nothing from"),
        LATE_REQUESTS("has a slow link to"),
        LATE_ANSWERS("gets late answers from"),
        LOST_ANSWERS("gets a reset in place of each answer from"),
        RESET("loses its connections to");

        private final String text;

        How(String text) {
            this.text = text;
        }
    }

    @Override
    public void inject(Cluster cluster, FaultLog log) {
        Machine own = from.machines(cluster).get(0);
        Duration disturbed = how == How.RESET ? Duration.ZERO : lasts.plus(SimNetwork.MAX_RETRANSMISSION);
        for (Target other : to) {
            if (cluster.hasNodes() && cluster.members().containsAll(other.machines(cluster))) {
                other.machines(cluster).stream()
                        .filter(node -> !node.equals(own))
                        .forEach(node -> {
                            disturb(cluster.network(), own, node);
                            log.addCutOfNodes(from.index(), cluster.members().indexOf(node), disturbed);
                        });
                continue;
            }
            other.machines(cluster).forEach(machine -> disturb(cluster.network(), own, machine));
            boolean hitsMaster = from.role() == Target.Role.MASTER;
            log.add(
                    hitsMaster ? Kind.BROKER_FAILED : kindOf(other),
                    from.gatewayOrAny(),
                    other.gatewayOrAny(),
                    disturbed,
                    () -> !hitsMaster || cluster.rocketMq().isHealthy());
        }
    }

    private void disturb(SimNetwork network, Machine own, Machine other) {
        Duration half = lasts.dividedBy(2); // the last late byte arrives when the fault ends
        switch (how) {
            case PARTITION -> network.partition(own, other, lasts);
            case MUTE -> network.block(own, other, lasts);
            case DEAF -> network.block(other, own, lasts);
            case LATE_REQUESTS -> network.delay(own, other, half, half);
            case LATE_ANSWERS -> network.delay(other, own, half, half);
            case LOST_ANSWERS -> network.loseAnswers(own, other, lasts);
            case RESET -> network.reset(own, other);
        }
    }

    private static Kind kindOf(Target other) {
        return switch (other.role()) {
            case GATEWAY -> Kind.PEER_CUT;
            case FRONT -> Kind.LINK_CUT;
            case CLIENTS -> Kind.CLIENTS_CUT;
            case MEMBERS, LEADER, FOLLOWER -> Kind.META_CUT;
            case MASTER, BROKERS -> Kind.BROKER_FAILED;
            case NAME_SERVER -> Kind.NAME_SERVER_FAILED;
        };
    }

    @Override
    public int gateway() {
        return from.gatewayOrAny();
    }

    @Override
    public Fault lasting(Duration time) {
        return new NetworkFault(at, from, to, how, time);
    }

    @Override
    public List<Step> simpler() {
        List<Step> all = new ArrayList<>();
        if (to.size() > 1) {
            to.forEach(spared -> all.add(new NetworkFault(
                    at, from, to.stream().filter(each -> !each.equals(spared)).toList(), how, lasts)));
        }
        all.addAll(Fault.super.simpler());
        return all;
    }

    @Override
    public String toString() {
        return from + " " + how.text + " " + to.stream().map(Target::toString).collect(Collectors.joining(", "))
                + (how == How.RESET ? "" : " for " + Durations.text(lasts));
    }
}
