// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.port.PeerService;
import org.apache.rocketmq.mqtt.common.internal.store.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the clients of a gateway that is cut off from the metadata, when another gateway confirms that its lease has
 * ended. Their wills are due, and they can connect elsewhere. Silence confirms nothing: in a
 * failure of the metadata, clients continue. The other gateways keep its filters while they reach it, because its
 * subscribers would otherwise find gaps in their queues before they are closed. Safe for any thread.
 */
public final class LeaseWatch {

    private static final Logger LOG = LoggerFactory.getLogger(LeaseWatch.class);
    private static final long CHECK_MILLIS = 250;

    /** Asks whether a run of the caller has ended. */
    private static final PeerService<Long, Boolean> HAS_ENDED =
            new PeerService<>(Peers.Service.LEASE, Codec.I64, Codec.FLAG);

    private final Peers peers;
    private final Nodes nodes;
    private final RouteCopy routes;
    private final ConnectionRegistry registry;
    private volatile long closedRun = RouteCopy.NO_RUN;

    private LeaseWatch(Ports ports, RouteCopy routes, ConnectionRegistry registry) {
        this.peers = ports.peers();
        this.nodes = ports.nodes();
        this.routes = routes;
        this.registry = registry;
    }

    /** Runs until the loop stops. */
    public static void start(Ports ports, ConnectionRegistry registry, EventExecutor loop) {
        RouteCopy routes = RouteCopy.of(ports.routes());
        if (routes != null) {
            LeaseWatch watch = new LeaseWatch(ports, routes, registry);
            HAS_ENDED.serve(ports.peers(), watch::hasEnded);
            routes.keepFiltersWhile(watch::isConnectedWithoutLease);
            Future<?> unused =
                    loop.scheduleWithFixedDelay(watch::check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** The list of nodes may be older than the run, so the metadata decides. */
    private CompletionStage<Boolean> hasEnded(String node, long run) {
        return nodes.isLeaseSure() && nodes.find(node).isEmpty()
                ? routes.hasEnded(node, run)
                : CompletableFuture.completedStage(false);
    }

    /** The peers follow the list of nodes a moment later. */
    private boolean isConnectedWithoutLease(String node) {
        return nodes.find(node).isEmpty()
                && (peers.isLinked(node) || peers.withoutLease().contains(node));
    }

    private void check() {
        long run = routes.run();
        if (isInDoubt(run)) {
            nodes.living().stream()
                    .map(Nodes.Node::name)
                    .filter(peers::isLinked)
                    .forEach(node -> ask(node, run));
        }
    }

    private boolean isInDoubt(long run) {
        return !nodes.isLeaseSure() && run != RouteCopy.NO_RUN && run == routes.run() && run != closedRun;
    }

    /** The next check repeats a question that fails. */
    private void ask(String node, long run) {
        CompletionStage<Void> unused = HAS_ENDED.ask(peers, node, run).thenAccept(hasEnded -> {
            if (hasEnded && isInDoubt(run)) {
                closedRun = run;
                LOG.warn("peer={} reports that the lease of this gateway has ended, its clients are closed", node);
                registry.disconnectAll();
            }
        });
    }
}
