// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;

/** Lets callers that need the same stored messages share one read. Thread-safe. */
public final class RunningReads<K, V> {

    private final Map<K, CompletableFuture<V>> running = new ConcurrentHashMap<>();

    /** @param keep gets the result while the read is still shared, so that a cache leaves no gap */
    public CompletionStage<V> join(K key, Supplier<CompletionStage<V>> read, Consumer<V> keep) {
        CompletableFuture<V> mine = new CompletableFuture<>();
        CompletableFuture<V> earlier = running.putIfAbsent(key, mine);
        if (earlier != null) {
            return earlier;
        }
        CompletionStage<V> _ = Stages.invoke(read).whenComplete((value, fault) -> {
            if (fault == null) {
                keep.accept(value);
            }
            running.remove(key);
            if (fault == null) {
                mine.complete(value);
            } else {
                mine.completeExceptionally(fault);
            }
        });
        return mine;
    }
}
