// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.concurrent.Future;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.port.SharedQueue.Slice;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter.QueueProgress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one light queue at one broker for one session and delivers its messages. Unacknowledged messages are in {@link
 * Inflight}; a persistent session stores both.
 *
 * <p>Reads from the window that all subscribers share. If the session falls behind it, the cursor fetches messages of
 * its own and drops them when it must stop. Event loop only; created when the first messages arrive from the broker,
 * ends with its subscription.
 */
final class Cursor extends MessageSource implements QueueProgress {

    private static final Logger LOG = LoggerFactory.getLogger(Cursor.class);
    private static final int MAX_PER_FETCH = 32;
    private static final int INITIAL_MESSAGE_SIZE = 512;

    private final SessionDelivery session;
    final QueueSubscription subscription;
    private SharedQueue queue;
    private State state = State.UNLOCATED;
    /** Queue offset of the next message. */
    private long offset;
    /** The window generation in which the offset is valid. */
    private long generation;

    private long sentUpTo = -1;
    /** Log position where the subscription starts; 0 as soon as a message behind it was seen. */
    private long startPosition;

    final EarlyDeliveries early = new EarlyDeliveries();
    /** Whether the next message was not read from the broker yet, so that its queue offset is not known. */
    private boolean isEarly;

    private @Nullable Slice slice;
    private int nextInSlice;
    private boolean behind;
    private boolean delivering;

    private final RetriedCopies copies;
    private @Nullable OmissionReporter omissions;
    private int lastMessageSize = INITIAL_MESSAGE_SIZE;
    private Duration retryDelay;
    private @Nullable Future<?> retry;

    private enum State {
        /** The offset of the first message is not known yet. */
        UNLOCATED,
        LOCATED,
        /** Waits for an answer from the store, or for the next retry. */
        READING,
        CLOSED
    }

    Cursor(SessionDelivery session, QueueSubscription subscription, SharedQueue queue) {
        this.session = session;
        this.subscription = subscription;
        this.queue = queue;
        this.copies = new RetriedCopies(session, this);
        this.startPosition = subscription.from.at(queue.broker());
        this.retryDelay = session.loop.settings.retryMin();
    }

    @Override
    public QueueName queue() {
        return subscription.queue;
    }

    @Override
    public String broker() {
        return queue.broker();
    }

    @Override
    public long sentUpTo() {
        return sentUpTo;
    }

    Delivery.Queued sourceOf(StoredMessage message) {
        return new Delivery.Queued(queue(), broker(), message.offset(), message.commitLogOffset());
    }

    void messagesArrived(SharedQueue latest) {
        queue = latest;
        if (stopReason != StopReason.IDLE) {
            moveBehindEarly();
        }
        session.ready(this);
    }

    /**
     * A cursor that must stop still moves behind the messages that it took before they were read. Otherwise they would
     * count as waiting, and the next connection of the client would get them twice.
     */
    private void moveBehindEarly() {
        MessageWindow window = queue.window();
        isEarly = false;
        while (state == State.LOCATED
                && window.generation() == generation
                && offset >= window.first()
                && offset < window.end()
                && early.contain(window.get(offset))) {
            moveBehind(window.get(offset));
            session.progressed(this);
        }
    }

    /** How many messages are in the queue behind the last one that was read. */
    long backlog() {
        return state == State.UNLOCATED ? 0 : Math.max(0, queue.window().end() - offset);
    }

    void close() {
        state = State.CLOSED;
        if (retry != null) {
            retry.cancel(false);
        }
        copies.close();
        slice = null;
        setBehind(false);
    }

    @Override
    int deliver(int max) {
        stopReason = StopReason.IDLE;
        if (subscription.isPaused()) {
            return 0;
        }
        delivering = true;
        if (state == State.UNLOCATED) {
            locate();
        }
        int delivered = 0;
        while (state == State.LOCATED && stopReason == StopReason.IDLE && !copies.areWaiting()) {
            if (delivered == max) {
                stopReason = StopReason.YIELDED;
            } else if (!session.output.isWritable()) {
                stop(StopReason.YIELDED);
            } else {
                StoredMessage next = next();
                if (next == null) {
                    break;
                }
                if (deliver(next)) {
                    delivered++;
                }
            }
        }
        delivering = false;
        return delivered;
    }

    /** @return false if the message was skipped or must wait */
    private boolean deliver(StoredMessage next) {
        if (!isEarly) {
            if (next.commitLogOffset() < startPosition || !next.isDeliverable()) {
                moveBehind(next);
                return false;
            }
            startPosition = 0;
        }
        if (!isEarly && early.contain(next)) {
            moveBehind(next);
            session.progressed(this);
            return false;
        }
        Qos qos = next.message().qos().min(subscription.granted); // [MQTT-3.8.4-6]
        Omission omission = subscription.omission(next, qos, broker());
        if (omission != null) {
            omit(next, omission);
            return false;
        }
        if (next.attempts() > 0 && isWithheld(next)) {
            return false;
        }
        if (qos != Qos.AT_MOST_ONCE && session.windowRoom() == 0) {
            stop(StopReason.WINDOW_FULL);
            return false;
        }
        moveBehind(next);
        lastMessageSize = next.message().weight();
        subscription.deliveredLive(next.message());
        session.deliver(next, qos, this);
        if (isEarly) {
            session.loop.meters.early.increment();
        }
        return true;
    }

    private void omit(StoredMessage message, Omission why) {
        if (why == Omission.STORED_WHILE_AWAY) {
            subscription.missed(message, broker());
        } else {
            omissions = omissions == null ? new OmissionReporter(session.packets, this) : omissions;
            omissions.report(message, why, isEarly);
        }
        boolean unused = message.attempts() > 0 && copies.isAcknowledged(message); // the copy has been read
        moveBehind(message);
        if (why != Omission.STORED_WHILE_AWAY && why != Omission.AWAY_AT_QOS_0) {
            session.progressed(this);
        }
    }

    /** Whether a copy of the retry queue is not to be delivered now, or not at all. */
    private boolean isWithheld(StoredMessage copy) {
        if (copies.mustWait(copy)) {
            slice = null;
            return true;
        }
        if (copies.isAcknowledged(copy)) {
            session.loop.meters.acknowledgedCopies.increment();
            moveBehind(copy);
            return true;
        }
        return false;
    }

    /** Stops and frees the fetched messages: a client that cannot take them must not use memory. */
    private void stop(StopReason reason) {
        stopReason = reason;
        slice = null;
    }

    private void moveBehind(StoredMessage message) {
        if (isEarly) {
            early.took(message);
            return;
        }
        offset = message.offset() + 1;
        sentUpTo = message.commitLogOffset() + 1;
    }

    /** The next message, from the shared window or a slice of this cursor. If there is none, a read may have begun. */
    private @Nullable StoredMessage next() {
        isEarly = false;
        while (state == State.LOCATED) {
            MessageWindow window = queue.window();
            if (window.generation() != generation || offset > window.end()) {
                restart();
                continue;
            }
            if (offset >= window.first()) {
                slice = null;
                setBehind(false);
                if (offset < window.end()) {
                    return window.get(offset);
                }
                isEarly = true;
                return early.next(window.early(), Math.max(startPosition, sentUpTo));
            }
            setBehind(true);
            if (slice == null && subscription.granted != Qos.AT_MOST_ONCE && session.windowRoom() == 0) {
                stop(StopReason.WINDOW_FULL);
                return null;
            }
            if (slice == null) {
                fetch();
            } else {
                StoredMessage next = nextOf(slice, window.first());
                if (next != null) {
                    return next;
                }
            }
        }
        return null;
    }

    /** The next message of a slice; null if the slice is used up or the cursor has reached the window. */
    private @Nullable StoredMessage nextOf(Slice from, long windowFirst) {
        while (nextInSlice < from.messages().size()) {
            StoredMessage candidate = from.messages().get(nextInSlice);
            if (candidate.offset() < offset) {
                nextInSlice++;
                continue;
            }
            skipTo(Math.min(candidate.offset(), windowFirst));
            return offset < windowFirst ? candidate : null;
        }
        skipTo(Math.min(from.next(), windowFirst));
        slice = null;
        return null;
    }

    private void skipTo(long next) {
        if (next > offset) {
            session.loop.meters.expiredAtBroker.add(next - offset);
            offset = next;
        }
    }

    /**
     * The broker has lost messages and counts the queue's offsets anew. Log positions stay valid, so the cursor
     * continues behind the last one.
     */
    private void restart() {
        LOG.debug("queue={} broker={} offset={} the broker has lost messages", queue.name(), broker(), offset);
        session.loop.meters.cursorResets.increment();
        startPosition = Math.max(Math.max(startPosition, sentUpTo), subscription.from.at(broker()));
        slice = null;
        locate();
    }

    private void locate() {
        state = State.READING;
        generation = queue.window().generation();
        PortCall.call(
                session.channel,
                () -> queue.locate(startPosition),
                found -> {
                    if (state == State.READING) {
                        // The window may end before the offset. Messages before the start position are skipped then.
                        continueAt(Math.min(found, queue.window().end()));
                    }
                },
                fault -> retryLater(State.UNLOCATED, fault));
    }

    private void fetch() {
        state = State.READING;
        long from = offset;
        PortCall.call(
                session.channel,
                () -> queue.fetch(from, fetchSize()),
                found -> {
                    if (state != State.READING) {
                        return;
                    }
                    if (found.next() <= from) {
                        retryLater(State.LOCATED, new IllegalStateException("nothing at or behind offset " + from));
                        return;
                    }
                    slice = found;
                    nextInSlice = 0;
                    continueAt(from);
                },
                fault -> retryLater(State.LOCATED, fault));
    }

    /** How many messages can probably be delivered at once. */
    private int fetchSize() {
        int max = MAX_PER_FETCH;
        if (subscription.granted != Qos.AT_MOST_ONCE) {
            max = Math.min(max, session.windowRoom());
        }
        return (int) Math.max(1, Math.min(max, session.output.writableBytes() / lastMessageSize));
    }

    private void continueAt(long next) {
        offset = next;
        state = State.LOCATED;
        retryDelay = session.loop.settings.retryMin();
        if (!delivering) {
            session.ready(this);
        }
    }

    private void retryLater(State retryState, Throwable fault) {
        if (state != State.READING) {
            return;
        }
        long millis = retryDelay.toMillis();
        LOG.debug("queue={} broker={} offset={} read failed, retry in {} ms", queue(), broker(), offset, millis, fault);
        session.loop.meters.readRetries.increment();
        retry = session.loop.schedule(retryDelay, () -> {
            if (state == State.READING) {
                state = retryState;
                session.ready(this);
            }
        });
        retryDelay = session.loop.nextRetry(retryDelay);
    }

    private void setBehind(boolean now) {
        if (behind != now) {
            behind = now;
            session.loop.meters.cursorsBehind.add(now ? 1 : -1);
        }
    }
}
