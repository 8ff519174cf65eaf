// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps the messages of one connection in order while one of QoS 2 waits until the session has recorded its packet id.
 * Otherwise a later message of QoS 0 or 1 would be stored first, and the older one would stay retained. {@link
 * PendingRequests} limits the messages. Event loop only; ends with the session.
 */
final class RecordQueue {

    private final ArrayDeque<Entry> waiting = new ArrayDeque<>(0);
    private final Function<Runnable, Future<?>> timeouts;

    private static final class Entry {
        final CompletableFuture<Void> first = new CompletableFuture<>();
        boolean letsOthersPass;
    }

    /** @param timeouts runs a task when the metadata is late: messages of QoS 0 and 1 continue without it */
    RecordQueue(Function<Runnable, Future<?>> timeouts) {
        this.timeouts = timeouts;
    }

    /** Stores a message that needs no record, behind the earlier ones. */
    CompletionStage<Void> add(Supplier<CompletionStage<Void>> store) {
        if (waiting.isEmpty()) {
            return store.get();
        }
        Entry entry = new Entry();
        entry.letsOthersPass = true;
        waiting.add(entry);
        return entry.first.thenCompose(first -> store.get());
    }

    /** @param recorded completes on the event loop, in the order of the calls */
    CompletionStage<Void> add(CompletionStage<Void> recorded, Supplier<CompletionStage<Void>> store) {
        Entry entry = new Entry();
        waiting.add(entry);
        CompletionStage<Void> stored =
                entry.first.thenCompose(first -> recorded).thenCompose(done -> store.get());
        Future<?> timeout = timeouts.apply(() -> release(entry));
        CompletionStage<Void> unused = recorded.whenComplete((done, fault) -> {
            timeout.cancel(false);
            release(entry);
        });
        return stored;
    }

    private void release(Entry entry) {
        entry.letsOthersPass = true;
        while (!waiting.isEmpty() && waiting.element().letsOthersPass) {
            waiting.remove().first.complete(null);
        }
    }
}
