// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/**
 * Brokers in memory. Each message is added once to each light queue with a matching route. Answers immediately unless
 * the test delays calls. Owns all queues. Safe for any thread.
 */
public final class InMemoryMessageStore implements MessageStore, LightQueues, RetryStore {

    private static final String PEER_LEVEL = "/p2p/";
    private static final int LONGEST_NAMED = 100;

    private final RouteTable routes;
    private final List<InMemoryBroker> brokers = new ArrayList<>();
    private final Map<QueueName, Set<Watch>> watches = new HashMap<>();
    private final List<Message> appended = new ArrayList<>();
    private final List<Message> buried = new ArrayList<>();
    private final Map<String, Message> keys = new HashMap<>();
    private boolean readsAtOnce = true;

    /** Creates one broker with windows of up to 4,096 messages. */
    public InMemoryMessageStore(RouteTable routes) {
        this(routes, 1, 4_096);
    }

    /**
     * @param brokerCount number of brokers; each topic is on one of them
     * @param windowSize maximum number of messages in a window
     */
    public InMemoryMessageStore(RouteTable routes, int brokerCount, int windowSize) {
        this.routes = routes;
        for (int i = 0; i < brokerCount; i++) {
            brokers.add(new InMemoryBroker("broker-" + i, windowSize, this::announced));
        }
    }

    @Override
    public synchronized CompletionStage<Void> append(Message message) {
        appended.add(message);
        InMemoryBroker broker =
                brokers.get(Math.floorMod(message.topic().value().hashCode(), brokers.size()));
        broker.append(message, queuesOf(message.topic())).forEach(this::arrived);
        return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> append(Message message, PublishHistory history) {
        return append(message);
    }

    @Override
    public void checkSize(Message message) {}

    @Override
    public boolean isAnnouncing(ClientId publisher) {
        return false;
    }

    @Override
    public CompletionStage<Void> afterHold() {
        return CompletableFuture.completedStage(null);
    }

    /** Stores messages like a burst of one publisher: each queue of the first broker gets one entry for all of them. */
    public synchronized void appendTogether(List<Message> messages) {
        appended.addAll(messages);
        brokers.get(0)
                .appendTogether(messages, message -> queuesOf(message.topic()))
                .forEach(this::arrived);
    }

    @Override
    public synchronized CompletionStage<Void> appendOnce(
            Message message, String key, boolean mayBeStored, BooleanSupplier permit) {
        if (mayBeStored && keys.containsKey(key)) {
            return CompletableFuture.completedStage(null);
        }
        if (!permit.getAsBoolean()) {
            return CompletableFuture.failedStage(new GatewayException(Category.UNWANTED, "key=" + key));
        }
        keys.put(key, message);
        return append(message);
    }

    public synchronized Map<String, Message> byKey() {
        return Map.copyOf(keys);
    }

    @Override
    public synchronized CompletionStage<Void> setAside(ClientId client, Message message, int attempt) {
        brokers.get(0).append(message, Set.of(retryQueueOf(client)), attempt).forEach(this::arrived);
        return CompletableFuture.completedStage(null);
    }

    @Override
    public synchronized CompletionStage<Void> bury(ClientId client, Message message, String reason) {
        buried.add(message);
        return CompletableFuture.completedStage(null);
    }

    private Set<QueueName> queuesOf(TopicName topic) {
        Set<QueueName> queues = new LinkedHashSet<>();
        routes.match(topic, filter -> queues.add(queueOf(filter)));
        int slash = topic.value().indexOf('/');
        if (slash >= 0 && topic.value().startsWith(PEER_LEVEL, slash)) {
            String client = topic.value().substring(slash + PEER_LEVEL.length());
            if (ClientId.fault(client) == null && routes.hasPeer(new ClientId(client))) {
                queues.add(peerQueueOf(new ClientId(client)));
            }
        }
        return queues;
    }

    @Override
    public QueueName queueOf(TopicFilter filter) {
        return named("filter-", filter.value());
    }

    @Override
    public QueueName peerQueueOf(ClientId client) {
        return named("peer-", client.value());
    }

    @Override
    public QueueName retryQueueOf(ClientId client) {
        return named("retry-", client.value());
    }

    private static QueueName named(String kind, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > LONGEST_NAMED) {
            try {
                bytes = MessageDigest.getInstance("SHA-512").digest(bytes);
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("this JDK has no SHA-512", e);
            }
        }
        return new QueueName(kind + HexFormat.of().formatHex(bytes));
    }

    @Override
    public CompletionStage<StartPoint> startPoint(TopicFilter filter) {
        return CompletableFuture.completedStage(recentPoint());
    }

    @Override
    public boolean canDeliver() {
        return true;
    }

    @Override
    public CompletionStage<StartPoint> startPointBeforeRoute(TopicFilter filter) {
        return startPoint(filter);
    }

    @Override
    public CompletionStage<Void> routeAdded(TopicFilter filter) {
        return CompletableFuture.completedStage(null);
    }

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
    public StartPoint firstPoint() {
        return StartPoint.EARLIEST;
    }

    @Override
    public CompletionStage<StartPoint> currentPoint(long sinceNanos) {
        return CompletableFuture.completedStage(recentPoint());
    }

    @Override
    public StartPoint pointSince(long nanos) {
        return recentPoint();
    }

    @Override
    public boolean expectResume(QueueName queue, Map<String, KnownEntry> known) {
        return false;
    }

    @Override
    public synchronized StartPoint recentPoint() {
        Map<String, Long> marks = new LinkedHashMap<>();
        brokers.forEach(broker -> marks.put(broker.name(), broker.commitLogEnd()));
        return new StartPoint(marks);
    }

    @Override
    public synchronized Interest watch(QueueName queue, StartPoint from, QueueListener listener, Executor executor) {
        Set<Watch> others = watches.computeIfAbsent(queue, name -> new LinkedHashSet<>());
        Watch watch = new Watch(queue, listener, executor);
        if (!others.isEmpty()) { // the queue already has readers, so the listener is notified at once
            brokers.forEach(broker -> broker.find(queue).ifPresent(watch::notifyListener));
        }
        others.add(watch);
        return new Interest() {
            @Override
            public boolean expectsMessages(String broker) {
                return isExpected(watch, broker);
            }

            @Override
            public CompletionStage<Long> endOffset(String broker) {
                return ask(queue, broker, InMemoryQueue::endOffset);
            }

            @Override
            public CompletionStage<Long> expiredFrom(String broker, long offset) {
                return ask(queue, broker, found -> found.expiredFrom(offset));
            }

            @Override
            public void close() {
                InMemoryMessageStore.this.close(watch);
            }
        };
    }

    /** The answer is 0 if the broker does not have the queue. */
    private synchronized CompletionStage<Long> ask(
            QueueName queue, String broker, ToLongFunction<InMemoryQueue> question) {
        return CompletableFuture.completedStage(brokers.stream()
                .filter(each -> each.name().equals(broker))
                .flatMap(each -> each.find(queue).stream())
                .mapToLong(question)
                .sum());
    }

    private synchronized boolean isExpected(Watch watch, String broker) {
        return brokers.stream()
                .filter(each -> each.name().equals(broker))
                .flatMap(each -> each.find(watch.queue).stream())
                .anyMatch(queue -> queue.unreadFrom() != Long.MAX_VALUE || watch.isPending(queue));
    }

    @Override
    public synchronized Interest resume(
            QueueName queue,
            StartPoint from,
            Map<String, KnownEntry> known,
            QueueListener listener,
            Executor executor) {
        Interest interest = watch(queue, from, listener, executor);
        brokers.forEach(broker -> broker.find(queue).ifPresent(this::notifyListeners));
        return interest;
    }

    @Override
    public synchronized CompletionStage<Optional<StoredMessage>> read(Delivery.Queued entry) {
        return CompletableFuture.completedStage(brokers.stream()
                .filter(broker -> broker.name().equals(entry.broker()))
                .flatMap(broker -> broker.find(entry.queue()).stream())
                .flatMap(queue -> queue.readAt(entry.place()).stream())
                .findFirst());
    }

    private synchronized void close(Watch watch) {
        Set<Watch> others = watches.get(watch.queue);
        if (others != null && others.remove(watch) && others.isEmpty()) {
            watches.remove(watch.queue);
        }
    }

    /**
     * Whether the queues read each message at once. Otherwise the test reads them, and calls {@link #notifyListeners}.
     */
    public synchronized void setReadsAtOnce(boolean atOnce) {
        readsAtOnce = atOnce;
    }

    private synchronized void announced(QueueName queue) {
        watches.getOrDefault(queue, Set.of()).forEach(watch -> watch.listener.onChange());
    }

    private void arrived(InMemoryQueue queue) {
        if (readsAtOnce) {
            queue.read(Integer.MAX_VALUE);
            notifyListeners(queue);
        }
    }

    /** A queue has messages that its subscribers can get. */
    public synchronized void notifyListeners(InMemoryQueue queue) {
        watches.getOrDefault(queue.name(), Set.of()).forEach(watch -> watch.notifyListener(queue));
    }

    /** All appended messages in order, including those without a queue. */
    public synchronized List<Message> appended() {
        return List.copyOf(appended);
    }

    /** All messages in dead-letter queues, in order. */
    public synchronized List<Message> buried() {
        return List.copyOf(buried);
    }

    /** The number of queues with open subscriptions. */
    public synchronized int watchedQueues() {
        return watches.size();
    }

    /** The number of open subscriptions to a queue. */
    public synchronized int watches(QueueName queue) {
        return watches.getOrDefault(queue, Set.of()).size();
    }

    /** The queue on the broker that stores it. */
    public synchronized InMemoryQueue queue(QueueName name) {
        return brokers.stream()
                .flatMap(broker -> broker.find(name).stream())
                .findFirst()
                .orElseThrow();
    }

    /** Replaces the store of a broker, so that its queues and commit log are empty. */
    public synchronized void lose(QueueName name) {
        InMemoryQueue lost = queue(name);
        brokers.forEach(broker -> broker.startNewLog(name));
        lost.clear();
        notifyListeners(lost);
    }

    private static final class Watch {
        private final QueueName queue;
        private final QueueListener listener;
        private final Executor executor;
        private final Set<InMemoryQueue> pending = new LinkedHashSet<>();

        Watch(QueueName queue, QueueListener listener, Executor executor) {
            this.queue = queue;
            this.listener = listener;
            this.executor = executor;
        }

        boolean isPending(InMemoryQueue changed) {
            synchronized (pending) {
                return pending.contains(changed);
            }
        }

        void notifyListener(InMemoryQueue changed) {
            listener.onChange();
            synchronized (pending) {
                if (!pending.add(changed)) {
                    return;
                }
            }
            executor.execute(() -> {
                synchronized (pending) {
                    pending.remove(changed);
                }
                listener.onNews(changed);
            });
        }
    }
}
