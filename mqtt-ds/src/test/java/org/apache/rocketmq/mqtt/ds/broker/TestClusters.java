// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.format.NamespaceOwners;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.apache.rocketmq.mqtt.ds.internal.Network;

/** Clusters that are used without a data server. */
public final class TestClusters {

    static final ClusterHooks NO_HOOKS = hooks(new TrialSends(broker -> null, 0, false));

    private TestClusters() {}

    /** Brokers get no trial message, and no boundary. */
    public static Cluster of(
            List<String> nameServers, ClusterAccess access, Bookmarks bookmarks, Scheduler scheduler, Meters meters) {
        return of(Host.system(), nameServers, access, NameBudget.NONE, NO_HOOKS, bookmarks, scheduler, meters);
    }

    public static Cluster withTrials(
            String nameServer, TrialSends trials, Bookmarks bookmarks, Scheduler scheduler, Meters meters) {
        return of(
                Host.system(),
                List.of(nameServer),
                TestSettings.OPEN,
                NameBudget.NONE,
                hooks(trials),
                bookmarks,
                scheduler,
                meters);
    }

    static Cluster withNameBudget(
            Host host, String nameServer, NameBudget names, Bookmarks bookmarks, Scheduler scheduler, Meters meters) {
        return of(host, List.of(nameServer), TestSettings.OPEN, names, NO_HOOKS, bookmarks, scheduler, meters);
    }

    private static Cluster of(
            Host host,
            List<String> nameServers,
            ClusterAccess access,
            NameBudget names,
            ClusterHooks hooks,
            Bookmarks bookmarks,
            Scheduler scheduler,
            Meters meters) {
        return new Cluster(
                host,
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

    /** The real host, with a clock that is ahead. */
    static Host aheadBy(AtomicLong nanos) {
        return (Host) Proxy.newProxyInstance(
                Host.class.getClassLoader(),
                new Class<?>[] {Host.class},
                (proxy, method, arguments) -> method.getName().equals("nanos")
                        ? (Object) (Host.system().nanos() + nanos.get())
                        : method.invoke(Host.system(), arguments));
    }

    private static ClusterHooks hooks(TrialSends trials) {
        return new ClusterHooks(
                new NamespaceOwners(Set.of(), Tenants.none()),
                (queue, offset, pulled, earlierEnd) -> CompletableFuture.completedStage(pulled),
                (storedIn, topic) -> false,
                broker -> CompletableFuture.completedStage(null),
                trials,
                () -> true);
    }
}
