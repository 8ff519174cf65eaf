// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.QueueTally;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.model.Carried;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.FormerPlace;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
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

    // The places of this queue in the two heaps of its merge.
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
        /**
         * The rules deny the message. It counts as work, because a whole fleet may pass it.
         * See {@code BrokerMergeTest#withheldMessagesCountAsWorkOfTheTurn}.
         */
        WITHHELD,
        /**
         * The message waits for its retry delay, for the messages that are {@link RecordedAhead}, for the end of its
         * subscription, or for the {@link BacklogTrimmer}.
         */
        DELAYED,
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

    /**
     * The client has got the message at a log position in another way: for an overlapping filter, as an offer, or on an
     * earlier connection. The cursor will skip it. A position that the cursor has passed needs no note.
     * See {@code QueueDeliveryTest#notesNoMessageAsSentAheadThatItHasPassed}.
     */
    void sentAlready(long position) {
        if (position >= sentUpTo()) {
            sentAhead.add(position);
        }
    }

    /**
     * See {@link Cursor#reachedOffset}. While a new cursor has passed nothing, the offset of the last cursor holds.
     * See {@code QueueDeliveryTest#keepsTheOffsetOfTheLastCursorUntilTheNextHasPassedAnEntry}.
     */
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
        // The retry queue. The client may have acknowledged a message while its copy was on the way here. The copy is
        // passed at once, also if the session cannot send now
        // (QueueDeliveryTest#passesTheCopyOfAnAcknowledgedMessageAsSoonAsItArrives).
        if (!subscription.isOrdered) {
            copies().add(queue.window());
            skipUnwantedCopies();
        }
        onReady();
    }

    /**
     * Frees the cursor of an idle queue; the next cursor continues at its position. Returns false if the cursor still
     * has messages to pass: nothing would announce them again.
     * See {@code CursorTest#isReleasedOnlyAtTheEndAndItsSuccessorContinuesThere}. The retry queue keeps its cursor.
     */
    boolean releaseCursor() {
        if (cursor != null && copies == null && cursor.seekNextPosition() == Cursor.NONE) {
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
            // The merge waits for the socket or the window, and may get no turn for a long time. Meanwhile the entries
            // of early messages are read. The cursor passes them now, or they would count as a backlog, and be fetched
            // again once they have left the memory
            // (QueueDeliveryTest#aSessionWithAFullSocketPassesWhatItGotFromMemory).
            passSent();
        }
        changed();
        merge.ready();
        if (subscription.carried != null) {
            subscription.carried.changed();
        }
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
        if (subscription.carried != null) {
            subscription.carried.changed();
        }
        // An UNSUBSCRIBE has written the end of the subscription, which delivers until that is stored. A position that
        // followed would create the queue in the stored session again
        // (MetadataOutageTest#aSubscriptionDeliversUntilItsEndIsStored).
        if (!subscription.isEnding) {
            context.writer.progressed(this);
            storeKnownEntryIfDue();
            if (window.reserved != null) {
                window.reserved.moved(this);
            }
        }
    }

    void qosChanges() {
        // A resumed subscription with QoS 0 has skipped the messages of its absence without storing its position. If
        // only the higher QoS were stored, the next connection would find these messages, and now send them
        // (QueueDeliveryTest#storesThePositionBehindSkippedMessagesOnlyWhenTheQosChanges).
        onMoved();
        if (window.reserved != null) {
            window.reserved.withdraw(queue());
        }
    }

    /**
     * Stores the known entry now and then, because a crash would lose what only the end of the connection stores.
     * See {@code QueueDeliveryTest#storesANewKnownEntryAtMostEveryTenSeconds}.
     */
    private void storeKnownEntryIfDue() {
        if (context.writer.isStored() && !subscription.hasOtherReaders()) {
            long now = context.loop.host.nanos();
            if (now - knownEntryDueNanos >= 0 && subscription.storeKnownEntry(broker, context.writer::add)) {
                knownEntryDueNanos = now + KNOWN_ENTRY_PAUSE_NANOS;
            }
        }
    }

    @Override
    public void beforeFirstEntry() {
        noteLoss();
    }

    /** Keeps the {@link LostProgress} if the session has come into a part of the log that the broker has lost since. */
    void noteLoss() {
        long next = Math.max(subscription.from.at(broker), sentUpTo());
        List<Long> ahead = sentAhead().stream()
                .filter(position -> position >= next && context.loop.queues.hasLost(broker, position))
                .toList();
        LostProgress before = subscription.lostProgress;
        LostProgress.Reached reached = new LostProgress.Reached(next, ahead);
        if ((ahead.isEmpty() && !context.loop.queues.hasLost(broker, next - 1))
                || (before != null && before.covers(broker, reached))) {
            return;
        }
        LostProgress now = LostProgress.after(before, broker, reached, context.loop.host.millis());
        subscription.lostProgress = now;
        if (!subscription.isEnding) {
            now.changes(queue(), broker).forEach(context.writer::add);
        }
    }

    /** Whether a message is restored, and was sent or omitted before its broker lost it. */
    private boolean wasPassedBeforeLoss(StoredMessage stored) {
        List<FormerPlace> places = stored.message().formerPlaces();
        LostProgress kept = subscription.lostProgress;
        if (kept != null && places.isEmpty() && stored.storedAtMillis() > kept.untilMillis()) {
            subscription.forgetLostProgress();
        }
        return !places.isEmpty() && places.stream().anyMatch(subscription::hasPassed);
    }

    @Override
    public void onEndOfWindow(SharedQueue queue, long offset) {
        // The queue may then free the entries of its window. Another session of the loop could still need them
        // (QueueDeliveryTest#aQueueWithOtherReadersKeepsItsWindowAndGetsNoKnownEntry).
        if (subscription.isOrdered && !subscription.hasOtherReaders()) {
            queue.reached(offset);
        }
    }

    /**
     * See {@link Cursor#seekNextPosition}. Other queues must not send a message behind this position. Also ends the
     * state of {@link #giveUpWaiting} if the queue has recovered.
     *
     * <p>Without its route, the queue may have messages that no gateway announces, so the position then ends where the
     * broker was last asked. See {@code BrokerMergeTest#aQueueThatHasHadMessagesIsCheckedTooWhileItLacksItsRoute}.
     */
    long seekNextPosition() {
        long position = Math.min(
                cursor == null
                        ? Math.max(subscription.expectedFrom(broker, checkedTo), sentUpTo)
                        : cursor.seekNextPosition(),
                unroutedFrom());
        // A queue that was given up counts again as soon as it has a message, or expects none. Otherwise the other
        // queues would overtake it for the rest of the connection
        // (OrderAcrossQueuesTest#waitsAgainForAQueueThatHasRecovered).
        isUnreadable = isUnreadable && position != Cursor.NONE && seekNext() == null;
        return isUnreadable ? Cursor.NONE : position;
    }

    /**
     * Whether the queue is known to have further messages, or is being asked for them. Other brokers wait for these, so
     * a queue that is paused or given up does not count.
     * See {@code BrokerMergeTest#waitsForNoBacklogOfAPausedSubscription}.
     * See {@code BrokerMergeTest#waitsForNoBacklogOfAQueueThatWasGivenUp}.
     */
    boolean expectsMessages() {
        return !isUnreadable
                && !subscription.isPaused()
                && (cursor == null ? subscription.expectsMessages(broker) : cursor.seekNextPosition() != Cursor.NONE);
    }

    /** See {@link SubscriptionTerms#unroutedFrom}. */
    long unroutedFrom() {
        return subscription.unroutedFrom(broker, checkedTo);
    }

    boolean lacksRoute() {
        return unroutedFrom() != Cursor.NONE;
    }

    /** See {@link Cursor#lastExpiringBefore}. */
    long lastExpiringBefore(long millis) {
        return cursor == null ? -1 : cursor.lastExpiringBefore(millis);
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

    /**
     * The other queues stop waiting for this queue until it has a message. Returns false if it has a message, or
     * expects none.
     */
    boolean giveUpWaiting() {
        // A queue that has yet to fetch, or is skipping a backlog, may only wait behind the unreadable queue. If it
        // were given up too, the readable queues would overtake each other
        // (OrderAcrossQueuesTest#keepsTheOrderOfTheOtherQueuesWhenItGivesUpOne). A skip can take many requests, and
        // ends by itself when one fails (QueueDeliveryTest#aQueueThatIsSkippingIsNotGivenUp).
        boolean awaitsItsTurn = seekNext() != null || (cursor != null && (cursor.needsFetch() || cursor.isSkipping()));
        boolean isStuck = !awaitsItsTurn && seekNextPosition() != Cursor.NONE;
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

    /**
     * Like {@link #seekNextPosition}, for the messages of QoS 0 behind a message that {@linkplain #needsWindow waits}.
     * Messages of QoS 0 in other queues must not overtake them. A named queue sends nothing with QoS 0.
     * See {@code QueueDeliveryTest#aMessageOfQos0InANamedQueueWaitsForTheWindowLikeAnyOther}.
     */
    long seekNextPositionAtMostOnce() {
        if (context.receiver.acknowledgesAll()) {
            return Cursor.NONE;
        }
        Cursor source = Objects.requireNonNull(cursor);
        // A subscription with QoS 0 waits only because its first message also matches a filter with a higher QoS. Its
        // later messages go out with QoS 0 however they were published, so each of them counts
        // (OrderAcrossQueuesTest#keepsTheOrderOfQos0BehindAnOverlapThatWaitsForTheWindow).
        return subscription.granted == Qos.AT_MOST_ONCE && source.mayHaveFurther()
                ? source.seekNextPosition()
                : source.seekNextPositionAtMostOnce(subscription.presentSince(broker));
    }

    boolean isUnreadable() {
        return isUnreadable;
    }

    boolean isReading() {
        return cursor != null && cursor.isReading();
    }

    /**
     * Whether the last {@link #seekNextPosition} was only a lower limit, and a fetch must tell the real position. A
     * queue that knows the position fetches in its turn.
     * See {@code BrokerMergeTest#aQueueWhoseNextPositionIsKnownFetchesOnlyInItsTurn}. A queue that was given up gets no
     * turn, and must fetch too: only a message ends that state.
     * See {@code BrokerMergeTest#aQueueThatWasGivenUpFetchesAgainAlthoughItsNextPositionIsKnown}.
     */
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
        // With a full window, fetched messages of QoS 1 and 2 would only occupy memory until the client answers
        // (BrokerMergeTest#aQueueWithQos1FetchesOnlyWhenTheWindowHasRoom). A subscription with QoS 0 needs no room
        // (BrokerMergeTest#aFilterWithQos0FetchesWhileTheWindowIsFull).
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
        // The store skips by time alone. With a shorter age than the longest, it would skip messages that their own
        // rule keeps (BacklogLimitsTest#aSkipUsesTheLongestAgeOfTheTopicsInTheQueue).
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
        // A crashed gateway may have sent the message with the reserved packet id. It must come again with that id and
        // QoS 2, even if the client has lowered its QoS since, or the client would get it twice
        // (ReservedIdTest#theRepeatKeepsItsQos).
        if (mayHaveSent(stored, queuesOf(others))) {
            return Qos.EXACTLY_ONCE;
        }
        Qos granted = subscription.granted;
        for (QueueDelivery other : others) {
            Qos ofOther = other.subscription.granted;
            granted = ofOther.level() > granted.level() ? ofOther : granted; // [MQTT-3.3.5-1]
        }
        return stored.message().qos().min(granted);
    }

    private boolean mayHaveSent(StoredMessage stored, List<QueueName> others) {
        return window.reserved != null
                && window.reserved.isInherited()
                && window.reserved.mayHaveSent(stored.message(), sourceOf(stored), others);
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
        if (subscription.carried != null) {
            return deliverCopy(source, next, subscription.carried.originsOf(next));
        }
        List<QueueDelivery> others = overlapping(next);
        // The queues of the matching filters do not know that this queue has the message, and may have sent it already.
        // So this queue leaves the one copy to them [MQTT-3.3.5-1]
        // (QueueDeliveryTest#aMessageThatAServiceHasAlsoAddressedToAQueueComesOnce_MQTT_3_3_5_1).
        if ((!others.isEmpty() && isOnlyNamed(next)) || wasPassedBeforeLoss(next)) {
            skip(next);
            return Result.SKIPPED;
        }
        Qos qos = qosOf(next, others);
        Omission omission = subscription.decideOmission(next, qos, broker);
        // The trimmer has looked at the backlog up to some message. Behind that, it has nothing to say, and would only
        // keep its memory (BacklogTrimmerTest#freesTheTopicsOfAllScansAtTheFirstMessageBehindThem).
        if (trimmer != null && trimmer.endsBefore(next)) {
            closeTrimmer();
        }
        // A limit keeps only the newest messages of this topic. Whether this message is among them depends on the later
        // ones, so it waits while the trimmer reads those (BacklogLimitsTest#eachRuleCountsItsOwnTopicsOfAQueue). The
        // limit does not apply to the retry queue, because its copies have no order
        // (BacklogTrimmerTest#copiesInTheRetryQueueDoNotDisplaceEachOther).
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
        // A message of QoS 2 waits for a write. That write would follow the one that ends the subscription, so the
        // message would follow the UNSUBACK. It stays in the queue
        // (QueueDeliveryTest#aSubscriptionThatEndsStoresNoPositionAndSendsNoQos2).
        if (subscription.isEnding && qos == Qos.EXACTLY_ONCE) {
            return Result.DELAYED;
        }
        if (isRetry(next)) {
            copies().startDelay(next, subscription.askIfOfAbsence(next, broker));
            if (copies().isDelayed()) {
                return Result.DELAYED;
            }
            // The client has acknowledged the original. skipUnwantedCopies finds only the copies that were in the
            // window of the queue, and this copy may come from a fetch
            // (QueueDeliveryTest#skipsTheCopyOfAnAcknowledgedMessageThatItHasFetched).
            if (copies().take(next)) {
                context.meters.acknowledgedCopies.increment();
                skip(next);
                return Result.SKIPPED;
            }
        }
        if (qos != Qos.AT_MOST_ONCE && merge.room() == 0) {
            return Result.WINDOW_FULL;
        }
        boolean mustWait = window.mustWaitAhead(qos, queue());
        // No window limits messages of QoS 0, so a whole backlog would gather in memory behind one message that is
        // recorded ahead (QueueDeliveryTest#atMostOneWindowOfQos0WaitsBehindAMessageThatIsRecordedAhead).
        if (mustWait && qos == Qos.AT_MOST_ONCE && window.ahead().isFullOfAtMostOnce()) {
            window.ahead().wakeAfterSend(merge, merge::ready);
            return Result.DELAYED;
        }
        // An early message may have overtaken unread entries, so it does not show that the broker lacks the message for
        // which an id is reserved (QueueDeliveryTest#anEarlyMessageDoesNotReleaseTheInheritedIdOfAnUnreadOne).
        if (source.isEarly()) {
            context.meters.early.increment();
        } else if (window.reserved != null && window.reserved.isInherited()) {
            window.reserved.sends(next.message(), sourceOf(next));
        }
        source.advance(next);
        merge.sent(next.commitLogOffset());
        // Only omissions in a row make a skip worth its request
        // (QueueDeliveryTest#asksTheStoreToSkipOnlyAfterManyOmissionsInARow).
        skipper = null;
        subscription.deliveredLive(next.message());
        for (QueueDelivery overlap : others) {
            overlap.subscription.deliveredLive(next.message());
            overlap.sentAlready(next.commitLogOffset());
            // The next write must say that the other queue has passed the message too. Otherwise the next connection
            // would get it again from there
            // (OrderAcrossQueuesTest#storesThatAnUnreadableOverlappingFilterHasPassedAMessageOfQos2).
            overlap.onMoved();
        }
        send(next, qos, queuesOf(others), optionsWith(others), mustWait);
        return Result.SENT;
    }

    /** A {@link Carried} copy is sent once, on the terms of the subscriptions for which its original has waited. */
    private Result deliverCopy(Cursor source, StoredMessage copy, List<SubscriptionTerms> origins) {
        if (origins.isEmpty()) {
            skip(copy);
            return Result.SKIPPED;
        }
        List<SubscriptionTerms> takers = new ArrayList<>();
        Omission omission = null;
        Qos qos = Qos.AT_LEAST_ONCE;
        for (SubscriptionTerms each : origins) {
            Qos own = copy.message().qos().min(each.granted);
            Omission why = each.decideOmission(copy, own, broker);
            if (why == null) {
                takers.add(each);
                qos = own.level() > qos.level() ? own : qos; // [MQTT-3.3.5-1]
            } else {
                omission = why;
            }
        }
        if (omission != null && takers.isEmpty()) {
            omit(source, copy, omission);
            return Result.WITHHELD;
        }
        // The copy could follow the UNSUBACK. It is skipped when the end of the subscription is stored.
        if (takers.stream().allMatch(each -> each.isEnding)) {
            return Result.DELAYED;
        }
        if (merge.room() == 0) {
            return Result.WINDOW_FULL;
        }
        List<QueueName> queues = takers.stream().map(each -> each.queue).toList();
        qos = mayHaveSent(copy, queues) ? Qos.EXACTLY_ONCE : qos;
        boolean mustWait = window.mustWaitAhead(qos, queue());
        source.advance(copy);
        takers.forEach(each -> each.deliveredLive(copy.message()));
        send(copy, qos, queues, takers.getFirst().optionsWith(takers.subList(1, takers.size())), mustWait);
        return Result.SENT;
    }

    /**
     * Whether a service has named this queue for a topic that its filter does not match, and the queues of the matching
     * filters have the message anyway. They do not if the gateways have not routed it.
     * See {@code QueueDeliveryTest#aNamedQueueDeliversAMessageThatWasNotRoutedToTheFiltersThatMatch}. A point-to-point
     * message may be private, and is then in no queue of a filter either.
     * See {@code QueueDeliveryTest#aNamedQueueDeliversAPointToPointMessageThatAFilterMatches}.
     */
    private boolean isOnlyNamed(StoredMessage stored) {
        TopicName topic = stored.message().topic();
        return stored.isRouted()
                && subscription.filter != null
                && !subscription.filter.matches(topic)
                && topic.addressee() == null;
    }

    /**
     * Lets the trimmer read the messages behind this one. Only a message that has waited can be displaced, so a
     * subscriber that keeps up loses none. See {@code BacklogLimitsTest#aClientThatKeepsUpGetsAllAndASlowOneTheLatest}.
     * The trimmer looks only when the message could be sent, because newer messages can come while the window is full.
     * See {@code BacklogTrimmerTest#scansOnlyWhenTheWindowHasRoom}.
     */
    private void lookAhead(Cursor source, StoredMessage next, Qos qos) {
        boolean hasWaited = subscription.askIfOfAbsence(next, broker)
                || context.loop.host.millis() - next.storedAtMillis() >= Expiry.GRACE_MILLIS;
        if (hasWaited && (qos == Qos.AT_MOST_ONCE || merge.room() > 0)) {
            if (trimmer == null) {
                boolean hasOneTopic = subscription.filter != null && !subscription.filter.hasWildcard();
                trimmer = new BacklogTrimmer(context, source, hasOneTopic, this::isWanted, this::onReady);
            }
            trimmer.lookBehind(next);
        }
    }

    /**
     * Whether the receiver would get a later message of the queue, unless a still later one displaces it. A message
     * that is omitted or dropped must not displace an older one, or the receiver would get neither.
     * See {@code BacklogLimitsTest#aMessageThatTheClientDoesNotGetDisplacesNone}.
     * See {@code BacklogTrimmerTest#aMessageThatTheOutletDropsDisplacesNone}.
     */
    private boolean isWanted(StoredMessage later) {
        Qos qos = qosOf(later, overlapping(later));
        return subscription.decideOmission(later, qos, broker) == null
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

    /** Passes the result of the last {@link #seekNext}, also for the next connection. */
    void skip(StoredMessage next) {
        Objects.requireNonNull(cursor).advance(next);
        subscription.passed(next.message());
        onMoved();
    }

    private void send(
            StoredMessage stored,
            Qos qos,
            List<QueueName> others,
            List<SubscriptionOptions> options,
            boolean mustWait) {
        Delivery.Queued source = sourceOf(stored);
        boolean isRepeated = mayHaveSent(stored, others);
        Delivery reserved = qos == Qos.EXACTLY_ONCE ? window.addIfReserved(stored.message(), source, others) : null;
        int packetId = reserved == null ? window.add(qos, source) : reserved.packetId();
        onMoved();
        OutgoingMessage message = new OutgoingMessage(
                stored.message(),
                qos,
                packetId,
                source,
                options,
                stored.storedAtMillis(),
                Expiry.whileConnected(stored),
                isRepeated,
                subscription.hasOtherReaders());
        if (mustWait) {
            window.ahead().add(message);
        } else if (reserved == null) {
            context.output.write(message);
        } else if (context.output.isWaiting() || context.output.awaitsAck()) {
            // The reserved id needs no write, but the message must not overtake waiting messages or a PUBACK. While it
            // waits, the client may answer the copy that its last connection got. After that PUBREC and its PUBREL, the
            // client would take the message for a new one
            // (QueueDeliveryTest#aMessageWithAReservedIdWaitsForAPubAckAndIsNotSentAfterItsPubRec).
            context.output.writeWhenMoved(message, () -> window.inflight().isUnchanged(reserved));
        } else {
            context.output.writeRecorded(message);
        }
    }

    /**
     * Skips a copy in the retry queue if the client has acknowledged the original message late. Only this connection
     * knows of that acknowledgement. If the copy were left in the queue, the next connection would get it.
     * See {@code AckTimeoutsTest#theNextConnectionGetsNoCopyOfAMessageAcknowledgedLate}.
     */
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

    /**
     * A redelivered dead letter has attempts too, but is not in the retry queue. A retry delay would hold up all
     * ordered messages behind it. See {@code QueueDeliveryTest#aDeadLetterThatIsDeliveredAgainHasNoRetryDelay}.
     */
    private boolean isRetry(StoredMessage stored) {
        return stored.attempts() > 0 && !subscription.isOrdered && subscription.carried == null;
    }

    private RetriedCopies copies() {
        if (copies == null) {
            copies = new RetriedCopies(context, window.retries(), this::onReady);
            window.retries().onLateAck(this::skipUnwantedCopies);
        }
        return copies;
    }

    private void omit(Cursor source, StoredMessage message, Omission why) {
        // A partial subscription is meant to leave these topics out, so they do not count as discarded
        // (ChangedRightsTest#aPartialSubscriptionStaysRestrictedAfterAMove).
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
            // A late acknowledgement that belongs to this copy would otherwise hide the copy of the next equal message
            // (AckTimeoutsTest#anExpiredCopyLeavesNothingBehindForTheNextEqualMessage).
            copies().take(message);
        }
        source.advance(message);
        // After many such messages in a row, the store jumps over the rest without reading them. It must not while the
        // session looks for the message with the reserved id: the client needs a PUBREL if that message is omitted
        // (QueueDeliveryTest#readsAWholeBacklogOfOmittedMessagesToFindTheOneWithTheInheritedId).
        if (subscription.isOrdered
                && BacklogSkipper.covers(why)
                && (window.reserved == null || !window.reserved.searches(queue(), broker))) {
            skipper = skipper == null ? new BacklogSkipper(context, source, queue(), broker) : skipper;
            skipper.dropped(why);
        }
        // The next connection would skip a message of the absence again, so that needs no write. Any other omission
        // must be stored: its reason may be gone by then
        // (QueueDeliveryTest#storesThePositionBehindSkippedMessagesOnlyWhenTheQosChanges).
        if (why != Omission.STORED_WHILE_AWAY && why != Omission.AWAY_AT_QOS_0) {
            onMoved();
            // A subscription that ends stores no position. If its end is lost, the next connection finds the message
            // again, and must still know its id. So the PUBREL waits for the end
            // (QueueDeliveryTest#aSubscriptionThatEndsReleasesAnInheritedIdOnlyWhenItsEndIsStored).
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
