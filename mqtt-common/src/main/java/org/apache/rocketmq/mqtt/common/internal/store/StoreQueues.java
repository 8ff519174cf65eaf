// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;

/** Reads the queues of a {@link Store}. They have the same names as in RocketMQ, so stored sessions outlive a change of the store. */
public record StoreQueues(Store store, Host host) implements LightQueues, StoredQueues {

    /** A connection waits no longer for the ends of the logs. */
    private static final Duration END_LIMIT = Duration.ofMillis(500);

    @Override
    public QueueName queueOf(TopicFilter filter) {
        return LmqNames.of(filter);
    }

    @Override
    public QueueName peerQueueOf(ClientId client) {
        return LmqNames.ofDirectQueue(client);
    }

    @Override
    public QueueName retryQueueOf(ClientId client) {
        return LmqNames.ofRetryQueue(client);
    }

    @Override
    public QueueName deadLetterQueueOf(ClientId client) {
        return LmqNames.ofDeadLetterQueue(client);
    }

    @Override
    public boolean canDeliver() {
        return true;
    }

    /** It has one log, so no other queue could go on. */
    @Override
    public boolean hasFailed(String broker) {
        return false;
    }

    @Override
    public boolean refusesPulls(String broker) {
        return false;
    }

    @Override
    public List<StartPoint> cuts() {
        return List.of();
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
    public StartPoint firstPoint() {
        return StartPoint.EARLIEST;
    }

    @Override
    public StartPoint recentPoint() {
        return store.knownEnd();
    }

    @Override
    public CompletionStage<StartPoint> currentPoint(long sinceNanos) {
        return host.within(END_LIMIT, store.end()).exceptionally(fault -> store.knownEnd());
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
    public LightQueues.Interest resume(
            QueueName queue,
            StartPoint from,
            Map<String, KnownEntry> known,
            QueueListener listener,
            Executor executor) {
        return store.watch(queue, from, listener, executor);
    }

    @Override
    public boolean expectResume(QueueName queue, Map<String, KnownEntry> known) {
        return false;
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
