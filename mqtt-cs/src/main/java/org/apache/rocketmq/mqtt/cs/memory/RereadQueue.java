// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets clients wait in turn while their large messages do not fit into the memory budget together. The pace protects the
 * brokers, and messages that are partly sent come before those that have not begun. Has at most one entry for each message
 * that a client is ready to take. Guarded by this.
 */
final class RereadQueue {
    /** Smaller messages never wait behind large ones. */
    static final int MIN_BYTES = 64 << 10;

    private static final long BYTES_PER_SECOND = 64 << 20;

    private final ArrayDeque<Waiter> rereads = new ArrayDeque<>();
    private final ArrayDeque<Waiter> starts = new ArrayDeque<>();
    private boolean isBusy;

    private record Waiter(int bytes, EventExecutor loop, CompletableFuture<Void> allowed) {}

    /** Completes when an evicted payload may be read. */
    CompletionStage<Void> awaitReread(int bytes, EventExecutor loop) {
        return bytes < MIN_BYTES ? CompletableFuture.completedStage(null) : add(rereads, bytes, loop);
    }

    /** Completes when a message may begin; null if it may now. */
    @Nullable
    CompletionStage<Void> awaitStart(int bytes, EventExecutor loop) {
        return bytes < MIN_BYTES || !hasRereads() ? null : add(starts, bytes, loop);
    }

    private synchronized boolean hasRereads() {
        return !rereads.isEmpty();
    }

    synchronized int size() {
        return rereads.size() + starts.size();
    }

    private CompletionStage<Void> add(ArrayDeque<Waiter> queue, int bytes, EventExecutor loop) {
        Waiter waiter = new Waiter(bytes, loop, new CompletableFuture<>());
        synchronized (this) {
            queue.add(waiter);
            if (isBusy) {
                return waiter.allowed;
            }
            isBusy = true;
        }
        allowNext();
        return waiter.allowed;
    }

    private void allowNext() {
        Waiter next;
        synchronized (this) {
            next = rereads.isEmpty() ? starts.poll() : rereads.poll();
            isBusy = next != null;
        }
        if (next != null && !next.loop.isShuttingDown()) {
            Future<?> unused = next.loop.schedule(
                    this::allowNext, TimeUnit.SECONDS.toNanos(next.bytes) / BYTES_PER_SECOND, TimeUnit.NANOSECONDS);
            next.allowed.complete(null);
        }
    }
}
