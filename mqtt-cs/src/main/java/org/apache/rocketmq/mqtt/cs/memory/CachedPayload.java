// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.jspecify.annotations.Nullable;

/** A payload in the memory budget, once for all its holders. It may be evicted at any time. Thread-safe. */
final class CachedPayload {
    final int size;
    private final MemoryBudget budget;
    private final MemoryBudget.Entry entry;
    private final Consumer<CachedPayload> onUnused;
    private volatile @Nullable Payload payload;

    // guarded by this
    private int holders = 1;
    private byte @Nullable [] digest; // from the first eviction on
    private @Nullable CompletableFuture<?> reading;

    /** @param onUnused called when the last holder has released the payload */
    CachedPayload(Payload payload, MemoryBudget budget, Consumer<CachedPayload> onUnused) {
        this.size = payload.size();
        this.budget = budget;
        this.onUnused = onUnused;
        this.entry = budget.newEntry(this::evict);
        set(payload);
    }

    private void set(Payload present) {
        synchronized (this) {
            payload = present;
            entry.resize(size);
        }
        budget.trim();
    }

    private synchronized void evict() {
        Payload present = payload;
        if (present != null && digest == null) {
            digest = digestOf(present);
        }
        drop();
    }

    private static byte[] digestOf(Payload payload) {
        return Sha256.digest().digest(payload.bytes());
    }

    /** Takes the bytes back if they are the evicted ones. Holders of other topics may share them, so a checksum is not enough. */
    private boolean restore(Payload found) {
        byte[] expected;
        synchronized (this) {
            expected = digest;
        }
        boolean isSame = found.size() == size && (expected == null || Arrays.equals(expected, digestOf(found)));
        if (isSame) {
            set(found);
        }
        return isSame;
    }

    private synchronized void drop() {
        payload = null;
        entry.resize(0);
    }

    /** Null if it is evicted. */
    @Nullable
    Payload get() {
        entry.touch();
        return payload;
    }

    /** Adds a holder if the payload has these bytes. */
    boolean share(Payload other) {
        synchronized (this) {
            if (holders == 0) {
                return false;
            }
            holders++;
        }
        Payload present = get();
        boolean isSame = present == null ? restore(other) : Arrays.equals(present.bytes(), other.bytes());
        if (!isSame) {
            release();
        }
        return isSame;
    }

    synchronized void release() {
        if (--holders == 0) {
            drop();
            onUnused.accept(this);
        }
    }

    /**
     * Reads the payload again, or waits for the holder that does so. It may be missing afterwards.
     *
     * @return false if the source of this caller does not have it any more
     */
    CompletionStage<Boolean> read(Supplier<CompletionStage<Optional<Payload>>> source) {
        CompletableFuture<Void> mine = new CompletableFuture<>();
        synchronized (this) {
            if (reading != null) {
                return reading.thenApply(done -> true);
            }
            reading = mine;
        }
        return Stages.invoke(source)
                .thenApply(found -> found.isPresent() && restore(found.get()))
                .whenComplete((isFound, fault) -> {
                    synchronized (this) {
                        reading = null;
                    }
                    mine.complete(null);
                });
    }
}
