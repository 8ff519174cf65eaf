// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAckReasonCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import java.util.List;
import java.util.Optional;

/**
 * Passes whole packets to the decoder of the client library. The library ends the connection at a PUBLISH that is not
 * valid, and the server sends that again on each connection. So the screen replaces it by a valid one, with the reason in a
 * user property. It also corrects an invalid reason code in a PUBACK. Otherwise the library would disconnect, and
 * unacknowledged messages would be sent twice. The connection's thread owns it.
 */
final class PacketScreen extends ByteToMessageDecoder {
    /** The name of the library's handler. */
    private static final String DECODER = "decoder";

    private static final int PUBLISH = 3;
    private static final int PUBACK_FIRST_BYTE = 0x40;
    private static final int PACKET_ID_SIZE = 2;
    private static final int REASON_STRING = 0x1F;
    private static final int LONGEST_FIXED_HEADER = 5;

    private final int maxPacketSize;
    private final Marks marks;
    private int toSkip;

    /**
     * Names of user properties, which the server cannot guess.
     *
     * @param invalid the packet has its payload and its valid properties
     * @param tooLarge the packet has only its topic
     */
    record Marks(String invalid, String tooLarge) {}

    PacketScreen(int maxPacketSize, Marks marks) {
        this.maxPacketSize = maxPacketSize;
        this.marks = marks;
    }

    /** The decoder may hold bytes that followed the CONNACK. Its removal passes them on to the screen. */
    void insertInto(ChannelPipeline pipeline) {
        ChannelInboundHandler decoder = (ChannelInboundHandler) pipeline.get(DECODER);
        pipeline.addAfter(DECODER, null, new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object packet) throws Exception {
                decoder.channelRead(context, packet);
            }
        });
        pipeline.addAfter(DECODER, null, this).remove(decoder);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (toSkip > 0) {
            skip(in, toSkip);
            return;
        }
        ByteBuf packet = in.slice();
        int firstByte = packet.readUnsignedByte();
        int length = PublishRepair.readLength(packet);
        if (length < 0) {
            if (in.readableBytes() >= LONGEST_FIXED_HEADER) {
                throw malformed(in);
            }
            return;
        }
        int size = packet.readerIndex() + length;
        boolean isTooLarge = size > maxPacketSize;
        int needed = isTooLarge ? Math.min(length, PublishRepair.LONGEST_HEAD) : length;
        if (packet.readableBytes() < needed) {
            return;
        }
        PublishRepair publish =
                firstByte >> 4 == PUBLISH ? PublishRepair.of(firstByte, packet.readSlice(needed)) : null;
        String fault = publish == null || isTooLarge ? null : publish.findFault();
        if (publish != null && isTooLarge) {
            String reason =
                    "packet of " + size + " bytes (expected: at most " + maxPacketSize + ", maxPacketSizeInByte)";
            out.add(publish.repaired(marks.tooLarge, reason, false));
        } else if (publish != null && fault != null) {
            out.add(publish.repaired(marks.invalid, fault, true));
        } else if (firstByte >> 4 != PUBLISH && length > Math.max(maxPacketSize, PublishRepair.LONGEST_HEAD)) {
            throw malformed(in);
        } else if (firstByte == PUBACK_FIRST_BYTE && length > PACKET_ID_SIZE && isForeignRefusal(packet)) {
            out.add(validRefusal(packet.readUnsignedShort(), packet.readUnsignedByte()));
        } else if (in.readableBytes() >= size) {
            out.add(in.retainedSlice(in.readerIndex(), size));
        } else {
            return;
        }
        skip(in, size);
    }

    /** mosquitto refuses a message above its {@code message_size_limit} with a reason code of DISCONNECT. */
    private static boolean isForeignRefusal(ByteBuf body) {
        int code = body.getUnsignedByte(body.readerIndex() + PACKET_ID_SIZE);
        return code >= Mqtt5PubAckReasonCode.UNSPECIFIED_ERROR.getCode()
                && Mqtt5PubAckReasonCode.fromCode(code) == null;
    }

    private static ByteBuf validRefusal(int packetId, int code) {
        Mqtt5DisconnectReasonCode meant = Mqtt5DisconnectReasonCode.fromCode(code);
        String reason = meant == null ? "reason code " + code : HiveMqFailures.textOf(meant, Optional.empty());
        ByteBuf body =
                Unpooled.buffer().writeShort(packetId).writeByte(Mqtt5PubAckReasonCode.UNSPECIFIED_ERROR.getCode());
        PublishRepair.writeWithLength(
                body, PublishRepair.writeText(Unpooled.buffer().writeByte(REASON_STRING), reason));
        return PublishRepair.writeWithLength(Unpooled.buffer().writeByte(PUBACK_FIRST_BYTE), body);
    }

    private void skip(ByteBuf in, int bytes) {
        toSkip = Math.max(0, bytes - in.readableBytes());
        in.skipBytes(bytes - toSkip);
    }

    private DecoderException malformed(ByteBuf in) {
        skip(in, Integer.MAX_VALUE);
        return new DecoderException("the server has sent a packet whose length is not valid");
    }
}
