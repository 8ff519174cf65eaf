// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.broker.RunningReads;

/**
 * Lets the sessions that need the same stored messages share a read. When a gateway fails during a roll-out, thousands
 * come to the others with the same firmware in flight, so a large result is also kept for a moment. Thread-safe.
 */
public final class SharedReads<K, V> {
    static final int LARGE_BYTES = 64 << 10;
    static final Duration MEMORY = Duration.ofSeconds(2);
    private static final long MOST_BYTES =
            Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 64);

    private final RunningReads<K, V> running = new RunningReads<>();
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
        return running.join(key, read, value -> {
            if (bytes.applyAsLong(value) >= LARGE_BYTES) {
                large.put(key, value);
                Future<?> unusedTimer = host.after(MEMORY, () -> large.invalidate(key));
            }
        });
    }
}
