// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.InstantSource;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Expiry;
import org.apache.rocketmq.mqtt.cs.memory.CachedMessage;

/**
 * A message that the session of a shared group has received, for one member of the group.
 *
 * @param group claim of the group's session
 * @param packetId packet id in the group's session; 0 for QoS 0
 * @param source identifies the message in its group
 * @param content released by the group, not by its members
 * @param expiresAtMillis until when a member may be sent the message, see {@link Expiry}
 * @param isRedelivered whether a member may have had the message before
 * @param storedAtMillis when the broker stored the message; 0 if that is not known
 * @param returns how often members have returned the message; 0 unless its queue has a delivery limit
 */
public record GroupMessage(
        Claim group,
        int packetId,
        Qos qos,
        Delivery.Queued source,
        CachedMessage content,
        long expiresAtMillis,
        boolean isRedelivered,
        long storedAtMillis,
        int returns) {

    public GroupMessage(
            Claim group,
            int packetId,
            Qos qos,
            Delivery.Queued source,
            CachedMessage content,
            long expiresAtMillis,
            boolean isRedelivered,
            long storedAtMillis) {
        this(group, packetId, qos, source, content, expiresAtMillis, isRedelivered, storedAtMillis, 0);
    }

    /** The message, perhaps without its payload. */
    public Message head() {
        return content.head();
    }

    public GroupMessage with(CachedMessage other) {
        return new GroupMessage(
                group, packetId, qos, source, other, expiresAtMillis, isRedelivered, storedAtMillis, returns);
    }

    public GroupMessage redelivered(int returnsNow) {
        return new GroupMessage(
                group, packetId, qos, source, content, expiresAtMillis, true, storedAtMillis, returnsNow);
    }

    /** Whether it has also used up the time in which a short-lived message may reach a member that was waiting for it. */
    public boolean isTooLate(InstantSource clock) {
        return Expiry.hasPassed(Expiry.whileConnected(expiresAtMillis, storedAtMillis), clock);
    }

    public boolean hasExpired(InstantSource clock) {
        return Expiry.hasPassed(expiresAtMillis, clock);
    }

    /** Moves the message from the group's session to that of a member. */
    SessionChange.Taken taken(Delivery delivery) {
        return new SessionChange.Taken(delivery, group.client(), group.epoch(), packetId);
    }
}
