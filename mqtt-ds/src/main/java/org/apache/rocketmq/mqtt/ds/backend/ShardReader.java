// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.ds.backend.topic.AgreedStartPoints;
import org.apache.rocketmq.mqtt.ds.backend.topic.SubscribedTopics;
import org.apache.rocketmq.mqtt.ds.backend.topic.TopicStart;
import org.apache.rocketmq.mqtt.ds.broker.pull.OwnMessageSkipper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one shard of the topics while it is assigned to this node. A topic without subscriptions is read for ten
 * seconds longer; then its start point and its checkpoints are deleted. Owned by the scheduler's thread; others only
 * use the methods of {@link ShardAssignment}.
 */
final class ShardReader implements ShardAssignment {

    private static final Logger LOG = LoggerFactory.getLogger(ShardReader.class);
    private static final long PAUSE_MILLIS = 500;
    private static final long KEEP_NANOS = 10_000_000_000L;

    /** Deletions at a time. Metadata that an earlier release has stored can have a start point for each device. */
    private static final int MOST_FORGETTING = 8;

    private final BackendContext context;
    private final TopicStart directFrom;
    private final String duty;
    private final SubscribedTopics subscribed;
    private final Predicate<String> inShard;
    private final BooleanSupplier sure;
    private final ShardCheckpoints checkpoints;
    private final CheckpointSaver saver;
    final TopicReaders routed;
    private final TopicReaders direct;
    private final Map<String, Long> unsubscribedSince = new HashMap<>(); // topic to nanoseconds
    private final Map<String, CompletableFuture<Void>> forgetting = new HashMap<>();
    private final Set<String> stored = new HashSet<>(); // topics with entries in the metadata
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private boolean loaded;
    private volatile boolean over;

    /** @param directFrom where reading messages to single clients starts */
    ShardReader(
            BackendContext context,
            TopicStart directFrom,
            String duty,
            Predicate<String> inShard,
            BooleanSupplier sure) {
        this.context = context;
        this.directFrom = directFrom;
        this.duty = duty;
        this.subscribed = context.subscribed();
        this.inShard = inShard;
        this.sure = sure;
        this.checkpoints = new ShardCheckpoints();
        this.saver = new CheckpointSaver(
                checkpoints,
                this,
                duty,
                context.bookmarks(),
                context.cluster().safeEnds(),
                context.owner(),
                context.pullTerms().warnings());
        ShardContext shard = new ShardContext(
                OwnMessageSkipper.at(
                        context.cluster().calls(), context.pullTerms().holdMillis(), context.scheduler()),
                context.cluster().calls()::latestEnds,
                context.cluster()::allBrokers,
                checkpoints,
                this,
                context.scheduler(),
                context.owner(),
                context.cluster().eventLoops()::next,
                context.pullTerms(),
                new SharedReaders(this::awaitsHandler, this::refreshTopic));
        Predicate<String> allowed = inShard.and(context.allowed());
        routed = new TopicReaders(context.cluster(), allowed, this::hasOwnFilters, shard, context.routedHandler());
        direct = new TopicReaders(
                context.cluster(), allowed.and(context.direct()), topic -> false, shard, context.directHandler());
    }

    /**
     * Another thread finds the topic of a level: the level stops waiting, and then gets its demand. If we asked for the
     * demand first, both answers could be "no".
     * See {@code ShardReaderTest#aReaderAwaitsTheHandlerOfATopicThatIsJustBeingFound}.
     */
    private boolean hasOwnFilters(String topic) {
        return context.levels().isWaiting(topic) || context.levels().demandOf(topic) != null;
    }

    /** A SUBACK waits until this gateway has the route, but not for its reader. Any thread. */
    boolean awaitsHandler(String topic, Predicate<String> has) {
        return has.test(routed.name())
                ? !has.test(direct.name()) && direct.reads(topic)
                : context.levels().demandOf(AgreedStartPoints.allBeside(topic)) != null || hasOwnFilters(topic);
    }

    private CompletionStage<Void> refreshTopic(String topic) {
        return Stages.start(() -> Stages.all(List.of(routed.refresh(topic), direct.refresh(topic))), context.owner());
    }

    @Override
    public boolean isOver() {
        return over;
    }

    @Override
    public boolean isSure() {
        return sure.getAsBoolean();
    }

    /** Loads the checkpoints and starts reading. Retries until the metadata store answers. */
    void begin() {
        if (over) {
            return;
        }
        context.bookmarks()
                .load(ShardCheckpoints.PREFIX)
                .thenAcceptAsync(this::begin, context.owner())
                .whenComplete((begun, fault) -> {
                    if (fault != null) {
                        if (context.pullTerms().warnings().isDue(ShardReader.class)) {
                            LOG.warn(
                                    "duty={} messages of backend services are not read yet: {}",
                                    duty,
                                    fault.toString());
                        }
                        context.scheduler().after(PAUSE_MILLIS, this::begin);
                    }
                });
    }

    private void begin(Map<String, Long> found) {
        if (over) {
            return;
        }
        loaded = true;
        Map<String, StartPoint> agreed = AgreedStartPoints.in(found, routed.name());
        agreed.keySet().removeIf(inShard.negate());
        agreed.forEach(subscribed::loaded);
        checkpoints.load(found, routed.name(), inShard);
        checkpoints.load(found, direct.name(), inShard);
        checkpoints.delete(direct.name(), context.direct().negate());
        Set<String> known = new HashSet<>(agreed.keySet());
        known.addAll(checkpoints.topics(routed.name()));
        stored.addAll(known);
        context.levels().onTopics(checkpoints.topics(routed.name())); // the list lacks those of a broker that is away
        long longAgo = context.cluster().host().nanos() - KEEP_NANOS; // forget them at once: nothing reads them now
        known.stream().filter(topic -> !isSubscribed(topic)).forEach(topic -> unsubscribedSince.put(topic, longAgo));
        subscribed.topics().stream()
                .filter(topic -> AgreedStartPoints.isAll(topic) || inShard.test(topic))
                .forEach(this::subscribed);
        direct.readAll(directFrom);
        discoverTopics();
    }

    /**
     * Asks in the order of {@link #hasOwnFilters}, but a level that waits counts only if its topic may exist.
     * See {@code ShardReaderTest#keepsTheCheckpointsOfATopicThatIsJustBeingFound}.
     */
    private boolean isSubscribed(String topic) {
        return subscribed.has(topic)
                || (context.cluster().routes().mayExist(topic)
                        && context.levels().isWaiting(topic))
                || context.levels().demandOf(topic) != null // its task has not run yet
                || (subscribed.has(AgreedStartPoints.allBeside(topic))
                        && context.allowed().test(topic));
    }

    private void unsubscribedNow(String topic) {
        unsubscribedSince.put(topic, context.cluster().host().nanos());
    }

    /** A topic of the shard, or all topics of a namespace, got the first subscription. */
    void subscribed(String topic) {
        if (!loaded || over) {
            return;
        }
        if (AgreedStartPoints.isAll(topic)) {
            unsubscribedSince.keySet().removeIf(this::isSubscribed);
        } else {
            unsubscribedSince.remove(topic);
            stored.add(topic);
        }
        CompletionStage<Void> forgotten = AgreedStartPoints.isAll(topic)
                ? Stages.all(forgetting.values())
                : forgetting.getOrDefault(topic, CompletableFuture.completedFuture(null));
        forgotten.thenCompose(done -> subscribed.start(topic)).whenComplete((from, fault) -> {
            if (fault == null) {
                read(topic, from);
                return;
            }
            LOG.debug("topic={} not read yet: {}", topic, fault.toString());
            context.scheduler().after(PAUSE_MILLIS, () -> {
                if (subscribed.has(topic)) {
                    subscribed(topic);
                }
            });
        });
    }

    private void read(String topic, TopicStart from) {
        if (over || !subscribed.has(topic)) {
            return;
        }
        if (AgreedStartPoints.isAll(topic)) {
            routed.readNamespace(topic, from);
            discoverTopics();
        } else {
            direct.readIfWanted(topic);
            routed.readWithNamespace(topic, from);
        }
    }

    /** A topic of the shard, or all topics of a namespace, lost the last subscription. */
    void unsubscribed(String topic) {
        if (!loaded || over) {
            return;
        }
        if (AgreedStartPoints.isAll(topic)) {
            routed.stopReadingNamespace(topic);
            Set<String> known = new HashSet<>(routed.topics());
            known.addAll(checkpoints.topics(routed.name()));
            known.stream()
                    .filter(each -> AgreedStartPoints.allBeside(each).equals(topic) && !isSubscribed(each))
                    .forEach(this::unsubscribedNow);
        } else if (context.cluster().routes().listed().contains(topic)) {
            // The topic was not read for its namespace, because it waited for the start of its own subscriptions. These
            // have ended without a start, and the namespace's subscribers would wait for the next list of topics.
            // (ShardReaderTest#aTopicIsReadForItsNamespaceWhenItsOwnSubscriptionEndsWithoutAStart)
            routed.readIfWanted(topic);
        }
        if (inShard.test(topic) && !isSubscribed(topic)) {
            unsubscribedNow(topic);
        }
    }

    void forgetUnsubscribed() {
        if (over || !isSure()) {
            return;
        }
        long now = context.cluster().host().nanos();
        List<String> due = unsubscribedSince.entrySet().stream()
                .filter(entry -> now - entry.getValue() >= KEEP_NANOS)
                .map(Map.Entry::getKey)
                .toList();
        due.forEach(topic -> {
            if (!mayHaveEntries(topic)) {
                unsubscribedSince.remove(topic);
            } else if (forgetting.size() < MOST_FORGETTING) {
                unsubscribedSince.remove(topic);
                forget(topic);
            }
        });
    }

    private boolean mayHaveEntries(String topic) {
        return AgreedStartPoints.isAll(topic)
                || stored.contains(topic)
                || routed.startOf(topic) != null
                || context.cluster().routes().mayExist(topic);
    }

    /** Loads the start point before it checks for subscriptions: if another node uses it later, nothing is deleted. */
    private void forget(String topic) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        forgetting.put(topic, done);
        context.starts()
                .load(routed.name(), topic)
                .thenComposeAsync(
                        entries -> over || isSubscribed(topic)
                                ? CompletableFuture.completedStage(false)
                                : delete(topic, entries),
                        context.owner())
                .whenCompleteAsync(
                        (forgotten, fault) -> {
                            forgetting.remove(topic);
                            if (fault == null && forgotten) {
                                stored.remove(topic);
                            } else if (!isSubscribed(topic)) {
                                unsubscribedNow(topic);
                            }
                            done.complete(null);
                        },
                        context.owner());
    }

    /** If the deletion fails, reads on without subscriptions, so that later subscribers receive no old messages. */
    private CompletionStage<Boolean> delete(String topic, Map<String, Long> entries) {
        String handler = routed.name();
        TopicStart current = routed.startOf(topic);
        TopicStart start = current == null ? AgreedStartPoints.startIn(entries, handler, topic) : current;
        return routed.close(topic)
                .thenComposeAsync(
                        idle -> {
                            Map<String, Checkpoint> taken = checkpoints.take(handler, topic);
                            return CompletableFuture.completedFuture(ShardCheckpoints.bookmarksOf(taken))
                                    .thenCompose(names -> context.starts().delete(handler, topic, entries, names))
                                    .whenCompleteAsync(
                                            (deleted, fault) -> {
                                                if (fault != null || !deleted) {
                                                    checkpoints.restore(taken);
                                                    if (start != null && !AgreedStartPoints.isAll(topic)) {
                                                        routed.read(topic, start);
                                                    }
                                                }
                                            },
                                            context.owner());
                        },
                        context.owner());
    }

    void refresh() {
        routed.refresh();
        direct.refresh();
    }

    /** Uses the last list of the topics. */
    void discoverTopics() {
        Set<String> topics = context.cluster().routes().listed();
        routed.onTopics(topics);
        direct.onTopics(topics);
    }

    void save() {
        saver.save();
    }

    /** @return completes when no message is being handled and the checkpoints are saved */
    CompletionStage<Void> end() {
        if (over) {
            return ended;
        }
        over = true;
        List<CompletionStage<Void>> running = new ArrayList<>(forgetting.values()); // must not affect the next reader
        running.add(routed.close());
        running.add(direct.close());
        Stages.all(running)
                .thenComposeAsync(idle -> saver.saveNow(), context.owner())
                .whenComplete((saved, fault) -> ended.complete(null));
        return ended;
    }
}
