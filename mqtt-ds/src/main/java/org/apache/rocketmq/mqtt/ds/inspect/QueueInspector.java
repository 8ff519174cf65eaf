// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCount;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogQuery;
import org.apache.rocketmq.mqtt.common.internal.backlog.UnreadQueue;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.bucket.BucketUse;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;

/** Looks into light queues for operators. The {@link QueueScanner} counts their messages. Any thread. */
public record QueueInspector(Cluster cluster, BucketUse buckets, QueueScanner scanner)
        implements StoredQueues, BacklogCounter {

    /** Bytes of the payloads that are read from one queue. The oldest messages are left out. */
    private static final long MOST_BYTES = 8 << 20;

    private static final int PULLED_IN_SEARCH = 16;

    /** Entries in which the messages of a queue are looked for, if others share its bucket. */
    private static final int SEARCHED_IN_BUCKET = 2_048;

    @Override
    public CompletionStage<BacklogCount> count(BacklogQuery query, Effort effort) {
        return scanner.count(query, cluster.expected(), effort).thenApply(QueueScanner.Result::count);
    }

    @Override
    public CompletionStage<Waiting> waiting(QueueName queue, StartPoint from) {
        return stored(UnreadQueue.of(queue, null, QueuePosition.at(from)), cluster.expected())
                .thenCompose(QueueInspector::unlessFailed);
    }

    @Override
    public CompletionStage<Waiting> waitingAtLeast(QueueName queue, StartPoint from) {
        return stored(UnreadQueue.of(queue, null, QueuePosition.at(from)), cluster.expected())
                .thenApply(result -> waitingIn(result.count()));
    }

    @Override
    public CompletionStage<Long> count(QueueName queue, String broker, long from, long end) {
        Broker known = cluster.broker(broker);
        if (known == null) {
            return CompletableFuture.completedStage(0L);
        }
        QueueDefinition.Gap later =
                new QueueDefinition.Gap(new TopicFilter("#"), StartPoint.EARLIEST.with(broker, end), null);
        UnreadQueue between = UnreadQueue.of(queue, null, QueuePosition.at(StartPoint.EARLIEST.with(broker, from)))
                .withGaps(List.of(later));
        return stored(between, List.of(known))
                .thenCompose(QueueInspector::unlessFailed)
                .thenApply(Waiting::messages);
    }

    /** Counts as of the year 1970, when no message has expired. */
    private CompletionStage<QueueScanner.Result> stored(UnreadQueue queue, Collection<Broker> brokers) {
        return scanner.count(new BacklogQuery(List.of(queue), BacklogLimits.NONE, true, 0), brokers, Effort.STORED);
    }

    private static CompletionStage<Waiting> unlessFailed(QueueScanner.Result result) {
        Throwable fault = result.fault();
        return fault == null
                ? CompletableFuture.completedStage(waitingIn(result.count()))
                : CompletableFuture.failedStage(fault);
    }

    /** An entry that was not read counts as one message, which is right for dead letters. */
    private static Waiting waitingIn(BacklogCount count) {
        return new Waiting(
                count.messages().atLeast() + count.unseenEntries(),
                count.oldestAtMillis(),
                count.messages().isExact());
    }

    private LightQueue open(Broker broker, QueueName name) {
        return new LightQueue(cluster.calls(), buckets, broker, name, (queue, offset, response) -> {});
    }

    @Override
    public CompletionStage<StartPoint> startAt(QueueName queue, long millis) {
        CompletionStage<StartPoint> all = CompletableFuture.completedStage(StartPoint.EARLIEST);
        for (Broker broker : cluster.expected()) {
            LightQueue address = open(broker, queue);
            all = all.thenCombine(
                    BrokerQuestion.ask(
                            broker,
                            () -> BrokerQuestion.logEnd(cluster, broker)
                                    .thenCompose(logEnd -> positionAt(address, millis, logEnd))),
                    (start, position) -> start.with(broker.name(), position));
        }
        return all;
    }

    /** @param logEnd the result if there is no such message. It is from before the search, so it skips no new one */
    private CompletionStage<Long> positionAt(LightQueue queue, long millis, long logEnd) {
        return queue.parts().stream()
                .map(part -> positionAt(part, millis, logEnd))
                .reduce((one, other) -> one.thenCombine(other, Math::min))
                .orElseThrow();
    }

    private CompletionStage<Long> positionAt(QueueAddress queue, long millis, long logEnd) {
        if (millis == Long.MAX_VALUE) {
            return CompletableFuture.completedStage(logEnd);
        }
        // RocketMQ 4.9 finds the nearest message, or any one of the same millisecond.
        long before = Math.max(1, millis) - 1;
        BrokerCalls calls = cluster.calls();
        return calls.maxOffsetIfExists(queue)
                .thenCompose(end -> end.orElse(0L) == 0
                        ? CompletableFuture.completedStage(logEnd)
                        : calls.offsetByTime(queue, before)
                                .thenCompose(offset -> firstSince(queue, offset, millis, logEnd)));
    }

    /** Reads on until a message is late enough. A broker may return only one large message at a time. */
    private CompletionStage<Long> firstSince(QueueAddress queue, long offset, long millis, long logEnd) {
        return cluster.calls()
                .pull(queue, PullFilter.ALL, offset, PULLED_IN_SEARCH, 0)
                .thenCompose(pulled -> {
                    for (MessageExt message : pulled.messages()) {
                        if (message.getStoreTimestamp() >= millis) {
                            return CompletableFuture.completedStage(
                                    queue.broker().positionOf(message.getCommitLogOffset()));
                        }
                    }
                    return pulled.next() > offset && pulled.next() < pulled.max()
                            ? firstSince(queue, pulled.next(), millis, logEnd)
                            : CompletableFuture.completedStage(logEnd);
                });
    }

    @Override
    public CompletionStage<List<Entry>> latest(QueueName queue, int most) {
        return since(queue, Long.MIN_VALUE, most)
                .thenApply(recent -> recent.entries().stream()
                        .sorted(Comparator.comparingLong(Entry::storedAtMillis).reversed())
                        .limit(most)
                        .toList());
    }

    @Override
    public CompletionStage<Recent> since(QueueName queue, long millis, int most) {
        CompletionStage<Recent> all = CompletableFuture.completedStage(new Recent(List.of(), true));
        for (Broker broker : cluster.expected()) {
            all = all.thenCombine(
                    BrokerQuestion.ask(broker, () -> latest(open(broker, queue), most)),
                    (others, latest) -> others.plus(latest.since(millis)));
        }
        return all;
    }

    private CompletionStage<Recent> latest(LightQueue queue, int most) {
        int entries = queue.mayHaveEntriesOfOthers() ? most + SEARCHED_IN_BUCKET : most;
        return queue.end()
                .thenCompose(last -> read(queue, Math.max(0, last - entries), last, new ArrayList<>(), last <= entries)
                        .thenApply(all -> all.entries().size() <= most
                                ? all
                                : new Recent(all.entries().subList(0, most), false)));
    }

    /**
     * A broker returns only some messages at once. Ends early if the messages have expired.
     *
     * @param isComplete whether no message before {@code from} is left out
     */
    private CompletionStage<Recent> read(LightQueue queue, long from, long end, List<Entry> found, boolean isComplete) {
        if (from >= end) {
            Collections.reverse(found); // sorting by time keeps the order of messages from the same millisecond
            return CompletableFuture.completedStage(new Recent(found, isComplete));
        }
        return queue.pull(from, (int) (end - from)).thenCompose(pulled -> {
            CompletionStage<Void> added = CompletableFuture.completedStage(null);
            for (MessageExt stored : pulled.messages()) {
                added = added.thenCombine(QueueEntries.read(cluster.calls(), queue, stored), (done, entries) -> {
                    found.addAll(entries);
                    return null;
                });
            }
            return added.thenCompose(done -> {
                int size = found.size();
                leaveOutOldest(found);
                boolean hasAll = found.size() == size && (isComplete || pulled.min() >= from);
                return read(queue, pulled.next() > from ? pulled.next() : end, end, found, hasAll);
            });
        });
    }

    private static void leaveOutOldest(List<Entry> found) {
        long bytes = 0;
        for (int i = found.size() - 1; i >= 0; i--) {
            bytes += found.get(i).message().payload().size();
            if (bytes > MOST_BYTES && i < found.size() - 1) { // the newest stays in any case
                found.subList(0, i + 1).clear();
                return;
            }
        }
    }

    @Override
    public QueueName deadLetterQueueOf(ClientId client) {
        return LmqNames.ofDeadLetterQueue(client);
    }
}
