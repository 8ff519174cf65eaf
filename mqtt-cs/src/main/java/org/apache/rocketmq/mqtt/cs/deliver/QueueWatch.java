// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.LightQueues.Interest;
import org.apache.rocketmq.mqtt.common.port.LightQueues.QueueListener;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;

/**
 * Watches one light queue for all sessions of an event loop that subscribe to it, and remembers which brokers have
 * messages for sessions that subscribe later. Closed with its last subscription. Event loop only, except
 * for {@link #onChange}.
 */
final class QueueWatch implements QueueListener, Offer.Taker {

    private final QueueName name;
    private final Loop loop;
    /** Immutable while it has one element, as for most queues of a fleet. */
    private List<Subscriber> subscriptions = List.of();

    private Map<String, SharedQueue> queueByBroker = Map.of();
    /** The earliest start point of all subscriptions. */
    StartPoint from;
    /** Whether the store was also asked for messages that were there before the watch began. */
    private boolean includesStored;

    private Interest interest;

    /** Whether the next {@link #onChange} adds the watch to the changed ones. Written under this. */
    private volatile boolean reportsChange;
    /** From {@link #reportNextChange} until {@link #applyChange}. */
    private boolean awaitsChange;

    private volatile boolean takesOffers;

    /**
     * What the watches of one event loop share.
     *
     * @param tasks the same executor, but it drops the tasks that come after the end of the loop
     * @param changed the watches that await {@link #applyChange}. Any thread adds to it; each watch at most once
     */
    record Loop(
            LightQueues queues,
            EventExecutor executor,
            Executor tasks,
            SessionScheduler scheduler,
            Queue<QueueWatch> changed) {}

    /** One session's subscription to the queue. */
    abstract static class Subscriber {

        final QueueName queue;
        final StartPoint from;

        /** Null unless the subscriber is attached to its event loop. */
        @Nullable
        QueueWatch watch;

        /** What the session has stored, by broker. */
        Map<String, KnownEntry> knownEntries = Map.of();

        private int index;

        Subscriber(QueueName queue, StartPoint from) {
            this.queue = queue;
            this.from = from;
        }

        /** Whether it needs messages that were stored before it came. */
        abstract boolean isResumed();

        abstract void messagesArrived(SharedQueue shared);

        abstract boolean takesOffers();

        abstract void offered(Offer offer);

        /** Forgets the queue at a broker, if all its messages there are passed. */
        abstract boolean release(String broker);

        /** The store has looked for messages and found no new ones. */
        abstract void nothingNew();

        /** The queue may have an earlier next message than the subscriber knows; see {@link #reportNextChange}. */
        abstract void changed();
    }

    QueueWatch(Subscriber first, Loop loop) {
        this.name = first.queue;
        this.loop = loop;
        this.from = first.from;
        this.includesStored = first.isResumed();
        this.interest = open(first);
    }

    private Interest open(Subscriber subscription) {

        return includesStored
                ? loop.queues.resume(name, from, subscription.knownEntries, this, loop.tasks)
                : loop.queues.watch(name, from, this, loop.tasks);
    }

    void add(Subscriber subscription) {
        // The store was asked only for messages from the present start on. A session that needs older ones makes the
        // watch ask again (EventLoopDeliveryTest#watchesFromTheEarliestStartPoint). The new interest opens before the
        // old one closes, so the queue keeps its reader.
        if (!covers(subscription.from) || (subscription.isResumed() && !includesStored)) {
            from = earliest(subscription.from);
            includesStored |= subscription.isResumed();
            Interest before = interest;
            interest = open(subscription);
            before.close();
        }
        subscription.index = subscriptions.size();
        if (subscriptions.isEmpty()) {
            subscriptions = List.of(subscription);
        } else {
            mutable().add(subscription);
        }
        updateOffers();
        new TreeMap<>(queueByBroker).values().forEach(subscription::messagesArrived);
    }

    private List<Subscriber> mutable() {
        subscriptions = subscriptions instanceof ArrayList ? subscriptions : new ArrayList<>(subscriptions);
        return subscriptions;
    }

    /** @return whether that was the last subscription; the watch is closed then */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    boolean remove(Subscriber subscription) {
        Subscriber last = mutable().remove(subscriptions.size() - 1);
        if (last != subscription) {
            last.index = subscription.index;
            subscriptions.set(last.index, last);
        }
        updateOffers();
        if (!subscriptions.isEmpty()) {
            return false;
        }
        close();
        return true;
    }

    void close() {
        interest.close();
    }

    boolean hasOneSubscription() {
        return subscriptions.size() == 1;
    }

    /**
     * Only a single subscriber gets offers. Several subscribers share the work of a message that they get from the
     * queue. See {@code OfferedMessagesTest#onlyAQueueWithOneSubscriptionOfQos1Or2IsOfferedMessages}.
     */
    private void updateOffers() {
        takesOffers = hasOneSubscription() && subscriptions.get(0).takesOffers();
    }

    @Override
    public boolean takesEarlyMessages() {
        return true;
    }

    @Override
    public boolean takesOffers() {
        return takesOffers;
    }

    @Override
    public void onOffer(Offer offer) {
        PortCall.execute(loop.executor, () -> List.copyOf(subscriptions).forEach(each -> each.offered(offer)));
    }

    @Override
    public void onNews(SharedQueue queue) {
        assert loop.executor.inEventLoop();
        if (subscriptions.isEmpty()) {
            return; // the watch was closed while this call was on its way
        }
        if (!queue.equals(queueByBroker.get(queue.broker()))) {
            Map<String, SharedQueue> all = new HashMap<>(queueByBroker);
            all.put(queue.broker(), queue);
            queueByBroker = Ordered.copyOf(all); // a fifth of the size, for each queue of a fleet
        }
        loop.scheduler.wake(subscriptions, each -> each.messagesArrived(queue));
    }

    @Override
    public boolean onIdle(SharedQueue queue, long position) {
        String broker = queue.broker();
        // A subscriber that has messages to pass still needs this queue. With several subscribers, one could release it
        // and the next refuse (QueueDeliveryTest#anIdleQueueIsReleasedOnlyIfItsOnlySubscriberHasPassedAll).
        if (!hasOneSubscription() || !subscriptions.get(0).release(broker)) {
            return false;
        }
        Map<String, SharedQueue> rest = new HashMap<>(queueByBroker);
        rest.remove(broker);
        queueByBroker = Ordered.copyOf(rest);
        if (position > from.at(broker)) {
            from = from.with(broker, position); // so that a session that needs earlier messages asks the store again
        }
        return true;
    }

    /**
     * A merge keeps the position of this queue in its heap. The notification of a new message may wait for the event
     * loop, while the merge sends a later message of another queue. So the next {@link #onChange} puts the watch into a
     * list that each merge looks at first.
     * See {@code OrderAcrossQueuesTest#doesNotLookAtIdleQueuesAndStillWaitsForThem}.
     */
    void reportNextChange() {
        if (!awaitsChange) {
            awaitsChange = true;
            synchronized (this) {
                reportsChange = true;
            }
        }
    }

    @Override
    public void onChange() {
        if (reportsChange) {
            synchronized (this) { // no caller returns before the watch is among the changed ones
                if (reportsChange) {
                    loop.changed.add(this);
                    reportsChange = false;
                }
            }
        }
    }

    void applyChange() {
        awaitsChange = false;
        for (Subscriber subscription : subscriptions) {
            subscription.changed();
        }
    }

    @Override
    public void onNothingNew() {
        loop.scheduler.wake(subscriptions, Subscriber::nothingNew);
    }

    /** Whether the first messages of a broker are on their way to the subscriptions. */
    boolean expectsMessages(String broker) {
        return interest.expectsMessages(broker);
    }

    Interest interest() {
        return interest;
    }

    private boolean covers(StartPoint wanted) {
        // A broker that is missing in one of the two start points has position 0 there.
        return from.marks().keySet().stream().allMatch(broker -> from.at(broker) <= wanted.at(broker));
    }

    private StartPoint earliest(StartPoint wanted) {
        Map<String, Long> positions = new HashMap<>(from.marks());
        positions.replaceAll((broker, position) -> Math.min(position, wanted.at(broker)));
        return new StartPoint(positions);
    }
}
