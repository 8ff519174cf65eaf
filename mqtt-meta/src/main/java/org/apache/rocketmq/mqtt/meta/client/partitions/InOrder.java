// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Runs the operations of each key one after the other. Holds only keys that have one. Safe for any thread. */
final class InOrder<K> {

    private final Map<K, CompletableFuture<Void>> lastEnds = new ConcurrentHashMap<>();

    <T> CompletionStage<T> run(K key, Supplier<CompletionStage<T>> operation) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        CompletionStage<Void> before =
                Objects.requireNonNullElseGet(lastEnds.put(key, end), () -> CompletableFuture.completedFuture(null));
        return before.thenCompose(over -> operation.get()).whenComplete((result, fault) -> {
            lastEnds.remove(key, end);
            end.complete(null);
        });
    }

    /** For an operation that later ones need not wait for. */
    <T> CompletionStage<T> afterOthers(K key, Supplier<CompletionStage<T>> operation) {
        return lastEnds.containsKey(key) ? run(key, operation) : operation.get();
    }
}
