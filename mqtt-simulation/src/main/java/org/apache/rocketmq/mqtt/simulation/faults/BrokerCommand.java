// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerGroup;

/** What an operator does to each broker in a story. It excuses nothing. */
public record BrokerCommand(Duration at, String text, Consumer<BrokerGroup> command) implements Fault {
    @Override
    public Duration lasts() {
        return Duration.ZERO;
    }

    @Override
    public Fault lasting(Duration time) {
        return this;
    }

    @Override
    public void inject(Cluster cluster, FaultLog log) {
        cluster.rocketMq().brokers().forEach(command);
    }

    @Override
    public String toString() {
        return text;
    }
}
