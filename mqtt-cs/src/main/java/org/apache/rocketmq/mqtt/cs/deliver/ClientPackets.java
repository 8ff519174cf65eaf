// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.Locale;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.model.TraceStep.Kind;
import org.apache.rocketmq.mqtt.cs.codec.PublishEncoder;
import org.apache.rocketmq.mqtt.cs.codec.PublishEncoder.Head;
import org.apache.rocketmq.mqtt.cs.codec.PublishFrame;
import org.jspecify.annotations.Nullable;

/**
 * Creates the PUBLISH packets for one client in its version of MQTT. They are encoded when they are written, in the order
 * of all packets. Event loop only; ends with the session.
 */
final class ClientPackets implements MessagePackets {

    private final EventLoopDelivery loop;
    private final Channel channel;
    private final ClientId client;
    /** Null for a client of MQTT 3.x. */
    private final @Nullable PublishEncoder encoder;

    ClientPackets(EventLoopDelivery loop, Channel channel, ClientId client, @Nullable PublishEncoder encoder) {
        this.loop = loop;
        this.channel = channel;
        this.client = client;
        this.encoder = encoder;
    }

    @Override
    public boolean areMqtt5() {
        return encoder != null;
    }

    @Override
    public @Nullable Omission omission(Message message, long expiresAtMillis, Qos qos, SubscriptionOptions options) {
        if (MessagePackets.hasExpired(expiresAtMillis, loop.meters)) {
            return Omission.EXPIRED;
        }
        if (options.noLocal() && client.equals(message.publisher())) { // [MQTT5-3.8.3-3]
            return Omission.OWN;
        }
        return fits(message, qos, options) ? null : Omission.LARGER_THAN_ACCEPTED;
    }

    @Override
    public void omitted(OmittedMessages messages) {
        loop.tracer.omitted(client, messages);
    }

    @Override
    public void traceOmission(Message message, Omission why) {
        if (loop.tracer.isActive()) {
            String reason = why.name().toLowerCase(Locale.ROOT);
            loop.tracer.add(TraceStep.of(Kind.NOT_SENT, client, message.topic().value(), null, reason));
        }
    }

    private boolean fits(Message message, Qos qos, SubscriptionOptions options) {
        boolean fits = encoder == null || encoder.accepts(message, qos, options.identifier()); // [MQTT5-3.1.2-25]
        if (!fits) {
            loop.meters.tooLarge.increment();
        }
        return fits;
    }

    @Override
    public void countSent(Qos qos) {
        loop.meters.delivered(qos).increment();
    }

    @Override
    public Supplier<ByteBuf> live(StoredMessage stored, Qos qos, int packetId, QueueDelivery source) {
        QueueSubscription subscription = source.subscription;
        return live(stored.message(), qos, packetId, subscription.options, subscription.isShared());
    }

    @Override
    public Supplier<ByteBuf> ofGroup(GroupMessage message, Qos qos, int packetId, SubscriptionOptions options) {
        return live(message.message(), qos, packetId, options, false);
    }

    private void trace(Message message, Qos qos, int packetId) {
        if (loop.tracer.isActive()) {
            loop.tracer.add(TraceStep.ofPublish(Kind.SENT, client, message.topic(), qos, packetId));
        }
    }

    private Supplier<ByteBuf> live(
            Message message, Qos qos, int packetId, SubscriptionOptions options, boolean shared) {
        trace(message, qos, packetId);
        if (encoder == null) {
            return () -> shared ? sharedFrame(message, qos, packetId) : frame(message, qos, packetId, false);
        }
        boolean retain = options.retainAsPublished() && message.retain(); // [MQTT5-3.3.1-12] [MQTT5-3.3.1-13]
        Head head = new Head(qos, packetId, false, retain, options.identifier());
        return () -> encoder.encode(
                message, head, shared ? loop.frames.tail(message, channel.alloc()) : null, channel.alloc());
    }

    @Override
    public Supplier<ByteBuf> retained(Message message, Qos qos, int packetId, SubscriptionOptions options) {
        trace(message, qos, packetId);
        if (encoder == null) {
            return () -> frame(message, qos, packetId, true);
        }
        Head head = new Head(qos, packetId, false, true, options.identifier());
        return () -> encoder.encode(message, head, null, channel.alloc());
    }

    /** With DUP = 1: the client may have received it [MQTT-3.3.1-1]. */
    @Override
    public @Nullable ByteBuf again(Delivery delivery, Message message, SubscriptionOptions options) {
        trace(message, delivery.qos(), delivery.packetId());
        boolean isRetained = delivery.source() instanceof Delivery.Held;
        if (encoder == null) {
            return PublishFrame.of(message, delivery.qos(), true, isRetained, channel.alloc())
                    .give(delivery.packetId());
        }
        boolean retain = isRetained || (options.retainAsPublished() && message.retain());
        Head head = new Head(delivery.qos(), delivery.packetId(), true, retain, options.identifier());
        return fits(message, delivery.qos(), options) ? encoder.encode(message, head, null, channel.alloc()) : null;
    }

    private ByteBuf frame(Message message, Qos qos, int packetId, boolean retained) {
        return PublishFrame.of(message, qos, false, retained, channel.alloc()).give(packetId);
    }

    /** Other sessions of the event loop get the message too. */
    private ByteBuf sharedFrame(Message message, Qos qos, int packetId) {
        PublishFrame frame = loop.frames.frame(message, qos, channel.alloc());
        return packetId == 0 ? frame.share() : frame.share(packetId, channel.alloc());
    }
}
