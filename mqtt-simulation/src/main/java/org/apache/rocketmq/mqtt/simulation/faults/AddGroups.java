// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;

/**
 * An operator starts two further groups of the metadata, and restarts the gateways in turn until all have them.
 *
 * @param lasts for how long the clients are busy, so that the change meets messages
 */
public record AddGroups(Duration at, Duration lasts) implements Fault {

    private static final int GROUPS = 2;
    private static final Duration PAUSE = Duration.ofMillis(2_500);
    private static final Duration DOWN = Duration.ofMillis(200);

    @Override
    public void inject(Cluster cluster, FaultLog log) {
        cluster.addGroups(GROUPS);

        restartNext(cluster, log);
    }

    private void restartNext(Cluster cluster, FaultLog log) {
        IntStream.range(0, cluster.gatewayCount())
                .filter(gateway -> !cluster.hasAllGroups(gateway))
                .findFirst()
                .ifPresent(gateway -> {
                    cluster.world().note("STEP gateway-" + gateway + " is restarted for the groups");
                    new ServerFault(
                                    Duration.ofNanos(cluster.world().nanos()),
                                    Target.gateway(gateway),
                                    ServerFault.How.STOP,
                                    DOWN)
                            .inject(cluster, log);
                    cluster.world().after(PAUSE, () -> restartNext(cluster, log));
                });
    }

    @Override
    public Fault lasting(Duration time) {
        return new AddGroups(at, time);
    }

    @Override
    public String toString() {
        return "two groups of the metadata are added";
    }
}
