// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.LightQueues.QueueListener;
import org.jspecify.annotations.Nullable;

/**
 * A message of QoS 1 that a session may send before the gateway can read it from its light queue. See "An offer" in
 * docs/internals/map.md.
 *
 * <p>A switch publishes, and a lamp at the same gateway has nothing else to get. The lamp's session gets the offer and
 * sends the message at once. Then the broker stores the entry, and {@code place} tells the session its log position.
 * Until then the session sends nothing from its queues: it knows messages only by their positions, so it would find
 * this message there and send it twice. See {@code OffersTest#theEntryMayComeBeforeTheAnswerOfTheBroker}.
 *
 * @param broker will probably store the entry
 * @param sinceNanos when the entry's writer got the oldest message that it has not announced yet. A session that has
 *     changed since then refuses the offer: it may have read this message already, or may lack an earlier one
 * @param hurry tells the entry's writer that a session waits, so that the writer stops gathering messages; any thread
 * @param place completes before the entry is announced; never fails
 * @param isOnItsWay false while a failure holds the entry up, so that its place may never come; any thread
 * @param storedAt log position of an entry that is stored already, and is the next of its queue; otherwise -1
 */
public record Offer(
        Message message,
        String broker,
        long sinceNanos,
        Runnable hurry,
        CompletionStage<Place> place,
        BooleanSupplier isOnItsWay,
        long storedAt) {
    /**
     * If the write fails, a subscriber can get an offered message a second time. Only QoS 1 allows that. Retained
     * messages and messages with a receipt are not offered either, because further steps follow their entries.
     */
    public static boolean suits(Message message) {
        return message.qos() == Qos.AT_LEAST_ONCE
                && !message.retain()
                && message.properties().receipt() == null;
    }

    public static Offer ofStored(Message message, Place place, long nowNanos) {
        return new Offer(
                message,
                place.broker,
                nowNanos,
                () -> {},
                CompletableFuture.completedStage(place),
                () -> true,
                place.position);
    }

    /**
     * Where the entry is.
     *
     * @param position log position of the message
     * @param number of the message in a reference; -1 if it has an entry of its own
     */
    public record Place(String broker, long position, int number) {

        /** The entry is not stored, or its place is not known. */
        public static final Place NOWHERE = new Place("", -1, -1);

        /** As for other messages from memory, the offset only tells which part of a reference to read. */
        public Delivery.Queued in(QueueName queue) {
            return new Delivery.Queued(queue, broker, -1L - number, position);
        }
    }

    /** A listener of a light queue that may take offers. Any thread. */
    public interface Taker {

        /** Null for a listener that is no session, or knows only the public port. */
        static @Nullable Taker of(QueueListener listener) {
            return listener instanceof Taker taker ? taker : null;
        }

        boolean takesOffers();

        /** Must not block. */
        void onOffer(Offer offer);
    }
}
