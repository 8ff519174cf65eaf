// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.Backoff;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.ConsumeQueue;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one consume queue from its checkpoint or, without one, from a log position, and moves on when all pulled
 * messages are handled. One step runs at a time, on the threads of the RocketMQ client, and owns the state.
 */
final class ConsumeQueueReader {

    private static final Logger LOG = LoggerFactory.getLogger(ConsumeQueueReader.class);
    private static final int MAX_MESSAGES_PER_PULL = 32;
    private static final long UNKNOWN = -1;
    private static final Backoff RETRIES = new Backoff(100, 5_000);

    /**
     * Without a filter, a broker answers a pull for almost each message of a device, which costs as much as storing it.
     * After so many of them in a row, the reader lets a few gather between its pulls.
     */
    static final int OWN_MESSAGES_BEFORE_PAUSES = 64;

    private static final long GATHER_MILLIS = 5;

    private final QueueAddress queue;
    private final ConsumeQueue source;
    private final AtomicLong checkpoint;
    private final long start;
    private final ShardContext context;
    private final BackendMessageHandler handler;
    private final RecentBatches recent = new RecentBatches();
    private volatile boolean closed;
    private volatile CompletableFuture<Void> handling = CompletableFuture.completedFuture(null);
    private QueueHandler current;
    private long offset = UNKNOWN;
    private long checkpointOffset; // may be before the offset while it is before againUntil
    private long generationBase; // Broker.counted(0) in the log generation of the offset
    private long againUntil; // messages before this offset may have been handled
    private int failures;
    private boolean warned;
    private long ownMessagesInARow;
    private boolean letsGather;
    private boolean hasBacklog;

    /** @param start log position to start at without a checkpoint */
    ConsumeQueueReader(
            QueueAddress queue,
            AtomicLong checkpoint,
            long start,
            ShardContext context,
            BackendMessageHandler handler) {
        this.queue = queue;
        this.source = context.sources().apply(queue);
        this.checkpoint = checkpoint;
        this.start = start;
        this.context = context;
        this.handler = handler;
        this.current = handler.begin(queue.broker(), context.assignment());
    }

    void step() {
        if (closed) {
            return;
        }
        if (isGenerationOver()) {
            offset = UNKNOWN;
        }
        CompletableFuture.completedFuture(offset)
                .thenCompose(at -> at == UNKNOWN ? findOffset() : read(at)) // in a stage, to handle exceptions, too
                .thenRun(this::nextStep)
                .exceptionally(this::pauseAfter);
    }

    private void nextStep() {
        if (letsGather) {
            letsGather = false;
            context.scheduler().after(GATHER_MILLIS, this::step);
        } else {
            step();
        }
    }

    private CompletionStage<Void> read(long at) {
        context.pullTerms().pulls().increment();
        // Pulls that end with a block need fewer references.
        int max = hasBacklog ? (int) (Dispatch.blockOf(at) + Dispatch.BLOCK_SIZE - at) : MAX_MESSAGES_PER_PULL;
        return source.pull(handler.filter(), at, max)
                .thenCompose(pulled -> handler.prepare(pulled.messages()).thenCompose(ready -> handle(pulled)));
    }

    private CompletionStage<Void> findOffset() {
        long saved = checkpoint.get();
        generationBase = queue.broker().counted(0);
        CompletionStage<Found> found = saved == ShardCheckpoints.NONE ? source.firstAtOrAfter(start) : offsetOf(saved);
        return found.thenAccept(at -> {
            if (queue.broker().counted(0) != generationBase) {
                throw new GatewayException(Category.RETRY, queue.broker() + " has lost part of its commit log");
            }
            againUntil = at.end();
            recent.forgetFrom(at.offset());
            current = handler.begin(queue.broker(), context.assignment()); // the broker may have lost what it knew
            checkpointOffset = at.offset();
            moveTo(at.offset());
        });
    }

    /**
     * If the broker lost messages from before the checkpoint, the offsets there have new ones, which must be read. So
     * must the messages whose copies it may have lost.
     */
    private CompletionStage<Found> offsetOf(long saved) {
        long changed = queue.broker().firstChangeSince(saved);
        long at = Broker.uncounted(saved);
        if (changed != Broker.NOWHERE) {
            long copied = Math.min(at, recent.firstWithLostCopy(queue.broker()::isOfEarlierGeneration));
            return source.firstAtOrAfter(changed)
                    .thenApply(first -> new Found(Math.min(copied, first.offset()), first.end()));
        }
        return source.end()
                .thenCompose(end -> at <= end
                        ? CompletableFuture.completedStage(new Found(at, end))
                        : source.firstAtOrAfter(start)); // the topic was deleted and created again
    }

    /** Whether the broker lost part of its commit log since the offset was found: offsets may have changed. */
    private boolean isGenerationOver() {
        return offset != UNKNOWN && queue.broker().counted(0) != generationBase;
    }

    private void moveTo(long next) {
        offset = next;
        checkpointOffset = next >= againUntil ? next : Math.max(checkpointOffset, current.checkpointBefore(next));
        checkpoint.set(generationBase + checkpointOffset);
    }

    /** @return completes when all messages are handled and the checkpoint has moved */
    private CompletionStage<Void> handle(PullResponse response) {
        if (isGenerationOver()) {
            return CompletableFuture.completedStage(null);
        }
        boolean isNothingNew = response.outcome() == PullResponse.Outcome.NOTHING_NEW;
        long next = isNothingNew ? offset : response.next();
        if (next < offset) {
            offset = UNKNOWN;
            throw new GatewayException(Category.RETRY, queue + " lost messages or was created again");
        }
        if (next == offset && !isNothingNew) {
            throw new GatewayException(Category.RETRY, queue.broker() + " returned no messages and no next offset");
        }
        failures = 0;
        warned = false;
        List<MessageExt> messages = response.messages();
        hasBacklog = false;
        if (messages.isEmpty()) {
            moveTo(next);
            return CompletableFuture.completedStage(null);
        }
        long last = messages.get(messages.size() - 1).getCommitLogOffset();
        queue.broker().sawMessageAt(queue.broker().positionOf(last)); // to notice if the broker loses it
        if (!context.assignment().isSure()) {
            throw new GatewayException(Category.RETRY, "other nodes may have declared this one dead");
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        handling = done;
        if (closed) { // close() sets this first and then reads the other field
            done.complete(null);
            return CompletableFuture.completedStage(null);
        }
        List<CompletableFuture<Void>> handled = handleAll(InnerBatches.unwrap(messages), againUntil);
        againUntil = Math.max(againUntil, next); // if one fails, all are pulled again
        ownMessagesInARow = handled.isEmpty() ? ownMessagesInARow + messages.size() : 0;
        letsGather = ownMessagesInARow >= OWN_MESSAGES_BEFORE_PAUSES && next >= response.max();
        hasBacklog = !handled.isEmpty() && next < response.max();
        return Stages.all(handled)
                .thenRun(() -> pass(next, !handled.isEmpty()))
                .whenComplete((all, fault) -> done.complete(null));
    }

    private void pass(long next, boolean mayHaveCopies) {
        if (isGenerationOver()) {
            return; // the messages are read again, since their copies may be lost
        }
        if (mayHaveCopies) {
            recent.add(
                    checkpointOffset,
                    queue.broker().mark(),
                    queue.broker().host().nanos());
        }
        moveTo(next);
    }

    private List<CompletableFuture<Void>> handleAll(List<MessageExt> messages, long againBefore) {
        List<CompletableFuture<Void>> handled = new ArrayList<>();
        for (MessageExt message : messages) {
            if (!MessageCodec.isFromGateway(message)) { // some brokers cannot filter them
                handled.add(handle(message, message.getQueueOffset() < againBefore));
            }
        }
        current.endOfPull();
        return handled;
    }

    private CompletableFuture<Void> handle(MessageExt message, boolean again) {
        return CompletableFuture.completedFuture(message)
                .thenCompose(each -> current.handle(each, again))
                .exceptionallyCompose(fault -> skipIfPermanent(message, fault));
    }

    /** Skips and counts a message that can never be handled, so that it does not block the others. */
    private CompletionStage<Void> skipIfPermanent(MessageExt message, Throwable fault) {
        if (context.assignment().isOver() || !isPermanent(fault)) {
            return CompletableFuture.failedStage(fault);
        }
        context.pullTerms().skipped().increment();
        LOG.error(
                "queue={} offset={} msgId={} is skipped: it cannot be handled",
                queue,
                message.getQueueOffset(),
                message.getMsgId(),
                fault);
        return CompletableFuture.completedStage(null);
    }

    /** Errors of the JVM are not: another node may handle the message. */
    private static boolean isPermanent(Throwable fault) {
        Throwable cause = Stages.causeOf(fault);
        return cause instanceof GatewayException known
                ? known.category() != Category.RETRY && known.category() != Category.UNWANTED
                : cause instanceof Exception;
    }

    private @Nullable Void pauseAfter(Throwable fault) {
        context.pullTerms().failures().increment();
        if (RETRIES.pauseMillis(failures) == RETRIES.longestMillis()
                && !warned
                && context.pullTerms().warnings().isDue(queue.broker())) {
            warned = true;
            LOG.warn("messages of backend services in {} are not read: {}", queue, fault.toString());
        }
        context.scheduler().after(RETRIES.pauseMillis(failures++), this::step);
        return null;
    }

    /** @return completes when no message is being handled; messages handled until then still move the checkpoint */
    CompletionStage<Void> close() {
        closed = true;
        return handling;
    }
}
