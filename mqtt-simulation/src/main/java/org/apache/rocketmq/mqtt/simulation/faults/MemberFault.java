// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.meta.MetaGroup;

/** A fault of metadata members. */
public record MemberFault(Duration at, Target members, How how, Duration lasts) implements Fault {
    public enum How {
        CRASH("is killed, and is down"),
        PAUSE("is suspended"),
        ISOLATE("is cut off from all machines"),
        SPLIT("is cut off from the other members"),
        SLOW_DISK("has a slow disk");

        private final String text;

        How(String text) {
            this.text = text;
        }
    }

    @Override
    public void inject(Cluster cluster, FaultLog log) {
        List<MetaGroup> all = cluster.groups();
        int chosen = (int) (at.toMillis() % (all.size() + 1));
        // A fault of processes hits one group, or all on the machine.
        List<MetaGroup> groups = chosen == all.size() ? all : List.of(all.get(chosen));
        for (Machine machine : members.machines(cluster)) {
            int member = cluster.members().indexOf(machine);
            if (cluster.hasNodes() && how != How.SLOW_DISK) {
                ofNode(Target.gateway(member)).inject(cluster, log);
                continue;
            }
            switch (how) {
                case CRASH -> {
                    groups.forEach(group -> group.crash(member));
                    cluster.world().after(lasts, () -> groups.forEach(group -> group.restart(member)));
                }
                case PAUSE -> groups.forEach(group -> group.process(member).pause(lasts));
                case ISOLATE -> cluster.network().isolate(machine, lasts);
                case SPLIT ->
                    cluster.members().stream()
                            .filter(other -> !other.equals(machine))
                            .forEach(other -> cluster.network().partition(machine, other, lasts));
                case SLOW_DISK -> {
                    groups.forEach(group -> group.delayDisk(member, lasts.dividedBy(4)));
                    cluster.world()
                            .after(
                                    lasts.minus(lasts.dividedBy(4)),
                                    () -> groups.forEach(group -> group.delayDisk(member, Duration.ZERO)));
                }
            }
            log.addMember(member, lasts);
        }
    }

    private Fault ofNode(Target node) {
        return switch (how) {
            case CRASH -> new ServerFault(at, node, ServerFault.How.CRASH, lasts);
            case PAUSE -> new ServerFault(at, node, ServerFault.How.PAUSE, lasts);
            default -> new NetworkFault(at, node, List.of(Target.MEMBERS), NetworkFault.How.PARTITION, lasts);
        };
    }

    @Override
    public Fault lasting(Duration time) {
        return new MemberFault(at, members, how, time);
    }

    @Override
    public String toString() {
        return members + " " + how.text + " for " + Durations.text(lasts);
    }
}
