// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;

/**
 * Lets clients wait in turn while their large messages do not fit into the memory budget together. The pace protects the
 * brokers, and messages that are partly sent get most of it. Has at most one entry for each message
 * that a client is ready to take. Guarded by this.
 */
final class RereadQueue {
    /** Smaller messages never wait behind large ones. */
    static final int MIN_BYTES = 64 << 10;

    private static final long BYTES_PER_SECOND = 64 << 20;

    /** A slow download needs about so many reads, so a start must not come more often. */
    private static final int REREADS_PER_START = 16;

    private final ArrayDeque<Waiter> rereads = new ArrayDeque<>();

    /** Messages of a smaller order of magnitude come first. */
    private final Queue<Waiter> starts =
            new PriorityQueue<>(Comparator.<Waiter>comparingInt(each -> Integer.highestOneBit(each.bytes))
                    .thenComparingLong(Waiter::number));

    private long lastNumber;
    private long rereadSinceStart;
    private boolean isBusy;

    private record Waiter(
            long number, int bytes, EventExecutor loop, BooleanSupplier isWanted, CompletableFuture<Void> allowed) {}

    /** Completes when an evicted payload may be read; is cancelled if it is not wanted by then. */
    CompletionStage<Void> awaitReread(int bytes, EventExecutor loop, BooleanSupplier isWanted) {
        return bytes < MIN_BYTES ? CompletableFuture.completedStage(null) : add(rereads, bytes, loop, isWanted);
    }

    /** Completes when a message may begin; null if it may now. */
    @Nullable
    CompletionStage<Void> awaitStart(int bytes, EventExecutor loop, BooleanSupplier isWanted) {
        return bytes < MIN_BYTES || !hasRereads() ? null : add(starts, bytes, loop, isWanted);
    }

    private synchronized boolean hasRereads() {
        return !rereads.isEmpty();
    }

    synchronized int size() {
        return rereads.size() + starts.size();
    }

    private CompletionStage<Void> add(Queue<Waiter> queue, int bytes, EventExecutor loop, BooleanSupplier isWanted) {
        Waiter waiter;
        synchronized (this) {
            waiter = new Waiter(++lastNumber, bytes, loop, isWanted, new CompletableFuture<>());
            queue.add(waiter);
            if (isBusy) {
                return waiter.allowed;
            }
            isBusy = true;
        }
        allowNext();
        return waiter.allowed;
    }

    private synchronized @Nullable Waiter takeNext() {
        Waiter start = starts.peek();
        boolean isStart =
                rereads.isEmpty() || (start != null && rereadSinceStart >= (long) REREADS_PER_START * start.bytes);
        Waiter next = isStart ? starts.poll() : rereads.poll();
        rereadSinceStart = isStart || next == null ? 0 : rereadSinceStart + next.bytes;
        isBusy = next != null;
        return next;
    }

    private void allowNext() {
        Waiter next = takeNext();
        for (; next != null && !next.isWanted.getAsBoolean(); next = takeNext()) {
            next.allowed.cancel(false);
        }
        if (next != null && !next.loop.isShuttingDown()) {
            Timers.after(
                    next.loop,
                    Duration.ofNanos(TimeUnit.SECONDS.toNanos(next.bytes) / BYTES_PER_SECOND),
                    this::allowNext);
            next.allowed.complete(null);
        }
    }
}
