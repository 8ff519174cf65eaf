// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.wire;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A packet of a server. Its methods read the fields of the body one after the other. It shares no code with the
 * gateway, so that it can find the gateway's mistakes.
 */
public record ServerPacket(int type, int flags, ByteBuffer body) {

    public static final int CONNACK = 2;
    public static final int PUBLISH = 3;
    public static final int PUBACK = 4;
    public static final int PUBREC = 5;
    public static final int PUBREL = 6;
    public static final int PUBCOMP = 7;
    public static final int SUBACK = 9;
    public static final int UNSUBACK = 11;
    public static final int PINGRESP = 13;
    public static final int DISCONNECT = 14;
    public static final int AUTH = 15;

    private static final List<String> NAMES = List.of(("RESERVED CONNECT CONNACK PUBLISH PUBACK PUBREC PUBREL PUBCOMP "
                    + "SUBSCRIBE SUBACK UNSUBSCRIBE UNSUBACK PINGREQ PINGRESP DISCONNECT AUTH")
            .split(" ", -1));

    /** Takes a packet from the buffer; null if it holds no whole one. */
    public static @Nullable ServerPacket take(ByteBuffer in) {
        int start = in.position();
        int length = 0;
        for (int at = start + 1; at < in.limit(); at++) {
            length |= (in.get(at) & 0x7F) << (7 * (at - start - 1));
            if (in.get(at) >= 0) {
                if (in.limit() - at - 1 < length) {
                    return null;
                }
                in.position(at + 1 + length);
                return new ServerPacket((in.get(start) & 0xF0) >> 4, in.get(start) & 0x0F, in.slice(at + 1, length));
            }
        }
        return null;
    }

    /** Waits for the next packet; null at the end of the stream. */
    static @Nullable ServerPacket read(DataInputStream in) throws IOException {
        int first = in.read();
        if (first < 0) {
            return null;
        }
        int length = 0;
        for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
            digit = in.readUnsignedByte();
            length |= (digit & 0x7F) << shift;
        }
        byte[] body = new byte[length];
        in.readFully(body);
        return new ServerPacket(first >> 4, first & 0x0F, ByteBuffer.wrap(body));
    }

    public static String name(int type) {
        return NAMES.get(type);
    }

    public int u8() {
        return body.get() & 0xFF;
    }

    public int u16() {
        return body.getShort() & 0xFFFF;
    }

    /** The reason code, which a packet leaves out if it is 0. */
    public int reasonCode() {
        return body.hasRemaining() ? u8() : 0;
    }

    public String text() {
        return new String(bytes(u16()), StandardCharsets.UTF_8);
    }

    public byte[] rest() {
        return bytes(body.remaining());
    }

    /** The values of each property by its identifier, in their order. Binary data is hexadecimal. */
    public Map<Integer, List<String>> properties() {
        return properties(HexFormat.of()::formatHex);
    }

    /** The same for a test whose binary data is text. */
    public Map<Integer, List<String>> propertiesAsText() {
        return properties(data -> new String(data, StandardCharsets.UTF_8));
    }

    private Map<Integer, List<String>> properties(Function<byte[], String> binary) {
        Map<Integer, List<String>> properties = new TreeMap<>();
        int length = variable();
        int end = body.position() + length;
        while (body.position() < end) {
            int id = u8();
            String value = switch (id) {
                case 0x01, 0x24, 0x25, 0x28, 0x29, 0x2A -> Integer.toString(u8());
                case 0x13, 0x21, 0x22, 0x23 -> Integer.toString(u16());
                case 0x02, 0x11, 0x27 -> Integer.toUnsignedString(body.getInt());
                case 0x0B -> Integer.toString(variable());
                case 0x03, 0x08, 0x12, 0x15, 0x1A, 0x1C, 0x1F -> text();
                case 0x09, 0x16 -> binary.apply(bytes(u16()));
                case 0x26 -> text() + ":" + text();
                default -> throw new IllegalArgumentException("property " + id + " (expected: one of a server)");
            };
            properties.computeIfAbsent(id, key -> new ArrayList<>()).add(value);
        }
        if (body.position() != end) {
            throw new IllegalArgumentException("properties longer than their length of " + length + " bytes");
        }
        return properties;
    }

    private int variable() {
        int digit = u8();
        return digit < 0x80 ? digit : (digit & 0x7F) | (variable() << 7);
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        body.get(bytes);
        return bytes;
    }
}
