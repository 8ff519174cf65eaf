// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.backlog.QueueTally;
import org.apache.rocketmq.mqtt.common.internal.backlog.UnreadQueue;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.memory.RetainedDeduplicator;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Expiry;
import org.jspecify.annotations.Nullable;

/**
 * One session's subscription to one light queue: its start point, its QoS, and a {@link QueueDelivery} for each broker. Event
 * loop only; ends with {@link SessionDelivery#unsubscribe} or with the session.
 */
public final class QueueSubscription extends QueueWatch.Subscriber {

    private static final List<SubscriptionOptions> NO_OPTIONS = List.of(SubscriptionOptions.NONE);

    private final DeliveryContext context;
    private final SessionMerges merges;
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

    /** Brokers whose messages of QoS 0 from the absence were reported as missed. */
    private List<String> missedAt = List.of();

    /** Queue offsets by broker that were learnt in this connection: see {@link ExpiryCheck}. */
    private Map<String, Long> offsets = Map.of();

    /** How many callers have paused the delivery. */
    private int pauses;

    private List<QueueDelivery> deliveries = List.of();

    /** Whether the route of a resumed subscription is missing, so that other gateways do not announce its messages. */
    private boolean lacksRoute;

    /** Its end is being stored, so its position must not be stored again. */
    boolean isEnding;

    private boolean closed;

    /** The subscription is new: live messages wait until the retained messages are read. */
    private boolean awaitsPrefetch;

    private boolean awaitsConfirmation;

    /** Revision up to which the retained messages were read: live messages up to it are duplicates. */
    long prefetchedUpTo;

    /** Counts the live messages with RETAIN that were sent or skipped. It may overflow. */
    int passedWithRetain; // only compared for equality, so it may wrap around

    /** Its unfinished queries, the oldest first. They belong to the {@link RetainedSender}. */
    List<RetainedQuery> retainedQueries = List.of();

    /** Null unless a long list of retained messages is read, or messages of it are awaited live. */
    @Nullable
    RetainedDeduplicator deduplicator;

    /** @param absence for a resumed session; null for a new subscription */
    QueueSubscription(
            DeliveryContext context,
            SessionMerges merges,
            QueueName queue,
            StartPoint from,
            @Nullable Absence absence,
            Qos granted) {
        super(queue, from);
        this.context = context;
        this.merges = merges;
        this.absence = absence;
        this.granted = granted;
    }

    /** The first messages that the client gets, if the subscription is new. */
    public StartPoint start() {
        return from;
    }

    @Override
    public boolean isResumed() {
        return absence != null;
    }

    /** Whether a message may have been stored before the client connected again. */
    boolean mayBeOfAbsence(StoredMessage message, String broker) {
        return absence != null && absence.mayInclude(message, broker);
    }

    /** Delivers only the topics that pass this test from now on. Null allows all topics. */
    public void restrictTo(@Nullable Predicate<TopicName> topics) {
        readable = topics;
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

    /** Why a message is not delivered; null if it is delivered. Counts nothing. */
    @Nullable
    Omission omission(StoredMessage stored, Qos qos, String broker) {
        Message message = stored.message();
        if (withholds(stored)) {
            return Omission.DENIED;
        }
        if (isPrefetched(message)) {
            return Omission.RETAINED_INSTEAD;
        }
        long expiresAt = message.properties().expiresAtMillis();
        if (expiresAt != 0 && !mayBeOfAbsence(stored, broker)) {
            expiresAt = Expiry.whileConnected(stored);
        }
        Omission omission = context.omissions.find(message, stored.storedAtMillis(), expiresAt, qos, options);
        if (omission != null) {
            return omission;
        }
        if (stored.attempts() > 0 && !context.omissions.mayRepeat(message, qos, false)) {
            return Omission.DENIED; // a retry or a dead letter outlasts its subscription
        }
        if (qos == Qos.AT_MOST_ONCE && mayBeOfAbsence(stored, broker)) { // may have been sent before: at most once
            return granted == Qos.AT_MOST_ONCE ? Omission.AWAY_AT_QOS_0 : Omission.STORED_WHILE_AWAY;
        }
        return null;
    }

    /** Messages that certainly have an {@link #omission}, unless another subscription delivers them from its queue. */
    Unwanted unwanted(String broker) {
        long now = context.omissions.takesExpired() ? 0 : context.loop.host.millis();
        if (absence == null || context.receiver.acknowledgesAll()) {
            return new Unwanted(0, 0, granted, now, Expiry.GRACE_MILLIS);
        }
        return new Unwanted(absence.latestEnd(broker), absence.latestMillis(broker), granted, now, Expiry.GRACE_MILLIS);
    }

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
        if (isKnown) {
            missedAt = Stream.concat(missedAt.stream(), Stream.of(broker)).toList();
        }
        long position = first.commitLogOffset();
        context.omissions.trace(first.message(), Omission.STORED_WHILE_AWAY);
        context.omissions.report(
                new OmittedMessages(queue, broker, position, isKnown ? end : position + 1, Omission.STORED_WHILE_AWAY));
    }

    /** Sets the QoS and the options for the following messages. The position in the queue stays. */
    public void grant(Subscription subscription) {
        if (filter != null && granted == subscription.qos() && options.get(0).equals(subscription.options())) {
            return;
        }
        if (granted != subscription.qos()) {
            deliveries.forEach(QueueDelivery::qosChanges);
        }
        granted = subscription.qos();
        options =
                subscription.options().equals(SubscriptionOptions.NONE) ? NO_OPTIONS : List.of(subscription.options());
        if (filter == null && !closed) {
            filter = subscription.filter();
            merges.addFilter(filter, this);
        }
        merges.qosChanged();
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

    /** A message from before the SUBACK is not owed, unless the retained messages may have been read without it. */
    boolean maySkip(Message message) {
        boolean isBeforePrefetch = awaitsPrefetch && pauses == 1;
        return awaitsConfirmation && (isBeforePrefetch || !message.retain());
    }

    /** Whether the client gets this live message, or a later one of its topic, as a retained message. */
    private boolean isPrefetched(Message live) {
        return live.revision() > 0 && live.revision() <= prefetchedUpTo;
    }

    /** Stops the delivery until {@link #resume} was called as often. */
    void pause() {
        pauses++;
    }

    void resume() {
        if (--pauses == 0) {
            deliveries.forEach(QueueDelivery::onReady);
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

    @Override
    void messagesArrived(SharedQueue shared) {
        if (!closed) {
            at(shared.broker()).messagesArrived(shared);
        }
    }

    @Override
    boolean takesOffers() {
        return isOrdered && granted != Qos.AT_MOST_ONCE && context.receiver.isClient();
    }

    @Override
    void offered(Offer offer) {
        PortCall.run(() -> merges.onOffer.accept(this, offer), context.owner);
    }

    /** Whether an offered message can be sent now, with QoS 1, and for this subscription alone. */
    boolean takes(Offer offer) {
        StoredMessage unplaced = new StoredMessage(offer.message(), -1, Long.MAX_VALUE, context.loop.host.millis());
        return takesOffers()
                && !isPaused()
                && !isEnding
                && retainedQueries.isEmpty()
                && omission(unplaced, Qos.AT_LEAST_ONCE, offer.broker()) == null
                && overlapping(offer.message(), Long.MAX_VALUE, offer.broker()).isEmpty();
    }

    @Override
    boolean release(String broker) {
        QueueDelivery delivery = find(broker);
        return delivery == null || delivery.releaseCursor();
    }

    /** The other queues of the session may have waited for messages of this one. */
    @Override
    void nothingNew() {
        changed();
        merges.mergeAgain();
    }

    /** Until {@link #routed}, the session asks the broker whether this queue has messages before those of others. */
    public void awaitRoute() {
        lacksRoute = true;
        changed();
    }

    @Override
    void changed() {
        for (int i = 0; i < deliveries.size(); i++) {
            deliveries.get(i).changed();
        }
    }

    /** See {@link QueueWatch#reportNextChange}. */
    void reportNextChange() {
        if (watch != null) {
            watch.reportNextChange();
        }
    }

    public void routed() {
        lacksRoute = false;
        nothingNew();
    }

    private @Nullable QueueDelivery find(String broker) {
        for (int i = 0; i < deliveries.size(); i++) {
            if (deliveries.get(i).broker().equals(broker)) {
                return deliveries.get(i);
            }
        }
        return null;
    }

    /** Creates the delivery for a broker if there is none. */
    QueueDelivery at(String broker) {
        QueueDelivery delivery = find(broker);
        if (delivery == null) {
            delivery = merges.open(this, broker);
            deliveries = deliveries.isEmpty()
                    ? List.of(delivery)
                    : Stream.concat(deliveries.stream(), Stream.of(delivery)).toList();
        }
        return delivery;
    }

    /** See {@link Cursor#nextPosition}. */
    long nextPosition(String broker) {
        QueueDelivery delivery = find(broker);
        return delivery == null ? expectedFrom(broker) : delivery.nextPosition();
    }

    /** Whether no connection has got the message at a log position, and all earlier ones are announced. */
    boolean lacks(String broker, long position) {
        QueueDelivery delivery = find(broker);
        return !lacksRoute && position >= from.at(broker) && (delivery == null || !delivery.hasSent(position));
    }

    /** Whether all known messages before a point were sent or omitted. */
    public boolean hasPassed(StartPoint point) {
        return point.marks().entrySet().stream().allMatch(end -> nextPosition(end.getKey()) >= end.getValue())
                && deliveries.stream().noneMatch(QueueDelivery::isUnreadable);
    }

    /** Like {@link #nextPosition}, before the first messages have arrived from the broker. */
    long expectedFrom(String broker) {
        return expectsMessages(broker) ? from.at(broker) : unroutedFrom(broker);
    }

    boolean expectsMessages(String broker) {
        return watch == null ? !closed : watch.expectsMessages(broker);
    }

    /** The log position from which on messages may not be announced; {@link Cursor#NONE} if all are. */
    long unroutedFrom(String broker) {
        if (!lacksRoute) {
            return Cursor.NONE;
        }
        QueueDelivery delivery = find(broker);
        return Math.max(presentSince(broker), delivery == null ? 0 : delivery.checkedTo);
    }

    /** The log position at which the client connected again, or an earlier one. */
    long presentSince(String broker) {
        long end = absence == null ? StartPoint.UNKNOWN : absence.end(broker);
        return end == StartPoint.UNKNOWN ? from.at(broker) : end;
    }

    /**
     * The other subscriptions that get a message, if the receiver is sent one copy for all of them [MQTT-3.3.5-1].
     *
     * @param position log position of the message; {@link Long#MAX_VALUE} to ignore where the subscriptions start
     */
    List<QueueSubscription> overlapping(Message message, long position, String broker) {
        return merges.overlapping(this, message, position, broker);
    }

    /** The options for one copy that also serves other subscriptions. */
    List<SubscriptionOptions> optionsWith(List<QueueSubscription> others) {
        return others.isEmpty()
                ? options
                : Stream.concat(Stream.of(this), others.stream())
                        .map(each -> each.options.get(0))
                        .toList();
    }

    /** The given brokers, and those that have had messages for the subscription. */
    List<String> brokers(StartPoint known) {
        return Stream.concat(
                        known.marks().keySet().stream(), deliveries.stream().map(QueueDelivery::broker))
                .distinct()
                .toList();
    }

    /** Tells a count what {@link #omission} will decide, apart from expiry and limits. */
    UnreadQueue unread(StartPoint known) {
        UnreadQueue all = UnreadQueue.of(queue, filter, position());
        if (readable != null || !isOrdered) { // the client may have acknowledged the original of a retry
            all = all.and(MessageRule.SOME);
        }
        if (options.get(0).noLocal()) {
            all = all.and(MessageRule.notFrom(context.receiver.id()));
        }
        return all.and(MessageRule.afterAbsence(
                brokers(known).stream().collect(Collectors.toMap(broker -> broker, this::unwanted))));
    }

    /** Shows a count the unread messages that are in memory. */
    void show(String broker, QueueTally tally) {
        QueueDelivery delivery = find(broker);
        boolean hasCursor = delivery != null && delivery.show(tally);
        if (lacksRoute || (!hasCursor && expectedFrom(broker) != Cursor.NONE)) {
            tally.leaveOut(0);
        }
    }

    /** See {@link SessionDelivery#backlog}. */
    public long backlog() {
        long messages = 0;
        for (QueueDelivery each : deliveries) {
            messages += each.backlog();
        }
        return messages;
    }

    /** The session has had no entry at a broker from this offset on, unless the cursor passes it. */
    void learnOffset(String broker, long offset) {
        offsets = Ordered.with(offsets, broker, offset);
    }

    /** Passes a change on if the queue has a new known entry. The many sessions of one queue share a search instead. */
    boolean storeKnownEntry(String broker, Consumer<SessionChange> store) {
        if (watch == null || hasOtherReaders() || !isOrdered || !context.writer.isStored()) {
            return false;
        }
        KnownEntry entry = watch.interest().knownEntry(broker);
        if (entry == null || entry.equals(knownEntries.get(broker)) || !context.loop.sessions.storesKnownEntries()) {
            return false;
        }
        knownEntries = Ordered.with(knownEntries, broker, entry);
        store.accept(new SessionChange.SawEntry(queue, broker, entry));
        return true;
    }

    /** The offsets by broker that have changed in this connection. */
    Map<String, Long> reachedOffsets() {
        Map<String, Long> reached = new HashMap<>(offsets);
        for (QueueDelivery delivery : deliveries) {
            if (delivery.reachedOffset() >= 0) {
                reached.merge(delivery.broker(), delivery.reachedOffset(), Math::max);
            }
        }
        return reached;
    }

    /** Whether its start point is still its position, at all brokers of the given point. */
    boolean isAtStart(StartPoint brokers) {
        for (QueueDelivery delivery : deliveries) {
            if (delivery.isUsed()) {
                return false;
            }
        }
        for (String broker : brokers.marks().keySet()) {
            if (from.at(broker) == 0) {
                return false;
            }
        }
        return true;
    }

    public QueuePosition position() {
        StartPoint next = from;
        Map<String, List<Long>> early = new HashMap<>();
        for (QueueDelivery delivery :
                deliveries.stream().filter(QueueDelivery::isUsed).toList()) {
            next = next.with(delivery.broker(), Math.max(from.at(delivery.broker()), delivery.sentUpTo()));
            early.put(delivery.broker(), delivery.sentAhead());
        }
        return new QueuePosition(isResumed() ? null : from, next, early);
    }

    void close() {
        closed = true;
        deduplicator = null;
        deliveries.forEach(QueueDelivery::close);
    }
}
