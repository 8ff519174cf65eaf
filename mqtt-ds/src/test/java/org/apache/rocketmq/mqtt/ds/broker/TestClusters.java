// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.format.NamespaceOwners;
import org.apache.rocketmq.mqtt.ds.internal.Network;

/** Clusters that are used without a data server. */
public final class TestClusters {

    static final ClusterHooks NO_HOOKS = hooks(new TrialSends(broker -> null, 0, false));

    private TestClusters() {}

    /** Brokers get no trial message, and no boundary. */
    public static Cluster of(
            List<String> nameServers, ClusterAccess access, Bookmarks bookmarks, Scheduler scheduler, Meters meters) {
        return of(nameServers, access, 0, NO_HOOKS, bookmarks, scheduler, meters);
    }

    public static Cluster withTrials(
            String nameServer, TrialSends trials, Bookmarks bookmarks, Scheduler scheduler, Meters meters) {
        return of(List.of(nameServer), TestSettings.OPEN, 0, hooks(trials), bookmarks, scheduler, meters);
    }

    public static Cluster withNameBudget(
            String nameServer, int names, Bookmarks bookmarks, Scheduler scheduler, Meters meters) {
        return of(List.of(nameServer), TestSettings.OPEN, names, NO_HOOKS, bookmarks, scheduler, meters);
    }

    private static Cluster of(
            List<String> nameServers,
            ClusterAccess access,
            int names,
            ClusterHooks hooks,
            Bookmarks bookmarks,
            Scheduler scheduler,
            Meters meters) {
        return new Cluster(
                Host.system(),
                Network.system(),
                nameServers,
                access,
                TestSettings.MAX_FILE_LIGHT_QUEUES,
                names,
                hooks,
                bookmarks,
                scheduler,
                meters);
    }

    private static ClusterHooks hooks(TrialSends trials) {
        return new ClusterHooks(
                new NamespaceOwners(Set.of(), Tenants.none()),
                (queue, offset, pulled) -> CompletableFuture.completedStage(pulled),
                (storedIn, topic) -> false,
                broker -> CompletableFuture.completedStage(null),
                trials);
    }
}
