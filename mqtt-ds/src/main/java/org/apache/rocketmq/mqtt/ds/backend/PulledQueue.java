// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.ConsumeQueue;
import org.apache.rocketmq.mqtt.ds.broker.pull.LogMerge;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that were pulled from one consume queue and wait for their turn, and how far the queue is known. It has a
 * pull that the broker may hold, and beside it one that the broker answers at once. So it keeps the messages of at most two
 * pulls, and a few more. Owned by {@link TopicPuller}.
 */
final class PulledQueue implements LogMerge.Queue {

    /** After so many messages in a row that it does not need, the reader {@linkplain PullPauses pauses} between its pulls. */
    static final int SKIPPED_BEFORE_PAUSES = 64;

    private static final Logger LOG = LoggerFactory.getLogger(PulledQueue.class);
    private static final int MAX_MESSAGES_PER_PULL = 32;

    /** A backlog is pulled before fewer messages and bytes have run out, since the other queues would wait. */
    private static final int FEW_MESSAGES = 16;

    private static final int FEW_BYTES = 64 << 10;

    final QueueAddress address;

    private final ConsumeQueue source;
    private final BiFunction<Long, PullResponse, CompletionStage<PullResponse>> recreation;
    private final BackendMessageHandler handler;
    private final ShardContext context;
    private final PullPauses pauses;
    private final Deque<MessageExt> waiting = new ArrayDeque<>(1);
    private long next; // offset of the next pull
    private long end; // the queue reaches at least this offset
    private long seenTo = -1; // commit-log offset of the latest message that was pulled
    private long completeTo = -1; // the queue has no further message up to this commit-log offset
    private boolean isEndUnknown;
    private boolean isHolding;
    private boolean isFetching;
    private boolean isAnswered;
    private boolean hasLostMessages;
    private long ownMessagesInARow;
    private long skippedInARow;
    private boolean letsGather;

    PulledQueue(
            QueueAddress address,
            ConsumeQueue source,
            BiFunction<Long, PullResponse, CompletionStage<PullResponse>> recreation,
            long offset,
            BackendMessageHandler handler,
            PullPauses pauses,
            ShardContext context) {
        this.address = address;
        this.source = source;
        this.recreation = recreation;
        this.next = offset;
        this.handler = handler;
        this.context = context;
        this.pauses = pauses;
    }

    @Override
    public long first() {
        return waiting.isEmpty() ? LogMerge.EMPTY : waiting.getFirst().getCommitLogOffset();
    }

    MessageExt removeFirst() {
        return waiting.removeFirst();
    }

    /** The offset behind the messages that were removed or skipped. */
    long offset() {
        return waiting.isEmpty() ? next : waiting.getFirst().getQueueOffset();
    }

    long seenTo() {
        return seenTo;
    }

    boolean isAnswered() {
        return isAnswered;
    }

    boolean hasLostMessages() {
        return hasLostMessages;
    }

    @Override
    public long completeBefore() {
        return completeTo + 1;
    }

    /** Whether only the broker can tell if there is anything to pull. */
    boolean seemsAtEnd() {
        return next >= end && !isEndUnknown && !isFetching;
    }

    /**
     * @param told null if the broker has not told the end
     * @param seen commit-log offset of a message that was seen before the broker was asked
     */
    void endsAt(@Nullable Long told, long seen) {
        if (told == null) {
            isEndUnknown = true;
        } else if (told <= next) {
            isAnswered = true;
            completeTo = Math.max(completeTo, seen);
        } else {
            end = Math.max(end, told);
        }
    }

    /**
     * Starts the pull that is due, if any.
     *
     * @param earliest commit-log offset of the first waiting message of all queues
     * @param seen that of the latest message that was seen
     * @return completes with the change of this object, which its owner applies
     */
    @Nullable
    CompletionStage<Runnable> request(long earliest, long seen) {
        if (isFetching) {
            return null;
        }
        if (holdsBack(earliest) ? !seemsAtEnd() : next < end && runsOut()) {
            return fetch(seen);
        }
        return waiting.isEmpty() && !isHolding ? hold() : null;
    }

    private boolean runsOut() {
        return !waiting.isEmpty()
                && waiting.size() < FEW_MESSAGES
                && waiting.stream().mapToLong(MessageExt::getStoreSize).sum() < FEW_BYTES;
    }

    /** Its answer proves nothing about the end of the queue: it may be that to an earlier request of another reader. */
    private CompletionStage<Runnable> hold() {
        long from = next;
        isHolding = true;
        CompletionStage<Void> gathered = letsGather ? pauses.pause() : CompletableFuture.completedStage(null);
        letsGather = false;
        int max = nextSize();
        return gathered.thenCompose(done -> {
                    context.pullTerms().pulls().increment();
                    return source.pull(handler.filter(), from, max);
                })
                .thenCompose(response -> recreation.apply(from, response))
                .thenApply(response -> () -> {
                    isHolding = false;
                    add(from, response);
                    end = Math.max(end, response.max());
                    isAnswered = true;
                });
    }

    /** Does not rely on the held pull: filtered messages do not end it, and brokers can forget it for five seconds. */
    private CompletionStage<Runnable> fetch(long seen) {
        long from = next;
        isFetching = true;
        isEndUnknown = false;
        context.pullTerms().pulls().increment();
        return source.pullNow(handler.filter(), from, nextSize(), end)
                .thenCompose(response -> recreation.apply(from, response))
                .thenApply(response -> () -> {
                    isFetching = false;
                    add(from, response);
                    isAnswered = true;
                    end = response.outcome() == PullResponse.Outcome.NOTHING_NEW ? from : response.max();
                    endsAt(end, seen);
                });
    }

    /** Pulls of a backlog that end with a block need fewer references. */
    private int nextSize() {
        return next < end && ownMessagesInARow == 0
                ? (int) (Dispatch.blockOf(next) + Dispatch.BLOCK_SIZE - next)
                : MAX_MESSAGES_PER_PULL;
    }

    private void add(long from, PullResponse response) {
        if (response.outcome() == PullResponse.Outcome.NOTHING_NEW) {
            return;
        }
        if (response.next() < from) {
            hasLostMessages = true;
            throw new GatewayException(Category.RETRY, address + " lost messages or was created again");
        }
        if (response.next() == from) {
            throw new GatewayException(Category.RETRY, address.broker() + " returned no messages and no next offset");
        }
        countExpired(Math.min(response.min(), response.next()) - next);
        List<MessageExt> messages = response.withoutContentOfGateways();
        if (!messages.isEmpty()) {
            long last = messages.get(messages.size() - 1).getCommitLogOffset();
            completeTo = Math.max(completeTo, last);
            address.broker().sawMessageAt(address.broker().positionOf(last)); // to notice if the broker loses it
        }
        for (MessageExt message : InnerBatches.unwrap(messages)) {
            // The held pull and a fetch can both bring a message. It is taken from the first answer
            // (MergingReaderTest#handlesAMessageOnceThatTheHeldPullBringsAgain).
            if (from == next || message.getQueueOffset() >= next) {
                add(message);
            }
        }
        next = Math.max(next, response.next());
        letsGather = !messages.isEmpty() && skippedInARow >= SKIPPED_BEFORE_PAUSES && next >= response.max();
    }

    private void countExpired(long messages) {
        if (messages > 0) {
            context.pullTerms().expired().add(messages);
            LOG.warn(
                    "queue={} offset={} the broker has deleted {} messages before they were read: devices miss those of services",
                    address,
                    next,
                    messages);
        }
    }

    private void add(MessageExt message) {
        seenTo = Math.max(seenTo, message.getCommitLogOffset()); // tiered storage shows offsets that do not rise
        boolean isOwn = MessageCodec.isFromGateway(message); // some brokers cannot filter them
        ownMessagesInARow = isOwn ? ownMessagesInARow + 1 : 0;
        boolean isNeeded = !isOwn && handler.needs(message);
        skippedInARow = isNeeded ? 0 : skippedInARow + 1;
        if (isNeeded) {
            pauses.onNeeded();
            waiting.add(message);
        }
    }
}
