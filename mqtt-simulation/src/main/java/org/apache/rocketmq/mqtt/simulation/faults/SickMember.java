// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.meta.MetaGroup;

/**
 * A member that still sends heartbeats, but cannot serve. The model of Raft has neither timers for disks nor reports of gateways, so a
 * sick leader gives way after the time that real members need to agree on that.
 */
public record SickMember(Duration at, Target member, How how, Duration lasts) implements Fault {
    private static final int EARLIEST_STEP_DOWN_MILLIS = 2_500;
    private static final int LATEST_STEP_DOWN_MILLIS = 3_500;

    public enum How {
        HUNG_DISK("has a disk that hangs"),
        CLOSED_PORT("gets no requests of gateways");

        private final String text;

        How(String text) {
            this.text = text;
        }
    }

    @Override
    public void inject(Cluster cluster, FaultLog log) {
        World world = cluster.world();
        int index = cluster.members().indexOf(member.machines(cluster).get(0));
        for (MetaGroup group : cluster.groups()) {
            if (how == How.HUNG_DISK) {
                group.hangDisk(index, lasts);
            } else {
                group.closePort(index, lasts);
            }
            Duration noticed = Duration.ofMillis(
                    world.random("sick member").nextInt(EARLIEST_STEP_DOWN_MILLIS, LATEST_STEP_DOWN_MILLIS));
            if (cluster.members().size() > 1 && noticed.compareTo(lasts) < 0) {
                world.after(noticed, () -> group.giveWay(index, lasts.minus(noticed)));
            }
        }
        log.addMember(index, lasts);
    }

    @Override
    public Fault lasting(Duration time) {
        return new SickMember(at, member, how, time);
    }

    @Override
    public String toString() {
        return member + " " + how.text + " for " + Durations.text(lasts);
    }
}
