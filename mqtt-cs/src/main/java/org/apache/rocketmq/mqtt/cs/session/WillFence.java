// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.compat.PluginWills;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.port.Wills;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.Timers;

/**
 * Decides whether this node may still store a will. A store that {@linkplain Wills#isFencing fences} knows that. With
 * earlier releases and plug-ins, this node remembers discarded wills for a while, and tells of them in its answer to a
 * takeover. Safe for any thread.
 */
final class WillFence {
    private static final Duration DISCARD_MEMORY = Duration.ofSeconds(10);

    private final Wills store;
    private final Nodes nodes;
    private final Backoff pauses;

    /** The epoch of each client whose connection had a will and ended with DISCONNECT, until the store knows that. */
    private final Map<ClientId, Long> discarded = new ConcurrentHashMap<>();

    /** Other nodes get the wills that were due to this one when it loses its lease. */
    private final AtomicInteger leaseLosses = new AtomicInteger();

    WillFence(Ports ports, Backoff pauses) {
        this.store = PluginWills.complete(ports.wills());
        this.nodes = ports.nodes();
        this.pauses = pauses;
        ports.sessions().onLoss(leaseLosses::incrementAndGet);
    }

    /**
     * The client has sent DISCONNECT, but its next connection may reach the metadata before the end of this one. The
     * will then becomes due, and must not be published [MQTT-3.14.4-3].
     *
     * @param ended completes, on any thread, when the claim has ended in the metadata
     */
    void discard(Claim claim, CompletionStage<Void> ended, EventExecutor loop) {
        if (loop.isShuttingDown()) {
            return;
        }
        // The answer to a takeover may report the DISCONNECT of an earlier claim after that of a later claim. The later
        // claim stays, or its will would be published.
        // (WillFenceTest#anEarlierClaimDoesNotDisplaceTheDisconnectOfALaterClaim)
        discarded.merge(claim.client(), claim.epoch(), Math::max);
        Runnable forget = () -> discarded.remove(claim.client(), claim.epoch());
        boolean isFenced = store.isFencing();
        CompletionStage<Void> stored = Retry.on(loop, pauses).run(failures -> store.discard(claim));
        // A fencing store answers all later questions itself.
        // (WillFenceTest#forgetsADisconnectWhenAFencingStoreKnowsIt)
        // Without fencing, the client's next claim may have got the will just before the end of this claim, and its
        // gateway has yet to ask. So this node remembers the DISCONNECT beyond that end.
        // (WillFenceTest#remembersADisconnectBeyondTheEndOfItsClaimWithoutFencing)
        CompletionStage<Void> _ = isFenced
                ? stored.thenRun(forget)
                : ended.thenRun(() -> {
                    Timers.after(loop, DISCARD_MEMORY.toMillis(), forget);
                });
    }

    /**
     * Without fencing, a {@link #discard} leaves a will that the client's next claim has made due already. The next
     * gateway may not reach this gateway, and would publish the will. So the due will is deleted when the claim has
     * ended. See {@code DiscardedWillTest#theMetadataTellsOfADisconnectIfTheGatewaysAreApart}.
     */
    void claimEnded(Claim claim, EventExecutor loop) {
        if (isDiscarded(claim) && !store.isFencing()) {
            CompletionStage<Void> _ = Retry.on(loop, pauses).run(failures -> store.discardDue(claim));
        }
    }

    /** The epoch of the last {@link #discard} of a client; 0 if the store knows of it. */
    long discardedEpoch(ClientId client) {
        return discarded.getOrDefault(client, 0L);
    }

    boolean isDiscarded(Claim claim) {
        return discardedEpoch(claim.client()) == claim.epoch();
    }

    /**
     * Whether the will of a claim is due here, after a claim of this node has ended that claim. Without fencing, a
     * discarded will still counts as due: {@link WillPublisher} must report it without storing it, or it would stay in
     * the store and be published later.
     * See {@code PluginStoresTest#discardsTheWillIfTheNextClaimOvertakesTheDisconnect}.
     */
    CompletionStage<Boolean> isDueAfterTakeover(Claim ended) {
        if (isDiscarded(ended)) {
            return CompletableFuture.completedStage(!store.isFencing());
        }
        return store.isFencing() ? store.isDueHere(ended) : store.isDueAfterTakeover(ended);
    }

    /**
     * Returns the question whether a will that is due now is still due here. Without fencing, a question costs a log
     * entry, and only the loss of the lease gives the will to another node. So the store is asked only after such a
     * loss. See {@code WillFenceTest#asksAStoreWithoutFencingOnlyAfterALostLease}.
     */
    Supplier<CompletionStage<Boolean>> staysDue(Claim ended) {
        int losses = leaseLosses.get();
        return () -> store.isFencing() || leaseLosses.get() != losses
                ? store.isDueHere(ended)
                : CompletableFuture.completedStage(true);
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

    /**
     * The permit for an attempt that begins now. With fencing, an attempt needs a sure lease. Without fencing, an
     * attempt may begin while the lease is in doubt, and then lasts until the lease is lost.
     * See {@code WillFenceTest#anAttemptMayBeginInDoubtOnlyWithoutFencing}.
     */
    BooleanSupplier permit() {
        int losses = leaseLosses.get();
        return store.isFencing() || nodes.isLeaseSure() ? presentLease() : () -> leaseLosses.get() == losses;
    }
}
