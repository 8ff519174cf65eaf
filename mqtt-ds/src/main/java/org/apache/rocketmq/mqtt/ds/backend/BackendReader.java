// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.model.LeadingSlash;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.apache.rocketmq.mqtt.ds.backend.topic.AgreedStartPoints;
import org.apache.rocketmq.mqtt.ds.backend.topic.NewTopicStart;
import org.apache.rocketmq.mqtt.ds.backend.topic.ServiceTopics;
import org.apache.rocketmq.mqtt.ds.backend.topic.SlashFilters;
import org.apache.rocketmq.mqtt.ds.backend.topic.SubscribedLevels;
import org.apache.rocketmq.mqtt.ds.backend.topic.SubscribedTopics;
import org.apache.rocketmq.mqtt.ds.backend.topic.TopicDiscovery;
import org.apache.rocketmq.mqtt.ds.backend.topic.TopicStart;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.CommitLogTracker;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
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
    private final TopicDirectory directory;
    private final ServiceReceipts receipts;
    private final SubscribedLevels levels;
    private final SlashFilters slashFilters;
    private final NewTopicStart newTopicStart;

    private Set<String> listed = Set.of();
    private List<RepeatingTask> tasks = List.of();
    private List<TopicShard> shards = List.of();

    public BackendReader(
            Set<String> directTopics,
            Duration pullHold,
            Cluster cluster,
            ParentTopics parents,
            TopicDirectory topics,
            QueueDirectory queues,
            Bookmarks bookmarks,
            RetainedOrder retained,
            boolean isQueuedByPublisher,
            LightQueueDispatcher dispatcher,
            Scheduler scheduler,
            Meters meters) {
        this.parents = parents;
        this.directory = topics;
        this.receipts = new ServiceReceipts(scheduler, meters);
        Executor owner = task -> scheduler.after(0, task);
        AgreedStartPoints starts = new AgreedStartPoints(bookmarks);
        ServiceTopics serviceTopics = new ServiceTopics(parents, directTopics, cluster.openTopics()::reachesDevices);
        RoutedMessageHandler routed = new RoutedMessageHandler(
                serviceTopics,
                queues,
                dispatcher,
                receipts,
                cluster.strays()::onUnaddressed,
                meters.discard("feed_no_topic"),
                meters.discard("feed_invalid_property"));
        this.newTopicStart = new NewTopicStart(bookmarks, owner);
        this.levels = new SubscribedLevels(
                level ->
                        level.equals(parents.defaultTopic()) || cluster.routes().mayExist(level),
                level -> exists(topics, level),
                new LevelChanges(),
                cluster.host()::nanos);
        this.slashFilters = new SlashFilters(parents, queues, levels);
        this.context = new BackendContext(
                cluster,
                levels,
                bookmarks,
                scheduler,
                owner,
                new SubscribedTopics(RoutedMessageHandler.NAME, cluster, starts, owner),
                starts,
                topic -> parents.isOpen(topic) && topics.isServed(topic),
                serviceTopics::isFeedTopic,
                routed,
                new DirectMessageHandler(
                        serviceTopics,
                        queues,
                        dispatcher,
                        new RetainedMessageWriter(
                                retained,
                                new LogComparison(cluster, parents, dispatcher.references(), isQueuedByPublisher),
                                receipts,
                                scheduler,
                                meters),
                        receipts,
                        routed),
                BackendContext.PullTerms.of(
                        pullHold.toMillis(), "feed", meters, new LogThrottle(cluster.host()::nanos)));
    }

    private static CompletionStage<Boolean> exists(TopicDirectory topics, String topic) {
        return topics.existsOnBroker(topic).exceptionally(fault -> {
            LOG.debug("topic={} is read when it is listed: {}", topic, fault.toString());
            return false;
        });
    }

    /** Whether a filter in the cluster has this topic as its first level. */
    public boolean isSubscribed(String topic) {
        return levels.demandOf(topic) != null;
    }

    public ServiceReceipts receipts() {
        return receipts;
    }

    /** Must complete before routes are reported. */
    public CompletionStage<Void> prepare() {
        Cluster cluster = context.cluster();
        return cluster.routes()
                .topics()
                .exceptionallyCompose(fault -> cluster.routes().topics())
                .exceptionally(fault -> {
                    LOG.debug("each subscribed first level is looked up by itself: {}", fault.toString());
                    return Set.of();
                })
                .thenCompose(topics -> cluster.commitLogs().marksOfLastRun())
                .thenCompose(newTopicStart::load);
    }

    /** To be called when all stored routes are known. Completes when a node reads the messages to single clients. */
    public CompletionStage<Void> start(Duties duties, long refreshMillis) {
        slashFilters.start(context.scheduler());
        levels.started();
        context.owner().execute(context.subscribed()::started);
        TopicDiscovery discovery = new TopicDiscovery(
                context.cluster().routes()::topics,
                this::onTopics,
                context.owner(),
                context.cluster().host()::nanos);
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
                                    context.scheduler()
                                            .every(
                                                    Math.min(refreshMillis, TopicDiscovery.SHORTEST_PAUSE_MILLIS),
                                                    () -> discovery.poll(levels.tick(), refreshMillis)),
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

    private void onTopics(Set<String> topics) {
        levels.onTopics(topics);
        Set<String> known = context.cluster().routes().listed(); // a deleted topic leaves it later than the answer
        if (!topics.equals(listed) || !known.equals(listed)) {
            listed = known;
            shards.forEach(shard -> shard.ifAssigned(ShardReader::discoverTopics));
        }
        context.owner().execute(this::moveNewTopicStart); // after the tasks for the topics that were found
    }

    /** The topics of a new tenant may be listed already. */
    public void onTenantsChanged() {
        context.owner().execute(() -> shards.forEach(shard -> shard.ifAssigned(ShardReader::discoverTopics)));
    }

    private void moveNewTopicStart() {
        Cluster cluster = context.cluster();
        if (cluster.answering().containsAll(cluster.expected())) {
            newTopicStart.onListed(
                    cluster.commitLogs().knownMarks(), cluster.host().nanos(), context.subscribed()::storeLateStarts);
        } else {
            newTopicStart.onIncompleteList();
        }
    }

    /** Completes when messages of backend services that match a subscribed filter are read from now on. */
    public CompletionStage<Void> startReading(TopicFilter filter) {
        Set<String> topics = new LinkedHashSet<>(topicsOf(filter));
        topics.addAll(slashFilters.topicsToStart(filter));
        topics.forEach(context.cluster().strays()::onSubscribed);
        return Stages.all(topics.stream().map(levels::check).toList()).thenCompose(checked -> {
            directory.prepareNamespace(topics.iterator().next());
            return agreeOnStarts(topics);
        });
    }

    private CompletionStage<Void> agreeOnStarts(Set<String> topics) {
        List<SubscribedLevels.Demand> present =
                topics.stream().map(levels::demandOf).filter(Objects::nonNull).toList();
        if (present.stream().allMatch(demand -> demand.hasStart)) {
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
        topicsOf(filter).forEach(levels::add);
    }

    @Override
    public void removed(TopicFilter filter) {
        topicsOf(filter).forEach(levels::remove);
    }

    @Override
    public void joined(TopicFilter filter, String node) {
        topicsOf(filter).forEach(levels::subscribedElsewhere);
    }

    /** Hands the changes over to the scheduler's thread. */
    private final class LevelChanges implements SubscribedLevels.Listener {

        @Override
        public void subscribed(String topic, boolean isLate) {
            context.owner().execute(() -> {
                context.subscribed().add(topic, isLate ? newTopicStart.get() : null);
                forEachReaderOf(topic, reader -> reader.subscribed(topic));
            });
        }

        @Override
        public void unsubscribed(String level) {
            context.owner().execute(() -> {
                context.subscribed().remove(level);
                forEachReaderOf(level, reader -> reader.unsubscribed(level));
            });
        }
    }

    private void forEachReaderOf(String topic, Consumer<ShardReader> action) {
        shards.stream()
                .filter(shard -> AgreedStartPoints.isAll(topic) || shard.has(topic))
                .forEach(shard -> shard.ifAssigned(action));
    }

    /** Always includes the default topic, which has the messages of missing topics: a topic may be created later. */
    private Set<String> topicsOf(TopicFilter filter) {
        String parent = parents.of(filter.value());
        if (LeadingSlash.isIn(filter.value())) {
            return Set.of(parents.defaultBeside(parent)); // SlashFilters has the other one
        }
        return Tenant.local(filter).startsWithWildcard()
                ? Set.of(Namespaces.topicIn(Tenant.of(filter), AgreedStartPoints.ALL))
                : new LinkedHashSet<>(parents.withDefault(parent));
    }

    /** Ends all assignments and waits a short time for messages that are being handled. */
    @Override
    public void close() {
        try {
            context.cluster()
                    .host()
                    .await(Stages.start(this::end, context.owner()), Duration.ofMillis(CLOSE_TIMEOUT_MILLIS));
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
