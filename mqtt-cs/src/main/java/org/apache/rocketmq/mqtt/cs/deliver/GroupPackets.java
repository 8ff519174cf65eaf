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
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.jspecify.annotations.Nullable;

/** What the session of a shared group writes to its channel: {@link GroupMessage}s. */
final class GroupPackets implements MessagePackets {

    private final Claim group;
    private final DeliveryMeters meters;

    GroupPackets(Claim group, DeliveryMeters meters) {
        this.group = group;
        this.meters = meters;
    }

    @Override
    public boolean areMqtt5() {
        return true;
    }

    @Override
    public @Nullable Omission omission(Message message, long expiresAtMillis, Qos qos, SubscriptionOptions options) {
        return MessagePackets.hasExpired(expiresAtMillis, meters) ? Omission.EXPIRED : null;
    }

    @Override
    public void omitted(OmittedMessages messages) {
        // operators ask what became of the messages of a client
    }

    @Override
    public void countSent(Qos qos) {
        // the member that gets the message counts it
    }

    @Override
    public Supplier<GroupMessage> live(
            StoredMessage stored, Qos qos, int packetId, QueueDelivery source, List<QueueSubscription> others) {
        GroupMessage message = new GroupMessage(
                group, packetId, qos, source.sourceOf(stored), stored.message(), Expiry.whileConnected(stored));
        return () -> message;
    }

    @Override
    public GroupMessage again(Delivery delivery, Message message, List<SubscriptionOptions> options) {
        return new GroupMessage(
                group, delivery.packetId(), delivery.qos(), (Delivery.Queued) delivery.source(), message);
    }
}
