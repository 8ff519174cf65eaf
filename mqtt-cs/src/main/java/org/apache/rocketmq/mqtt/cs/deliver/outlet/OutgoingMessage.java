// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.outlet;

import java.time.InstantSource;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;

/**
 * One message for an {@link Outlet}.
 *
 * @param packetId 0 for QoS 0
 * @param source {@link Delivery.Held} for a retained message that a new subscription gets
 * @param options of all subscriptions for which this copy is sent
 * @param storedAtMillis 0 unless the message comes directly from a light queue
 * @param expiresAtMillis until when the receiver may pass the message on, see {@link Expiry}
 * @param isRepeated whether the message was in flight on the receiver's last connection
 * @param hasOtherReaders whether other sessions of the event loop get the message, so that its encoding is worth keeping
 */
public record OutgoingMessage(
        Message message,
        Qos qos,
        int packetId,
        Delivery.Source source,
        List<SubscriptionOptions> options,
        long storedAtMillis,
        long expiresAtMillis,
        boolean isRepeated,
        boolean hasOtherReaders) {

    public OutgoingMessage with(Message other) {
        return new OutgoingMessage(
                other, qos, packetId, source, options, storedAtMillis, expiresAtMillis, isRepeated, hasOtherReaders);
    }

    /**
     * When a message that begins to wait for its record or for room is dropped instead of sent [MQTT5-3.3.2-5]; 0: never.
     * A repeated message must be sent, because the receiver may have it.
     */
    public long endOfWait(InstantSource clock) {
        long expiresAt = message.properties().expiresAtMillis();
        return isRepeated || expiresAt == 0 ? 0 : Expiry.whileConnected(expiresAt, clock.millis());
    }

    /** The first attempt of a message that only this session gets. */
    public static OutgoingMessage single(
            Message message, Qos qos, int packetId, Delivery.Source source, List<SubscriptionOptions> options) {
        return new OutgoingMessage(
                message, qos, packetId, source, options, 0, message.properties().expiresAtMillis(), false, false);
    }

    public static OutgoingMessage repeated(
            Message message, long storedAtMillis, Delivery delivery, List<SubscriptionOptions> options) {
        long expiresAt = message.properties().expiresAtMillis();
        return new OutgoingMessage(
                message,
                delivery.qos(),
                delivery.packetId(),
                delivery.source(),
                options,
                storedAtMillis,
                expiresAt,
                true,
                false);
    }
}
