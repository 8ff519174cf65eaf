// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.deliver.position.Overlaps;
import org.apache.rocketmq.mqtt.cs.deliver.position.StartPoints;
import org.jspecify.annotations.Nullable;

/**
 * Makes one stream of the subscriptions of a session: each broker has a {@link BrokerMerge} that keeps their order, and a
 * message that several of them match is sent once. Event loop only; ends with the session.
 */
final class SessionMerges implements QueueSubscription.Session, BrokerMerge.Session {

    private final DeliveryContext context;
    private final InflightWindow window;
    private final SourceScheduler sources;
    private final Runnable onNothingNew;
    private final BiConsumer<QueueSubscription, Offer> onOffer;

    /** All subscriptions except that to the retry queue, whose messages have delays and no order. */
    private final Collection<QueueSubscription> subscriptions = new CompactSet<>();

    private final Overlaps<QueueSubscription> overlaps = new Overlaps<>();

    /** One for each broker that has had messages. */
    private List<BrokerMerge> merges = List.of();

    /** Whether {@link #openBacklogsElsewhere} has run since the last subscription was added. */
    private boolean knowsAllBacklogs;

    /** The log positions behind all that earlier connections were sent. */
    private StartPoint sentEarlier = StartPoint.EARLIEST;

    /** @param onNothingNew called when a queue turns out to have no messages, which no delivery would show */
    SessionMerges(
            DeliveryContext context,
            InflightWindow window,
            SourceScheduler sources,
            Runnable onNothingNew,
            BiConsumer<QueueSubscription, Offer> onOffer) {
        this.context = context;
        this.window = window;
        this.sources = sources;
        this.onNothingNew = onNothingNew;
        this.onOffer = onOffer;
    }

    void add(QueueSubscription subscription) {
        subscriptions.add(subscription);
        // The subscription may have a backlog at a broker that has no merge yet
        // (BrokerMergeTest#looksAgainForBacklogsAtOtherBrokersWhenASubscriptionIsAdded).
        knowsAllBacklogs = false;
        for (BrokerMerge merge : merges) {
            subscription.at(merge.broker);
        }
        // The first message of a broker opens a delivery for each subscription. For 100,000 of them, that would block
        // the event loop, so a large session opens them as they are added
        // (BrokerMergeTest#aLargeSessionOpensTheDeliveriesOfASubscriptionWhenItIsAdded).
        if (subscriptions.size() > Slices.SIZE) {
            context.loop.queues.recentPoint().marks().keySet().forEach(subscription::at);
        }
    }

    @Override
    public void addFilter(TopicFilter filter, QueueSubscription subscription) {
        overlaps.add(filter, subscription);
    }

    void remove(QueueSubscription subscription) {
        subscriptions.remove(subscription);
        if (subscription.filter != null) {
            overlaps.remove(subscription.filter, subscription);
        }
        qosChanged();
        mergeAgain();
    }

    @Override
    public QueueDelivery open(QueueSubscription subscription, String broker) {
        BrokerMerge merge = mergeOf(subscription, broker);
        QueueDelivery delivery = new QueueDelivery(context, window, subscription, merge);
        merge.add(delivery);
        return delivery;
    }

    BrokerMerge mergeOf(QueueSubscription subscription, String broker) {
        if (!subscription.isOrdered) {
            return new BrokerMerge(context, window, sources, broker, null);
        }
        for (BrokerMerge merge : merges) {
            if (merge.broker.equals(broker)) {
                return merge;
            }
        }
        BrokerMerge merge = new BrokerMerge(context, window, sources, broker, this);
        merges = Stream.concat(merges.stream(), Stream.of(merge)).toList();
        // The merge must know each subscription, also those without a message yet: they may expect an earlier message.
        // The caller opens the delivery of its own subscription
        // (OrderAcrossQueuesTest#stopsWaitingForAQueueThatCannotBeRead).
        for (QueueSubscription other : subscriptions) {
            if (other != subscription) {
                other.at(broker);
            }
        }
        return merge;
    }

    /** See {@link SessionDelivery#behindSent}. */
    StartPoint behindSent(StartPoint from) {
        StartPoint behind = from;
        for (String broker : sentEarlier.marks().keySet()) {
            // A broker that has failed cannot tell the end of its log, so the start point is an old one, or none. A new
            // filter would get messages again that an earlier connection was sent for an overlapping filter
            // (OrderAcrossQueuesTest#aNewFilterRepeatsNothingOfAnEarlierConnectionWhileTheBrokerIsAway).
            if (context.loop.queues.hasFailed(broker)) {
                behind = atLeast(behind, broker, sentEarlier.at(broker));
            }
        }
        for (BrokerMerge merge : merges) {
            behind = atLeast(behind, merge.broker, merge.sentEnd);
        }
        return behind;
    }

    /** An earlier connection has reached this position in one of the queues. */
    void sentEarlier(StartPoint position) {
        sentEarlier = StartPoints.later(position, sentEarlier);
    }

    void sentEarlier(String broker, long end) {
        sentEarlier = atLeast(sentEarlier, broker, end);
    }

    private static StartPoint atLeast(StartPoint point, String broker, long position) {
        return position > point.at(broker) ? point.with(broker, position) : point;
    }

    @Override
    public void qosChanged() {
        merges.forEach(BrokerMerge::qosChanged);
    }

    @Override
    public void mergeAgain() {
        merges.forEach(BrokerMerge::ready);
        onNothingNew.run();
    }

    @Override
    public void offered(QueueSubscription subscription, Offer offer) {
        onOffer.accept(subscription, offer);
    }

    @Override
    public List<QueueDelivery> overlappingAt(String broker, SubscriptionTerms subscription, StoredMessage message) {
        List<QueueSubscription> others =
                overlapping(subscription, message.message(), message.commitLogOffset(), broker);
        return others.isEmpty()
                ? List.of()
                : others.stream().map(other -> other.at(broker)).toList();
    }

    /**
     * The other subscriptions that get a message, if the receiver is sent one copy for all of them [MQTT-3.3.5-1].
     *
     * @param position log position of the message; {@link Long#MAX_VALUE} to ignore where the subscriptions start
     */
    List<QueueSubscription> overlapping(SubscriptionTerms subscription, Message message, long position, String broker) {
        if (subscription.filter == null || !context.receiver.mergesOverlaps()) {
            return List.of();
        }
        List<QueueSubscription> others = overlaps.others(subscription.filter, message.topic());
        if (!others.isEmpty()) {
            // A subscription that would not get the message must neither raise its QoS nor add its identifier. It has
            // begun later (QueueDeliveryTest#aFilterThatBeganLaterDoesNotRaiseTheQosOfAMessage), lacks the right
            // (QueueDeliveryTest#aFilterThatMustNotReadAMessageDoesNotRaiseItsQos), or has No Local.
            others = others.stream()
                    .filter(other -> position >= other.from.at(broker)
                            && !other.withholds(message)
                            && !other.options.get(0).excludes(message, context.receiver.id()))
                    .toList();
        }
        // The identifiers of all subscriptions can make the one copy larger than the client accepts. Then each
        // subscription sends its own (QueueDeliveryTest#eachFilterSendsItsOwnCopyIfOneForAllWouldBeTooLarge).
        return others.isEmpty() || context.omissions.accepts(message, message.qos(), subscription.optionsWith(others))
                ? others
                : List.of();
    }

    /**
     * Whether all subscriptions have passed the messages before a point. A broker from which the outlet takes nothing
     * would never get there, and does not count.
     * See {@code KnownMessagesWaitTest#doesNotWaitForABrokerFromWhichTheOutletTakesNothing}.
     */
    boolean haveReached(StartPoint point) {
        return point.marks().entrySet().stream()
                .allMatch(end -> haveReached(end.getKey(), end.getValue())
                        || !context.output.takesFrom(end.getKey())
                        || awaitsRestart(end.getKey()));
    }

    /**
     * Whether a subscription has messages to pass before a point. The packets of the client wait for these, so a broker
     * that has failed does not count. See {@code OrderAcrossQueuesTest#stopsWaitingForAQueueWhenItsSubscriptionEnds}.
     */
    boolean expectMessagesBefore(StartPoint point) {
        return point.marks().entrySet().stream()
                .anyMatch(end -> !context.loop.queues.hasFailed(end.getKey())
                        && !awaitsRestart(end.getKey())
                        && !haveReached(end.getKey(), end.getValue()));
    }

    /** No answer to the client waits for the messages of a broker that wait for the restart of another. */
    private boolean awaitsRestart(String broker) {
        return merges.stream().anyMatch(merge -> merge.broker.equals(broker) && merge.awaitedRestart() != null);
    }

    @Override
    public boolean mayHaveOlderAt(String broker, long storedAtMillis) {
        InflightResender resender = window.resender();
        if (resender != null && resender.awaitsRead(broker)) {
            return true;
        }
        // The broker may have no merge yet, because no message has come from there.
        subscriptions.stream().findAny().ifPresent(any -> any.at(broker));
        return context.output.takesFrom(broker)
                && merges.stream().anyMatch(merge -> merge.broker.equals(broker) && merge.expectsOlder(storedAtMillis));
    }

    /**
     * Whether a message that a broker has yet to store would overtake no other message of the session.
     * See {@code OfferedMessagesTest#declinesWhileAnotherQueueExpectsAMessage}.
     */
    boolean areAtEnd(String broker) {
        return haveReached(broker, Cursor.NONE) && areOtherBrokersAtEnd(broker);
    }

    /**
     * Like {@link #areAtEnd}, for a message that is stored. Its own queue expects it already, so only the other queues
     * must be at their ends. See {@code OfferedMessagesTest#takesAStoredMessageThatOnlyItsOwnQueueExpects}. Each of
     * them is asked, which would take too long in a large session.
     */
    boolean isNext(QueueSubscription own, String broker, long position) {
        return subscriptions.size() <= Slices.SIZE
                && own.lacks(broker, position)
                && subscriptions.stream().allMatch(each -> each == own || each.seekNextPosition(broker) == Cursor.NONE)
                && areOtherBrokersAtEnd(broker);
    }

    /**
     * The topic may have moved here, and its older messages may wait at another broker: before a cut after a planned
     * change, or in a backlog after a failure. See {@code OfferedMessagesTest#declinesWhileAnotherBrokerHasABacklog}.
     */
    private boolean areOtherBrokersAtEnd(String broker) {
        StartPoint cut = cutBefore(broker, Cursor.NONE);
        return (cut == null || haveReachedElsewhere(broker, cut))
                && !haveBacklogElsewhere(broker, Long.MAX_VALUE, true)
                && context.loop.queues.recentPoint().marks().keySet().stream()
                        .noneMatch(other -> !other.equals(broker)
                                && context.loop.queues.restartLeft(other).isPositive()
                                && mayHaveOlderAt(other, Long.MAX_VALUE));
    }

    @Override
    public void openBacklogsElsewhere(String broker) {
        // A session resumes, and one broker answers first. The other brokers have no merges before their first messages
        // arrive, so their older backlogs would go unnoticed (BrokerMergeTest#mergesTheBacklogsOfTwoBrokersByTime).
        if (!knowsAllBacklogs) {
            knowsAllBacklogs = true;
            for (String other : context.loop.queues.recentPoint().marks().keySet()) {
                if (!other.equals(broker)) {
                    subscriptions.stream()
                            .filter(each -> each.expectsMessages(other))
                            .findAny()
                            .ifPresent(each -> each.at(other));
                }
            }
        }
    }

    @Override
    public boolean haveBacklogElsewhere(String broker, long storedAtMillis, boolean isLive) {
        for (int i = 0; i < merges.size(); i++) {
            BrokerMerge other = merges.get(i);
            if (!other.broker.equals(broker)
                    && other.mayHaveOlder(storedAtMillis, isLive)
                    // What waits for the restart of a third broker holds up nothing here.
                    && (other.awaitedRestart() == null || broker.equals(other.awaitedRestart()))
                    && isReadable(other.broker)) {
                return true;
            }
        }
        return false;
    }

    /**
     * The backlog of any other broker will not move, so waiting for it would only delay.
     * See {@code BrokerMergeTest#waitsForNoBacklogOfABrokerThatHasFailed}.
     */
    private boolean isReadable(String broker) {
        return context.output.takesFrom(broker)
                && !context.loop.queues.hasFailed(broker)
                && !context.loop.queues.refusesPulls(broker);
    }

    @Override
    public void giveUpBacklogsElsewhere(String broker, long storedAtMillis) {
        merges.stream()
                .filter(other -> !other.broker.equals(broker) && other.mayHaveOlder(storedAtMillis, false))
                .forEach(BrokerMerge::markStuck);
    }

    @Override
    public @Nullable StartPoint cutBefore(String broker, long position) {
        List<StartPoint> cuts = context.loop.queues.cuts();
        for (int i = cuts.size() - 1; i >= 0; i--) {
            // A broker that has joined after a cut has no mark in it
            // (BrokerMergeTest#aBrokerThatHasJoinedAfterACutDoesNotWaitAtIt).
            Long mark = cuts.get(i).marks().get(broker);
            if (mark != null && mark <= position) {
                return cuts.get(i);
            }
        }
        return null;
    }

    @Override
    public boolean haveReachedElsewhere(String broker, StartPoint cut) {
        // A broker that has failed would never reach the cut (OrderAcrossBrokersTest#stopsWaitingForABrokerThatFails).
        return cut.marks().entrySet().stream()
                .allMatch(end -> end.getKey().equals(broker)
                        || context.loop.queues.hasFailed(end.getKey())
                        || haveReached(end.getKey(), end.getValue()));
    }

    @Override
    public void giveUpRefusedBefore(String broker, StartPoint cut) {
        // A broker that refuses pulls does not count as failed, and would hold up all other brokers without limit
        // (OrderAcrossBrokersTest#stopsWaitingForABrokerThatRefusesPulls).
        cut.marks().forEach((other, mark) -> {
            if (!other.equals(broker) && context.loop.queues.refusesPulls(other) && !haveReached(other, mark)) {
                // That broker may have no merge yet.
                subscriptions.forEach(each -> each.at(other));
                merges.stream().filter(merge -> merge.broker.equals(other)).forEach(BrokerMerge::giveUpUnreadable);
            }
        });
    }

    @Override
    public void afterTurn(boolean hasDelivered) {
        for (int i = 0; i < merges.size(); i++) {
            merges.get(i).continueAfterOthers(hasDelivered);
        }
    }

    boolean haveReached(String broker, long position) {
        for (BrokerMerge merge : merges) {
            if (merge.broker.equals(broker)) {
                return merge.hasReached(position);
            }
        }
        return subscriptions.stream().allMatch(each -> each.seekNextPosition(broker) >= position);
    }

    void close() {
        subscriptions.clear();
        merges.forEach(BrokerMerge::close);
    }
}
