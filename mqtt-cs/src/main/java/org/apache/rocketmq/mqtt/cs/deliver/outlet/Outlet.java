// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.outlet;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * Where the messages of a session go: the connection of a client, or the members of a shared group. Its owner passes
 * the acknowledgements to the {@code SessionDelivery}, and tells it when the outlet is writable again. Event loop only.
 */
public interface Outlet {

    /** Writes a message, also if the outlet is not writable. It may wait in a buffer until {@link #flush}. */
    void send(OutgoingMessage message);

    /** Repeats the release of a message of QoS 2, which the receiver had confirmed on its last connection. */
    void sendRelease(int packetId);

    void flush();

    boolean isWritable();

    /** How many bytes can be written until the outlet is not writable. */
    long writableBytes();

    /** Whether a message is small enough for the receiver, if it is sent for subscriptions with these options. */
    default boolean accepts(Message message, Qos qos, List<SubscriptionOptions> options) {
        return true; // a receiver without a limit, or with its own check
    }

    /** False for a topic at which the receiver might close its connection. */
    default boolean acceptsTopic(TopicName topic) {
        return true;
    }

    /** Whether the gateway does not read from the receiver at present, so that missing acknowledgements mean nothing. */
    default boolean mayHaveUnreadAcknowledgements() {
        return false;
    }

    /** False for an entry of its light queues that the receiver drops when it is sent. */
    default boolean includes(OutgoingMessage message) {
        return true;
    }

    /** Whether the receiver also gets expired messages, and disposes of them itself. */
    default boolean takesExpired() {
        return false;
    }

    /** False while the messages of one broker must wait. {@code SessionDelivery.brokersChanged} must follow. */
    default boolean takesFrom(String broker) {
        return true;
    }

    /** Whether the messages stay in their queues, so that an omission discards nothing. */
    default boolean onlyCounts() {
        return false;
    }

    /** Whether the access rules let the receiver get a message again. The members of a group have their own checks. */
    default boolean mayRepeat(TopicName topic, Qos qos, boolean isReplayed) {
        return true;
    }
}
