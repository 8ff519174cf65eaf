// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import com.google.common.util.concurrent.MoreExecutors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.Backoff;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.backend.MergedQueues.Pulled;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.ConsumeQueue;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads consume queues of one topic and broker in the order of the commit log, from their checkpoints or, without these,
 * from a log position. It finishes one batch of messages at a time, and then moves all checkpoints together. Meanwhile
 * it begins the next batch. The answers to its requests take turns on the threads of the RocketMQ client, and own the state.
 */
final class MergingReader {

    private static final Logger LOG = LoggerFactory.getLogger(MergingReader.class);

    private static final Backoff RETRIES = new Backoff(100, 5_000);
    /** Between the ends of two batches, if no subscriber waits for the second. */
    private static final long GATHER_MILLIS = 25;

    private final List<QueueAddress> queues;
    private final List<ConsumeQueue> sources;
    private final List<Checkpoint> checkpoints;
    private final List<RecreationCheck> recreations;
    private final Broker broker;
    private final long start;
    private final ShardContext context;
    private final BackendMessageHandler handler;
    private final ReaderOrder.Reader order;
    private final RecentBatches recent = new RecentBatches();
    private final Executor turns = MoreExecutors.newSequentialExecutor(Runnable::run);

    private volatile boolean closed;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private @Nullable Progress progress; // null until the offsets are found
    private @Nullable MergedQueues merged;
    private boolean isBusy; // finds the offsets, or prepares messages
    private @Nullable Batch open; // takes further messages
    private boolean isFinishing; // a batch has ended, and is not done
    private long lastEndNanos;
    private boolean isPaused;
    private int failures;
    private boolean warned;

    /** Offsets of all queues in one log generation. The arrays are replaced, and not changed. */
    private static final class Progress {
        final long generationBase; // Broker.counted(0)
        final QueueHandler handler;
        final long[] againUntil; // messages before these offsets may have been handled
        long[] taken; // by the handler
        long[] resumable; // the checkpoints
        boolean mustGoBack;

        @Nullable
        Throwable fault; // of a batch; its messages and all later ones are read again

        Progress(long generationBase, QueueHandler handler, long[] offsets, long[] againUntil) {
            this.generationBase = generationBase;
            this.handler = handler;
            this.againUntil = againUntil;
            this.taken = offsets;
            this.resumable = offsets;
        }
    }

    private static final class Batch {
        final Progress at;
        final List<CompletableFuture<Void>> handled = new ArrayList<>();
        final Map<Broker, Long> marks = new HashMap<>(2);
        boolean gathers;
        boolean isDue;

        Batch(Progress at, Collection<Broker> brokers) {
            brokers.forEach(each -> marks.put(each, each.mark()));
            this.at = at;
        }
    }

    /**
     * @param checkpoints one for each queue
     * @param start log position to start at without a checkpoint
     */
    MergingReader(
            List<QueueAddress> queues,
            List<Checkpoint> checkpoints,
            long start,
            ShardContext context,
            BackendMessageHandler handler) {
        this.queues = queues;
        this.sources = queues.stream().map(context.sources()).toList();
        this.checkpoints = checkpoints;
        this.broker = queues.get(0).broker();
        this.recreations = indexes()
                .mapToObj(i -> new RecreationCheck(sources.get(i), broker, checkpoints.get(i), this::goBack))
                .toList();
        this.start = start;
        this.context = context;
        this.handler = handler;
        this.lastEndNanos = broker.host().nanos() - TimeUnit.MILLISECONDS.toNanos(GATHER_MILLIS);
        this.order = context.order().open(queues, handler, () -> inTurn(() -> {}));
    }

    void start() {
        indexes().forEach(i -> checkpoints.get(i).firstUnsafe = () -> recent.firstWithUnsafeCopy(i));
        inTurn(() -> {});
    }

    /** For example, if another broker has lost copies. Any thread. */
    void goBackIfNeeded() {
        if (recent.firstWithLostCopy(0) != Long.MAX_VALUE
                || recreations.stream().anyMatch(RecreationCheck::isRecreated)) {
            goBack();
        }
    }

    private void goBack() {
        inTurn(() -> {
            if (progress != null) {
                progress.mustGoBack = true;
            }
        });
    }

    /** Changes the state, and then does what has become possible. */
    private void inTurn(Runnable change) {
        turns.execute(() -> CompletableFuture.runAsync(change, Runnable::run)
                .thenRun(this::advance)
                .exceptionally(this::pauseAfter));
    }

    private void advance() {
        if (open != null && !isFinishing && !gathers(open)) {
            end(open);
        }
        boolean isHandling = open != null || isFinishing;
        if (closed && !isHandling) {
            order.close();
            stopped.complete(null);
        }
        if (closed || isBusy || isPaused) {
            return;
        }
        Progress at = progress;
        boolean isValid = at != null && !isOutdated(at);
        if (!isValid && !isHandling) {
            findOffsets();
        }
        if (at == null || !isValid || (isHandling && !mayReadAhead(at))) {
            return;
        }
        if (!isHandling && order.endsWait()) {
            moveTo(at, at.taken);
        }
        MergedQueues reading = merged == null ? open(at.taken) : merged;
        merged = reading;
        List<Pulled> batch = reading.take(order.nextBatch());
        if (batch.isEmpty()) {
            at.taken = reading.offsets();
            if (!isHandling) {
                moveTo(at, at.taken);
            }
            if (reading.isIdle()) {
                forgetFailures();
            }
        } else {
            handle(at, batch, reading.offsets());
        }
        for (CompletionStage<Runnable> request : reading.request()) {
            request.whenComplete((change, fault) -> inTurn(() -> {
                if (reading.equals(merged) && !isOutdated(at)) {
                    throwIfFailed(fault);
                    change.run();
                }
            }));
        }
    }

    private boolean mayReadAhead(Progress at) {
        return at.fault == null && at.handler.readsAhead() && (open == null || open.handled.size() < Reference.MOST);
    }

    /** Whether a batch waits for further messages, so that one entry adds many to the light queues. */
    private boolean gathers(Batch batch) {
        if (closed || batch.isDue || !mayReadAhead(batch.at)) {
            return false;
        }
        if (!batch.gathers) {
            long millis =
                    GATHER_MILLIS - TimeUnit.NANOSECONDS.toMillis(broker.host().nanos() - lastEndNanos);
            Runnable due = () -> inTurn(() -> batch.isDue = true);
            batch.gathers = millis > 0 && batch.at.handler.mayGather(due);
            if (batch.gathers) {
                context.scheduler().after(millis, due);
            }
        }
        return batch.gathers;
    }

    private static void throwIfFailed(@Nullable Throwable fault) {
        if (fault != null) {
            throw new CompletionException(Stages.causeOf(fault));
        }
    }

    private MergedQueues open(long[] offsets) {
        return new MergedQueues(
                indexes()
                        .mapToObj(i -> new PulledQueue(
                                queues.get(i), sources.get(i), recreations.get(i), offsets[i], handler, context))
                        .toList(),
                context);
    }

    private IntStream indexes() {
        return IntStream.range(0, queues.size());
    }

    /** Whether the offsets must be found again, for example because the broker has lost part of its commit log. */
    private boolean isOutdated(Progress at) {
        return at.mustGoBack || broker.counted(0) != at.generationBase;
    }

    private void findOffsets() {
        progress = null;
        merged = null;
        long base = broker.counted(0);
        List<CompletableFuture<Found>> found =
                indexes().mapToObj(i -> findOffset(i).toCompletableFuture()).toList();
        isBusy = true;
        Stages.all(found)
                .whenComplete((all, fault) -> inTurn(() -> {
                    isBusy = false;
                    throwIfFailed(fault);
                    if (broker.counted(0) != base) {
                        throw new GatewayException(Category.RETRY, broker + " has lost part of its commit log");
                    }
                    long[] offsets = found.stream()
                            .mapToLong(each -> each.join().offset())
                            .toArray();
                    begin(
                            base,
                            offsets,
                            found.stream().mapToLong(each -> each.join().end()).toArray());
                    recent.forgetFrom(offsets);
                }));
    }

    /** With a new handler: the broker may have lost what the last one knew. */
    private void begin(long base, long[] offsets, long[] againUntil) {
        progress = new Progress(base, handler.begin(broker, context.assignment()), offsets, againUntil);
        context.checkpoints().move(checkpoints, base, offsets);
        order.begin(base, offsets);
    }

    /**
     * If the broker lost messages from before the checkpoint, new messages have their offsets, so the reader goes back.
     * It also goes back if any broker may have lost a copy.
     */
    private CompletionStage<Found> findOffset(int queue) {
        ConsumeQueue source = sources.get(queue);
        long saved = checkpoints.get(queue).next;
        if (saved == ShardCheckpoints.NONE) {
            return source.firstAtOrAfter(start);
        }
        if (recreations.get(queue).isRecreated()) {
            return source.end().thenApply(end -> new Found(0, end));
        }
        long changed = broker.firstChangeSince(saved);
        long at = Math.min(Broker.uncounted(saved), recent.firstWithLostCopy(queue));
        if (changed != Broker.NOWHERE) {
            return source.firstAtOrAfter(changed)
                    .thenApply(first -> new Found(Math.min(at, first.offset()), first.end()));
        }
        return source.end()
                .thenCompose(end -> at <= end
                        ? CompletableFuture.completedStage(new Found(at, end))
                        : source.firstAtOrAfter(start)); // the topic was deleted and created again
    }

    /** The checkpoints stay before a message that is left to the other reader, so that the next reader also waits. */
    private void moveTo(Progress at, long[] offsets) {
        order.finished(offsets);
        if (!order.hasLeft() && at.handler.canResume(indexes().anyMatch(i -> offsets[i] < at.againUntil[i]))) {
            at.resumable = offsets;
            context.checkpoints().move(checkpoints, at.generationBase, offsets);
        }
    }

    /** @param behind the offsets behind the batch */
    private void handle(Progress at, List<Pulled> batch, long[] behind) {
        CompletionStage<Void> prepared =
                handler.prepare(batch.stream().map(Pulled::message).toList());
        isBusy = true;
        prepared.whenComplete((ready, fault) -> inTurn(() -> {
            isBusy = false;
            throwIfFailed(fault);
            forgetFailures();
            if (!closed && at.equals(progress) && at.fault == null && !isOutdated(at)) {
                handlePrepared(at, batch, behind);
            }
        }));
    }

    private void handlePrepared(Progress at, List<Pulled> batch, long[] behind) {
        if (!context.assignment().isSure()) {
            throw new GatewayException(Category.RETRY, "other nodes may have declared this one dead");
        }
        if (open == null) {
            open = new Batch(at, context.brokers().get());
        }
        at.taken = behind;
        for (Pulled each : batch) {
            boolean again = each.message().getQueueOffset() < at.againUntil[each.queue()];
            QueueAddress queue = queues.get(each.queue());
            order.onHandled(each.message());
            open.handled.add(CompletableFuture.completedFuture(each.message())
                    .thenCompose(message -> at.handler.handle(message, again))
                    .exceptionallyCompose(fault -> skipIfPermanent(queue, each.message(), fault)));
        }
    }

    private void end(Batch batch) {
        open = null;
        isFinishing = true;
        lastEndNanos = broker.host().nanos();
        long[] behind = batch.at.taken;
        CompletionStage<Void> unused = Stages.start(
                        () -> {
                            batch.at.handler.endOfBatch();
                            return Stages.all(batch.handled);
                        },
                        Runnable::run)
                .whenComplete((all, fault) -> inTurn(() -> finish(batch, behind, fault)));
    }

    /** The copies of a batch are before these marks. If a broker got a new log generation meanwhile, its mark counts as lost. */
    private Map<Broker, Long> marksAfter(Batch batch) {
        Map<Broker, Long> marks = new HashMap<>(2);
        for (Broker each : context.brokers().get()) {
            long before = batch.marks.getOrDefault(each, each.mark());
            if (before >= 0 && before < each.counted(0)) {
                marks.put(each, each.counted(0) - 1);
            } else if (each.answers() || each.mark() != before) {
                marks.put(each, each.mark());
            }
        }
        return Map.copyOf(marks);
    }

    private void finish(Batch batch, long[] behind, @Nullable Throwable fault) {
        Progress at = batch.at;
        isFinishing = false;
        at.fault = at.fault == null ? fault : at.fault;
        if (at.fault == null
                && !isOutdated(at)) { // otherwise the messages are read again, since their copies may be lost
            recent.add(at.resumable, marksAfter(batch), broker.host().nanos());
            moveTo(at, behind);
        } else if (at.fault != null && open == null && !closed) {
            long[] againUntil = indexes()
                    .mapToLong(i -> Math.max(at.againUntil[i], behind[i]))
                    .toArray();
            if (!at.mustGoBack) {
                begin(at.generationBase, at.resumable, againUntil);
            }
            throwIfFailed(at.fault);
        }
    }

    /** Skips and counts a message that can never be handled, so that it does not block the others. */
    private CompletionStage<Void> skipIfPermanent(QueueAddress queue, MessageExt message, Throwable fault) {
        if (!context.assignment().givesUpAfter(fault)) {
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

    private void forgetFailures() {
        failures = 0;
        warned = false;
    }

    /** The checkpoints go back to 0 while the topic is missing: a new one could pass them before the next pull. */
    private boolean isDeleted(Throwable fault) {
        return progress != null
                && Arrays.stream(progress.resumable).anyMatch(offset -> offset > 0)
                && broker.answers() // a slave learns of a topic late
                && BrokerCalls.isTopicMissing(fault);
    }

    /** The messages that wait are pulled again. */
    private @Nullable Void pauseAfter(Throwable fault) {
        if ((merged != null && merged.hasLostMessages()) || isDeleted(fault)) {
            progress = null;
        }
        merged = null;
        if (isPaused) {
            return null;
        }
        isPaused = true;
        context.pullTerms().failures().increment();
        if (RETRIES.pauseMillis(failures) == RETRIES.longestMillis()
                && !warned
                && context.pullTerms().warnings().isDue(broker)) {
            warned = true;
            LOG.warn(
                    "topic={} broker={} messages of backend services are not read: {}",
                    queues.get(0).topic(),
                    broker,
                    fault.toString());
        }
        context.scheduler().after(RETRIES.pauseMillis(failures++), () -> inTurn(() -> isPaused = false));
        return null;
    }

    /** @return completes when no message is being handled; messages handled until then still move the checkpoints */
    CompletionStage<Void> close() {
        closed = true;
        inTurn(() -> {});
        return stopped;
    }
}
