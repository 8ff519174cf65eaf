// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import java.util.Locale;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;

/** A fault of a broker. */
public record StorageFault(Duration at, Target master, BrokerFault how, Duration lasts) implements Fault {
    @Override
    public void inject(Cluster cluster, FaultLog log) {
        Kind kind = switch (how) {
            case INDEX_LAG -> Kind.INDEX_LAG;
            case MISSED_WAKE_UPS -> Kind.MISSED_WAKE_UPS;
            case READ_ONLY -> cluster.canDrainBroker() ? Kind.LAYOUT_CHANGED : Kind.BROKER_FAILED;
            default -> Kind.BROKER_FAILED;
        };
        master.broker(cluster).inject(how, lasts);
        if (how == BrokerFault.POWER_LOSS) {
            log.add(Kind.BROKER_LOST_POWER, Disturbance.ANY, Disturbance.ANY, lasts);
        }
        if (how == BrokerFault.REPLICATION_LAG) {
            log.add(Kind.SLAVE_LAGS, Disturbance.ANY, Disturbance.ANY, lasts);
        }
        log.add(kind, Disturbance.ANY, Disturbance.ANY, lasts, cluster.rocketMq()::isHealthy);
    }

    @Override
    public Fault lasting(Duration time) {
        return new StorageFault(at, master, how, time);
    }

    @Override
    public String toString() {
        return master + ": " + how.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " for " + Durations.text(lasts);
    }
}
