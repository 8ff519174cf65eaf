// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.backlog.CarriedRange;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.Carried;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.FormerPlace;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.memory.RetainedDeduplicator;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Expiry;
import org.jspecify.annotations.Nullable;

/**
 * Which messages a subscription to a light queue gets, and when: its start point, QoS, rights and pauses. These hold at
 * all brokers. {@link QueueSubscription} adds how far each broker's messages are delivered. Event loop only.
 */
abstract class SubscriptionTerms extends QueueWatch.Subscriber {

    static final List<SubscriptionOptions> NO_OPTIONS = List.of(SubscriptionOptions.NONE);

    final DeliveryContext context;
    final @Nullable Absence absence;
    Qos granted;

    /** One element: most messages are sent for one subscription, and need no list of their own then. */
    List<SubscriptionOptions> options = NO_OPTIONS;

    /** Null for queues that belong to the client. */
    @Nullable
    TopicFilter filter;

    /** Null if the client may read all topics of the filter. */
    private @Nullable Predicate<TopicName> readable;

    /** Finds the messages that are older than the right to them. Null if there can be none. */
    private @Nullable Predicate<StoredMessage> beforeRight;

    /** False for the retry queue, whose messages have delays and no order. */
    boolean isOrdered = true;

    /** Null unless the queue has the copies of the session. It is not merged with the others either. */
    @Nullable
    Copies carried;

    /** Brokers whose messages of QoS 0 from the absence were reported as missed. */
    private List<String> missedAt = List.of();

    /** How many callers have paused the delivery. */
    private int pauses;

    /** Whether the route of a resumed subscription is missing, so that other gateways do not announce its messages. */
    boolean lacksRoute;

    /** Its end is being stored, so its position must not be stored again. */
    boolean isEnding;

    boolean closed;

    /** The subscription is new: live messages wait until the retained messages are read. */
    private boolean awaitsPrefetch;

    private boolean awaitsConfirmation;

    /** Revision up to which the retained messages were read: live messages up to it are duplicates. */
    long prefetchedUpTo;

    /**
     * Counts the live messages with RETAIN that were sent or skipped. Only compared for equality, so it may overflow.
     */
    int passedWithRetain;

    /** Null unless a long list of retained messages is read, or messages of it are awaited live. */
    @Nullable
    RetainedDeduplicator deduplicator;

    /** Null unless a broker has lately lost messages that the subscription had passed. */
    @Nullable
    LostProgress lostProgress;

    /** What the subscription to the {@link Carried} copies needs to know of its session. */
    interface Copies {
        CarriedRange range();

        /** The subscriptions for which a copy waits. None if they have ended, or the session does not name this copy. */
        List<SubscriptionTerms> originsOf(StoredMessage copy);

        /** The subscription has moved, or has news. It may be in the middle of its turn. */
        void changed();
    }

    SubscriptionTerms(
            DeliveryContext context, QueueName queue, StartPoint from, @Nullable Absence absence, Qos granted) {
        super(queue, from);
        this.context = context;
        this.absence = absence;
        this.granted = granted;
    }

    /** The messages that have waited for {@link #resume} can be delivered. */
    abstract void onPausesEnded();

    /** The first messages that the client gets, if the subscription is new. */
    public StartPoint start() {
        return from;
    }

    @Override
    public boolean isResumed() {
        return absence != null;
    }

    /**
     * Returns whether a message may have been stored before the client connected again. If its broker has not told the
     * end of its log yet, the broker is {@linkplain Absence#learnEnd asked}; the result does not wait for the answer.
     */
    boolean askIfOfAbsence(StoredMessage message, String broker) {
        if (absence == null) {
            return false;
        }
        absence.learnEnd(broker);
        return absence.mayInclude(message, broker);
    }

    /**
     * Whether a message has QoS 0 here, and a broker had failed before the client connected. All earlier ones of that broker are
     * from the absence then, so they are skipped.
     */
    boolean skipsAbsenceAt(String broker, Message message) {
        return absence != null
                && absence.end(broker) == StartPoint.UNKNOWN
                && message.qos().min(granted) == Qos.AT_MOST_ONCE
                && !context.receiver.acknowledgesAll();
    }

    /** Delivers only the topics that pass this test from now on. Null allows all topics. */
    public void restrictTo(@Nullable Predicate<TopicName> topics) {
        readable = topics;
    }

    boolean isRestricted() {
        return readable != null;
    }

    /** Leaves out the waiting messages that pass this test. */
    public void withholdIf(Predicate<StoredMessage> isBeforeRight) {
        beforeRight = isBeforeRight;
    }

    boolean withholds(StoredMessage stored) {
        return withholds(stored.message()) || (beforeRight != null && beforeRight.test(stored));
    }

    boolean withholds(Message message) {
        return readable != null && !readable.test(message.topic());
    }

    /**
     * Decides why a message is not delivered; null if it is delivered. Counts nothing, but may {@linkplain
     * #askIfOfAbsence ask} the broker.
     */
    @Nullable
    Omission decideOmission(StoredMessage stored, Qos qos, String broker) {
        Message message = stored.message();
        if (withholds(stored)) {
            return Omission.DENIED;
        }
        if (isPrefetched(message)) {
            return Omission.RETAINED_INSTEAD;
        }
        long expiresAt = message.properties().expiresAtMillis();
        // A subscriber that was connected gets a little more time, or the way through the broker would use up a very
        // short lifetime. A subscriber that was away gets none
        // (Message5ConformanceTest#connectedSubscribersGetAMessageWithoutLifetime).
        if (expiresAt != 0 && !askIfOfAbsence(stored, broker)) {
            expiresAt = Expiry.whileConnected(stored);
        }
        Omission omission = context.omissions.find(message, stored.storedAtMillis(), expiresAt, qos, options);
        if (omission != null) {
            return omission;
        }
        // A retry or a dead letter is in a queue of the client, and outlasts the subscription whose right allowed it.
        // So the rules are asked again (ChangedRightsTest#dropsTheCopyInTheRetryQueue).
        if (stored.attempts() > 0 && !context.omissions.mayRepeat(message, qos, false)) {
            return Omission.DENIED;
        }
        // The last gateway may have sent the message, and crashed before it stored its position. QoS 0 means at most
        // once, so the message is skipped (QueueDeliveryTest#aMessageOfQos0FromTheAbsenceIsNotSent).
        if (qos == Qos.AT_MOST_ONCE && askIfOfAbsence(stored, broker)) {
            return granted == Qos.AT_MOST_ONCE ? Omission.AWAY_AT_QOS_0 : Omission.STORED_WHILE_AWAY;
        }
        return null;
    }

    /** Messages that are certainly omitted, unless another subscription delivers them from its queue. */
    Unwanted unwanted(String broker) {
        long now = context.omissions.takesExpired() ? 0 : context.loop.host.millis();
        // A named queue keeps the messages of QoS 0 from its absence, so the store may skip only expired ones
        // (QueueDeliveryTest#theStoreMaySkipNothingOfTheAbsenceOfANamedQueue).
        if (absence == null || context.receiver.acknowledgesAll()) {
            return new Unwanted(0, 0, granted, now, Expiry.GRACE_MILLIS);
        }
        return new Unwanted(absence.latestEnd(broker), absence.latestMillis(broker), granted, now, Expiry.GRACE_MILLIS);
    }

    /** No further restored message can come. */
    void forgetLostProgress() {
        if (lostProgress != null) {
            lostProgress = null;
            context.writer.add(SessionField.lostOf(queue).removal());
        }
    }

    /** Whether the subscription has had a restored message before its broker lost it. */
    abstract boolean hasPassed(FormerPlace place);

    void passed(Message message) {
        passedWithRetain += message.retain() ? 1 : 0;
    }

    void deliveredLive(Message message) {
        passed(message);
        if (deduplicator != null && message.revision() > 0) {
            deduplicator.deliveredLive(message);
        }
    }

    /** Messages of QoS 0 up to the end of the absence are not delivered, which is reported once for each broker. */
    void missed(StoredMessage first, String broker) {
        if (absence == null || missedAt.contains(broker)) {
            return;
        }
        long end = absence.end(broker);
        boolean isKnown = end != StartPoint.UNKNOWN;
        // Without the end of the log there is no range to report, so each message is reported by itself.
        if (isKnown) {
            missedAt = Stream.concat(missedAt.stream(), Stream.of(broker)).toList();
        }
        long position = first.commitLogOffset();
        context.omissions.trace(first.message(), Omission.STORED_WHILE_AWAY);
        context.omissions.report(
                new OmittedMessages(queue, broker, position, isKnown ? end : position + 1, Omission.STORED_WHILE_AWAY));
    }

    /** Whether a message in flight was sent for this subscription, or may have been if it is a retained message. */
    boolean isSourceOf(Delivery delivery) {
        if (delivery.source() instanceof Delivery.Held held) {
            return filter != null && filter.matches(held.message().topic());
        }
        return queue.equals(((Delivery.Queued) delivery.source()).queue());
    }

    /** Pauses a new subscription until it is {@link #confirmed}. Its retained messages are read before that. */
    public void awaitConfirmation() {
        awaitsPrefetch = true;
        awaitsConfirmation = true;
        pause();
    }

    /**
     * The first page of retained messages is read. Only the first call has an effect.
     *
     * @param revision up to which the page is complete; 0 if reading failed
     */
    void prefetched(long revision) {
        if (awaitsPrefetch) {
            awaitsPrefetch = false;
            prefetchedUpTo = revision;
        }
    }

    /** Whether the subscription is new, and its retained messages are not read yet. */
    public boolean awaitsPrefetch() {
        return awaitsPrefetch;
    }

    /** The client knows that it has this subscription. Only the first call has an effect. */
    public void confirmed() {
        if (awaitsConfirmation) {
            awaitsConfirmation = false;
            awaitsPrefetch = false;
            resume();
        }
    }

    boolean isConfirmed() {
        return !awaitsConfirmation;
    }

    /**
     * Whether a new subscription may drop a live message, which the client is not owed before its SUBACK. A message
     * with RETAIN may be dropped only until the retained messages are read, because their list then has it or is read
     * again. Afterwards the client would keep an outdated value.
     * See {@code BrokerMergeTest#aSubscriptionWithoutItsSubAckKeepsAMessageThatItsRetainedListMayLack}.
     */
    boolean maySkip(Message message) {
        // The first pause is that of awaitConfirmation. A query adds a second when a live message has overtaken its
        // read, so that it need not read again and again
        // (QueueDeliveryTest#aNewSubscriptionKeepsAMessageWithRetainWhileItsQueryHasPausedIt).
        boolean isBeforePrefetch = awaitsPrefetch && pauses == 1;
        return awaitsConfirmation && (isBeforePrefetch || !message.retain());
    }

    /**
     * Whether the client gets this live message, or a later message of its topic, as a retained message. A message is
     * retained before it is stored, so it can be in both the list and the queue. Messages without RETAIN have revision
     * 0.
     */
    private boolean isPrefetched(Message live) {
        return live.revision() > 0 && live.revision() <= prefetchedUpTo;
    }

    /** Stops the delivery until {@link #resume} was called as often. */
    void pause() {
        pauses++;
    }

    void resume() {
        if (--pauses == 0) {
            onPausesEnded();
        }
    }

    boolean isPaused() {
        return pauses > 0;
    }

    /**
     * Starts the deduplication for one query of retained messages, until the query calls {@link
     * RetainedDeduplicator#release}.
     */
    RetainedDeduplicator deduplicate() {
        if (deduplicator == null) {
            deduplicator = new RetainedDeduplicator();
        }
        deduplicator.use();
        return deduplicator;
    }

    boolean isClosed() {
        return closed;
    }

    /** Whether other sessions of the event loop get the same messages. */
    boolean hasOtherReaders() {
        return watch != null && !watch.hasOneSubscription();
    }

    /** See {@link QueueWatch#reportNextChange}. */
    void reportNextChange() {
        if (watch != null) {
            watch.reportNextChange();
        }
    }

    /**
     * What {@link Cursor#seekNextPosition} would return, before the first messages have arrived from the broker.
     *
     * @param checkedTo see {@link #unroutedFrom}
     */
    long expectedFrom(String broker, long checkedTo) {
        return expectsMessages(broker) ? from.at(broker) : unroutedFrom(broker, checkedTo);
    }

    /**
     * The log position from which on messages may not be announced; {@link Cursor#NONE} if all are.
     *
     * @param checkedTo the broker was asked for the messages before this log position; 0 if it was not asked
     */
    long unroutedFrom(String broker, long checkedTo) {
        return lacksRoute ? Math.max(presentSince(broker), checkedTo) : Cursor.NONE;
    }

    boolean expectsMessages(String broker) {
        return watch == null ? !closed : watch.expectsMessages(broker);
    }

    /** The log position at which the client connected again, or an earlier one. */
    long presentSince(String broker) {
        long end = absence == null ? StartPoint.UNKNOWN : absence.end(broker);
        return end == StartPoint.UNKNOWN ? from.at(broker) : end;
    }

    /** The options for one copy that also serves other subscriptions. */
    List<SubscriptionOptions> optionsWith(List<? extends SubscriptionTerms> others) {
        return others.isEmpty()
                ? options
                : Stream.concat(Stream.of(this), others.stream())
                        .map(each -> each.options.get(0))
                        .toList();
    }

    /**
     * Gives {@code store} a change if the queue has a new known entry, and returns whether it has. That entry saves the
     * next connection a search. The many sessions of one queue share one search instead, and would each write an entry.
     * See {@code QueueDeliveryTest#aQueueWithOtherReadersKeepsItsWindowAndGetsNoKnownEntry}.
     */
    boolean storeKnownEntry(String broker, Consumer<SessionChange> store) {
        if (watch == null || hasOtherReaders() || !isOrdered || !context.writer.isStored()) {
            return false;
        }
        KnownEntry entry = watch.interest().knownEntry(broker);
        if (entry == null || entry.equals(knownEntries.get(broker))) {
            return false;
        }
        knownEntries = Ordered.with(knownEntries, broker, entry);
        store.accept(new SessionChange.SawEntry(queue, broker, entry));
        return true;
    }
}
