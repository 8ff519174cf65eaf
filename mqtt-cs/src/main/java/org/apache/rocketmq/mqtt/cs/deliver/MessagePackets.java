// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.List;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.jspecify.annotations.Nullable;

/** Creates what a session writes to its channel for each message: packets for a client, or messages for a group. */
interface MessagePackets {

    /** Whether a message must not be sent again on the same connection, and never more than the window at once. */
    boolean areMqtt5();

    /**
     * Why a message is not to be delivered, and counts as delivered; null if it is.
     *
     * @param expiresAtMillis for this receiver, see {@link Expiry}
     */
    @Nullable
    Omission omission(Message message, long expiresAtMillis, Qos qos, SubscriptionOptions options);

    /** Whether one copy of a message may serve several subscriptions. */
    default boolean mergesOverlaps() {
        return false;
    }

    /** Whether No Local excludes a message from a subscription. */
    default boolean isOwn(Message message, SubscriptionOptions options) {
        return false;
    }

    /** Whether the receiver accepts the size of one copy for several subscriptions. */
    default boolean acceptsMerged(Message message, List<SubscriptionOptions> options) {
        return true;
    }

    /** Messages of a light queue are not delivered. */
    void omitted(OmittedMessages messages);

    /** Tells running traces that a message is not delivered. */
    default void traceOmission(Message message, Omission why) {}

    /** A message leaves the in-flight window without an acknowledgement. */
    default void notRepeated(Delivery delivery) {
        if (delivery.source() instanceof Delivery.Queued queued) {
            omitted(OmittedMessages.single(queued.queue(), queued.broker(), queued.place(), Omission.NOT_REPEATED));
        }
    }

    /** Whether a message has expired [MQTT5-3.3.2-5], which is counted. */
    static boolean hasExpired(long expiresAtMillis, DeliveryMeters meters) {
        boolean hasExpired = Expiry.hasPassed(expiresAtMillis);
        if (hasExpired) {
            meters.expired.increment();
        }
        return hasExpired;
    }

    /** Counts a message that is written. */
    void countSent(Qos qos);

    /** A message of a light queue, which also serves the other subscriptions. */
    Supplier<?> live(StoredMessage stored, Qos qos, int packetId, QueueDelivery source, List<QueueSubscription> others);

    /**
     * A message that was in flight on the last connection; null if it cannot be sent again.
     *
     * @param options of the subscriptions for which it is sent
     */
    @Nullable
    Object again(Delivery delivery, Message message, List<SubscriptionOptions> options);

    /** A retained message for a subscription. */
    default Supplier<?> retained(Message message, Qos qos, int packetId, SubscriptionOptions options) {
        throw new UnsupportedOperationException("a group gets no retained messages");
    }

    /** A message of a shared group, of which the client is a member. */
    default Supplier<?> ofGroup(GroupMessage message, Qos qos, int packetId, SubscriptionOptions options) {
        throw new UnsupportedOperationException("a group is no member of a group");
    }
}
