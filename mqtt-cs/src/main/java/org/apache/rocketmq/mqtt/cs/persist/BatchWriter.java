// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.collect.SlimQueue;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedPosition;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the changes of one persistent session to the session store, in their order: one write at a time, and later
 * changes wait for the next. A write is retried while the store is unavailable. If the store refuses it, another
 * connection owns the client. Event loop only; ends with the session.
 */
final class BatchWriter implements SessionWriter {

    private static final Logger LOG = LoggerFactory.getLogger(BatchWriter.class);

    private final CommitTimer timer;
    private final Claim claim;
    private final SessionOwner owner;
    private final Consumer<Throwable> onRefused;
    // An idle session has neither batch.
    private @Nullable ChangeBatch next;
    private @Nullable ChangeBatch current;
    /** Packet ids of messages that were not taken from their shared group. */
    private final Queue<Integer> notTaken = new SlimQueue<>();

    /** Whether a commit or a flush has found another write in progress. */
    private boolean isDue;

    private boolean isScheduled;

    private boolean waitingForRetry;
    private boolean closed;
    private long retryMillis;
    private long begunAtNanos;

    /** Null unless the next write waits for PUBRECs: see {@link #awaitPubRecs}. */
    private @Nullable Future<?> pause;

    private int awaitedPubRecs;

    BatchWriter(
            CommitTimer timer,
            Claim claim,
            SessionOwner owner,
            List<SessionChange> unwritten,
            Consumer<Throwable> onRefused) {
        this.timer = timer;
        this.claim = claim;
        this.owner = owner;
        this.onRefused = onRefused;
        this.retryMillis = timer.settings.retryMin().toMillis();
        if (!unwritten.isEmpty()) {
            unwritten.forEach(next()::addInherited);
            schedule();
        }
    }

    private ChangeBatch next() {
        next = next == null ? new ChangeBatch() : next;
        return next;
    }

    /** The write has failed, or its result will not be known. Its changes go back in front of the later changes. */
    private void takeBack() {
        if (current != null) {
            current.append(next());
            next = current;
            current = null;
        }
    }

    @Override
    public boolean isStored() {
        return true;
    }

    @Override
    public void add(SessionChange change) {
        next().add(change);
        schedule();
        if (change instanceof SessionChange.Released && pause != null && --awaitedPubRecs == 0) {
            endPause();
        }
    }

    @Override
    public void queueStarted(QueueName queue, StartPoint from) {
        from.marks().forEach((broker, logPosition) -> add(new SessionChange.Moved(queue, broker, logPosition)));
    }

    @Override
    public void retainedProgressed(QueueName name, RetainedPosition position, boolean isFirst) {
        next().addRetained(name, position, isFirst);
        schedule();
    }

    @Override
    public void retainedEnded(QueueName name) {
        next().endRetained(name);
        schedule();
    }

    @Override
    public void progressed(QueueProgress progress) {
        next().addProgress(progress);
        // What is not written must fit into the answer to a takeover, so a session with many busy queues does not wait
        // for the timer. (SessionWriterTest#manyMovedQueuesDoNotWaitForTheTimer)
        if (next().movedQueues() >= Slices.SIZE && !isDue) {
            isDue = true;
            PortCall.execute(timer.loop, this::writeNow);
        }
        schedule();
    }

    private void schedule() {
        if (!isScheduled) {
            isScheduled = true;
            timer.schedule(this);
        }
    }

    /** Writes all that a crash must not undo. */
    void commit(SessionStore.Pack pack) {
        isScheduled = false;
        writeTo(pack);
    }

    @Override
    public void flush(Runnable onStored) {
        CompletionStage<Void> _ = flush().thenRun(() -> PortCall.run(onStored, owner));
    }

    @Override
    public CompletionStage<Void> flush() {

        assert timer.loop.inEventLoop();
        if (closed) {
            return CompletableFuture.failedStage(sessionEnded());
        }
        if (next != null && !next.isEmpty()) {
            boolean isFirst = !next.hasWaiters();
            CompletionStage<Void> written = next.whenWritten();
            // A task, so that the packets of one read share the write. (SessionWriterTest#flushesOfOneTaskShareAWrite)
            if (isFirst) {
                PortCall.execute(timer.loop, this::writeNow);
            }
            return written;
        }
        // Nothing is new, but the caller's changes may be in the write that is under way.
        // (SessionWriterTest#aFlushWithoutNewChangesWaitsForTheWriteThatIsUnderWay)
        return current != null ? current.whenWritten() : CompletableFuture.completedStage(null);
    }

    private GatewayException sessionEnded() {
        return new GatewayException(Category.REFUSED, "client=" + claim.client() + " session has ended");
    }

    /** A pack of one write still saves the store from writing the whole session. */
    private void writeNow() {
        SessionStore.Pack pack = timer.store.newPack();
        writeTo(pack);
        pack.send();
    }

    private void writeTo(SessionStore.Pack pack) {
        // Only one write is under way, so that the changes reach the store in their order. This write follows it at
        // once. (SessionWriterTest#flushDuringAWriteFollowsItAtOnce)
        isDue = current != null || pause != null;
        if (closed || isDue || waitingForRetry || next == null) {
            return;
        }
        ChangeBatch batch = next;
        next = null;
        if (batch.isEmpty()) {
            // The changes have cancelled each other: a message was sent and acknowledged. A flush may still be waiting.
            // (PacketOrderTest#anUnsubscribeIsAnsweredIfTheChangesBeforeItCancelEachOther)
            batch.written();
            return;
        }
        begunAtNanos = timer.loop.ticker().nanoTime();
        current = batch;
        List<SessionChange> changes = batch.changes();
        PortCall.call(
                owner,
                () -> pack.write(claim, changes),
                refused -> {
                    refused.stream().filter(each -> !notTaken.contains(each)).forEach(notTaken::add);
                    written(batch);
                },
                this::failed);
    }

    @Override
    public boolean wasTaken(int packetId) {
        return !notTaken.remove(packetId);
    }

    private void written(ChangeBatch done) {
        current = null;
        retryMillis = timer.settings.retryMin().toMillis();
        if (!closed) {
            awaitPubRecs(done.sentExactlyOnce());
            done.written();
            // Other changes wait for the timer, or a busy session would write without a pause.
            // (SessionWriterTest#changeDuringAWriteWaitsForTheNextCommit)
            if (isDue) {
                writeNow();
            }
        }
    }

    /**
     * Several messages of QoS 2 are sent after this write, and each PUBREC needs a write before its PUBREL. If the
     * first PUBREC began a write, the others would wait for two writes, and so would each later window. So the next
     * write pauses for all of them, at most half as long as the last write took.
     * See {@code RecordedAheadTest#pubRecsOfSeparateReadsShareTheWriteAfterASlowOne}.
     */
    private void awaitPubRecs(int count) {
        long nanos = Math.min(
                (timer.loop.ticker().nanoTime() - begunAtNanos) / 2,
                timer.settings.retryMin().toNanos());
        if (count > 1 && nanos > 0 && !timer.loop.isShuttingDown()) {
            awaitedPubRecs = count;
            pause = timer.loop.schedule(this::endPause, nanos, TimeUnit.NANOSECONDS);
        }
    }

    private void endPause() {
        Objects.requireNonNull(pause).cancel(false);
        pause = null;
        if (isDue) {
            PortCall.execute(timer.loop, this::writeNow);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task is never cancelled
    private void failed(Throwable fault) {
        // close() has taken the batch back, and given its changes to the end of the claim.
        if (closed) {
            return;
        }
        takeBack();
        if (GatewayException.of(fault).category() != Category.RETRY) {
            closed = true;
            onRefused.accept(fault);
            return;
        }
        LOG.debug("client={} session not written, retry in {} ms", claim.client(), retryMillis, fault);
        waitingForRetry = true;
        timer.loop.schedule(
                () -> {
                    waitingForRetry = false;
                    writeNow();
                },
                retryMillis,
                TimeUnit.MILLISECONDS);
        retryMillis = Math.min(retryMillis * 2, timer.settings.retryMax().toMillis());
    }

    @Override
    public List<SessionChange> close() {
        assert timer.loop.inEventLoop();
        closed = true;
        takeBack();
        if (next == null) {
            return List.of();
        }
        // The store knows whether a message was taken. If it was not, the group delivers it to another member.
        List<SessionChange> changes = next.changes().stream()
                .filter(change -> !(change instanceof SessionChange.Taken))
                .toList();
        if (next.hasWaiters()) { // a stack trace is expensive
            next.abandon(sessionEnded());
        }
        return changes;
    }
}
