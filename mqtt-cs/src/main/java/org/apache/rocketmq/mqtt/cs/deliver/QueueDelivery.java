// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.QueueTally;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Expiry;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.position.PositionHeap;
import org.apache.rocketmq.mqtt.cs.deliver.position.SentAhead;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter.QueueProgress;
import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of the messages of one subscription at one broker: sent, omitted or withheld. A {@link Cursor}
 * finds them, and a {@link BrokerMerge} says when it is their turn. Event loop only; ends with the subscription.
 */
final class QueueDelivery implements QueueProgress, Cursor.Listener {

    /** A busy queue would soon outdate its known entry. The end of the connection stores the last one. */
    private static final long KNOWN_ENTRY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final DeliveryContext context;
    private final InflightWindow window;
    final SubscriptionTerms subscription;
    private final String broker;
    private final Merge merge;
    private final SentAhead sentAhead = new SentAhead();

    // These two belong to the merge.
    final PositionHeap.Entry<QueueDelivery> entry = new PositionHeap.Entry<>(this);
    final PositionHeap.Entry<QueueDelivery> entryAtMostOnce = new PositionHeap.Entry<>(this);

    /** Null until the queue has messages at the broker, and again when it is idle. */
    private @Nullable Cursor cursor;

    // What earlier cursors have reached.
    private long sentUpTo = -1;
    private long reachedOffset = -1;

    /** The queue expects all its messages before this log position, also those that were not announced. */
    long checkedTo;

    private long knownEntryDueNanos;

    /** Null except in a retry queue. */
    private @Nullable RetriedCopies copies;

    private @Nullable OmissionReporter omissions;

    /** Null unless messages were dropped since the last one that was sent. */
    private @Nullable BacklogSkipper skipper;

    /** Null unless messages wait that newer ones can displace. */
    private @Nullable BacklogTrimmer trimmer;

    /** The queue cannot be read, and the others do not wait for it. */
    private boolean isUnreadable;

    enum Result {
        SENT,
        SKIPPED,
        /** The rules deny the message. It counts as work, because a whole fleet may pass it. */
        WITHHELD,
        /** The message waits for its retry delay, for those that are {@link RecordedAhead}, for the end of its subscription, or for the {@link BacklogTrimmer}. */
        DELAYED,
        /** Another queue has yet to read the same message, and has become the earliest one. */
        LEFT_TO_OVERLAP,
        WINDOW_FULL
    }

    /** Says when it is the turn of each of the session's queues at one broker: see {@link BrokerMerge}. */
    abstract static class Merge extends MessageSource {
        final String broker;

        /** The log position behind all messages that were sent. */
        long sentEnd;

        Merge(String broker) {
            this.broker = broker;
        }

        void sent(long position) {
            sentEnd = Math.max(sentEnd, position + 1);
        }

        /** A queue may have messages to deliver. */
        abstract void ready();

        /** See {@link SourceScheduler#room}. */
        abstract int room();

        /** The position of a queue may have changed. The merge need not be told that a position has risen. */
        abstract void changed(QueueDelivery queue);

        /** A queue has skipped messages, so the others do not wait for it in vain. */
        abstract void advanced();

        abstract void setEarliest(QueueDelivery queue);

        /** The other queues that have a message too, if the receiver is sent one copy for all [MQTT-3.3.5-1]. */
        abstract List<QueueDelivery> overlapping(QueueDelivery queue, StoredMessage message);

        /** The subscription has ended. */
        abstract void remove(QueueDelivery queue);
    }

    QueueDelivery(DeliveryContext context, InflightWindow window, SubscriptionTerms subscription, Merge merge) {
        this.context = context;
        this.window = window;
        this.subscription = subscription;
        this.broker = merge.broker;
        this.merge = merge;
        this.knownEntryDueNanos = context.loop.host.nanos();
    }

    @Override
    public QueueName queue() {
        return subscription.queue;
    }

    @Override
    public String broker() {
        return broker;
    }

    @Override
    public long sentUpTo() {
        return cursor == null ? sentUpTo : Math.max(sentUpTo, cursor.sentUpTo());
    }

    @Override
    public List<Long> sentAhead() {
        return sentAhead.toList();
    }

    boolean hasSent(long position) {
        return position < sentUpTo() || sentAhead.contains(position);
    }

    /** The client has got the message at a log position in another way. */
    void sentAlready(long position) {
        if (position >= sentUpTo()) {
            sentAhead.add(position);
        }
    }

    /** See {@link Cursor#reachedOffset}. */
    long reachedOffset() {
        return cursor == null || cursor.reachedOffset() < 0 ? reachedOffset : cursor.reachedOffset();
    }

    long backlog() {
        return cursor == null ? 0 : cursor.backlog();
    }

    /** See {@link Cursor#show}. Returns false without a cursor. */
    boolean show(QueueTally tally) {
        if (cursor != null) {
            cursor.show(tally);
        }
        return cursor != null;
    }

    void messagesArrived(SharedQueue queue) {
        if (cursor == null) {
            cursor = new Cursor(context, queue, Math.max(subscription.from.at(broker), sentUpTo), sentAhead, this);
        }
        cursor.use(queue);
        if (!subscription.isOrdered) {
            copies().add(queue.window());
            skipUnwantedCopies();
        }
        onReady();
    }

    /** Returns false if the cursor still has messages to pass, or is that of a retry queue. */
    boolean releaseCursor() {
        if (cursor != null && copies == null && cursor.nextPosition() == Cursor.NONE) {
            sentUpTo = sentUpTo();
            reachedOffset = reachedOffset();
            cursor.close();
            cursor = null;
            closeTrimmer();
            skipper = null;
        }
        return cursor == null;
    }

    @Override
    public void onReady() {
        if (merge.stopReason != MessageSource.StopReason.IDLE) {
            // A session that must wait still passes the messages that it got from memory: they are no backlog.
            passSent();
        }
        changed();
        merge.ready();
    }

    void changed() {
        merge.changed(this);
    }

    /** Whether the session has got or passed messages of this broker, or knows that there are some. */
    boolean isUsed() {
        return cursor != null || sentUpTo >= 0 || !sentAhead().isEmpty();
    }

    @Override
    public void onMoved() {
        if (!subscription.isEnding) {
            context.writer.progressed(this);
            storeKnownEntryIfDue();
            if (window.reserved != null) {
                window.reserved.moved(this);
            }
        }
    }

    void qosChanges() {
        onMoved(); // messages that were skipped at QoS 0 did not move the stored position, and would come with the new
        // QoS
        if (window.reserved != null) {
            window.reserved.withdraw(queue());
        }
    }

    /** The end of the connection is too late for that if the gateway crashes. */
    private void storeKnownEntryIfDue() {
        if (context.writer.isStored() && !subscription.hasOtherReaders()) {
            long now = context.loop.host.nanos();
            if (now - knownEntryDueNanos >= 0 && subscription.storeKnownEntry(broker, context.writer::add)) {
                knownEntryDueNanos = now + KNOWN_ENTRY_PAUSE_NANOS;
            }
        }
    }

    @Override
    public void onEndOfWindow(SharedQueue queue, long offset) {
        if (subscription.isOrdered && !subscription.hasOtherReaders()) {
            queue.reached(offset);
        }
    }

    /** See {@link Cursor#nextPosition}. */
    long nextPosition() {
        long position = Math.min(
                cursor == null ? Math.max(subscription.expectedFrom(broker, checkedTo), sentUpTo) : cursor.nextPosition(),
                unroutedFrom());
        isUnreadable = isUnreadable && position != Cursor.NONE && seekNext() == null;
        return isUnreadable ? Cursor.NONE : position;
    }

    /** Whether the queue is known to have further messages, or is being asked for them. */
    boolean expectsMessages() {
        return !isUnreadable
                && !subscription.isPaused()
                && (cursor == null ? subscription.expectsMessages(broker) : cursor.nextPosition() != Cursor.NONE);
    }

    /** See {@link SubscriptionTerms#unroutedFrom}. */
    long unroutedFrom() {
        return subscription.unroutedFrom(broker, checkedTo);
    }

    boolean lacksRoute() {
        return unroutedFrom() != Cursor.NONE;
    }

    /** See {@link Cursor#readIfEarly}. */
    void readIfEarly() {
        if (cursor != null) {
            cursor.readIfEarly();
        }
    }

    /** See {@link Cursor#indexedEnd}. */
    long indexedEnd() {
        return cursor == null ? 0 : cursor.indexedEnd();
    }

    /** See {@link Cursor#seekNext}. */
    @Nullable
    StoredMessage seekNext() {
        return cursor == null ? null : cursor.seekNext();
    }

    /** Moves the position behind the next messages of the queue, as far as they were sent already. */
    private void passSent() {
        if (cursor != null) {
            cursor.seekNext();
        }
    }

    /** The other queues stop waiting for this one until it has a message. Returns false if it has one, or expects none. */
    boolean giveUpWaiting() {
        boolean awaitsItsTurn = seekNext() != null || (cursor != null && (cursor.needsFetch() || cursor.isSkipping()));
        boolean isStuck = !awaitsItsTurn && nextPosition() != Cursor.NONE;
        isUnreadable |= isStuck;
        return isStuck;
    }

    /** Whether the next message needs room in the in-flight window, or must be fetched and may need it. */
    boolean needsWindow() {
        StoredMessage next = seekNext();
        return next == null
                ? cursor != null && cursor.needsFetch() && subscription.granted != Qos.AT_MOST_ONCE
                : qosOf(next, overlapping(next)) != Qos.AT_MOST_ONCE;
    }

    /** Like {@link #nextPosition}, for the messages of QoS 0 behind one that {@linkplain #needsWindow waits}. */
    long nextPositionAtMostOnce() {
        if (context.receiver.acknowledgesAll()) {
            return Cursor.NONE;
        }
        Cursor source = Objects.requireNonNull(cursor);
        // The first message waits for an overlapping subscription, but later ones of any QoS may be sent with QoS 0.
        return subscription.granted == Qos.AT_MOST_ONCE && source.mayHaveFurther()
                ? source.nextPosition()
                : source.nextPositionAtMostOnce(subscription.presentSince(broker));
    }

    boolean isUnreadable() {
        return isUnreadable;
    }

    boolean isReading() {
        return cursor != null && cursor.isReading();
    }

    /** Whether the last {@link #nextPosition} was no exact one, and only a fetch can tell it. */
    boolean mustFetchPosition() {
        return cursor != null && cursor.needsFetch() && (isUnreadable || !cursor.hasSeenNext());
    }

    /** Starts to fetch the next messages if the cursor is behind the window. Returns whether a request was made. */
    boolean fetch() {
        if (cursor == null || !cursor.stillNeedsFetch()) {
            return false;
        }
        if (skipper != null && skipper.isDue()) {
            skipper.skip(subscription.unwanted(broker), this::discardedBy, merge::advanced);
            return true;
        }
        int room = subscription.granted == Qos.AT_MOST_ONCE ? Integer.MAX_VALUE : merge.room();
        if (room > 0) {
            cursor.fetch(room, context.output.writableBytes());
        }
        return room > 0;
    }

    /** The next messages that a limit discards; null unless it applies to all topics of the queue. */
    private @Nullable Unwanted discardedBy(Omission limit) {
        TopicFilter filter = subscription.filter;
        if (filter == null || limit.limit() == null) {
            return null;
        }
        if (limit != Omission.TOO_OLD) {
            return trimmer == null ? null : trimmer.displaced(filter);
        }
        return context.loop.limits.maxAge().ofAll(filter).stream()
                .map(FilterLimits.Rule::limit)
                .max(Long::compare)
                .map(age -> Unwanted.all(Long.MAX_VALUE, context.loop.host.millis() - age))
                .orElse(null);
    }

    private List<QueueDelivery> overlapping(StoredMessage stored) {
        return merge.overlapping(this, stored);
    }

    /** [MQTT-3.8.4-6] */
    private Qos qosOf(StoredMessage stored, List<QueueDelivery> others) {
        if (context.receiver.acknowledgesAll()) {
            return Qos.AT_LEAST_ONCE;
        }
        if (mayHaveSent(stored, others)) {
            return Qos.EXACTLY_ONCE;
        }
        Qos granted = subscription.granted;
        for (QueueDelivery other : others) {
            Qos ofOther = other.subscription.granted;
            granted = ofOther.level() > granted.level() ? ofOther : granted; // [MQTT-3.3.5-1]
        }
        return stored.message().qos().min(granted);
    }

    private boolean mayHaveSent(StoredMessage stored, List<QueueDelivery> others) {
        return window.reserved != null
                && window.reserved.isInherited()
                && window.reserved.mayHaveSent(stored.message(), sourceOf(stored), queuesOf(others));
    }

    private static List<QueueName> queuesOf(List<QueueDelivery> others) {
        return others.isEmpty()
                ? List.of()
                : others.stream().map(QueueDelivery::queue).toList();
    }

    private List<SubscriptionOptions> optionsWith(List<QueueDelivery> others) {
        return others.isEmpty()
                ? subscription.options
                : subscription.optionsWith(
                        others.stream().map(other -> other.subscription).toList());
    }

    /** @param next the result of the last {@link #seekNext} */
    Result deliver(StoredMessage next) {
        Cursor source = Objects.requireNonNull(cursor);
        isUnreadable = false;
        List<QueueDelivery> others = overlapping(next);
        if (!others.isEmpty() && isOnlyNamed(next)) {
            skip(next); // the filters that match deliver the one copy [MQTT-3.3.5-1]
            return Result.SKIPPED;
        }
        Qos qos = qosOf(next, others);
        Omission omission = subscription.omission(next, qos, broker);
        if (trimmer != null && trimmer.endsBefore(next)) {
            closeTrimmer();
        }
        if (omission == null
                && subscription.isOrdered
                && context.loop.limits.keepsNewest(next.message().topic())) {
            lookAhead(source, next, qos);
            if (trimmer != null && trimmer.isReading()) {
                return Result.DELAYED;
            }
            omission = trimmer == null ? null : trimmer.omission(next);
        }
        if (omission != null) {
            omit(source, next, omission);
            return omission == Omission.DENIED ? Result.WITHHELD : Result.SKIPPED;
        }
        if (subscription.isEnding && qos == Qos.EXACTLY_ONCE) {
            return Result.DELAYED; // it would be recorded after the end, and follow the UNSUBACK
        }
        if (isRetry(next)) {
            copies().startDelay(next, subscription.mayBeOfAbsence(next, broker));
            if (copies().isDelayed()) {
                return Result.DELAYED;
            }
            if (copies().take(next)) {
                context.meters.acknowledgedCopies.increment();
                skip(next);
                return Result.SKIPPED;
            }
        }
        if (qos != Qos.AT_MOST_ONCE && merge.room() == 0) {
            return Result.WINDOW_FULL;
        }
        boolean passesTogether = qos == Qos.EXACTLY_ONCE && !others.isEmpty() && storesOnlyPositions();
        QueueDelivery unread = passesTogether ? firstWithout(next, others) : null;
        if (unread != null) {
            merge.setEarliest(unread);
            return Result.LEFT_TO_OVERLAP;
        }
        boolean mustWait = window.mustWaitAhead(qos, queue());
        if (mustWait && qos == Qos.AT_MOST_ONCE && window.ahead().isFullOfAtMostOnce()) {
            window.ahead().wakeAfterSend(merge, merge::ready);
            return Result.DELAYED;
        }
        if (source.isEarly()) {
            context.meters.early.increment();
        } else if (window.reserved != null && window.reserved.isInherited()) {
            window.reserved.sends(next.message(), sourceOf(next));
        }
        source.advance(next);
        merge.sent(next.commitLogOffset());
        skipper = null;
        subscription.deliveredLive(next.message());
        for (QueueDelivery overlap : others) {
            overlap.subscription.deliveredLive(next.message());
            overlap.sentAlready(next.commitLogOffset());
            overlap.onMoved();
            if (passesTogether) {
                overlap.passSent();
            }
        }
        send(next, qos, others, mustWait);
        return Result.SENT;
    }

    /** Whether a service has named this queue for a topic that its filter does not match, and those that do get it anyway. */
    private boolean isOnlyNamed(StoredMessage stored) {
        TopicName topic = stored.message().topic();
        return stored.isRouted()
                && subscription.filter != null
                && !subscription.filter.matches(topic)
                && topic.addressee() == null;
    }

    /** Looks only when the message could be sent. A subscriber that takes its messages in time loses none. */
    private void lookAhead(Cursor source, StoredMessage next, Qos qos) {
        boolean hasWaited = subscription.mayBeOfAbsence(next, broker)
                || context.loop.host.millis() - next.storedAtMillis() >= Expiry.GRACE_MILLIS;
        if (hasWaited && (qos == Qos.AT_MOST_ONCE || merge.room() > 0)) {
            if (trimmer == null) {
                boolean hasOneTopic = subscription.filter != null && !subscription.filter.hasWildcard();
                trimmer = new BacklogTrimmer(context, source, hasOneTopic, this::isWanted, this::onReady);
            }
            trimmer.lookBehind(next);
        }
    }

    /** Whether the receiver would get a later message of the queue, unless a still later one displaces it. */
    private boolean isWanted(StoredMessage later) {
        Qos qos = qosOf(later, overlapping(later));
        return subscription.omission(later, qos, broker) == null
                && context.omissions.isIncluded(
                        OutgoingMessage.single(later.message(), qos, 0, sourceOf(later), subscription.options));
    }

    private Delivery.Queued sourceOf(StoredMessage stored) {
        return new Delivery.Queued(queue(), broker, stored.offset(), stored.commitLogOffset());
    }

    private void closeTrimmer() {
        if (trimmer != null) {
            trimmer.close();
            trimmer = null;
        }
    }

    /**
     * With {@code compatibleWith=d44a9946}, a session stores only the positions of its queues. So all queues with a message
     * of QoS 2 must pass it together, or the next connection would get it again from one of them [MQTT-4.3.3-1].
     */
    private boolean storesOnlyPositions() {
        return context.writer.isStored() && !context.loop.sessions.storesSentAhead();
    }

    /** The first overlapping queue that has yet to read a message; null if there is none. */
    private static @Nullable QueueDelivery firstWithout(StoredMessage next, List<QueueDelivery> others) {
        for (QueueDelivery overlap : others) {
            if (!overlap.subscription.isPaused() && overlap.seekNext() == null && overlap.nextPosition() <= next.commitLogOffset()) {
                return overlap;
            }
        }
        return null;
    }

    /** Passes the result of the last {@link #seekNext}, also for the next connection. */
    void skip(StoredMessage next) {
        Objects.requireNonNull(cursor).advance(next);
        subscription.passed(next.message());
        onMoved();
    }

    private void send(StoredMessage stored, Qos qos, List<QueueDelivery> others, boolean mustWait) {
        Delivery.Queued source = sourceOf(stored);
        boolean isRepeated = mayHaveSent(stored, others);
        Delivery reserved =
                qos == Qos.EXACTLY_ONCE ? window.addIfReserved(stored.message(), source, queuesOf(others)) : null;
        int packetId = reserved == null ? window.add(qos, source) : reserved.packetId();
        onMoved();
        OutgoingMessage message = new OutgoingMessage(
                stored.message(),
                qos,
                packetId,
                source,
                optionsWith(others),
                stored.storedAtMillis(),
                Expiry.whileConnected(stored),
                isRepeated,
                subscription.hasOtherReaders());
        if (mustWait) {
            window.ahead().add(message);
        } else if (reserved == null) {
            context.output.write(message);
        } else if (context.output.isWaiting() || context.output.awaitsAck()) {
            // meanwhile the client may answer the copy of its last connection
            context.output.writeWhenMoved(message, () -> window.inflight().isUnchanged(reserved));
        } else {
            context.output.writeRecorded(message);
        }
    }

    /** Does not wait for their turn: the next connection would not know that the client has acknowledged them. */
    private void skipUnwantedCopies() {
        List<Long> unwanted = copies().removeUnwanted(Math.max(sentUpTo(), subscription.from.at(broker)));
        if (!unwanted.isEmpty()) {
            context.meters.acknowledgedCopies.add(unwanted.size());
            unwanted.forEach(this::sentAlready);
            onMoved();
            passSent();
            onReady();
        }
    }

    /** A redelivered dead letter has attempts too, but is not in the retry queue. */
    private boolean isRetry(StoredMessage stored) {
        return stored.attempts() > 0 && !subscription.isOrdered;
    }

    private RetriedCopies copies() {
        if (copies == null) {
            copies = new RetriedCopies(context, window.retries(), this::onReady);
            window.retries().onLateAck(this::skipUnwantedCopies);
        }
        return copies;
    }

    private void omit(Cursor source, StoredMessage message, Omission why) {
        if (why == Omission.DENIED && subscription.withholds(message)) {
            context.meters.withheld.increment();
        } else {
            context.omissions.count(why, 1);
        }
        if (why == Omission.LARGER_THAN_ACCEPTED) {
            context.receipts.report(message.message(), Receipts.Outcome.TOO_LARGE);
        }
        if (why == Omission.STORED_WHILE_AWAY) {
            subscription.missed(message, broker);
        } else {
            omissions =
                    omissions == null ? new OmissionReporter(context.loop.host, context.omissions, this) : omissions;
            omissions.report(message, why, source.isEarly());
        }
        if (isRetry(message)) {
            copies().take(message);
        }
        source.advance(message);
        if (subscription.isOrdered
                && BacklogSkipper.covers(why)
                && (window.reserved == null || !window.reserved.searches(queue(), broker))) {
            skipper = skipper == null ? new BacklogSkipper(context, source, queue(), broker) : skipper;
            skipper.dropped(why);
        }
        if (why != Omission.STORED_WHILE_AWAY && why != Omission.AWAY_AT_QOS_0) {
            onMoved();
            if (window.reserved != null && !subscription.isEnding) {
                window.reserved.omitted(message.message(), sourceOf(message));
            }
        }
    }

    void close() {
        closeTrimmer();
        if (cursor != null) {
            cursor.close();
        }
        if (copies != null) {
            copies.cancelDelay();
        }
        merge.remove(this);
    }
}
