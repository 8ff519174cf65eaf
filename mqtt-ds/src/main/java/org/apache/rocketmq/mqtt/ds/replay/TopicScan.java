// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Markers;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ReadSource;
import org.apache.rocketmq.mqtt.ds.broker.pull.LogMerge;
import org.jspecify.annotations.Nullable;

/**
 * Reads the consume queues that a parent topic has at one broker for a {@link LogMerge}, so one log position says how far a
 * reader is. A broker fills its queues in the order of the log, so a queue that is empty after a message was seen has
 * nothing before it. That holds only for one server, since a slave can be behind. One step at a time.
 */
final class TopicScan {
    /** Messages in a queue that one step reads. */
    private static final int NEAR = 256;

    /** For a server that stores no marker. Far longer than it takes to show one write batch: see {@link Broker#fillsQueuesInOrder}. */
    private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ReplayContext context;
    private final TopicHistory history;
    private final Broker broker;
    private final ReplayPosition from;
    private final Predicate<TopicName> isWanted;
    private final ReadSource source;
    private final List<QueueScan> queues = new ArrayList<>();
    private final LogMerge<QueueScan> merge = new LogMerge<>(queues);

    /** The log position behind the latest message that was seen in a queue. */
    private long horizon;
    /** All messages before this log position are in their queues. */
    private long settled;
    /** The log position of the last marker. The next one shows that all queues have the messages before it. */
    private long lastMarker;

    /** Becomes {@link #settled} when it is old enough. */
    private long settling;

    private long settlingSinceNanos;
    private boolean isMarkerRefused;

    /** @param from the scan also returns a few messages before it */
    TopicScan(
            ReplayContext context,
            TopicHistory history,
            Broker broker,
            ReplayPosition from,
            Predicate<TopicName> isWanted) {
        this.context = context;
        this.history = history;
        this.broker = broker;
        this.from = from;
        this.isWanted = isWanted;
        this.source = broker.readSource();
        addNewQueues();
    }

    private void addNewQueues() {
        List<QueueAddress> all = history.queuesAt(broker);
        all.subList(queues.size(), all.size())
                .forEach(queue -> queues.add(new QueueScan(context, source, queue, from, isWanted)));
    }

    List<QueueScan> queues() {
        return queues;
    }

    /** Whether the broker has lost messages, or another of its servers answers. */
    boolean isOutdated() {
        return !source.equals(broker.readSource());
    }

    boolean readsMaster() {
        return source.serverId() == 0;
    }

    long horizon() {
        return horizon;
    }

    /** Another reader has seen a message before this log position. */
    void raiseHorizon(long position) {
        horizon = Math.max(horizon, position);
        settle();
    }

    private void settle() {
        long now = context.cluster.host().nanos();
        if (broker.fillsQueuesInOrder()) {
            settled = horizon;
        } else if (!storesMarkers() && now - settlingSinceNanos >= SETTLE_NANOS) {
            settled = Math.max(settled, settling);
            isMarkerRefused = false;
        }
        if (settling <= settled) {
            settling = horizon;
            settlingSinceNanos = now;
        }
    }

    private boolean storesMarkers() {
        return readsMaster() && broker.takesMessages() && !isMarkerRefused;
    }

    /** A broker shows one write batch after another, and a new marker is in a later one than all that were seen. */
    private CompletionStage<Void> settleWithMarker() {
        long seen = Math.max(horizon, lastMarker);
        return context.cluster
                .calls()
                .markers()
                .storeAndRead(broker)
                .handleAsync(
                        (offset, fault) -> {
                            if (fault == null) {
                                settled = Math.max(settled, seen);
                                lastMarker = broker.positionOf(offset);
                            } else if (Markers.isRefusal(fault)) {
                                isMarkerRefused = true;
                            } else {
                                throw GatewayException.of(fault);
                            }
                            return null;
                        },
                        context.thread);
    }

    /** Removes and returns the next message; null if a step is needed, or there is none. */
    @Nullable
    LogEntry poll() {
        return !queues.isEmpty() && merge.isDue(merge.earliest().first())
                ? merge.earliest().remove()
                : null;
    }

    /** All messages before this log position were returned. Only valid when {@link #poll} has returned null. */
    long reached() {
        return queues.stream().mapToLong(QueueScan::completeBefore).min().orElse(Long.MAX_VALUE);
    }

    boolean isNearEnd() {
        return queues.stream().allMatch(queue -> queue.backlog() < NEAR);
    }

    boolean isAtEnd() {
        return queues.size() == history.queuesAt(broker).size()
                && queues.stream().allMatch(queue -> queue.backlog() == 0 && queue.completeTo >= horizon);
    }

    long bytes() {
        return queues.stream().mapToLong(queue -> queue.bytes).sum();
    }

    /** Messages that were added to the queues during the scan. */
    long added() {
        return queues.stream().mapToLong(queue -> queue.added).sum();
    }

    /** Grows when the scan meets deleted messages, which may be from before its start. */
    long skips() {
        return queues.stream().mapToLong(queue -> queue.skips).sum();
    }

    void rewind() {
        queues.forEach(QueueScan::rewind);
    }

    /**
     * Reads the queues on which the next message depends.
     *
     * @param looksForNews also asks the queues that had no more messages
     * @return completes on the replay thread when all reads have ended, with the number of messages that were examined
     */
    CompletionStage<Integer> step(boolean looksForNews) {
        settle();
        return settled < horizon && storesMarkers()
                ? settleWithMarker().thenCompose(done -> readQueues(looksForNews))
                : readQueues(looksForNews);
    }

    private CompletionStage<Integer> readQueues(boolean looksForNews) {
        addNewQueues();
        long needed = reached();
        long known = Math.min(settled, horizon);
        List<CompletableFuture<Integer>> reads = queues.stream()
                .filter(queue -> queue.first() == LogMerge.EMPTY)
                .filter(queue -> !queue.hasLargeMessages || queue.completeTo == needed)
                .filter(queue -> looksForNews || queue.backlog() > 0 || queue.completeTo == needed)
                .map(queue -> read(queue, known).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                .whenCompleteAsync((done, fault) -> queues.forEach(queue -> raiseHorizon(queue.seenTo)), context.thread)
                .thenApply(
                        done -> reads.stream().mapToInt(CompletableFuture::join).sum());
    }

    /** The other queues remember where their next message is, and read it again when it is the earliest. */
    private void keepOneLargeRead() {
        queues.stream()
                .filter(queue -> queue.hasLargeMessages && queue.first() != LogMerge.EMPTY)
                .sorted(Comparator.comparingLong(QueueScan::first))
                .skip(1)
                .toList()
                .forEach(QueueScan::rewind);
    }

    private CompletionStage<Integer> read(QueueScan queue, long known) {
        return queue.read(known)
                .whenComplete((examined, fault) -> {
                    if (fault == null) {
                        keepOneLargeRead();
                    }
                })
                .exceptionallyComposeAsync(
                        fault -> {
                            if (!readsMaster() // a slave learns of a new topic only after a minute
                                    || history.isListed(queue.queue)
                                    || !GatewayException.of(fault).isRemoteRefusal()) {
                                return CompletableFuture.failedStage(fault);
                            }
                            queue.onTopicDeleted(known);
                            return CompletableFuture.completedStage(0);
                        },
                        context.thread);
    }
}
