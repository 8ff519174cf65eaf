// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.compat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.port.Wills;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.WillStore;

/**
 * Completes the store of wills of a plug-in. It cannot withdraw a will, so each one stays due to the node that got it.
 */
public record PluginWills(WillStore store) implements Wills {

    public static Wills complete(WillStore store) {
        return store instanceof Wills own ? own : new PluginWills(store);
    }

    @Override
    public void listen(Consumer<DueWill> listener) {
        store.listen(listener);
    }

    @Override
    public CompletionStage<Void> published(DueWill will) {
        return store.published(will);
    }

    @Override
    public boolean takeFirstAttempt(DueWill will) {
        return false;
    }

    @Override
    public boolean isFencing() {
        return false;
    }

    @Override
    public CompletionStage<Void> discard(Claim claim) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Boolean> isDueHere(Claim claim) {
        return CompletableFuture.completedStage(true);
    }

    @Override
    public CompletionStage<Void> offerToClientsNode(Claim ended) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> whenNotDue(Claim ended) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> discardDue(Claim ended) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Boolean> isDueAfterTakeover(Claim ended) {
        return CompletableFuture.completedStage(true);
    }
}
