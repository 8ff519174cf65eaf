// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the messages of this gateway that rely on bindings until they are stored: mandatory ones, and those that pass an
 * exchange with an alternate. Any thread.
 */
final class RoutedSends {
    private final Set<Batch> awaited = ConcurrentHashMap.newKeySet();
    private volatile Batch current = new Batch();

    /** Completes with all earlier batches. Guarded by this. */
    private CompletionStage<Void> earlier = CompletableFuture.completedStage(null);

    /** The messages that were routed between two calls of {@link #finished}. */
    static final class Batch {
        /** One more than its messages while the batch is current. */
        private final AtomicLong open = new AtomicLong(1);

        private final CompletableFuture<Void> finished = new CompletableFuture<>();

        /** False if the batch has finished, so that the bindings may be gone. Otherwise {@link #remove} must follow. */
        boolean add() {
            return open.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
        }

        void remove() {
            if (open.decrementAndGet() == 0) {
                finished.complete(null);
            }
        }
    }

    /** To be called before the bindings are read. */
    Batch current() {
        return current;
    }

    /** Ends all waits, because no earlier message gets a confirm. A gateway without its broker would give them up only one by one. */
    void abandon() {
        var _ = finished();
        List.copyOf(awaited).forEach(batch -> batch.finished.complete(null));
    }

    /** Completes when all messages that were routed before this call are stored or given up. */
    CompletionStage<Void> finished() {
        Batch closed;
        CompletionStage<Void> all;
        synchronized (this) {
            closed = current;
            current = new Batch();
            all = earlier.thenCompose(done -> closed.finished);
            earlier = all;
            awaited.add(closed);
        }
        CompletionStage<Void> _ = closed.finished.thenRun(() -> awaited.remove(closed));
        closed.remove();
        return all;
    }
}
