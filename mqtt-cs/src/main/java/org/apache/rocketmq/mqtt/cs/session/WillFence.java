// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.cs.Ports;

/**
 * Decides whether this node may still store a will. The {@link WillStore} knows that, but learns of a DISCONNECT late.
 * Until then this node remembers the discarded will, and tells of it in its answer to a takeover. Safe for any thread.
 */
final class WillFence {
    private final WillStore store;
    private final Nodes nodes;
    private final Backoff pauses;

    /** The epoch of each client whose connection had a will and ended with DISCONNECT, until the store knows that. */
    private final Map<ClientId, Long> discarded = new ConcurrentHashMap<>();

    /** Other nodes get the wills that were due to this one when it loses its lease. */
    private final AtomicInteger leaseLosses = new AtomicInteger();

    WillFence(Ports ports, Backoff pauses) {
        this.store = ports.wills();
        this.nodes = ports.nodes();
        this.pauses = pauses;
        ports.sessions().onLoss(leaseLosses::incrementAndGet);
    }

    /**
     * The client has sent DISCONNECT, but its next connection may reach the metadata before the end of this one. The
     * will then becomes due, and must not be published [MQTT-3.14.4-3].
     */
    void discard(Claim claim, EventExecutor loop) {
        if (loop.isShuttingDown()) {
            return;
        }
        // The answer to a takeover may report the DISCONNECT of an earlier claim after that of a later claim. The later
        // claim stays, or its will would be published.
        // (WillFenceTest#anEarlierClaimDoesNotDisplaceTheDisconnectOfALaterClaim)
        discarded.merge(claim.client(), claim.epoch(), Math::max);
        // Then the store answers all later questions itself. (WillFenceTest#forgetsADisconnectWhenTheStoreKnowsIt)
        CompletionStage<Void> _ = Retry.on(loop, pauses)
                .run(failures -> store.discard(claim))
                .thenRun(() -> discarded.remove(claim.client(), claim.epoch()));
    }

    /** The epoch of the last {@link #discard} of a client; 0 if the store knows of it. */
    long discardedEpoch(ClientId client) {
        return discarded.getOrDefault(client, 0L);
    }

    boolean isDiscarded(Claim claim) {
        return discardedEpoch(claim.client()) == claim.epoch();
    }

    /**
     * Whether the will of a claim is due here, after a claim of this node has ended that claim.
     * See {@code FencedWillTest#remembersADisconnectUntilTheMetadataKnowsIt}.
     */
    CompletionStage<Boolean> isDueAfterTakeover(Claim ended) {
        return isDiscarded(ended) ? CompletableFuture.completedStage(false) : store.isDueHere(ended);
    }

    /**
     * Whether the node is sure of the lease that it has now. A new lease does not count, because the wills of the lost
     * lease may have passed to another node.
     * See {@code WillOrderTest#searchesForTheWillOfADeadNodeIfTheLeaseWasLostWhileTheFirstAttemptWaited}.
     */
    BooleanSupplier presentLease() {
        int losses = leaseLosses.get();
        return () -> nodes.isLeaseSure() && leaseLosses.get() == losses;
    }
}
