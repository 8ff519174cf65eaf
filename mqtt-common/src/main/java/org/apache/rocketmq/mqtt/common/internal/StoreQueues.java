// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;

/** Names the queues of a {@link Store}, and reads them. Stores and sessions keep the names, so they must not change. */
public record StoreQueues(Store store) implements LightQueues, StoredQueues {

    /** A connection waits no longer for the ends of the logs. */
    private static final long END_MILLIS = 500;

    @Override
    public QueueName queueOf(TopicFilter filter) {
        return named("filter", filter.value());
    }

    @Override
    public QueueName peerQueueOf(ClientId client) {
        return named("direct", client.value());
    }

    @Override
    public QueueName retryQueueOf(ClientId client) {
        return named("retry", client.value());
    }

    @Override
    public QueueName deadLetterQueueOf(ClientId client) {
        return named("dead", client.value());
    }

    private static QueueName named(String kind, String text) {
        String name = kind + '-' + URLEncoder.encode(text, StandardCharsets.UTF_8);
        return new QueueName(
                name.length() <= QueueName.MAX_LENGTH
                        ? name
                        : kind + '_' + HexFormat.of().formatHex(Sha256.of(text)));
    }

    @Override
    public boolean canDeliver() {
        return true;
    }

    @Override
    public CompletionStage<StartPoint> startPoint(TopicFilter filter) {
        return store.end();
    }

    @Override
    public CompletionStage<StartPoint> startPointBeforeRoute(TopicFilter filter) {
        return store.end();
    }

    /** Only gateways write to the store, and they all know the route by now. */
    @Override
    public CompletionStage<Void> routeAdded(TopicFilter filter) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    public StartPoint recentPoint() {
        return store.knownEnd();
    }

    @Override
    public CompletionStage<StartPoint> currentPoint(long sinceNanos) {
        return store.end()
                .toCompletableFuture()
                .copy()
                .orTimeout(END_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(fault -> store.knownEnd());
    }

    @Override
    public StartPoint pointSince(long nanos) {
        return store.knownEnd();
    }

    @Override
    public LightQueues.Interest watch(QueueName queue, StartPoint from, QueueListener listener, Executor executor) {
        return store.watch(queue, from, listener, executor);
    }

    @Override
    public LightQueues.Interest resume(QueueName queue, StartPoint from, QueueListener listener, Executor executor) {
        return store.watch(queue, from, listener, executor);
    }

    @Override
    public CompletionStage<Optional<StoredMessage>> read(Delivery.Queued entry) {
        return store.read(entry);
    }

    @Override
    public CompletionStage<StoredQueues.Waiting> waiting(QueueName queue, StartPoint from) {
        return store.waiting(queue, from);
    }

    @Override
    public CompletionStage<StartPoint> startAt(QueueName queue, long millis) {
        return store.startAt(queue, millis);
    }

    @Override
    public CompletionStage<List<StoredQueues.Entry>> latest(QueueName queue, int most) {
        return store.latest(queue, most);
    }
}
