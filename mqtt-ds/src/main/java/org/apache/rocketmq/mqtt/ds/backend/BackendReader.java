// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.CommitLogTracker;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the messages of backend services, which use an ordinary RocketMQ SDK, to MQTT clients. A parent topic is read
 * while a subscription may match its messages; the topics named in the settings, or all topics, are always read for
 * {@link DirectMessageHandler}. One node at a time reads each shard of the topics.
 *
 * <p>The scheduler's thread owns the state of this package, and the methods of this class hand over to it. Messages are
 * read and handled on the threads of the RocketMQ client.
 */
public final class BackendReader implements RouteListener, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BackendReader.class);

    /** Interval between checkpoints: after a crash, the messages since the last one are handled again. */
    private static final long SAVE_MILLIS = 1_000;

    private static final long CLOSE_TIMEOUT_MILLIS = 3_000;

    private final BackendContext context;
    private final ParentTopics parents;
    private final ServiceReceipts receipts;
    /** By topic. Changed by the thread that reports routes. */
    private final Map<String, Demand> demands = new ConcurrentHashMap<>();

    private List<RepeatingTask> tasks = List.of();
    private List<TopicShard> shards = List.of();

    /** Lasts from the first filter for a topic until the last one is removed. */
    private static final class Demand {
        int filters;
        /** Whether the nodes have agreed on a start point, so that further subscriptions need not wait. */
        volatile boolean hasStart;
    }

    public BackendReader(
            Set<String> directTopics,
            Duration pullHold,
            Cluster cluster,
            ParentTopics parents,
            TopicDirectory topics,
            QueueDirectory queues,
            Bookmarks bookmarks,
            RetainedStore retained,
            LightQueueDispatcher dispatcher,
            Scheduler scheduler,
            Meters meters) {
        this.parents = parents;
        this.receipts = new ServiceReceipts(scheduler, meters);
        Executor owner = task -> scheduler.after(0, task);
        AgreedStartPoints starts = new AgreedStartPoints(bookmarks);
        ServiceTopics serviceTopics = new ServiceTopics(parents, directTopics);
        RoutedMessageHandler routed = new RoutedMessageHandler(
                serviceTopics,
                queues,
                dispatcher,
                receipts,
                meters.discard("feed_no_topic"),
                meters.discard("feed_invalid_property"));
        this.context = new BackendContext(
                cluster,
                topics,
                new TopicDiscovery(cluster.routes()::topics, owner),
                bookmarks,
                scheduler,
                owner,
                new SubscribedTopics(cluster, starts, owner),
                starts,
                parents::isOpen,
                serviceTopics::isFeedTopic,
                routed,
                new DirectMessageHandler(
                        serviceTopics,
                        queues,
                        dispatcher,
                        new RetainedMessageWriter(retained, scheduler, meters),
                        receipts,
                        routed),
                new BackendContext.PullTerms(
                        pullHold.toMillis(),
                        meters.counter("mqtt_pulls", "kind", "feed"),
                        meters.counter("mqtt_feed_failures"),
                        meters.discard("feed_not_handled"),
                        new LogThrottle(System::nanoTime)));
    }

    public ServiceReceipts receipts() {
        return receipts;
    }

    /** To be called when all stored routes are known. Completes when a node reads the messages to single clients. */
    public CompletionStage<Void> start(Duties duties, long refreshMillis) {
        context.owner().execute(context.subscribed()::started);
        CommitLogTracker commitLogs = context.cluster().commitLogs();
        return commitLogs
                .marksOfLastRun()
                .thenCompose(marks -> context.starts().agree(DirectMessageHandler.NAME, AgreedStartPoints.ALL, marks))
                .thenAcceptAsync(
                        from -> {
                            TopicStart directFrom = new TopicStart(from, commitLogs.hadEarlierRun());
                            shards = IntStream.range(0, TopicShard.COUNT)
                                    .mapToObj(number -> new TopicShard(number, context, directFrom))
                                    .toList();
                            tasks = List.of(
                                    every(refreshMillis, ShardReader::refresh),
                                    every(SAVE_MILLIS, ShardReader::save),
                                    every(SAVE_MILLIS, ShardReader::forgetUnsubscribed));
                            shards.forEach(shard -> duties.join(shard.name(), shard));
                        },
                        context.owner());
    }

    private RepeatingTask every(long pauseMillis, Consumer<ShardReader> action) {
        return context.scheduler().every(pauseMillis, () -> shards.forEach(shard -> shard.ifAssigned(action)));
    }

    /** Completes when messages of backend services that match a subscribed filter are read from now on. */
    public CompletionStage<Void> startReading(TopicFilter filter) {
        Set<String> topics = topicsOf(filter);
        List<Demand> present =
                topics.stream().map(demands::get).filter(Objects::nonNull).toList();
        if (present.size() == topics.size() && present.stream().allMatch(demand -> demand.hasStart)) {
            return CompletableFuture.completedStage(null);
        }
        return Stages.start(
                        () -> Stages.all(topics.stream()
                                .filter(context.subscribed()::has)
                                .map(context.subscribed()::start)
                                .toList()),
                        context.owner())
                .thenRun(() -> present.forEach(demand -> demand.hasStart = true));
    }

    @Override
    public void added(TopicFilter filter) {
        for (String topic : topicsOf(filter)) {
            Demand demand = demands.getOrDefault(topic, new Demand());
            if (++demand.filters == 1) {
                context.owner().execute(() -> {
                    context.subscribed().add(topic);
                    forEachReaderOf(topic, reader -> reader.subscribed(topic));
                });
                demands.put(topic, demand); // last, so that the task of a caller who sees it follows the one above
            }
        }
    }

    @Override
    public void removed(TopicFilter filter) {
        for (String topic : topicsOf(filter)) {
            Demand demand = demands.get(topic);
            if (demand != null && --demand.filters == 0) {
                demands.remove(topic);
                context.owner().execute(() -> {
                    context.subscribed().remove(topic);
                    forEachReaderOf(topic, reader -> reader.unsubscribed(topic));
                });
            }
        }
    }

    private void forEachReaderOf(String topic, Consumer<ShardReader> action) {
        shards.stream()
                .filter(shard -> topic.equals(AgreedStartPoints.ALL) || shard.has(topic))
                .forEach(shard -> shard.ifAssigned(action));
    }

    /** Always includes the default topic, which has the messages of missing topics: a topic may be created later. */
    private Set<String> topicsOf(TopicFilter filter) {
        return filter.startsWithWildcard()
                ? Set.of(AgreedStartPoints.ALL)
                : new LinkedHashSet<>(List.of(parents.of(filter.firstLevel()), parents.defaultTopic()));
    }

    /** Ends all assignments and waits a short time for messages that are being handled. */
    @Override
    public void close() {
        try {
            Stages.start(this::end, context.owner()).get(CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn(
                    "some messages of backend services are still being handled, the next reader handles them again", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private CompletionStage<Void> end() {
        tasks.forEach(RepeatingTask::stop);
        return Stages.all(shards.stream().map(TopicShard::close).toList());
    }
}
