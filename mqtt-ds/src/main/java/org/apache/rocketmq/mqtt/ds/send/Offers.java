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
 * The messages that were {@linkplain Offer offered} to subscribers, until they have their entries, in whichever way these
 * are stored. Any thread.
 */
final class Offers {

    private final SendSettings settings;
    private final ArrivalListener arrivals;
    private final Cluster cluster;
    private final Nodes nodes;
    private final Map<Instance, CompletableFuture<Place>> places = new ConcurrentHashMap<>();

    /** A client may publish equal messages. */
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

    /** During a failure a session does not wait for the entry, and would send the message again. */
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
        return broker.acceptsSends() && !broker.hasReachedQuota();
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
        CompletionStage<?> unused = done.whenComplete((result, fault) -> complete(message, Place.NOWHERE));
        return arrivals.offer(
                queues, new Offer(message, broker.name(), sinceNanos, hurry, place, this::areEntriesAdded, -1));
    }

    /** The entry of a service's message needs the lease, and can wait behind one for another broker. */
    private boolean areEntriesAdded() {
        return nodes.isLeaseSure() && cluster.possible().stream().allMatch(Offers::addsEntries);
    }

    /** The entry of a message that may be offered is stored for another object. */
    void storeAs(Message message, Message copy) {
        CompletableFuture<Place> place = places.get(new Instance(message));
        if (place != null && places.putIfAbsent(new Instance(copy), place) == null) {
            CompletionStage<?> unused = place.thenRun(() -> places.remove(new Instance(copy)));
        }
    }

    /** To be called before an entry is announced; see {@link Place}. */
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
