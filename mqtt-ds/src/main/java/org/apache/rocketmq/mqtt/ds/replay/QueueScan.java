// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.LogPositions;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ReadSource;
import org.apache.rocketmq.mqtt.ds.broker.pull.LogMerge;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch;
import org.jspecify.annotations.Nullable;

/** Reads one consume queue forwards, for a {@link TopicScan}. One read at a time. */
final class QueueScan implements LogMerge.Queue {
    /** As many as a broker returns for a pull. */
    private static final int PER_PULL = 32;

    private static final int MOST_PULLS = 8;
    private static final int BYTES_PER_READ = 256 << 10;

    /** Approximately, for a message with its properties. */
    private static final int BYTES_BESIDE_BODY = 500;

    private static final long UNKNOWN = -1;

    final QueueAddress queue;
    private final ReplayContext context;
    private final BrokerCalls calls;
    private final ReadSource source;
    private final ReplayPosition from;
    private final Predicate<TopicName> isWanted;
    private final ArrayDeque<LogEntry> entries = new ArrayDeque<>();
    private long offset = UNKNOWN;
    private long end;
    private int perPull = PER_PULL;
    private int pulls = 1;

    /** The end of the queue when its last message was looked at. */
    private long probedEnd;

    /** Any entry of the queue. Its log position changes only if the topic is deleted and created again. */
    private @Nullable KnownEntry known;

    private record KnownEntry(long offset, long position) {}

    /** Messages before this log position were read before. */
    private long readTo;

    /** The queue has no message before this log position that was not read. */
    long completeTo;

    /** The log position behind the latest message that is known to be in the queue. */
    long seenTo;

    long bytes;

    /** Whether the last read brought a message that is too large to be read ahead. */
    boolean hasLargeMessages;

    /** Messages that were added to the queue since its first read. */
    long added;

    /** Pulls that began at a deleted message. */
    long skips;

    QueueScan(
            ReplayContext context,
            ReadSource source,
            QueueAddress queue,
            ReplayPosition from,
            Predicate<TopicName> isWanted) {
        this.context = context;
        this.calls = context.cluster.calls();
        this.source = source;
        this.queue = queue;
        this.from = from;
        this.isWanted = isWanted;
    }

    @Override
    public long first() {
        return entries.isEmpty() ? LogMerge.EMPTY : entries.getFirst().position();
    }

    @Override
    public long completeBefore() {
        return completeTo;
    }

    LogEntry remove() {
        LogEntry first = entries.remove();
        bytes -= first.stored().weight();
        return first;
    }

    /** Messages that the last read has left in the queue; {@link Long#MAX_VALUE} before the first. */
    long backlog() {
        return offset == UNKNOWN ? Long.MAX_VALUE : end - offset;
    }

    /** Frees the messages that were read ahead. */
    void rewind() {
        LogEntry first = entries.peek();
        if (first != null) {
            offset = first.queueOffset();
            readTo = first.position();
            completeTo = readTo;
            pulls = 1;
            entries.clear();
            bytes = 0;
        }
    }

    /** The topic was deleted at the broker. If it is created again, a later read notices that. */
    void onTopicDeleted(long horizon) {
        offset = Math.max(0, offset);
        end = offset;
        completeTo = Math.max(completeTo, horizon);
    }

    /**
     * @param horizon the broker had added all messages before this log position to their queues before the call
     * @return the number of messages that were examined
     */
    CompletionStage<Integer> read(long horizon) {
        CompletionStage<Void> located = offset == UNKNOWN ? locate() : CompletableFuture.completedStage(null);
        return located.thenCompose(done -> probe()).thenCompose(done -> pull(horizon));
    }

    /** Starts a little early: the position may be inside a batch, and RocketMQ 4.9 finds any message of a millisecond. */
    private CompletionStage<Void> locate() {
        long start = from.at(queue.broker().name());
        return calls.readableEnd(queue).thenCompose(this::rememberLastEntry).thenCompose(last -> {
            CompletionStage<Long> near;
            if (last == 0 || start == 0 || (start < 0 && from.sinceMillis() == 0)) {
                near = CompletableFuture.completedStage(0L);
            } else if (start > 0) {
                near = new QueueOffsetSearch(calls, queue, start)
                        .runBefore(last)
                        .thenApply(QueueOffsetSearch.Found::offset);
            } else {
                near = calls.offsetByTime(queue, from.sinceMillis() - 1);
            }
            return near.thenAcceptAsync(
                    found -> {
                        end = last;
                        offset = Math.max(0, Math.min(found, last) - 1);
                    },
                    context.thread);
        });
    }

    /**
     * An entry that is looked up after the first pull can be of a new queue already, which would then pass for the old one
     * ({@code QueueScanTest#readsANewQueueFromItsStartThatIsCreatedDuringTheFirstPull}).
     */
    private CompletionStage<Long> rememberLastEntry(long last) {
        if (last == 0) {
            return CompletableFuture.completedStage(last);
        }
        return calls.logPositions(queue, last - 1, 1)
                .thenApplyAsync(
                        indexed -> {
                            List<Long> positions = indexed.positions();
                            known = positions.isEmpty() ? null : new KnownEntry(last - 1, positions.getFirst());
                            return last;
                        },
                        context.thread);
    }

    /** The last message shows how far other queues are complete when they have no more: they need not be asked again. */
    private CompletionStage<Void> probe() {
        if (offset < probedEnd || backlog() <= MOST_PULLS * PER_PULL) {
            return CompletableFuture.completedStage(null);
        }
        probedEnd = end;
        return calls.pullAt(source, queue, end - 1, 1, 0).thenAcceptAsync(this::saw, context.thread);
    }

    /** Completes when the queue has another message, or after the time. */
    CompletionStage<PullResponse> awaitNext(long millis) {
        return calls.pullAt(source, queue, offset, 1, millis);
    }

    void saw(PullResponse pulled) {
        if (!pulled.messages().isEmpty()) {
            MessageExt last = pulled.messages().get(pulled.messages().size() - 1);
            seenTo = Math.max(seenTo, LogEntry.behind(last, queue.broker()));
        }
    }

    /** Several pulls run at the same time, since each returns few messages. */
    private CompletionStage<Integer> pull(long horizon) {
        long first = offset;
        int stride = perPull;
        int count = (int) Math.max(1, Math.min(pulls, (backlog() + stride - 1) / stride));
        List<CompletableFuture<PullResponse>> answers = IntStream.range(0, count)
                .mapToObj(i -> calls.pullAt(
                                source, queue, first + (long) i * stride, i + 1 < count ? stride : PER_PULL, 0)
                        .toCompletableFuture())
                .toList();
        return Stages.all(answers)
                .thenComposeAsync(done -> wasCreatedAgain(answers.getFirst().join()), context.thread)
                .thenApplyAsync(
                        isNew -> {
                            if (isNew) {
                                startAgain();
                                return 0;
                            }
                            int examined = 0;
                            long endBefore = end;
                            for (int i = 0; i < count && offset == first + (long) i * stride; i++) {
                                examined += take(answers.get(i).join(), horizon);
                            }
                            added += Math.max(0, end - endBefore);
                            context.examined.add(examined);
                            return examined;
                        },
                        context.thread);
    }

    /**
     * The offsets of a new queue begin at 0, and may have passed the old one already. The index is asked only after the
     * pulls: beside them it can answer while the new queue is empty, and the pulls then return its later messages
     * ({@code QueueScanTest#readsANewQueueFromItsStartThatFillsDuringAPull}).
     */
    private CompletionStage<Boolean> wasCreatedAgain(PullResponse pulled) {
        long checked = known == null ? Math.min(offset, pulled.max() - 1) : known.offset();
        CompletionStage<LogPositions> index = checked < 0
                ? CompletableFuture.completedStage(LogPositions.UNKNOWN)
                : calls.logPositions(queue, checked, 1);
        return index.thenApplyAsync(indexed -> detectRecreation(pulled, checked, indexed.positions()), context.thread);
    }

    private boolean detectRecreation(PullResponse pulled, long checked, List<Long> positions) {
        KnownEntry before = known;
        if (!positions.isEmpty()) {
            known = new KnownEntry(checked, positions.get(0));
        } else if (checked < pulled.min()) {
            known = null; // it has expired
        }
        return pulled.max() < offset
                || (before != null && (pulled.max() <= before.offset() || (known != null && !known.equals(before))));
    }

    /** Log positions stay valid, so no message is returned twice. */
    private void startAgain() {
        offset = UNKNOWN;
        known = null;
        probedEnd = 0;
    }

    private int take(PullResponse pulled, long horizon) {
        List<MessageExt> messages = pulled.messages();
        long size = 0;
        for (MessageExt each : messages) {
            size += BYTES_BESIDE_BODY + (each.getBody() == null ? 0 : each.getBody().length);
            for (LogEntry entry : LogEntry.in(each, queue.broker(), context, isWanted)) {
                if (entry.position() >= readTo) {
                    entries.add(entry);
                    bytes += entry.stored().weight();
                }
            }
        }
        hasLargeMessages = bytes > 2L * BYTES_PER_READ;
        if (!messages.isEmpty()) {
            readTo = Math.max(readTo, LogEntry.behind(messages.get(messages.size() - 1), queue.broker()));
            seenTo = Math.max(seenTo, readTo);
        }
        long first = messages.isEmpty() ? pulled.next() : messages.get(0).getQueueOffset();
        if (Math.max(first, pulled.min()) > offset) {
            skips++;
        }
        // A slave does not correct an offset whose message is deleted.
        offset = Math.max(pulled.next(), pulled.outcome() == PullResponse.Outcome.NOTHING_NEW ? offset : pulled.min());
        end = Math.max(offset, pulled.max());
        completeTo = Math.max(Math.max(completeTo, readTo), backlog() == 0 ? horizon : 0);
        if (!messages.isEmpty() && backlog() > 0) { // a broker returns fewer if they are large, or on disk
            perPull = Math.min(PER_PULL, messages.size());
            pulls = (int) Math.max(1, Math.min(MOST_PULLS, BYTES_PER_READ / size));
        }
        return messages.size();
    }
}
