// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.PlainText;
import org.jspecify.annotations.Nullable;

/**
 * Checks one PUBLISH of the other server as strictly as the client library does, and makes a valid packet in place of one
 * that is not. Lives as long as the packet is read.
 */
final class PublishRepair {
    /** The topic and the packet id. */
    static final int LONGEST_HEAD = 2 + 0xFFFF + 2;

    private static final int QOS_BITS = 0x06;
    private static final int PAYLOAD_FORMAT = 0x01;
    private static final int MESSAGE_EXPIRY = 0x02;
    private static final int CONTENT_TYPE = 0x03;
    private static final int RESPONSE_TOPIC = 0x08;
    private static final int CORRELATION_DATA = 0x09;
    private static final int SUBSCRIPTION_IDENTIFIER = 0x0B;
    private static final int USER_PROPERTY = 0x26;

    private final int firstByte;
    private final ByteBuf topic;
    private final ByteBuf packetId;
    private final ByteBuf rest;
    private final List<ByteBuf> validProperties = new ArrayList<>();
    /** One bit for each property identifier. */
    private long seen;

    private PublishRepair(int firstByte, ByteBuf body) {
        this.firstByte = firstByte;
        this.topic = field(body);
        this.packetId = body.readSlice(packetIdSize(firstByte));
        this.rest = body;
    }

    /** Returns null if the packet ends before its packet id, so that it cannot be acknowledged. */
    static @Nullable PublishRepair of(int firstByte, ByteBuf body) {
        boolean hasHead = body.readableBytes() >= 2
                && body.readableBytes() >= 2 + body.getUnsignedShort(body.readerIndex()) + packetIdSize(firstByte);
        return hasHead ? new PublishRepair(firstByte, body) : null;
    }

    private static int packetIdSize(int firstByte) {
        return (firstByte & QOS_BITS) == 0 ? 0 : 2;
    }

    /** Returns null if the packet is valid. To be called once. */
    @Nullable
    String findFault() {
        String fault = isTopic(topic) ? null : "the topic is not valid (expected: UTF-8 text without + and #)";
        int length = readLength(rest);
        if (length < 0 || length > rest.readableBytes()) {
            return "the properties are longer than the packet";
        }
        ByteBuf properties = rest.readSlice(length);
        while (properties.isReadable()) {
            int start = properties.readerIndex();
            int identifier = properties.readUnsignedByte();
            if (readProperty(identifier, properties)) {
                validProperties.add(properties.slice(start, properties.readerIndex() - start));
            } else if (fault == null) {
                fault = identifier == RESPONSE_TOPIC
                        ? "the Response Topic is not valid (expected: one topic without + and #)"
                        : "the property with the identifier " + identifier + " is not valid";
            }
        }
        return fault;
    }

    private boolean readProperty(int identifier, ByteBuf in) {
        try {
            return switch (identifier) {
                case PAYLOAD_FORMAT -> in.readUnsignedByte() <= 1 && isFirst(identifier);
                case MESSAGE_EXPIRY -> in.readSlice(Integer.BYTES).isReadable() && isFirst(identifier);
                case CONTENT_TYPE -> isText(field(in)) && isFirst(identifier);
                case RESPONSE_TOPIC -> isTopic(field(in)) && isFirst(identifier);
                case CORRELATION_DATA -> {
                    in.skipBytes(in.readUnsignedShort());
                    yield isFirst(identifier);
                }
                case SUBSCRIPTION_IDENTIFIER -> readLength(in) > 0;
                case USER_PROPERTY -> {
                    ByteBuf name = field(in);
                    yield isText(field(in)) && isText(name);
                }
                default -> skipRest(in); // also a Topic Alias, which the bridge has not allowed
            };
        } catch (IndexOutOfBoundsException cutOff) {
            return skipRest(in);
        }
    }

    private static boolean skipRest(ByteBuf in) {
        in.skipBytes(in.readableBytes());
        return false;
    }

    private boolean isFirst(int identifier) {
        long before = seen;
        seen |= 1L << identifier;
        return seen != before;
    }

    private static ByteBuf field(ByteBuf in) {
        return in.readSlice(in.readUnsignedShort());
    }

    private static boolean isText(ByteBuf bytes) {
        return ByteBufUtil.isText(bytes, StandardCharsets.UTF_8) && bytes.bytesBefore((byte) 0) < 0;
    }

    private static boolean isTopic(ByteBuf bytes) {
        return bytes.isReadable()
                && isText(bytes)
                && bytes.bytesBefore((byte) '+') < 0
                && bytes.bytesBefore((byte) '#') < 0;
    }

    /** Reads a number of one to four bytes (MQTT 5.0 section 1.5.5). Returns -1 if it is incomplete or not valid. */
    static int readLength(ByteBuf in) {
        int value = 0;
        for (int shift = 0; shift < 28 && in.isReadable(); shift += 7) {
            int next = in.readUnsignedByte();
            value |= (next & 0x7F) << shift;
            if (next < 0x80) {
                return next == 0 && shift > 0 ? -1 : value;
            }
        }
        return -1;
    }

    /** A packet with the same id, the valid properties, and one more user property. */
    ByteBuf repaired(String name, String value, boolean hasPayload) {
        ByteBuf properties = Unpooled.buffer();
        validProperties.forEach(properties::writeBytes);
        writeText(writeText(properties.writeByte(USER_PROPERTY), name), value);
        String text = topic.toString(StandardCharsets.UTF_8);
        String similar = PlainText.of(text.isEmpty() ? "?" : text, '?').replaceAll("[+#\\uFFFD]", "?");
        ByteBuf body =
                writeText(Unpooled.buffer(), isTopic(topic) ? text : similar).writeBytes(packetId);
        writeWithLength(body, properties).writeBytes(rest, hasPayload ? rest.readableBytes() : 0);
        return writeWithLength(Unpooled.buffer().writeByte(firstByte), body);
    }

    static ByteBuf writeText(ByteBuf out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return out.writeShort(bytes.length).writeBytes(bytes);
    }

    static ByteBuf writeWithLength(ByteBuf out, ByteBuf content) {
        int length = content.readableBytes();
        for (; length >= 0x80; length >>>= 7) {
            out.writeByte((length & 0x7F) | 0x80);
        }
        out.writeByte(length).writeBytes(content);
        content.release();
        return out;
    }
}
