// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Runs a limited number of requests at a time, in the order of their calls. Without it, a broker would answer many
 * requests after their time-out, and they would be repeated. Thread-safe.
 */
public final class RequestQueue {

    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger free;

    /** Calls of {@link #startNext} that are not finished. Only the first of them starts requests. */
    private final AtomicInteger calls = new AtomicInteger();

    public RequestQueue(int maxRunning) {
        free = new AtomicInteger(maxRunning);
    }

    /** Starts a request now or later, on the thread that ends another one. */
    public <T> CompletionStage<T> run(Supplier<CompletionStage<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        waiting.add(() -> {
            CompletionStage<T> running =
                    CompletableFuture.completedStage(request).thenCompose(Supplier::get);
            CompletionStage<T> _ = running.whenComplete((value, fault) -> {
                free.incrementAndGet();
                startNext();
                if (fault == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(fault);
                }
            });
        });
        startNext();
        return result;
    }

    public boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Does not call itself when a request ends at once, which would use up the stack. */
    private void startNext() {
        if (calls.getAndIncrement() > 0) {
            return;
        }
        int seen = 1;
        while (seen > 0) {
            while (free.get() > 0 && !waiting.isEmpty()) {
                free.decrementAndGet();
                waiting.remove().run();
            }
            seen = calls.addAndGet(-seen);
        }
    }
}
