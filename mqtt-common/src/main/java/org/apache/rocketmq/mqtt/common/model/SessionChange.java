// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.List;

/** A change of a {@link SessionState}. To apply it twice has the same effect as once. */
public sealed interface SessionChange {

    /**
     * The client subscribed to a filter, or changed the QoS or the options of a subscription.
     *
     * @param queue light queue of the filter
     * @param from where the subscription starts; ignored if the session already reads the queue
     */
    record Subscribed(TopicFilter filter, Qos qos, QueueName queue, StartPoint from, SubscriptionOptions options)
            implements SessionChange {

        public Subscribed(TopicFilter filter, Qos qos, QueueName queue, StartPoint from) {
            this(filter, qos, queue, from, SubscriptionOptions.NONE);
        }
    }

    /** The client unsubscribed from a filter. Messages in flight stay [MQTT-3.10.4-3]. */
    record Unsubscribed(TopicFilter filter, QueueName queue) implements SessionChange {}

    /** All messages of a queue before a commit log offset of one broker were sent. */
    record Moved(QueueName queue, String broker, long place) implements SessionChange {}

    /**
     * These messages at or after the position in a queue were sent already, and no others.
     *
     * @param places commit log offsets of one broker, ascending
     */
    record SentAhead(QueueName queue, String broker, List<Long> places) implements SessionChange {

        public SentAhead {
            places = List.copyOf(places);
        }
    }

    /**
     * The session has had no entry of a queue from this offset on, except those sent ahead. It holds until the position
     * moves. A broker forgets the log positions of expired messages, so only the offset tells how many a session missed.
     * A store gets this change only if it stores {@link SentAhead}.
     */
    record ReachedOffset(QueueName queue, String broker, long offset) implements SessionChange {}

    /**
     * The latest known entry of a queue. It is independent of the session's position, and an outdated one only costs a
     * request.
     */
    record SawEntry(QueueName queue, String broker, KnownEntry entry) implements SessionChange {}

    /** A message of QoS 1 or 2 was sent and is in flight. */
    record Sent(Delivery delivery) implements SessionChange {}

    /**
     * Like {@link Sent}, for a message of QoS 2 that leaves the session of a shared group at the same time. Has no effect
     * if the message is not in flight in the group's session, or another connection has that session.
     *
     * @param epoch epoch of the claim of the group's session
     * @param groupPacketId packet id of the message in the group's session
     */
    record Taken(Delivery delivery, ClientId group, long epoch, int groupPacketId) implements SessionChange {}

    /** The client sent PUBREC for a message in flight. Ignored if no message has the packet id. */
    record Released(int packetId) implements SessionChange {}

    /** The client acknowledged a message completely. */
    record Completed(int packetId) implements SessionChange {}

    /** The client published a message of QoS 2, which the store keeps under the key. */
    record Received(int packetId, String key) implements SessionChange {}

    /** The client sent PUBREL for a message of QoS 2, so its packet id is free. */
    record Forgotten(int packetId) implements SessionChange {}

    /**
     * The client chose another session expiry in its DISCONNECT (MQTT 5.0 section 3.14.2.2.2). The store keeps it with
     * the claim, so the {@link SessionState} does not change.
     *
     * @param seconds how long the session is kept after the connection
     */
    record ExpiresAfter(long seconds) implements SessionChange {}
}
