// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.backlog.QueueTally;
import org.apache.rocketmq.mqtt.common.internal.backlog.UnreadQueue;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule;
import org.apache.rocketmq.mqtt.common.model.FormerPlace;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.jspecify.annotations.Nullable;

/**
 * One session's subscription to one light queue: its {@link SubscriptionTerms}, and a {@link QueueDelivery} for each
 * broker. Event loop only; ends with {@link SessionDelivery#unsubscribe} or with the session.
 */
public final class QueueSubscription extends SubscriptionTerms {

    private final Session session;

    /** Queue offsets by broker that were learnt in this connection: see {@link ExpiryCheck}. */
    private Map<String, Long> offsets = Map.of();

    private List<QueueDelivery> deliveries = List.of();

    /** Whether the {@link RetainedSender} has unfinished queries for this subscription. */
    boolean hasRetainedQueries;

    /** The session that merges this subscription with its others. */
    interface Session {
        /** Begins to deliver the messages of a subscription at a broker. */
        QueueDelivery open(QueueSubscription subscription, String broker);

        /** To be called once for a subscription, when its filter is known. */
        void addFilter(TopicFilter filter, QueueSubscription subscription);

        /** A subscription has changed, and with it the QoS of the messages that it shares with others. */
        void qosChanged();

        /** Messages may have waited for a queue that turns out to have none. */
        void mergeAgain();

        void offered(QueueSubscription subscription, Offer offer);
    }

    /** @param absence for a resumed session; null for a new subscription */
    QueueSubscription(
            DeliveryContext context,
            Session session,
            QueueName queue,
            StartPoint from,
            @Nullable Absence absence,
            Qos granted) {
        super(context, queue, from, absence, granted);
        this.session = session;
    }

    /** Sets the QoS and the options for the following messages. The position in the queue stays. */
    public void grant(Subscription subscription) {
        // A SUBSCRIBE that changes nothing would let each merge compute the positions of all its queues again
        // (BrokerMergeTest#aSubscribeThatChangesNothingLetsTheMergeLookAtNoOtherQueue). The first call has no filter
        // yet, and must add it.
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
            session.addFilter(filter, this);
        }
        session.qosChanged();
    }

    @Override
    void onPausesEnded() {
        deliveries.forEach(QueueDelivery::onReady);
    }

    @Override
    void messagesArrived(SharedQueue shared) {
        // Other brokers have only the copies of earlier runs.
        if (!closed && (carried == null || carried.range().broker().equals(shared.broker()))) {
            at(shared.broker()).messagesArrived(shared);
        }
    }

    /**
     * An offer can come twice, so it needs QoS 1. The QoS may have been lowered since the sender asked.
     * See {@code OfferedMessagesTest#declinesAfterTheQosWasLowered}. Only the ordered queues of clients take offers.
     */
    @Override
    boolean takesOffers() {
        return isOrdered && granted != Qos.AT_MOST_ONCE && context.receiver.isClient();
    }

    @Override
    void offered(Offer offer) {
        PortCall.run(() -> session.offered(this, offer), context.owner);
    }

    /**
     * Whether an offered message can be sent now, and with QoS 1. In all other cases the message comes through the
     * queue, which knows how to wait or to omit it.
     */
    boolean takes(Offer offer) {
        // The message has no position yet. It will be behind the start and the absence.
        StoredMessage unplaced = new StoredMessage(offer.message(), -1, Long.MAX_VALUE, context.loop.host.millis());
        return takesOffers()
                // The message would precede the SUBACK (OfferedMessagesTest#declinesBeforeTheSubAck).
                && !isPaused()
                // The subscription could not store that it has sent the message
                // (OfferedMessagesTest#declinesWhileTheSubscriptionEnds).
                && !isEnding
                // An older retained message of the topic could follow
                // (OfferedMessagesTest#declinesWhileRetainedMessagesOfTheSubscriptionAreDue).
                && !hasRetainedQueries
                && decideOmission(unplaced, Qos.AT_LEAST_ONCE, offer.broker()) == null;
    }

    @Override
    boolean release(String broker) {
        QueueDelivery delivery = find(broker);
        return delivery == null || delivery.releaseCursor();
    }

    /** The store has found no messages. The other queues of the session may have waited for this queue. */
    @Override
    void nothingNew() {
        changed();
        session.mergeAgain();
        if (carried != null) {
            carried.changed();
        }
    }

    /**
     * Until {@link #routed}, other gateways do not announce the messages of this queue. So before the session sends a
     * message of another queue, it asks the broker whether this queue has an earlier one.
     */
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

    @Override
    boolean hasPassed(FormerPlace place) {
        QueueDelivery delivery = find(place.broker());
        if (delivery != null) {
            delivery.noteLoss();
        }
        return (delivery == null && place.isPassedAt(from.at(place.broker())))
                || (lostProgress != null && lostProgress.hasPassed(place));
    }

    /** Creates the delivery for a broker if there is none. */
    QueueDelivery at(String broker) {
        QueueDelivery delivery = find(broker);
        if (delivery == null) {
            delivery = session.open(this, broker);
            deliveries = deliveries.isEmpty()
                    ? List.of(delivery)
                    : Stream.concat(deliveries.stream(), Stream.of(delivery)).toList();
        }
        return delivery;
    }

    /** See {@link Cursor#seekNextPosition}. */
    long seekNextPosition(String broker) {
        QueueDelivery delivery = find(broker);
        return delivery == null ? expectedFrom(broker, 0) : delivery.seekNextPosition();
    }

    /**
     * Whether a stored message may be sent as an offer. It must be behind the start, and not sent yet: its queue may
     * have been faster than the offer. See {@code OfferedMessagesTest#declinesAStoredMessageThatItHasPassed}. Without
     * the route, the queue may have an earlier message that was not announced.
     * See {@code OfferedMessagesTest#declinesAStoredMessageWithoutItsRoute}.
     */
    boolean lacks(String broker, long position) {
        QueueDelivery delivery = find(broker);
        return !lacksRoute && position >= from.at(broker) && (delivery == null || !delivery.hasSent(position));
    }

    /**
     * Whether all known messages before a point were sent or omitted. A queue that was given up reports no next
     * position, although it still has messages. See {@code QueueDeliveryTest#anUnreadableQueueHasNotPassedItsMessages}.
     */
    public boolean hasPassed(StartPoint point) {
        return point.marks().entrySet().stream().allMatch(end -> seekNextPosition(end.getKey()) >= end.getValue())
                && deliveries.stream().noneMatch(QueueDelivery::isUnreadable);
    }

    /** Asks a broker for the end of the queue, so that {@link #hasPassed} knows all messages that it has stored. */
    public CompletionStage<Void> findUnannounced(String broker) {
        return Objects.requireNonNull(watch).interest().findUnannounced(broker);
    }

    /** The given brokers, and those that have had messages for the subscription. */
    List<String> brokers(StartPoint known) {
        return Stream.concat(
                        known.marks().keySet().stream(), deliveries.stream().map(QueueDelivery::broker))
                .distinct()
                .toList();
    }

    /** Tells a count what {@link #decideOmission} will decide, apart from expiry and limits. */
    UnreadQueue unread(StartPoint known) {
        UnreadQueue all = UnreadQueue.of(queue, filter, position());
        if (carried != null) {
            return carried.range().narrow(all);
        }
        // The count is only a limit: the rights decide for each topic, and the client may have acknowledged the
        // original of a retry.
        if (isRestricted() || !isOrdered) {
            all = all.and(MessageRule.SOME);
        }
        return all.and(MessageRule.of(options.get(0), context.receiver.id()))
                .and(MessageRule.afterAbsence(
                        brokers(known).stream().collect(Collectors.toMap(broker -> broker, this::unwanted))));
    }

    /** Shows a count the unread messages that are in memory. */
    void show(String broker, QueueTally tally) {
        QueueDelivery delivery = find(broker);
        boolean hasCursor = delivery != null && delivery.show(tally);
        // The broker may have messages that are not in memory, so the count must ask it.
        if (lacksRoute || (!hasCursor && expectedFrom(broker, 0) != Cursor.NONE)) {
            tally.leaveOut(0);
        }
    }

    /** Whether a message that waits in memory expires before a time. */
    boolean hasExpiringBefore(long millis) {
        return deliveries.stream().anyMatch(each -> each.lastExpiringBefore(millis) >= 0);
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

    /**
     * Whether the start point is still the position, at all brokers of the given point. A move then has nothing to
     * store. A broker that is newer than the subscription is missing in the start point, and the next gateway would
     * read it from its beginning. See {@code MoveTest#skipsTheOldMessagesOfABrokerThatHasComeSinceItsSubscription}.
     */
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
