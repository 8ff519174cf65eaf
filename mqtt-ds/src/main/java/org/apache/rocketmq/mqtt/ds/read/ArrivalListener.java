// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.jspecify.annotations.Nullable;

/** Is told that a message arrived in a light queue; the broker may not have indexed it yet. Must not block. */
@FunctionalInterface
public interface ArrivalListener {

    /** Position of a message that may have been stored. */
    long UNKNOWN = -1;

    /**
     * @param position the message's log position, see {@link Broker#positionOf}, or {@link #UNKNOWN}
     * @param content null if subscribers must read the message from the broker
     */
    void onArrival(QueueName queue, Broker broker, long position, @Nullable Content content, Source source);

    default void onArrival(QueueName queue, Broker broker, long position, Source source) {
        onArrival(queue, broker, position, null, source);
    }

    /** Like {@link #onArrival}, for a message that this gateway has stored. */
    default void onStored(QueueName queue, Broker broker, long position, @Nullable Content content, Recipients to) {
        onArrival(queue, broker, position, content, Source.OWN);
    }

    /** Like {@link #onStored}, for a service's message that subscribers may get from memory. */
    default void onDispatched(
            QueueName queue, Broker broker, long position, Content content, DispatchRun run, Recipients to) {
        onStored(queue, broker, position, run.isFirstInQueue ? null : content, to);
    }

    /** To be called before a message for some queues is sent to a broker. */
    default Recipients recipientsOf(Collection<QueueName> queues, Broker broker) {
        return Recipients.UNKNOWN;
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

    /** Whether this gateway has subscribers of a queue. */
    default boolean isReadHere(QueueName queue) {
        return false;
    }

    /** Whether another gateway has subscribers of a queue. */
    default boolean isReadByPeer(QueueName queue) {
        return false;
    }

    /**
     * The entries that one reader of services' messages stores and announces, as long as none enters the queues in another way.
     *
     * @param isFirstInQueue whether the queue gets its first one, which may follow an entry that nobody has announced
     */
    record DispatchRun(long id, boolean isFirstInQueue) {}

    /** Who gets a message only when its entry is stored. Absent clients do not count. */
    enum Awaited {
        BY_NOBODY,
        AT_PEERS,
        /** By a subscriber of this gateway, and perhaps at peers. */
        HERE
    }

    /**
     * The gateways with connected subscribers for a message.
     *
     * @param feeds that the message has to name
     * @param peers the other gateways, by queue
     * @param revision of the routes from which {@code peers} were taken
     * @param livingFeeds those of all gateways with a lease, with or without subscribers
     */
    record Recipients(Set<String> feeds, Map<QueueName, List<String>> peers, long revision, Set<String> livingFeeds) {
        public static final Recipients UNKNOWN = new Recipients(Set.of(), Map.of(), -1, Set.of());
    }

    enum Source {
        /** This gateway stored the message. */
        OWN,
        /** A backend service wrote the message into the queue. */
        FEED,
        PEER
    }
}
