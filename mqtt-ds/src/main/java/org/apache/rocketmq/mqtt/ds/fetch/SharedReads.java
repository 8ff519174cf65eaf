// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.internal.Stages;

/**
 * Lets the sessions that need the same stored messages share a read. When a gateway fails during a roll-out, thousands
 * come to the others with the same firmware in flight, so a large result is also kept for a moment. Thread-safe.
 */
public final class SharedReads<K, V> {
    static final int LARGE_BYTES = 64 << 10;
    static final Duration MEMORY = Duration.ofSeconds(2);
    private static final long MOST_BYTES =
            Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 64);

    private final Map<K, CompletableFuture<V>> running = new ConcurrentHashMap<>();
    private final Cache<K, V> large;
    private final ToLongFunction<V> bytes;
    private final Host host;

    public SharedReads(Host host, ToLongFunction<V> bytes) {
        this.host = host;
        this.bytes = bytes;
        this.large = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(MOST_BYTES)
                .<K, V>weigher((key, value) -> (int) bytes.applyAsLong(value))
                .build();
    }

    /** @param key of messages that do not change, because the read may have begun before this call */
    public CompletionStage<V> get(K key, Supplier<CompletionStage<V>> read) {
        V known = large.getIfPresent(key);
        if (known != null) {
            return CompletableFuture.completedStage(known);
        }
        CompletableFuture<V> mine = new CompletableFuture<>();
        CompletableFuture<V> earlier = running.putIfAbsent(key, mine);
        if (earlier != null) {
            return earlier;
        }
        CompletionStage<V> unused = Stages.start(read, Runnable::run).whenComplete((value, fault) -> {
            if (fault == null && bytes.applyAsLong(value) >= LARGE_BYTES) {
                large.put(key, value);
                Future<?> unusedTimer = host.after(MEMORY, () -> large.invalidate(key));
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
