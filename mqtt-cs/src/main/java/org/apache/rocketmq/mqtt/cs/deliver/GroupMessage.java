// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;

/**
 * A message that the session of a shared group has received, for one member of the group.
 *
 * @param group claim of the group's session
 * @param packetId packet id in the group's session; 0 for QoS 0
 * @param source identifies the message in its group
 * @param expiresAtMillis until when a member may be sent the message, see {@link Expiry}
 * @param isRedelivered whether a member may have had the message before
 * @param storedAtMillis when the broker stored the message; 0 if that is not known
 */
public record GroupMessage(
        Claim group,
        int packetId,
        Qos qos,
        Delivery.Queued source,
        Message message,
        long expiresAtMillis,
        boolean isRedelivered,
        long storedAtMillis) {

    public GroupMessage(
            Claim group, int packetId, Qos qos, Delivery.Queued source, Message message, long expiresAtMillis) {
        this(group, packetId, qos, source, message, expiresAtMillis, false, 0);
    }

    /** A message that expires as its publisher chose. */
    public GroupMessage(Claim group, int packetId, Qos qos, Delivery.Queued source, Message message) {
        this(group, packetId, qos, source, message, message.properties().expiresAtMillis());
    }

    public GroupMessage redelivered() {
        return new GroupMessage(group, packetId, qos, source, message, expiresAtMillis, true, storedAtMillis);
    }

    public boolean hasExpired() {
        return Expiry.hasPassed(expiresAtMillis);
    }

    /** Moves the message from the group's session to that of a member. */
    SessionChange.Taken taken(Delivery delivery) {
        return new SessionChange.Taken(delivery, group.client(), group.epoch(), packetId);
    }
}
