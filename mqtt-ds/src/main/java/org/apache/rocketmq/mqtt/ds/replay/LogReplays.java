// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.FairShares;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The replays of this gateway. Owns the thread {@code mqtt-replay}, which runs only while it has work. Any thread. */
public final class LogReplays implements Replays, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplays.class);

    /** Each replay has a bounded number of tasks. */
    private final ExecutorService pool;

    private final Executor thread = this::execute;

    private final ReplayContext context;
    private final boolean hasPrivateP2p;
    private final int most;
    private final FairShares open; // guarded by this

    // owned by the replay thread
    private final Map<String, TopicHistory> histories = new HashMap<>();
    private final Set<TopicReplay> replays = new LinkedHashSet<>();

    /** @param liveMessages grows with the traffic to which replays yield */
    public LogReplays(
            Cluster cluster,
            ParentTopics parents,
            boolean hasPrivateP2p,
            ReplaySettings settings,
            MemoryBudget memory,
            LongSupplier liveMessages,
            Scheduler scheduler,
            Meters meters) {
        this.pool = cluster.host().newPool("mqtt-replay", 1, Integer.MAX_VALUE);
        this.context = new ReplayContext(cluster, parents, settings, memory, liveMessages, thread, scheduler, meters);
        this.hasPrivateP2p = hasPrivateP2p;
        this.most = settings.most();
        this.open = new FairShares(most);
        meters.gauge("mqtt_replays", this::count);
    }

    @Override
    public CompletionStage<ReplayPosition> start(TopicFilter topics, String from) {
        ReplayPosition wanted =
                ReplayPosition.parse(from, context.cluster.host().millis());
        String parent = context.parents.of(topics.value());
        return context.cluster.openTopics().queues(parent).thenCompose(queues -> {
            if (context.cluster.routes().isCompacted(parent)) { // its pulls show no positions in the commit log
                throw new GatewayException(
                        Category.REFUSED, parent + " is a compaction topic (expected: one that keeps its messages)");
            }
            if (queues.stream()
                    .flatMap(found -> found.readable().stream())
                    .anyMatch(queue -> queue.broker().capabilities().hasTieredStorage())) {
                throw new GatewayException(
                        Category.REFUSED, parent + " is on a broker with tiered storage (expected: one without)");
            }
            return from.equals(ReplayPosition.LATEST) ? withLogEnds(wanted) : CompletableFuture.completedStage(wanted);
        });
    }

    /** The clocks of brokers may differ from that of the gateway. */
    private CompletionStage<ReplayPosition> withLogEnds(ReplayPosition now) {
        return context.cluster
                .commitLogs()
                .currentMarks(context.cluster.host().nanos())
                .thenApply(ends -> {
                    Map<String, Long> known = new HashMap<>(ends.marks());
                    known.values().removeIf(mark -> mark == StartPoint.UNKNOWN);
                    return new ReplayPosition(new StartPoint(known), now.sinceMillis());
                });
    }

    @Override
    public @Nullable Replay open(TopicFilter topics, ClientId reader, ReplayPosition from) {
        Tenant tenant = Tenant.of(topics);
        if (!reserve(tenant)) {
            return null;
        }
        String parent = TopicHistory.parentOf(topics, context.parents);
        Predicate<TopicName> isWanted = topic -> topics.matches(topic)
                && (!hasPrivateP2p || topic.addressee() == null || reader.equals(topic.addressee()));
        CompletableFuture<TopicReplay> opened = CompletableFuture.supplyAsync(
                () -> {
                    TopicHistory history =
                            histories.computeIfAbsent(parent, first -> new TopicHistory(context, parent));
                    TopicReplay replay = new TopicReplay(context, history, topics, reader, isWanted, from);
                    replays.add(replay);
                    history.add(replay);
                    return replay;
                },
                thread);
        return new Replay() {
            @Override
            public CompletionStage<Page> next() {
                CompletableFuture<Page> page = new CompletableFuture<>();
                return opened.thenAcceptAsync(replay -> replay.next(page), thread)
                        .thenCompose(asked -> page);
            }

            @Override
            public void close() {
                release(tenant);
                thread.execute(() -> end(parent, opened.join()));
            }
        };
    }

    private synchronized boolean reserve(Tenant tenant) {
        boolean fits = tenant.isDefault() ? open.total() < most : open.hasRoom(tenant);
        open.add(tenant, fits ? 1 : 0);
        return fits;
    }

    private synchronized void release(Tenant tenant) {
        open.add(tenant, -1);
    }

    private synchronized long count() {
        return open.total();
    }

    private void end(String parent, TopicReplay replay) {
        replay.close();
        replays.remove(replay);
        histories.computeIfPresent(parent, (same, history) -> history.remove(replay) ? null : history);
    }

    @Override
    public CompletionStage<Optional<StoredMessage>> read(Delivery.Queued message) {
        return context.cluster.brokerAt(message.broker(), message.place()).thenCompose(broker -> read(message, broker));
    }

    private CompletionStage<Optional<StoredMessage>> read(Delivery.Queued message, Broker broker) {
        long position = message.place() - message.offset();
        return context.cluster
                .calls()
                .messageAt(broker, position)
                .exceptionallyCompose(fault -> GatewayException.of(fault).category() == Category.REFUSED
                        ? search(broker, position)
                        : CompletableFuture.failedStage(fault))
                .thenApply(found -> found.stream()
                        .flatMap(read -> LogEntry.in(read, broker, context, topic -> true).stream())
                        .filter(entry -> entry.position() == message.place())
                        .map(LogEntry::stored)
                        .findFirst());
    }

    /**
     * For a broker that wants to be told the topic. A session does not store that of a replayed message, and the replay may have
     * ended. So the broker is asked for the topics of running replays, and then for all that devices reach now.
     */
    private CompletionStage<Optional<MessageExt>> search(Broker broker, long position) {
        Cluster cluster = context.cluster;
        return CompletableFuture.supplyAsync(
                        () -> withDefaults(histories.keySet().stream()
                                .filter(each -> !TopicHistory.isAll(each))
                                .toList()),
                        thread)
                .thenCompose(running -> running.isEmpty()
                        ? CompletableFuture.completedStage(Optional.<MessageExt>empty())
                        : cluster.calls().searchAt(broker, position, running))
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedStage(found)
                        : cluster.openTopics()
                                .list()
                                .thenCompose(open -> cluster.calls()
                                        .searchAt(
                                                broker,
                                                position,
                                                withDefaults(open.stream()
                                                        .filter(context.parents::isOpen)
                                                        .toList()))));
    }

    private List<String> withDefaults(Collection<String> topics) {
        return topics.stream()
                .sorted()
                .flatMap(topic -> context.parents.withDefault(topic).stream())
                .distinct()
                .toList();
    }

    @Override
    public CompletionStage<List<Status>> running() {
        return CompletableFuture.supplyAsync(
                () -> replays.stream().map(TopicReplay::status).toList(), thread);
    }

    @Override
    public void close() {
        pool.shutdownNow();
    }

    private void execute(Runnable task) {
        try {
            pool.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("replays are closed, task not run", e);
        }
    }
}
