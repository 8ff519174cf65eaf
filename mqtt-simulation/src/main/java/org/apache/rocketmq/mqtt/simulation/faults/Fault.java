// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;

/** A step that disturbs the cluster, and heals by itself. Faults may overlap. */
public sealed interface Fault extends Step
        permits AddGroups,
                BrokerCommand,
                ClockFault,
                LayoutChange,
                MemberFault,
                NameServerFault,
                NetworkFault,
                ServerFault,
                SickMember,
                StorageFault,
                UseUpNames {
    Duration lasts();

    /** The index of the gateway that it hits, or {@link Disturbance#ANY}. */
    default int gateway() {
        return Disturbance.ANY;
    }

    /** The same fault with another duration. */
    Fault lasting(Duration time);

    void inject(Cluster cluster, FaultLog log);

    @Override
    default List<Step> simpler() {
        return lasts().toMillis() < 200 ? List.of() : List.of(lasting(Duration.ofMillis(lasts().toMillis() / 2)));
    }
}
