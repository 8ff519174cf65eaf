// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.stepback;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.port.LeaseNotices;
import org.apache.rocketmq.mqtt.common.internal.port.PeerService;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells other gateways that their lease has ended: when their {@link LeaseWatch} asks, and unasked through RocketMQ. Keeps the
 * filters of such a gateway while it is connected, because its subscribers would otherwise find gaps in their queues before they are
 * closed. Safe for any thread.
 */
final class LeaseWitness {

    /** Asks whether a run of the caller has ended. */
    static final PeerService<Long, Boolean> HAS_ENDED = new PeerService<>(Peers.Service.LEASE, Codec.I64, Codec.FLAG);

    private static final Logger LOG = LoggerFactory.getLogger(LeaseWitness.class);

    /** Only the first gateways of the list send notices, so that their number does not grow with the cluster. */
    private static final int SENDERS = 2;

    private static final long RETRY_MILLIS = 1_000;

    /** Most gateways that do not return have stopped for good. */
    private static final int MOST_ATTEMPTS = 600;

    private final Scheduler scheduler;
    private final Nodes nodes;
    private final Peers peers;
    private final RouteCopy routes;

    /** Owned by the listener of the nodes. */
    private List<Node> lastLiving = List.of();

    private volatile boolean isClosed;

    LeaseWitness(Scheduler scheduler, Nodes nodes, Peers peers, RouteCopy routes, @Nullable LeaseNotices notices) {
        this.scheduler = scheduler;
        this.nodes = nodes;
        this.peers = peers;
        this.routes = routes;
        HAS_ENDED.serve(peers, this::hasEnded);
        routes.keepFiltersWhile(this::isConnectedWithoutLease);
        if (notices != null) {
            nodes.listen(() -> onNodes(notices));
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

    private void onNodes(LeaseNotices notices) {
        List<Node> living = nodes.living();
        for (Node gone : lastLiving) {
            if (!living.contains(gone) && !gone.name().equals(nodes.self())) {
                tellLater(notices, gone, 0);
            }
        }
        lastLiving = living;
    }

    /** The first pause gives a gateway that has ended its run by itself the time to join again. */
    private void tellLater(LeaseNotices notices, Node gone, int attempts) {
        if (attempts < MOST_ATTEMPTS) {
            scheduler.after(RETRY_MILLIS, () -> tell(notices, gone, attempts));
        }
    }

    /** A gateway that is no sender can become one: the senders may be cut off too, and lose their leases a moment later. */
    private void tell(LeaseNotices notices, Node gone, int attempts) {
        if (isClosed || nodes.find(gone.name()).isPresent()) {
            return;
        }
        if (nodes.living().stream().limit(SENDERS).noneMatch(node -> node.name().equals(nodes.self()))) {
            tellLater(notices, gone, attempts + 1);
            return;
        }
        CompletionStage<Void> _ = hasEnded(gone.name(), gone.incarnation())
                .thenCompose(hasEnded -> hasEnded
                        ? notices.send(gone.name(), gone.incarnation()).thenApply(stored -> true)
                        : CompletableFuture.completedStage(false))
                .exceptionally(fault -> {
                    LOG.debug("node={} is not yet told of the end of its lease: {}", gone.name(), fault.toString());
                    return false;
                })
                .thenAccept(isTold -> {
                    if (!isTold) {
                        tellLater(notices, gone, attempts + 1);
                    }
                });
    }

    void close() {
        isClosed = true;
    }
}
