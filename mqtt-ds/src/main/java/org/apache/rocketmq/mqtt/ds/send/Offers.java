// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.internal.port.Offer.Place;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Awaited;

/**
 * Keeps the messages that were {@linkplain Offer offered} to subscribers until their entries are stored, and then tells
 * each offer its place. The entry may be the message itself, a reference or a copy. Any thread.
 */
final class Offers {

    private final SendSettings settings;
    private final ArrivalListener arrivals;
    private final Cluster cluster;
    private final Nodes nodes;
    private final Map<Instance, CompletableFuture<Place>> places = new ConcurrentHashMap<>();

    /** Compares messages by identity: a client may publish two equal messages, which get different places. */
    private record Instance(Message message) {

        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(Object other) {
            return other instanceof Instance that && that.message == message;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(message); // a whole fleet may publish to one topic
        }
    }

    Offers(SendSettings settings, ArrivalListener arrivals, Cluster cluster, Nodes nodes) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.settings = settings;
        this.arrivals = arrivals;
    }

    /**
     * Whether a message may be offered now. A session that has taken an offer sends nothing else until it learns the
     * place. If a failure holds the entry up, the session goes on without the place, and later sends the message a
     * second time. So no message is offered while such a failure is known.
     * See {@code OffersTest#aGatewayWhoseLeaseIsInDoubtOffersNothingAndRepeatsNothing}.
     *
     * <p>A large message fits no shared burst, so its write has nothing to wait for. With {@code awaitSlave}, the place
     * is told only when a slave has the message, and that wait has no limit. A broker that shows messages late gives no
     * message from memory, as in {@link Senders#noteInHistory}.
     * See {@code PublisherSequenceTest#aMessageThatMustReachASlaveIsNotOffered}.
     */
    boolean suits(Message message, Broker broker) {
        return Offer.suits(message)
                && message.weight() <= BurstSize.MOST_BYTES_OF_SMALL_MESSAGE
                && settings.deliverFromMemory()
                && !settings.awaitSlave()
                && addsEntries(broker)
                && !broker.capabilities().sends().showsLate()
                && areEntriesAdded();
    }

    private static boolean addsEntries(Broker broker) {
        return broker.takesMessages() && !broker.hasReachedQuota();
    }

    /**
     * For a message that {@link #suits}; see {@link Offer}.
     *
     * @param done completes when the message is announced, or will not be
     */
    Awaited offer(
            Message message,
            Collection<QueueName> queues,
            Broker broker,
            long sinceNanos,
            Runnable hurry,
            CompletionStage<?> done) {
        CompletableFuture<Place> place = new CompletableFuture<>();
        places.put(new Instance(message), place);
        // If the write fails, stored() is never called. The session must still stop waiting for the place.
        // (PublisherSequenceTest#anOfferWhoseWriteFailsGetsNoPlace)
        CompletionStage<?> _ = done.whenComplete((result, fault) -> complete(message, Place.NOWHERE));
        return arrivals.offer(
                queues, new Offer(message, broker.name(), sinceNanos, hurry, place, this::areEntriesAdded, -1));
    }

    /**
     * Asks about all brokers, and not only the broker of the offer: the entry of a service's message can wait behind an
     * entry for another broker. It also waits while this gateway's lease is in doubt.
     */
    private boolean areEntriesAdded() {
        return nodes.isLeaseSure() && cluster.possible().stream().allMatch(Offers::addsEntries);
    }

    /**
     * The light queues get a copy in place of a message that may have been offered. The place of the copy then
     * completes the offer. Otherwise the session would learn no place, and would send the copy as a new message.
     * See {@code OffersTest#aMessageThatGetsALateCopyForItsMaximumAgeComesOnce}.
     */
    void storeAs(Message message, Message copy) {
        CompletableFuture<Place> place = places.get(new Instance(message));
        if (place != null && places.putIfAbsent(new Instance(copy), place) == null) {
            CompletionStage<?> _ = place.thenRun(() -> places.remove(new Instance(copy)));
        }
    }

    /**
     * Tells an offer its {@link Place}. To be called before the entry is announced, so that the session has recorded
     * the message when it finds the entry in its queue.
     */
    void stored(Message message, Broker broker, long position, int number) {
        if (position != ArrivalListener.UNKNOWN && !places.isEmpty()) {
            complete(message, new Place(broker.name(), position, number));
        }
    }

    private void complete(Message message, Place place) {
        CompletableFuture<Place> awaited = places.remove(new Instance(message));
        if (awaited != null) {
            awaited.complete(place);
        }
    }
}
