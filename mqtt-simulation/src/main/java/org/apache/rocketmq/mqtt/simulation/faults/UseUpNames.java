// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.time.Duration;
import java.util.Map;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;

/**
 * The gateways announce the boundary of a broker with RocksDB, as if its names had just reached their budget. The few
 * clients of a run would use a real budget in its first second. It excuses nothing.
 *
 * @param lasts for how long the clients are busy, so that the change meets messages
 */
public record UseUpNames(Duration at, int broker, int buckets, Duration lasts) implements Fault {

    static String bookmarkOf(int broker) {
        return "buckets/use/boundary/" + Cluster.brokerName(broker);
    }

    @Override
    public void inject(Cluster cluster, FaultLog log) {
        String bookmark = bookmarkOf(broker);
        for (int i = 0; i < cluster.gatewayCount(); i++) {
            cluster.gateway(i).tell(gateway -> {
                var _ = gateway.metadata()
                        .bookmarks()
                        .saveIf(Map.of(bookmark, -1L), Map.of(bookmark, 0L, bookmark + "/buckets", (long) buckets));
            });
        }
    }

    @Override
    public Fault lasting(Duration time) {
        return new UseUpNames(at, broker, buckets, time);
    }

    @Override
    public String toString() {
        return Cluster.brokerName(broker) + " has used up its names, and gets " + buckets + " buckets";
    }
}
