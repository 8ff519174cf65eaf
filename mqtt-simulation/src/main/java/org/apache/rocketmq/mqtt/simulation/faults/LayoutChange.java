// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;

/**
 * A planned change of the brokers that messages go to. It stays.
 *
 * @param lasts for how long the clients are busy, so that the change meets messages
 */
public record LayoutChange(Duration at, How how, Duration lasts) implements Fault {

    public enum How {
        ADD_BROKER,
        /** Takes effect when all gateways have restarted. */
        SWITCH_BROKER_BY,
        /** Removes {@code compatibleWith}. Takes effect when all gateways have restarted. */
        END_UPGRADE
    }

    @Override
    public void inject(Cluster cluster, FaultLog log) {
        switch (how) {
            case ADD_BROKER -> cluster.addBroker();
            case SWITCH_BROKER_BY -> cluster.switchBrokerBy();
            case END_UPGRADE -> cluster.endUpgrade();
        }
        log.add(Disturbance.Kind.LAYOUT_CHANGED, Disturbance.ANY, Disturbance.ANY, lasts);
    }

    @Override
    public Fault lasting(Duration time) {
        return new LayoutChange(at, how, time);
    }

    @Override
    public String toString() {
        return switch (how) {
            case ADD_BROKER -> "a broker is added";
            case SWITCH_BROKER_BY -> "the files get the other brokerBy";
            case END_UPGRADE -> "the files lose compatibleWith";
        };
    }
}
