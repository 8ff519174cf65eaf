// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch;
import org.apache.rocketmq.mqtt.ds.bucket.BucketUse;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.format.Reference;

/**
 * Counts the messages in light queues. Offsets have no gaps, so the number of entries is the difference of two. An entry
 * that is a {@link Reference} has several messages, and one in a bucket may have none of this queue: up to 256 entries are
 * counted, with buckets up to 2,048, and more are estimated from samples. Any thread.
 */
public record QueueInspector(Cluster cluster, BucketUse buckets) implements StoredQueues {

    /** Bytes of the payloads that are read from one queue. The oldest messages are left out. */
    private static final long MOST_BYTES = 8 << 20;

    private static final int PULLED_IN_SEARCH = 16;
    private static final int SAMPLES = 8;

    /** Entries in which the messages of a queue are looked for, if others share its bucket. */
    private static final int SEARCHED_IN_BUCKET = 2_048;

    private static final int SAMPLE_SIZE = 32;

    @Override
    public CompletionStage<Waiting> waiting(QueueName queue, StartPoint from) {
        return sum(broker -> waiting(broker, queue, from));
    }

    @Override
    public CompletionStage<Waiting> waitingAtLeast(QueueName queue, StartPoint from) {
        return sum(broker -> waiting(broker, queue, from).exceptionally(fault -> Waiting.UNKNOWN));
    }

    private LightQueue open(Broker broker, QueueName name) {
        return new LightQueue(cluster.calls(), buckets, broker, name, (queue, offset, response) -> {});
    }

    private CompletionStage<Waiting> sum(Function<Broker, CompletionStage<Waiting>> part) {
        CompletionStage<Waiting> all = CompletableFuture.completedStage(Waiting.NONE);
        for (Broker broker : cluster.expected()) {
            all = all.thenCombine(part.apply(broker), Waiting::plus);
        }
        return all;
    }

    private CompletionStage<Waiting> waiting(Broker broker, QueueName queue, StartPoint from) {
        return BrokerQuestion.ask(broker, () -> waiting(open(broker, queue), from.at(broker.name())));
    }

    private CompletionStage<Waiting> waiting(LightQueue queue, long position) {
        return queue.locate(position)
                .thenCompose(found -> found.isAtEnd()
                        ? CompletableFuture.completedStage(Waiting.NONE)
                        : count(queue, found.offset(), found.end() - found.offset(), position, Long.MAX_VALUE));
    }

    @Override
    public CompletionStage<Long> count(QueueName queue, String broker, long from, long end) {
        Broker known = cluster.broker(broker);
        if (known == null) {
            return CompletableFuture.completedStage(0L);
        }
        LightQueue address = open(known, queue);
        return BrokerQuestion.ask(
                known,
                () -> offsetOf(address, from)
                        .thenCombine(
                                offsetOf(address, end),
                                (first, last) -> count(address, first, Math.max(0, last - first), from, end))
                        .thenCompose(counted -> counted.thenApply(Waiting::messages)));
    }

    private CompletionStage<Long> offsetOf(LightQueue queue, long position) {
        return queue.locate(position).thenApply(QueueOffsetSearch.Found::offset);
    }

    /** Counts the messages between two log positions, which are in so many entries, and in a part of the next. */
    private CompletionStage<Waiting> count(LightQueue queue, long offset, long entries, long from, long end) {
        long each = Math.max(SAMPLE_SIZE, (entries + SAMPLES - 1) / SAMPLES);
        boolean isShared = queue.mayHaveEntriesOfOthers();
        long read = isShared && entries <= SEARCHED_IN_BUCKET ? each : SAMPLE_SIZE;
        CompletionStage<Waiting> all = CompletableFuture.completedStage(Waiting.NONE);
        for (long first = 0; first < entries; first += each) {
            all = all.thenCombine(
                    sample(queue, offset + first, Math.min(each, entries - first), read, from, end), Waiting::plus);
        }
        if (isShared && read < each) { // samples easily miss the few messages of one device
            all = all.thenApply(estimate -> estimate.messages() == 0 ? Waiting.UNKNOWN : estimate);
        }
        return end == Long.MAX_VALUE
                ? all
                : all.thenCompose(
                        before -> partOfNext(queue, offset + entries, from, end).thenApply(before::plus));
    }

    /** Asks for the end of the queue first, because a pull may create it. */
    private CompletionStage<Waiting> partOfNext(LightQueue queue, long offset, long from, long end) {
        return queue.end()
                .thenCompose(last -> offset >= last
                        ? CompletableFuture.completedStage(Waiting.NONE)
                        : countIn(queue, offset, 1, from, end).thenApply(read -> new Waiting(read.messages(), 0)));
    }

    /** Reads the first of some entries, and takes the others to have as many messages. */
    private CompletionStage<Waiting> sample(
            LightQueue queue, long offset, long entries, long most, long from, long end) {
        return countIn(queue, offset, (int) Math.min(entries, most), from, end)
                .thenApply(read -> new Waiting(
                        read.entries() == 0 ? entries : read.messages() * entries / read.entries(),
                        read.firstAtMillis()));
    }

    private record Counted(int entries, long messages, long firstAtMillis) {
        Counted plus(Counted later) {
            return new Counted(
                    entries + later.entries,
                    messages + later.messages,
                    firstAtMillis == 0 ? later.firstAtMillis : firstAtMillis);
        }
    }

    /** Reads on if the broker returns fewer entries than it has, as it may where two queues are merged. */
    private CompletionStage<Counted> countIn(LightQueue queue, long offset, int most, long from, long end) {
        return queue.pull(offset, most).thenCompose(pulled -> {
            Counted counted = countIn(queue, pulled.messages(), from, end);
            int left = most - counted.entries();
            return queue.mayHaveEntriesOfOthers() && counted.entries() > 0 && left > 0 && pulled.next() < pulled.max()
                    ? countIn(queue, pulled.next(), left, from, end).thenApply(counted::plus)
                    : CompletableFuture.completedStage(counted);
        });
    }

    private static Counted countIn(LightQueue queue, List<MessageExt> entries, long from, long end) {
        List<MessageExt> own = entries.stream().filter(queue::has).toList();
        long messages = 0;
        for (MessageExt stored : own) {
            long position = queue.broker().positionOf(stored.getCommitLogOffset());
            Reference reference = Reference.decode(stored);
            List<Integer> numbers = reference == null ? List.of(0) : reference.numbersIn(queue.name());
            messages += numbers.stream()
                    .filter(number -> position + number >= from && position + number < end)
                    .count();
        }
        return new Counted(
                entries.size(), messages, own.isEmpty() ? 0 : own.get(0).getStoreTimestamp());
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
