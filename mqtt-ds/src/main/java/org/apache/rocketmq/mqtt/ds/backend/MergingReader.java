// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import com.google.common.util.concurrent.MoreExecutors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.backend.TopicPuller.Pulled;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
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
 * it begins the next batch. One event loop owns its state. Its requests begin there, so their answers arrive there too.
 */
final class MergingReader {

    private static final Logger LOG = LoggerFactory.getLogger(MergingReader.class);

    private static final Backoff RETRIES = new Backoff(100, 5_000);
    /** Between the ends of two batches, if no subscriber waits for the second. */
    private static final long GATHER_MILLIS = 25;

    private final List<QueueAddress> queues;
    private final List<ConsumeQueue> sources;

    private final Broker broker;

    private final ShardContext context;
    private final PullPauses pauses;
    private final RecentBatches recent = new RecentBatches();
    private final BatchLimit limit;
    private final Executor turns;

    /** By the names of their handlers. The first prepares for all, and the last needs all messages that the others need. */
    private volatile List<Job> jobs = List.of();

    private @Nullable Change change;
    private int waitsForHandler;
    private boolean isWaitingForHandler;

    private @Nullable Progress progress; // null until the offsets are found
    private @Nullable TopicPuller puller;
    private boolean isBusy; // finds the offsets, or prepares messages
    private @Nullable Batch open; // takes further messages
    private boolean isFinishing; // a batch has ended, and is not done
    private long lastEndNanos;
    private boolean isPaused;
    private int failures;
    private boolean warned;

    /** @param lowest for each queue, the first offset that it has needed. Earlier batches were for another job */
    private record Job(ReaderJob terms, List<RecreationCheck> recreations, AtomicLongArray lowest) {
        BackendMessageHandler handler() {
            return terms.handler();
        }
    }

    /** The next jobs, which begin when no message is being handled. */
    private record Change(List<ReaderJob> jobs, CompletableFuture<Void> done) {}

    /** Offsets of all queues in one log generation. The arrays are replaced, and not changed. */
    private static final class Progress {
        final long generationBase; // Broker.counted(0)
        final QueueHandler handler;
        final long[][] starts; // of each job; it has handled the earlier messages, or needs none of them
        final long[] againUntil; // messages before these offsets may have been handled
        long[] taken; // by the handler
        long[] resumable; // the checkpoints
        boolean mustGoBack;

        @Nullable
        Throwable fault; // of a batch; its messages and all later ones are read again

        Progress(long generationBase, QueueHandler handler, long[][] starts, long[] offsets, long[] againUntil) {
            this.starts = starts;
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
        long bytes;
        boolean gathers;
        boolean isDue;

        Batch(Progress at, Collection<Broker> brokers) {
            brokers.forEach(each -> marks.put(each, each.mark()));
            this.at = at;
        }
    }

    MergingReader(List<QueueAddress> queues, ShardContext context) {
        this.queues = queues;
        this.sources = queues.stream().map(context.sources()).toList();

        this.broker = queues.get(0).broker();

        this.context = context;
        this.limit = new BatchLimit(context.pullTerms().bytesInBatches());
        this.turns = MoreExecutors.newSequentialExecutor(context.loops().get());
        this.lastEndNanos = broker.host().nanos() - TimeUnit.MILLISECONDS.toNanos(GATHER_MILLIS);
        this.pauses = new PullPauses(context.scheduler(), broker.host()::nanos);
    }

    /**
     * Replaces the jobs. Without any, the reader stops.
     *
     * @return completes when no message is being handled for the former ones; until then their checkpoints move
     */
    CompletionStage<Void> assign(List<ReaderJob> wanted) {
        Change next = new Change(
                wanted.stream()
                        .sorted(Comparator.comparing(job -> job.handler().name()))
                        .toList(),
                new CompletableFuture<>());
        inTurn(() -> {
            if (change != null) {
                CompletionStage<Boolean> _ = next.done.thenApply(change.done::complete);
            }
            change = next;
        });
        return next.done;
    }

    private void apply(Change next) {
        jobs = next.jobs.stream()
                .map(terms -> jobs.stream()
                        .filter(job -> job.terms.equals(terms))
                        .findAny()
                        .orElseGet(() -> newJob(terms)))
                .toList();
        change = null;
        progress = null;
        puller = null;
        next.done.complete(null);
    }

    private Job newJob(ReaderJob terms) {
        AtomicLongArray lowest =
                new AtomicLongArray(indexes().mapToLong(i -> Long.MAX_VALUE).toArray());
        indexes()
                .forEach(i -> terms.checkpoints().get(i).firstUnsafe =
                        () -> Math.max(lowest.get(i), recent.firstWithUnsafeCopy(i)));
        return new Job(
                terms,
                indexes()
                        .mapToObj(i -> new RecreationCheck(
                                sources.get(i), broker, terms.checkpoints().get(i), this::goBack))
                        .toList(),
                lowest);
    }

    /**
     * A topic has two handlers: for single clients, and for subscribers. They start one after the other. If the first
     * read on alone, its messages would overtake earlier messages that the second has yet to add. See
     * {@code QueueDispatcherTest#directAndSubscribedMessagesHaveOneOrder}.
     */
    private boolean awaitsHandler() {
        String topic = queues.get(0).topic();
        if (jobs.size() > 1
                || !context.readers()
                        .awaitsHandler
                        .test(topic, jobs.get(0).handler().name()::equals)) {
            waitsForHandler = 0;
            return false;
        }
        if (!isWaitingForHandler) {
            isWaitingForHandler = true;
            if (waitsForHandler > 0) { // its lookup may have failed
                var _ = context.readers().refresh.apply(topic);
            }
            context.scheduler()
                    .after(RETRIES.pauseMillis(waitsForHandler++), () -> inTurn(() -> isWaitingForHandler = false));
        }
        return true;
    }

    /** For example, if another broker has lost copies. Any thread. */
    void goBackIfNeeded() {
        if (recent.firstWithLostCopy(0) != Long.MAX_VALUE
                || jobs.stream().flatMap(job -> job.recreations.stream()).anyMatch(RecreationCheck::isRecreated)) {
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
    private void inTurn(Runnable step) {
        turns.execute(() -> CompletableFuture.runAsync(step, Runnable::run)
                .thenRun(this::advance)
                .exceptionally(this::pauseAfter));
    }

    private void advance() {
        if (open != null && !isFinishing && !gathers(open)) {
            end(open);
        }
        boolean isHandling = open != null || isFinishing;
        if (change != null && !isHandling) {
            apply(change);
        }
        if (change != null || jobs.isEmpty() || isBusy || isPaused || awaitsHandler()) {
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

        TopicPuller reading = puller == null || puller.readsAnotherServer() ? open(at) : puller;
        puller = reading;
        List<Pulled> batch = reading.take();
        if (batch.isEmpty()) {
            at.taken = reading.offsets();
            // Only messages that no handler needs were passed. While an earlier batch is unfinished, the checkpoints
            // must stay before it (QueueDispatcherTest#neitherLosesNorRepeatsNorReordersAMessageInManyCrashes).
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
            request.whenComplete((answer, fault) -> inTurn(() -> {
                // The jobs or the log may have changed since the request. Its answer or failure is then about offsets
                // that the reader has left (MergingReaderTest#ignoresThePullsOfFormerJobs).
                if (reading.equals(puller) && !isOutdated(at)) {
                    throwIfFailed(fault);
                    answer.run();
                }
            }));
        }
    }

    /**
     * Whether further messages may be prepared while a batch is being added. After a fault they would be dropped.
     */
    private boolean mayReadAhead(Progress at) {
        int gathered = open == null ? 0 : open.handled.size();
        return at.fault == null && gathered < at.handler.mostAhead() && limit.hasRoom(gathered);
    }

    /** Whether a batch waits for further messages, so that one entry adds many to the light queues. */
    private boolean gathers(Batch batch) {
        if (change != null || batch.isDue || batch.handled.size() >= Reference.MOST || !mayReadAhead(batch.at)) {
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

    private TopicPuller open(Progress at) {
        List<Job> all = jobs;
        BackendMessageHandler widest = all.get(all.size() - 1).handler();
        return new TopicPuller(
                indexes()
                        .mapToObj(i -> new PulledQueue(
                                queues.get(i),
                                sources.get(i),
                                (from, pulled) -> checkRecreation(all, at, i, from, pulled),
                                at.taken[i],
                                widest,
                                pauses,
                                context))
                        .toList(),
                context);
    }

    private static CompletionStage<PullResponse> checkRecreation(
            List<Job> all, Progress at, int queue, long from, PullResponse pulled) {
        CompletionStage<PullResponse> checked = CompletableFuture.completedStage(pulled);
        for (int job = 0; job < all.size(); job++) {
            checked = checked.thenCombine(
                    all.get(job).recreations.get(queue).after(Math.max(from, at.starts[job][queue]), pulled),
                    (one, same) -> one);
        }
        return checked;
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
        puller = null;
        long base = broker.counted(0);
        List<Job> asked = jobs;
        List<List<CompletableFuture<Found>>> found = asked.stream()
                .map(job -> indexes()
                        .mapToObj(i -> findOffset(job, i).toCompletableFuture())
                        .toList())
                .toList();
        isBusy = true;
        Stages.all(found.stream().flatMap(List::stream).toList())
                .whenComplete((all, fault) -> inTurn(() -> {
                    isBusy = false;
                    throwIfFailed(fault);
                    // The log was cut during the search, so some offsets may be of the old log and some of the new.
                    if (broker.counted(0) != base) {
                        throw new GatewayException(Category.RETRY, broker + " has lost part of its commit log");
                    }
                    // The results are in the order of the jobs that were asked for. For other jobs, the next turn
                    // searches again (MergingReaderTest#ignoresTheOffsetsThatItFindsForFormerJobs).
                    if (asked.equals(jobs)) {
                        begin(base, found);
                    }
                }));
    }

    /** @param found by job and queue */
    private void begin(long base, List<List<CompletableFuture<Found>>> found) {
        long[][] starts = new long[found.size()][queues.size()];
        long[] offsets = new long[queues.size()];
        long[] ends = new long[queues.size()];
        long[] repeatedFrom = new long[queues.size()]; // by all jobs that have had these messages
        Arrays.fill(offsets, Long.MAX_VALUE);
        for (int job = 0; job < starts.length; job++) {
            for (int i = 0; i < offsets.length; i++) {
                Found each = found.get(job).get(i).join();
                starts[job][i] = each.offset();
                if (each.offset() > jobs.get(job).lowest.accumulateAndGet(i, each.offset(), Math::min)) {
                    repeatedFrom[i] = Math.max(repeatedFrom[i], each.offset());
                }
                offsets[i] = Math.min(offsets[i], each.offset());
                ends[i] = Math.max(ends[i], each.end());
            }
        }
        begin(base, starts, offsets, ends);
        recent.forgetFrom(repeatedFrom);
    }

    /** With a new handler: the broker may have lost what the last one knew. */
    private void begin(long base, long[][] starts, long[] offsets, long[] againUntil) {
        progress = new Progress(
                base, jobs.get(0).handler().begin(broker, context.assignment()), starts, offsets, againUntil);
        moveCheckpoints(progress);
    }

    private void moveCheckpoints(Progress at) {
        for (int job = 0; job < at.starts.length; job++) {
            long[] offsets = at.starts[job].clone();
            Arrays.setAll(offsets, i -> Math.max(offsets[i], at.resumable[i]));
            context.checkpoints().move(jobs.get(job).terms.checkpoints(), at.generationBase, offsets);
        }
    }

    /**
     * Where a job goes on in a queue: usually at its checkpoint. It goes back in two cases.
     *
     * <p>A failover has cut the log before the checkpoint, and new messages have taken the offsets of the lost
     * messages. At the checkpoint, the reader would skip them. See
     * {@code MergingReaderTest#goesBackFromTheCheckpointOfAnotherGatewayIfTheBrokerLostMessagesBeforeIt}.
     *
     * <p>A broker has lost the entry for a message that is still there. See
     * {@code MergingReaderTest#handlesAMessageAgainIfTheBrokerLostItsCopy}.
     */
    private CompletionStage<Found> findOffset(Job job, int queue) {
        long start = job.terms.start();
        ConsumeQueue source = sources.get(queue);
        long saved = job.terms.checkpoints().get(queue).next;
        if (saved == ShardCheckpoints.NONE) {
            return source.firstAtOrAfter(start);
        }
        if (job.recreations.get(queue).isRecreated()) {
            return source.end().thenApply(end -> new Found(0, end));
        }
        long changed = broker.firstChangeSince(saved);
        long at = Math.min(Broker.uncounted(saved), Math.max(job.lowest.get(queue), recent.firstWithLostCopy(queue)));
        if (changed != Broker.NOWHERE) {
            return source.firstAtOrAfter(changed)
                    .thenApply(first -> new Found(Math.min(at, first.offset()), first.end()));
        }
        return source.end()
                .thenCompose(end -> at <= end
                        ? CompletableFuture.completedStage(new Found(at, end))
                        : source.firstAtOrAfter(start)); // the topic was deleted and created again
    }

    private void moveTo(Progress at, long[] offsets) {
        if (at.handler.canResume(indexes().anyMatch(i -> offsets[i] < at.againUntil[i]))) {
            at.resumable = offsets;
            moveCheckpoints(at);
        }
    }

    /** @param behind the offsets behind the batch */
    private void handle(Progress at, List<Pulled> batch, long[] behind) {
        List<List<BackendMessageHandler>> handlers =
                batch.stream().map(each -> handlersOf(at, each)).toList();
        CompletionStage<Void> prepared = jobs.get(0)
                .handler()
                .prepare(batch.stream().map(Pulled::message).toList());
        isBusy = true;
        prepared.whenComplete((ready, fault) -> inTurn(() -> {
            isBusy = false;
            throwIfFailed(fault);
            forgetFailures();
            // The lookup of the routes takes time. If the jobs or the log have changed meanwhile, or a batch has
            // failed, the reader pulls again from its checkpoints. These messages would then be handled twice, out of
            // order, or although they are lost
            // (MergingReaderTest#dropsAMessageThatTheBrokerLosesWhileItsRoutesAreLookedUp).
            if (change == null && at.equals(progress) && at.fault == null && !isOutdated(at)) {
                handlePrepared(at, batch, handlers, behind);
            }
        }));
    }

    private List<BackendMessageHandler> handlersOf(Progress at, Pulled pulled) {
        List<BackendMessageHandler> handlers = new ArrayList<>(at.starts.length);
        for (int job = 0; job < at.starts.length; job++) {
            BackendMessageHandler handler = jobs.get(job).handler();
            if (pulled.message().getQueueOffset() >= at.starts[job][pulled.queue()]
                    && handler.needs(pulled.message())) {
                handlers.add(handler);
            }
        }
        return handlers;
    }

    private void handlePrepared(
            Progress at, List<Pulled> batch, List<List<BackendMessageHandler>> handlers, long[] behind) {
        // This gateway has not renewed its lease in time, so another gateway may be adding the same messages
        // (MergingReaderTest#handlesNothingWhileAnotherGatewayMayHaveTakenOver).
        if (!context.assignment().isSure()) {
            throw new GatewayException(Category.RETRY, "other nodes may have declared this one dead");
        }
        if (open == null) {
            open = new Batch(at, context.brokers().get());
        }
        at.taken = behind;
        for (int i = 0; i < batch.size(); i++) {
            Pulled each = batch.get(i);
            List<BackendMessageHandler> wanting = handlers.get(i);
            boolean again = each.message().getQueueOffset() < at.againUntil[each.queue()];
            QueueAddress queue = queues.get(each.queue());

            open.bytes += limit.take(each.message());
            open.handled.add(CompletableFuture.completedFuture(each.message())
                    .thenCompose(message -> at.handler.handle(wanting, message, again))
                    .exceptionallyCompose(fault -> skipIfPermanent(queue, each.message(), fault)));
        }
    }

    private void end(Batch batch) {
        open = null;
        isFinishing = true;
        lastEndNanos = broker.host().nanos();
        long[] behind = batch.at.taken;
        CompletionStage<Void> _ = Stages.invoke(() -> {
                    batch.at.handler.endOfBatch();
                    return Stages.all(batch.handled);
                })
                .whenComplete((all, fault) -> inTurn(() -> finish(batch, behind, fault)));
    }

    /**
     * The marks before which the entries of a batch lie. A broker can store an entry and lose it in a failover before
     * the batch is done. Its present mark would then say that nothing is lost, so the batch gets a mark in the lost
     * log. See {@code MergingReaderTest#handlesAMessageAgainIfAnotherBrokerLostItsEndWhileTheCopyWasUnderWay}.
     */
    private Map<Broker, Long> marksAfter(Batch batch) {
        Map<Broker, Long> marks = new HashMap<>(2);
        for (Broker each : context.brokers().get()) {
            long before = batch.marks.getOrDefault(each, each.mark());
            if (before >= 0 && before < each.startOfGeneration()) {
                marks.put(each, each.startOfGeneration() - 1);
            } else if (each.answers() || each.mark() != before) {
                // This broker may have got entries of the batch. A silent broker whose mark has not moved has got none.
                // With its mark, the stored checkpoint would wait for a slave that may never report.
                marks.put(each, each.mark());
            }
        }
        return Map.copyOf(marks);
    }

    private void finish(Batch batch, long[] behind, @Nullable Throwable fault) {
        Progress at = batch.at;
        isFinishing = false;
        limit.onDone(batch.handled.size(), batch.bytes, broker.host().nanos() - lastEndNanos);
        at.fault = at.fault == null ? fault : at.fault;
        // If the log has changed, the checkpoints stay and the messages are read again: their entries may be lost.
        if (at.fault == null && !isOutdated(at)) {
            recent.add(at.resumable, marksAfter(batch), broker.host().nanos());
            moveTo(at, behind);
        } else if (at.fault != null && open == null && change == null) {
            // A batch that was opened behind the failed batch must end first. Its messages, too, may have been added,
            // so all up to its end are searched for when they are read again.
            long[] againUntil = indexes()
                    .mapToLong(i -> Math.max(at.againUntil[i], behind[i]))
                    .toArray();
            if (!at.mustGoBack) {
                begin(at.generationBase, at.starts, at.resumable, againUntil);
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

    /**
     * Whether the topic was deleted. The checkpoints then go back to 0 at once. If they waited for the new topic, that
     * could grow past them between two pulls, and its first messages would be skipped. See
     * {@code MergingReaderTest#readsATopicFromItsStartThatWasMissingAndHasPassedTheOldOffset}.
     */
    private boolean isDeleted(Throwable fault) {
        return progress != null
                && Arrays.stream(progress.resumable).anyMatch(offset -> offset > 0)
                && broker.answers() // a slave learns of a topic late
                && BrokerCalls.isTopicMissing(fault);
    }

    /** The messages that wait are pulled again. */
    private @Nullable Void pauseAfter(Throwable fault) {
        if ((puller != null && puller.hasLostMessages()) || isDeleted(fault)) {
            progress = null;
        }
        puller = null;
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
}
