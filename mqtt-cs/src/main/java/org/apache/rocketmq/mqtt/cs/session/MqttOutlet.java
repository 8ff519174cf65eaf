// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket;
import org.apache.rocketmq.mqtt.cs.codec.PacketType;
import org.apache.rocketmq.mqtt.cs.codec.PublishEncoder;
import org.apache.rocketmq.mqtt.cs.codec.PublishFrame;
import org.apache.rocketmq.mqtt.cs.codec.PublishTail;
import org.apache.rocketmq.mqtt.cs.codec.StrictStrings;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Outlet;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.memory.ClientOutput;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientRights;
import org.jspecify.annotations.Nullable;

/**
 * Writes the messages of one client to its channel, as packets of its version of MQTT. Event loop only.
 *
 * @param encoder for a client of MQTT 5.0; null for MQTT 3.x
 * @param bridge whether the client of MQTT 3.x is a bridge from another server
 * @param hasStrictStrings whether the client gets only what {@link StrictStrings} allows
 */
public record MqttOutlet(
        Channel channel,
        ClientOutput output,
        FrameCache frames,
        @Nullable PublishEncoder encoder,
        boolean bridge,
        boolean hasStrictStrings,
        ClientRights rights)
        implements Outlet {
    /**
     * The rules of the client's version. MQTT 5.0 forbids to send a message again on the same connection
     * [MQTT5-4.4.0-1], and to exceed the Receive Maximum [MQTT5-3.3.4-9].
     */
    public Receiver receiver(ClientId client, ConnectSettings settings, int receiveMaximum) {
        boolean isMqtt5 = encoder != null;
        int window = Math.min(settings.maxInflight(), receiveMaximum);
        return new Receiver(
                client,
                window,
                !isMqtt5,
                isMqtt5,
                !isMqtt5 || settings.protocol().mergesOverlaps(),
                true);
    }

    @Override
    public void send(OutgoingMessage outgoing) {
        if (output.isLarge(outgoing.message().payload().size())) {
            output.writeLarge(encodeHead(outgoing), outgoing.message(), outgoing.source(), ClientOutput.Framing.NONE);
        } else {
            write(encoder == null ? encode(outgoing) : encode(outgoing, encoder));
        }
    }

    /** Whether a packet is a PINGRESP or an acknowledgement of a message, which need not wait for deliveries. */
    static boolean mayOvertake(ByteBuf packet) {
        return switch (PacketType.of(packet.getUnsignedByte(packet.readerIndex()) >> 4)) {
            case PUBACK, PUBREC, PUBREL, PUBCOMP, PINGRESP -> true;
            default -> false;
        };
    }

    private ByteBuf encodeHead(OutgoingMessage outgoing) {
        if (encoder != null) {
            return encoder.encodeHead(shown(outgoing.message()), headOf(outgoing), channel.alloc());
        }
        return PublishFrame.head(
                        outgoing.message(),
                        outgoing.qos(),
                        outgoing.isRepeated(),
                        isRetained(outgoing),
                        channel.alloc(),
                        0)
                .give(outgoing.packetId());
    }

    /** A repeated message has DUP = 1: the client may have received it [MQTT-3.3.1-1]. */
    private ByteBuf encode(OutgoingMessage outgoing) {
        ByteBufAllocator allocator = channel.alloc();
        boolean retain = isRetained(outgoing);
        int packetId = outgoing.packetId();
        if (outgoing.hasOtherReaders() && !retain) {
            PublishFrame frame = frames.frame(outgoing.message(), outgoing.qos(), allocator);
            return packetId == 0 ? frame.share() : frame.share(packetId, allocator);
        }
        return PublishFrame.of(outgoing.message(), outgoing.qos(), outgoing.isRepeated(), retain, allocator)
                .give(packetId);
    }

    private PublishEncoder.Head headOf(OutgoingMessage outgoing) {
        return new PublishEncoder.Head(
                outgoing.qos(),
                outgoing.packetId(),
                outgoing.isRepeated(),
                isRetained(outgoing),
                identifiersOf(outgoing.options()));
    }

    private ByteBuf encode(OutgoingMessage outgoing, PublishEncoder mqtt5) {
        Message message = shown(outgoing.message());
        PublishTail tail = outgoing.hasOtherReaders() ? frames.tail(message, channel.alloc()) : null;
        return mqtt5.encode(message, headOf(outgoing), tail, channel.alloc());
    }

    /** The message as a client of MQTT 5.0 gets it. */
    private Message shown(Message message) {
        return rights.withRightToReply(hasStrictStrings ? StrictStrings.withAllowedProperties(message) : message);
    }

    /** A live message keeps the flag on request [MQTT5-3.3.1-12] [MQTT5-3.3.1-13]; with MQTT 3.x only for a bridge [MQTT-3.3.1-9]. */
    private boolean isRetained(OutgoingMessage outgoing) {
        return outgoing.source() instanceof Delivery.Held
                || (outgoing.message().retain()
                        && (encoder != null || bridge)
                        && outgoing.options().stream().anyMatch(SubscriptionOptions::retainAsPublished));
    }

    /** [MQTT5-3.3.4-4] */
    private static List<Integer> identifiersOf(List<SubscriptionOptions> options) {
        if (options.size() == 1) {
            int identifier = options.get(0).identifier();
            return identifier == 0 ? List.of() : List.of(identifier);
        }
        return options.stream()
                .map(SubscriptionOptions::identifier)
                .filter(identifier -> identifier != 0)
                .sorted()
                .toList();
    }

    @Override
    public void sendRelease(int packetId) {
        // has the same format in all versions
        write(new OutgoingPacket.Ack(PacketType.PUBREL, packetId).encode(channel.alloc(), Dialect.V3_1_1));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the void promise reports to exceptionCaught
    private void write(ByteBuf packet) {
        channel.write(packet, channel.voidPromise());
    }

    @Override
    public void flush() {
        channel.flush();
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public long writableBytes() {
        return channel.bytesBeforeUnwritable();
    }

    @Override
    public boolean accepts(Message message, Qos qos, List<SubscriptionOptions> options) {
        return encoder == null || encoder.accepts(shown(message), qos, identifiersOf(options));
    }

    @Override
    public boolean acceptsTopic(TopicName topic) {
        return !hasStrictStrings || StrictStrings.allows(topic);
    }

    /** Reading also stops for a client that does not read itself: then the missing acknowledgements are its fault. */
    @Override
    public boolean mayHaveUnreadAcknowledgements() {
        return (!channel.config().isAutoRead() && channel.isWritable()) || output.isDelayed();
    }

    @Override
    public boolean mayRepeat(TopicName topic, Qos qos, boolean isReplayed) {
        return rights.mayRepeat(topic, qos, isReplayed);
    }
}
