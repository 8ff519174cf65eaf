// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.List;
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

    private final boolean bridge;

    ClientPackets(
            EventLoopDelivery loop,
            Channel channel,
            ClientId client,
            @Nullable PublishEncoder encoder,
            boolean bridge) {
        this.bridge = bridge;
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
        if (isOwn(message, options)) {
            return Omission.OWN;
        }
        return encoder == null || fits(encoder, message, qos, identifierOf(options))
                ? null
                : Omission.LARGER_THAN_ACCEPTED;
    }

    @Override
    public boolean mergesOverlaps() {
        return encoder == null || loop.settings.protocol().mergesOverlaps();
    }

    @Override
    public boolean isOwn(Message message, SubscriptionOptions options) {
        return options.noLocal() && client.equals(message.publisher()); // [MQTT5-3.8.3-3]
    }

    @Override
    public boolean acceptsMerged(Message message, List<SubscriptionOptions> options) {
        return encoder == null || encoder.accepts(message, message.qos(), identifiersOf(options));
    }

    private static List<Integer> identifierOf(SubscriptionOptions options) {
        return options.identifier() == 0 ? List.of() : List.of(options.identifier());
    }

    /** [MQTT5-3.3.4-4] */
    private static List<Integer> identifiersOf(List<SubscriptionOptions> options) {
        return options.size() == 1
                ? identifierOf(options.get(0))
                : options.stream()
                        .map(SubscriptionOptions::identifier)
                        .filter(identifier -> identifier != 0)
                        .sorted()
                        .toList();
    }

    /** [MQTT5-3.3.1-12] [MQTT5-3.3.1-13]; with MQTT 3.x only for a bridge [MQTT-3.3.1-9]. */
    private boolean keepsRetain(Message message, List<SubscriptionOptions> options) {
        return message.retain()
                && (encoder != null || bridge)
                && options.stream().anyMatch(SubscriptionOptions::retainAsPublished);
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

    private boolean fits(PublishEncoder limited, Message message, Qos qos, List<Integer> identifiers) {
        boolean fits = limited.accepts(message, qos, identifiers); // [MQTT5-3.1.2-25]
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
    public Supplier<ByteBuf> live(
            StoredMessage stored, Qos qos, int packetId, QueueDelivery source, List<QueueSubscription> others) {
        List<SubscriptionOptions> options =
                encoder == null && !bridge ? List.of() : source.subscription.optionsWith(others);
        return live(stored.message(), qos, packetId, options, source.subscription.isShared());
    }

    @Override
    public Supplier<ByteBuf> ofGroup(GroupMessage message, Qos qos, int packetId, SubscriptionOptions options) {
        return live(message.message(), qos, packetId, List.of(options), false);
    }

    private void trace(Message message, Qos qos, int packetId) {
        if (loop.tracer.isActive()) {
            loop.tracer.add(TraceStep.ofPublish(Kind.SENT, client, message.topic(), qos, packetId));
        }
    }

    private Supplier<ByteBuf> live(
            Message message, Qos qos, int packetId, List<SubscriptionOptions> options, boolean shared) {
        trace(message, qos, packetId);
        boolean retain = keepsRetain(message, options);
        if (encoder == null) {
            return () ->
                    shared && !retain ? sharedFrame(message, qos, packetId) : frame(message, qos, packetId, retain);
        }
        Head head = new Head(qos, packetId, false, retain, identifiersOf(options));
        return () -> encoder.encode(
                message, head, shared ? loop.frames.tail(message, channel.alloc()) : null, channel.alloc());
    }

    @Override
    public Supplier<ByteBuf> retained(Message message, Qos qos, int packetId, SubscriptionOptions options) {
        trace(message, qos, packetId);
        if (encoder == null) {
            return () -> frame(message, qos, packetId, true);
        }
        Head head = new Head(qos, packetId, false, true, identifierOf(options));
        return () -> encoder.encode(message, head, null, channel.alloc());
    }

    /** With DUP = 1: the client may have received it [MQTT-3.3.1-1]. */
    @Override
    public @Nullable ByteBuf again(Delivery delivery, Message message, List<SubscriptionOptions> options) {
        trace(message, delivery.qos(), delivery.packetId());
        boolean retain = delivery.source() instanceof Delivery.Held || keepsRetain(message, options);
        if (encoder == null) {
            return PublishFrame.of(message, delivery.qos(), true, retain, channel.alloc())
                    .give(delivery.packetId());
        }
        Head head = new Head(delivery.qos(), delivery.packetId(), true, retain, identifiersOf(options));
        return fits(encoder, message, delivery.qos(), head.identifiers())
                ? encoder.encode(message, head, null, channel.alloc())
                : null;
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
