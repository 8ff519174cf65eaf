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
        discarded.merge(claim.client(), claim.epoch(), Math::max);
        Runnable forget = () -> discarded.remove(claim.client(), claim.epoch());
        boolean isFenced = store.isFencing();
        CompletionStage<Void> stored = Retry.on(loop, pauses).run(failures -> store.discard(claim));
        CompletionStage<Void> unused = isFenced
                ? stored.thenRun(forget)
                : ended.thenRun(() -> {
                    Timers.after(loop, DISCARD_MEMORY.toMillis(), forget);
                });
    }

    /**
     * Without fencing, a {@link #discard} leaves a will that was due already. The client's next gateway may not reach
     * this one.
     */
    void claimEnded(Claim claim, EventExecutor loop) {
        if (isDiscarded(claim) && !store.isFencing()) {
            CompletionStage<Void> unused = Retry.on(loop, pauses).run(failures -> store.discardDue(claim));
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
     * For a claim that one of this node has ended. Without fencing, a discarded will is due until it is reported as
     * stored.
     */
    CompletionStage<Boolean> isDueAfterTakeover(Claim ended) {
        if (isDiscarded(ended)) {
            return CompletableFuture.completedStage(!store.isFencing());
        }
        return store.isFencing() ? store.isDueHere(ended) : store.isDueAfterTakeover(ended);
    }

    /** Asks whether a will that is due now is still due here. Without fencing, a question costs a log entry. */
    Supplier<CompletionStage<Boolean>> staysDue(Claim ended) {
        int losses = leaseLosses.get();
        return () -> store.isFencing() || leaseLosses.get() != losses
                ? store.isDueHere(ended)
                : CompletableFuture.completedStage(true);
    }

    /** Whether the node is sure of the lease that it has now. */
    BooleanSupplier presentLease() {
        int losses = leaseLosses.get();
        return () -> nodes.isLeaseSure() && leaseLosses.get() == losses;
    }

    /**
     * The permit for an attempt that begins now. Without fencing, one that begins in doubt lasts until the lease is
     * lost.
     */
    BooleanSupplier permit() {
        int losses = leaseLosses.get();
        return store.isFencing() || nodes.isLeaseSure() ? presentLease() : () -> leaseLosses.get() == losses;
    }
}
