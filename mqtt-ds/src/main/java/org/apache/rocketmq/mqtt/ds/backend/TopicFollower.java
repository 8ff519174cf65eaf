// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Duties.Duty;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.apache.rocketmq.mqtt.ds.backend.topic.AgreedStartPoints;
import org.apache.rocketmq.mqtt.ds.backend.topic.TopicStart;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.pull.ConsumeQueue;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one topic, and those of its name in the namespaces of tenants, for a handler, on one node at a time. Each message is handled at least once, those of a queue in order.
 * Starts with the messages that are stored after its first node has started, and continues after every interruption.
 * The scheduler's thread owns the state; begin and end hand over.
 */
public final class TopicFollower implements Duty {

    private static final Logger LOG = LoggerFactory.getLogger(TopicFollower.class);
    private static final long RETRY_MILLIS = 1_000;
    private static final long SAVE_MILLIS = 1_000;
    private static final long REFRESH_MILLIS = 10_000;
    private static final long PULL_HOLD_MILLIS = 5_000;

    private final String topic;
    private final Cluster cluster;
    private final TopicDirectory topics;
    private final Bookmarks bookmarks;
    private final Scheduler scheduler;
    private final Executor owner;
    private final BackendMessageHandler handler;
    private final BackendContext.PullTerms pullTerms;
    private final StartPoint marksAtStart;
    private @Nullable Assignment run; // null unless the duty is assigned to this node

    /** @param handler its name is also that of the duty, and of the stored position */
    public TopicFollower(
            String topic,
            Cluster cluster,
            TopicDirectory topics,
            Bookmarks bookmarks,
            BackendMessageHandler handler,
            Scheduler scheduler,
            Meters meters) {
        this.topic = topic;
        this.cluster = cluster;
        this.topics = topics;
        this.bookmarks = bookmarks;
        this.scheduler = scheduler;
        this.owner = task -> scheduler.after(0, task);
        this.handler = handler;
        this.marksAtStart = cluster.commitLogs().knownMarks();
        this.pullTerms = BackendContext.PullTerms.of(
                PULL_HOLD_MILLIS, handler.name(), meters, new LogThrottle(cluster.host()::nanos));
    }

    public String duty() {
        return handler.name();
    }

    @Override
    public void begin(BooleanSupplier sure) {
        owner.execute(() -> {
            run = new Assignment(sure);
            run.begin();
        });
    }

    @Override
    public CompletionStage<Void> end() {
        return Stages.start(
                () -> {
                    Assignment ending = run;
                    run = null;
                    return ending == null ? CompletableFuture.completedStage(null) : ending.end();
                },
                owner);
    }

    private boolean hasName(String other) {
        return other.endsWith(topic)
                && (other.equals(topic) || Namespaces.local(other).equals(topic));
    }

    /** This node stores messages before it gets the duty. The present marks count only for brokers that were unknown. */
    private StartPoint firstStartPoint(StartPoint now) {
        Map<String, Long> marks = new HashMap<>(now.marks());
        marks.putAll(marksAtStart.marks());
        return new StartPoint(marks);
    }

    /** One assignment of the duty to this node. */
    private final class Assignment implements ShardAssignment {

        private final BooleanSupplier sure;
        private final ShardCheckpoints checkpoints = new ShardCheckpoints();
        private final CheckpointSaver saver = new CheckpointSaver(
                checkpoints, this, duty(), bookmarks, cluster.safeEnds(), owner, pullTerms.warnings());
        private final TopicReaders readers;
        private List<RepeatingTask> tasks = List.of();
        private volatile boolean over;

        Assignment(BooleanSupplier sure) {
            this.sure = sure;
            ShardContext context = new ShardContext(
                    ConsumeQueue.at(cluster.calls(), PULL_HOLD_MILLIS),
                    cluster.calls()::latestEnds,
                    cluster::allBrokers,
                    checkpoints,
                    this,
                    scheduler,
                    owner,
                    cluster.eventLoops()::next,
                    pullTerms,
                    new SharedReaders());
            this.readers = new TopicReaders(
                    cluster,
                    each -> each.equals(topic) || (hasName(each) && topics.isServed(each)),
                    each -> false,
                    context,
                    handler);
        }

        @Override
        public boolean isOver() {
            return over;
        }

        @Override
        public boolean isSure() {
            return sure.getAsBoolean();
        }

        /** Retries until the metadata answers. */
        void begin() {
            if (over) {
                return;
            }
            topics.resolve(topic)
                    .thenCompose(created -> cluster.commitLogs().refreshAll())
                    .thenCompose(
                            now -> new AgreedStartPoints(bookmarks).agree(handler.name(), topic, firstStartPoint(now)))
                    .thenCombineAsync(bookmarks.load(ShardCheckpoints.PREFIX), this::read, owner)
                    .exceptionally(fault -> {
                        LOG.warn("duty={} topic={} is not read yet: {}", duty(), topic, fault.toString());
                        scheduler.after(RETRY_MILLIS, this::begin);
                        return null;
                    });
        }

        private @Nullable Void read(StartPoint from, Map<String, Long> found) {
            if (!over) {
                checkpoints.load(found, handler.name(), TopicFollower.this::hasName);
                readers.read(topic, new TopicStart(from, true));
                readers.readAll(new TopicStart(from, true));
                tasks = List.of(
                        scheduler.every(SAVE_MILLIS, saver::save),
                        scheduler.every(RETRY_MILLIS, this::findQueues),
                        scheduler.every(REFRESH_MILLIS, readers::refresh));
            }
            return null;
        }

        /** The name server learns of a new topic a moment after its creation. */
        private void findQueues() {
            Set<String> existing = cluster.routes().listed().stream()
                    .filter(each -> hasName(each) && !each.equals(topic))
                    .collect(Collectors.toCollection(HashSet::new));
            if (!topics.isMissing(topic)) {
                existing.add(topic);
            }
            readers.onTopics(existing);
        }

        /** @return completes when no message is being handled and the position is stored */
        CompletionStage<Void> end() {
            over = true;
            tasks.forEach(RepeatingTask::stop);
            return readers.close().thenComposeAsync(idle -> saver.saveNow(), owner);
        }
    }
}
