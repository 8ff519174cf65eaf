// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.jspecify.annotations.Nullable;

/**
 * Starts a step for each message, in the order of its publisher, or of its topic if it has none. Keeps only the last
 * waiting step of each. Safe for any thread.
 */
public final class PublisherSteps {

    private final Map<Object, CompletableFuture<?>> last = new ConcurrentHashMap<>();

    /** Whether a step for this message would wait for an earlier one. */
    public boolean isWaiting(Message message) {
        return !last.isEmpty() && last.containsKey(keyOf(message));
    }

    /** Ends when the present steps of a publisher have started or failed; null if none waits. */
    @Nullable
    public CompletionStage<?> lastOf(ClientId publisher) {
        return last.get(publisher);
    }

    public int waitingPublishers() {
        return last.size();
    }

    /** Starts a step when it is ready, and the earlier ones have started or failed. They need not be finished. */
    public <T, R> CompletionStage<R> start(
            Message message, CompletionStage<T> ready, Function<T, CompletionStage<R>> step) {
        Object key = keyOf(message);
        CompletableFuture<CompletionStage<?>> before = new CompletableFuture<>();
        CompletableFuture<CompletionStage<R>> started = before.thenCompose(stage -> stage)
                .handle((done, faultOfAnother) -> ready)
                .thenCompose(own -> own)
                .thenApply(step);
        CompletionStage<?> earlier = last.put(key, started); // one step, because requests come from several threads
        before.complete(earlier == null ? CompletableFuture.completedStage(null) : earlier);
        CompletionStage<?> _ = started.whenComplete((done, fault) -> last.remove(key, started));
        return started.thenCompose(finished -> finished);
    }

    public static Object keyOf(Message message) {
        ClientId publisher = message.publisher();
        return publisher == null ? message.topic() : publisher;
    }
}
