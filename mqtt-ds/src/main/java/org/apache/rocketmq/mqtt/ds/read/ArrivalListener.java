// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.Offer;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.jspecify.annotations.Nullable;

/** Is told that a message arrived in a light queue; the broker may not have indexed it yet. Must not block. */
@FunctionalInterface
public interface ArrivalListener {

    /** Position of a message that may have been stored. */
    long UNKNOWN = -1;

    /** The most feeds that one message names, because its properties may have only 32,767 bytes. */
    int MOST_FEEDS = 32;

    /**
     * @param position the message's log position, see {@link Broker#positionOf}, or {@link #UNKNOWN}
     * @param content null if subscribers must read the message from the broker
     */
    void onArrival(QueueName queue, Broker broker, long position, @Nullable Content content, Source source);

    default void onArrival(QueueName queue, Broker broker, long position, Source source) {
        onArrival(queue, broker, position, null, source);
    }

    /**
     * Like {@link #onArrival}, for a message that this gateway has stored.
     *
     * @param feeds that the message names
     */
    default void onStored(QueueName queue, Broker broker, long position, @Nullable Content content, Set<String> feeds) {
        onArrival(queue, broker, position, content, Source.OWN);
    }

    /** The feeds that a message for some queues has to name: those of the gateways with connected subscribers. */
    default Set<String> feedsOf(Collection<QueueName> queues) {
        return Set.of();
    }

    /**
     * Offers a message that this gateway is about to store to its own subscribers.
     *
     * @param offer null to learn only who waits
     */
    default Awaited offer(Collection<QueueName> queues, @Nullable Offer offer) {
        return Awaited.HERE;
    }

    /** This gateway begins to store a message. Its arrivals are told before {@code done} completes. */
    default void onSend(Collection<QueueName> queues, CompletionStage<?> done) {}

    /**
     * Completes when the other gateways that read one of the queues will learn of the arrivals so far before any later
     * message: from their feeds, or from notices that they have confirmed. Never fails. Null if that holds already.
     */
    default @Nullable CompletionStage<Void> whenKnownToPeers(Collection<QueueName> queues) {
        return null;
    }

    /** Whether another gateway has subscribers of a queue. */
    default boolean isReadByPeer(QueueName queue) {
        return false;
    }

    /** Whether all gateways can read a reference in a light queue. */
    default boolean allReadReferences() {
        return false;
    }

    /** Who gets a message only when its entry is stored. Absent clients do not count. */
    enum Awaited {
        BY_NOBODY,
        AT_PEERS,
        /** By a subscriber of this gateway, and perhaps at peers. */
        HERE
    }

    enum Source {
        /** This gateway stored the message. */
        OWN,
        /** A backend service wrote the message into the queue. */
        FEED,
        PEER
    }
}
