// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;

/** The name server is suspended, or restarts and knows no broker at first. */
public record NameServerFault(Duration at, boolean restarts, Duration lasts) implements Fault {
    @Override
    public void inject(Cluster cluster, FaultLog log) {
        if (restarts) {
            cluster.rocketMq().restartNameServer(lasts);
        } else {
            cluster.rocketMq().pauseNameServer(lasts);
        }
        log.add(
                Disturbance.Kind.NAME_SERVER_FAILED,
                Disturbance.ANY,
                Disturbance.ANY,
                lasts,
                cluster.rocketMq()::isHealthy);
    }

    @Override
    public Fault lasting(Duration time) {
        return new NameServerFault(at, restarts, time);
    }

    @Override
    public String toString() {
        return "the name server is " + (restarts ? "down" : "suspended") + " for " + Durations.text(lasts);
    }
}
