// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.Backoff;
import org.apache.rocketmq.mqtt.common.internal.Codec;
import org.apache.rocketmq.mqtt.common.internal.PeerService;
import org.apache.rocketmq.mqtt.common.internal.Retry;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;

/** Finds the messages of QoS 2 that a closed connection is still sending to a broker. Safe for any thread. */
final class EarlierSends {

    private static final Backoff PAUSES = new Backoff(200, 1_000);
    private static final PeerService<Claim, Boolean> IS_SENDING = new PeerService<>(
            Service.LAST_SENDS,
            Codec.record(Claim.class, Codec.TEXT.as(ClientId::new, ClientId::value), Codec.I64),
            Codec.FLAG);

    private final Peers peers;
    private final Nodes nodes;
    private final ConnectionRegistry registry;
    private final Duration patience;

    EarlierSends(Peers peers, Nodes nodes, ConnectionRegistry registry, Duration patience) {
        this.peers = peers;
        this.nodes = nodes;
        this.registry = registry;
        this.patience = patience;
        IS_SENDING.serve(peers, (node, claim) -> CompletableFuture.completedStage(isSendingBefore(claim)));
    }

    /**
     * Completes when no node that can tell still sends a message of QoS 2 for an earlier connection of the client. A search
     * would miss it. A silent node must not stall the clients of others, and readers skip its late copy (ADR 010).
     */
    CompletionStage<Void> await(Claim claim, PublishPermit permit, EventExecutor loop) {
        return Retry.on(loop, PAUSES).asLongAs(() -> !permit.hasEnded()).run(failures -> {
            CompletionStage<Boolean> any = CompletableFuture.completedStage(isSendingBefore(claim));
            for (Node node : nodes.living()) {
                if (!node.name().equals(nodes.self()) && peers.isLinked(node.name())) {
                    any = any.thenCombine(
                            IS_SENDING.ask(peers, node.name(), claim).exceptionally(fault -> false),
                            Boolean::logicalOr);
                }
            }
            return any.thenAccept(isSending -> {
                if (isSending) {
                    throw new GatewayException(GatewayException.Category.RETRY, "an earlier connection still sends");
                }
            });
        });
    }

    private boolean isSendingBefore(Claim later) {
        ConnectionSlot last = registry.before(later);
        return last != null && !last.permit.settled().toCompletableFuture().isDone();
    }

    /** Lets the last messages precede those of the next connection, but a slow broker must not keep the client out. */
    CompletionStage<Void> awaitBriefly(Claim later) {
        ConnectionSlot last = registry.before(later);
        if (last == null) {
            return CompletableFuture.completedStage(null);
        }
        CompletableFuture<Void> done =
                last.permit.settled().toCompletableFuture().copy();
        Future<?> unused =
                last.owner().executor().schedule(() -> done.complete(null), patience.toNanos(), TimeUnit.NANOSECONDS);
        return done;
    }
}
