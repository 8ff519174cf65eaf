// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.EarlierMessage;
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

    /** This gateway begins to store a message. Its arrivals are told before {@code done} completes. */
    default void onSend(Collection<QueueName> queues, CompletionStage<?> done) {}

    /**
     * Completes when the other gateways that read one of the queues have handled the arrivals so far, or are not likely to answer; never fails. Null
     * if there is nothing to wait for.
     */
    default @Nullable CompletionStage<Void> whenKnownToPeers(Collection<QueueName> queues) {
        return null;
    }

    /** The latest message in those of the queues that a gateway reads which does not answer. */
    default List<EarlierMessage> unconfirmed(Collection<QueueName> queues) {
        return List.of();
    }

    /** The latest message in those of the queues that any other gateway reads. */
    default List<EarlierMessage> latestForPeers(Collection<QueueName> queues) {
        return List.of();
    }

    /** Whether another gateway has subscribers of a queue. */
    default boolean isReadByPeer(QueueName queue) {
        return false;
    }

    /** Whether all gateways can read a reference in a light queue. */
    default boolean allReadReferences() {
        return false;
    }

    enum Source {
        /** This gateway stored the message. */
        OWN,
        /** A backend service wrote the message into the queue. */
        FEED,
        PEER
    }
}
