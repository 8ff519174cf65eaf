// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;

/**
 * Lets clients that ask for the same retained messages share a read, as a fleet does for its firmware. A read must include
 * all that was put before the call, so callers that find one running share the next. Guarded by this.
 */
final class SharedRetainedReads implements RetainedStore {
    private final RetainedStore store;

    /** For each running read, the callers of the next one. */
    private final Map<Query, List<CompletableFuture<Page>>> running = new HashMap<>();

    private record Query(TopicFilter filter, @Nullable TopicName after, int maxBytes) {}

    SharedRetainedReads(RetainedStore store) {
        this.store = store;
    }

    @Override
    public CompletionStage<Long> put(Message message, Origin origin) {
        return store.put(message, origin);
    }

    @Override
    public CompletionStage<Page> find(TopicFilter filter, @Nullable TopicName after, int maxBytes) {
        Query query = new Query(filter, after, Integer.highestOneBit(maxBytes)); // similar limits become equal
        CompletableFuture<Page> page = new CompletableFuture<>();
        synchronized (this) {
            List<CompletableFuture<Page>> next = running.putIfAbsent(query, new ArrayList<>(0));
            if (next != null) {
                next.add(page);
                return page;
            }
        }
        read(query, List.of(page));
        return page;
    }

    private void read(Query query, List<CompletableFuture<Page>> callers) {
        CompletionStage<?> unused = PortCall.invoke(() -> store.find(query.filter, query.after, query.maxBytes))
                .whenComplete((page, fault) -> {
                    List<CompletableFuture<Page>> next = takeNext(query);
                    callers.forEach(
                            fault == null ? each -> each.complete(page) : each -> each.completeExceptionally(fault));
                    if (!next.isEmpty()) {
                        read(query, next);
                    }
                });
    }

    private synchronized List<CompletableFuture<Page>> takeNext(Query query) {
        List<CompletableFuture<Page>> next = Objects.requireNonNull(running.remove(query));
        if (!next.isEmpty()) {
            running.put(query, new ArrayList<>(0));
        }
        return next;
    }
}
