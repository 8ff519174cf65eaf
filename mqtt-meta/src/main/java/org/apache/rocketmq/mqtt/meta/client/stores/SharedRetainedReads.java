// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.apache.rocketmq.mqtt.common.internal.host.SharedRequest;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.jspecify.annotations.Nullable;

/**
 * Lets clients that ask for the same retained messages share a read, as a fleet does for its firmware. A read must include
 * all that was put before the call, so callers that find one running share the next. Safe for any thread.
 */
public final class SharedRetainedReads implements RetainedStore {
    /** Each read copies its page several times, so callers gather for a moment after a large one. */
    private static final int LARGE_BYTES = 256 << 10;

    private static final long GATHER_MILLIS = 1_000;

    private final RetainedStore store;
    private final BiConsumer<Long, Runnable> timer;

    /** The reads that are running. */
    private final Map<Query, SharedRequest<Page>> running = new ConcurrentHashMap<>();

    private record Query(TopicFilter filter, @Nullable TopicName after, int maxBytes, long asOf) {}

    public SharedRetainedReads(RetainedStore store, BiConsumer<Long, Runnable> timer) {
        this.timer = timer;
        this.store = store;
    }

    @Override
    public CompletionStage<Put> put(Message message, Origin origin, @Nullable Precedence precedence) {
        return store.put(message, origin, precedence);
    }

    @Override
    public int sequenceOf(TopicName topic) {
        return store.sequenceOf(topic);
    }

    @Override
    public CompletionStage<Page> find(TopicFilter filter, @Nullable TopicName after, int maxBytes, long asOf) {
        Query query = new Query(
                filter, after, filter.hasWildcard() ? maxBytes : LARGE_BYTES, asOf); // a topic has one message
        return running.computeIfAbsent(query, this::newRead).send();
    }

    private SharedRequest<Page> newRead(Query query) {
        return new SharedRequest<>(
                () -> store.find(query.filter, query.after, query.maxBytes, query.asOf), (page, next) -> {
                    Runnable nextOrEnd = () -> {
                        next.run();
                        running.computeIfPresent(query, (same, read) -> read.isIdle() ? null : read);
                    };
                    if (page != null
                            && page.messages().stream()
                                    .anyMatch(each -> each.payload().size() >= LARGE_BYTES)) {
                        timer.accept(GATHER_MILLIS, nextOrEnd);
                    } else {
                        nextOrEnd.run();
                    }
                });
    }
}
