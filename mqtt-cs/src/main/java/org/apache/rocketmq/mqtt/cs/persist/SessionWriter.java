// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import io.netty.channel.Channel;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the changes of one persistent session to the session store, in their order: one write at a time, and later
 * changes wait for the next.
 *
 * <p>Queue positions and messages of QoS 1 are written by the {@link CommitTimer}, so a crash may cause duplicates at
 * QoS 1. Subscriptions and packet ids of QoS 2 must be stored before they take effect: the caller uses {@link #flush}
 * and waits.
 *
 * <p>A write is retried while the store is unavailable. If the store refuses it, another connection owns the client.
 * Event loop only; ends with the session.
 */
public final class SessionWriter {

    private static final Logger LOG = LoggerFactory.getLogger(SessionWriter.class);

    /** How far a session has read one light queue at one broker. Event loop only. */
    public interface QueueProgress {

        QueueName queue();

        String broker();

        /** Log position behind the last message that was sent; -1 while nothing was sent. */
        long sentUpTo();

        /** Log positions, at or after the position, of messages that were sent. Ascending; at most about 2,000. */
        default List<Long> sentAhead() {
            return List.of();
        }
    }

    private final CommitTimer timer;
    private final Claim claim;
    private final Channel channel;
    private final Consumer<Throwable> onRefused;
    private ChangeBatch next = new ChangeBatch();
    private ChangeBatch current = new ChangeBatch();
    /** Packet ids of messages that were not taken from their shared group. */
    private final Set<Integer> notTaken = new HashSet<>(0);

    /** Queues that may have sent messages ahead since {@link #addSentAhead}. */
    private final Set<QueueProgress> used = Collections.newSetFromMap(new IdentityHashMap<>(2));

    private boolean writing;
    private boolean waitingForRetry;
    private boolean closed;
    private long retryMillis;

    /**
     * @param unwritten changes that the client's last connection could not write
     * @param onRefused called once, when the store refuses a write and this session can write nothing more
     */
    public SessionWriter(
            CommitTimer timer,
            Claim claim,
            Channel channel,
            List<SessionChange> unwritten,
            Consumer<Throwable> onRefused) {
        this.timer = timer;
        this.claim = claim;
        this.channel = channel;
        this.onRefused = onRefused;
        this.retryMillis = timer.settings.retryMin().toMillis();
        unwritten.forEach(next::addInherited);
        if (!unwritten.isEmpty()) {
            timer.schedule(this);
        }
    }

    /** Writes a change with the next commit. */
    public void add(SessionChange change) {
        if (change instanceof SessionChange.Unsubscribed unsubscribed) {
            used.removeIf(one -> one.queue().equals(unsubscribed.queue()));
        }
        next.add(change);
        timer.schedule(this);
    }

    /** The session starts to read its direct queue or its retry queue, which belong to no filter. */
    public void queueStarted(QueueName queue, StartPoint from) {
        from.marks().forEach((broker, mark) -> add(new SessionChange.Moved(queue, broker, mark)));
    }

    public void progressed(QueueProgress progress) {
        used.add(progress);
        next.addProgress(progress);
        timer.schedule(this);
    }

    /**
     * Adds the messages that were sent beyond the positions. Commits leave them out: the positions pass them a moment
     * later, unless the session ends.
     */
    private void addSentAhead() {
        if (timer.store.storesSentAhead()) {
            for (QueueProgress one : used) {
                List<Long> places = one.sentAhead();
                if (!places.isEmpty()) {
                    next.add(new SessionChange.SentAhead(one.queue(), one.broker(), places));
                    next.addProgress(one);
                }
            }
        }
        used.clear();
    }

    /** Like {@link #flush()}, for a session that sends nothing more: leaves nothing for {@link #close}. */
    public CompletionStage<Void> flushAll() {
        addSentAhead();
        return flush();
    }

    /**
     * Runs the callback on the event loop when all changes so far are stored. It does not run if the session ends
     * before.
     */
    public void flush(Runnable onStored) {
        CompletionStage<Void> unused = flush().thenRun(() -> PortCall.run(onStored, channel));
    }

    /** Writes now. Completes on the event loop when all changes so far are stored; fails if the session ends before. */
    public CompletionStage<Void> flush() {
        return flushWith(this::writeNow);
    }

    /**
     * Like {@link #flush()}, but writes after the tasks that wait on the event loop: then all topic filters of a
     * SUBSCRIBE share a write.
     */
    public CompletionStage<Void> flushSoon() {
        return flushWith(() -> PortCall.execute(timer.loop, this::writeNow));
    }

    private CompletionStage<Void> flushWith(Runnable write) {
        assert timer.loop.inEventLoop();
        if (closed) {
            return CompletableFuture.failedStage(sessionEnded());
        }
        if (!next.isEmpty()) {
            CompletionStage<Void> written = next.whenWritten();
            write.run();
            return written;
        }
        return writing ? current.whenWritten() : CompletableFuture.completedStage(null);
    }

    private GatewayException sessionEnded() {
        return new GatewayException(Category.REFUSED, "client=" + claim.client() + " session has ended");
    }

    void writeNow() {
        if (closed || writing || waitingForRetry) {
            return;
        }
        if (next.isEmpty()) {
            if (next.hasWaiters()) { // its changes have cancelled each other: a message was sent and acknowledged
                ChangeBatch empty = next;
                next = new ChangeBatch();
                empty.written();
            }
            return;
        }
        writing = true;
        current = next;
        next = new ChangeBatch();
        List<SessionChange> changes = current.changes();
        PortCall.call(
                channel,
                () -> timer.store.writeTaken(claim, changes),
                refused -> {
                    notTaken.addAll(refused);
                    written();
                },
                this::failed);
    }

    /**
     * Whether a message that was written as {@link SessionChange.Taken} belongs to this session now. To be called once,
     * when the change is stored.
     */
    public boolean wasTaken(int packetId) {
        return !notTaken.remove(packetId);
    }

    private void written() {
        ChangeBatch done = current;
        writing = false;
        retryMillis = timer.settings.retryMin().toMillis();
        if (!closed) {
            done.written();
            writeNow();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task is never cancelled
    private void failed(Throwable fault) {
        writing = false;
        if (closed) {
            return;
        }
        current.append(next);
        next = current;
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

    /**
     * Stops writing. To be called once. @return all changes that may not be stored, for the client's next connection
     */
    public List<SessionChange> close() {
        assert timer.loop.inEventLoop();
        closed = true;
        if (writing) {
            current.append(next);
            next = current;
        }
        addSentAhead();
        // The store knows whether a message was taken. If it was not, the group delivers it to another member.
        List<SessionChange> changes = next.changes().stream()
                .filter(change -> !(change instanceof SessionChange.Taken))
                .toList();
        next.abandon(sessionEnded());
        return changes;
    }
}
