// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.bridge.ServerPacket.Reason;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.jspecify.annotations.Nullable;

/**
 * Reads the packets of the other server. It passes on a PUBLISH that is not valid or too large, because the server would
 * send that again on each connection until it is acknowledged. The connection's thread owns it.
 */
final class ServerPacketDecoder extends ByteToMessageDecoder {
    private static final int LONGEST_FIXED_HEADER = 5;

    /** The topic and the packet id. */
    private static final int LONGEST_HEAD = 2 + 0xFFFF + 2;

    /** The return codes 1 to 5 of MQTT 3.1.1, with which such a server also answers MQTT 5.0. */
    private static final List<Integer> REFUSALS = List.of(
            ReasonCode.UNSUPPORTED_PROTOCOL_VERSION,
            ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
            ReasonCode.SERVER_UNAVAILABLE,
            ReasonCode.BAD_USER_NAME_OR_PASSWORD,
            ReasonCode.NOT_AUTHORIZED);

    private final InstantSource clock;
    private final Dialect dialect;
    private final int maxPacketSize;
    private int toSkip;

    ServerPacketDecoder(InstantSource clock, Dialect dialect, int maxPacketSize) {
        this.clock = clock;
        this.dialect = dialect;
        this.maxPacketSize = maxPacketSize;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (toSkip > 0) {
            skip(in, toSkip);
            return;
        }
        ByteBuf packet = in.slice();
        int firstByte = packet.readUnsignedByte();
        int length = ServerProperties.readLength(packet);
        if (length < 0) {
            if (in.readableBytes() >= LONGEST_FIXED_HEADER) {
                throw malformed(in);
            }
            return;
        }
        int size = packet.readerIndex() + length;
        int needed = size > maxPacketSize ? Math.min(length, LONGEST_HEAD) : length;
        if (packet.readableBytes() >= needed) {
            ServerPacket read;
            try {
                read = read(firstByte, packet.readSlice(needed), size);
            } catch (IndexOutOfBoundsException cutOff) {
                read = null;
            }
            if (read == null) {
                throw malformed(in);
            }
            out.add(read);
            skip(in, size);
        }
    }

    private @Nullable ServerPacket read(int firstByte, ByteBuf body, int size) {
        return switch (firstByte) {
            case 0x20 -> connAck(body);
            case 0x40 -> new ServerPacket.Ack(body.readUnsignedShort(), reason(body));
            case 0x90, 0xB0 -> {
                int id = body.readUnsignedShort();
                String text = properties(body).text(ServerProperties.REASON_STRING);
                yield new ServerPacket.Ack(id, new Reason(code(body), text));
            }
            case 0xD0 -> new ServerPacket.Pong();
            case 0xE0 -> new ServerPacket.Disconnect(reason(body));
            default -> firstByte >> 4 == 3 ? publish(firstByte, body, size) : null;
        };
    }

    private ServerPacket connAck(ByteBuf body) {
        boolean hasSession = (body.readByte() & 1) != 0;
        int code = body.readUnsignedByte();
        ServerProperties properties = properties(body);
        return new ServerPacket.ConnAck(
                hasSession,
                new Reason(
                        code > 0 && code <= REFUSALS.size() ? REFUSALS.get(code - 1) : code,
                        properties.text(ServerProperties.REASON_STRING)),
                properties);
    }

    private Reason reason(ByteBuf rest) {
        return new Reason(code(rest), properties(rest).text(ServerProperties.REASON_STRING));
    }

    private static int code(ByteBuf rest) {
        return rest.isReadable() ? rest.readUnsignedByte() : ReasonCode.SUCCESS;
    }

    private ServerProperties properties(ByteBuf rest) {
        return ServerProperties.read(dialect.isMqtt5() ? rest : Unpooled.EMPTY_BUFFER);
    }

    /** Null if it cannot be acknowledged. The bridge has subscribed with QoS 1 at most. */
    private @Nullable ServerPacket publish(int firstByte, ByteBuf body, int size) {
        int qos = (firstByte >> 1) & 3;
        ByteBuf name = ServerProperties.field(body);
        int id = qos == 0 ? 0 : body.readUnsignedShort();
        if (qos > 1 || (qos == 1 && id == 0)) {
            return null;
        }
        String topic = ServerProperties.textOf(name);
        String fault = null;
        if (topic == null || TopicName.fault(topic) != null) {
            fault = "the topic is not valid (expected: UTF-8 text without +, # and control characters)";
            topic = name.isReadable()
                    ? PlainText.of(name.toString(StandardCharsets.UTF_8), '?').replaceAll("[+#\\uFFFD]", "?")
                    : "?";
        }
        boolean isTooLarge = size > maxPacketSize;
        ByteBuf rest = isTooLarge ? Unpooled.EMPTY_BUFFER : body;
        ServerProperties properties = properties(rest);
        Message message = new Message(
                        new TopicName(topic),
                        Payload.of(ByteBufUtil.getBytes(rest)),
                        Qos.of(qos),
                        (firstByte & 1) != 0,
                        null)
                .with(properties.ofMessage(clock.millis()));
        if (isTooLarge) {
            fault = "packet of " + size + " bytes (expected: at most " + maxPacketSize + ", maxPacketSizeInByte)";
        }
        return new ServerPacket.Publish(id, message, fault != null ? fault : properties.fault(), isTooLarge);
    }

    private void skip(ByteBuf in, int bytes) {
        toSkip = Math.max(0, bytes - in.readableBytes());
        in.skipBytes(bytes - toSkip);
    }

    private DecoderException malformed(ByteBuf in) {
        skip(in, Integer.MAX_VALUE);
        return new DecoderException("the server has sent a packet that is not valid");
    }
}
