// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A packet of a server. Its methods read the fields of the body one after the other. */
record ServerPacket(int type, int flags, ByteBuffer body) {

    static final int CONNACK = 2;
    static final int PUBLISH = 3;
    static final int PUBACK = 4;
    static final int PUBREC = 5;
    static final int PUBREL = 6;
    static final int PUBCOMP = 7;
    static final int SUBACK = 9;
    static final int UNSUBACK = 11;
    static final int PINGRESP = 13;
    static final int DISCONNECT = 14;

    private static final List<String> NAMES = List.of(("RESERVED CONNECT CONNACK PUBLISH PUBACK PUBREC PUBREL PUBCOMP "
                    + "SUBSCRIBE SUBACK UNSUBSCRIBE UNSUBACK PINGREQ PINGRESP DISCONNECT AUTH")
            .split(" ", -1));

    /** Takes a packet from the buffer; null if it holds no whole one. */
    static @Nullable ServerPacket take(ByteBuffer in) {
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

    static String name(int type) {
        return NAMES.get(type);
    }

    int u8() {
        return body.get() & 0xFF;
    }

    int u16() {
        return body.getShort() & 0xFFFF;
    }

    /** The reason code, which a packet leaves out if it is 0. */
    int reasonCode() {
        return body.hasRemaining() ? u8() : 0;
    }

    String text() {
        return new String(bytes(u16()), StandardCharsets.UTF_8);
    }

    byte[] rest() {
        return bytes(body.remaining());
    }

    /** The values of each property by its identifier, in their order. */
    Map<Integer, List<String>> properties() {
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
                case 0x09, 0x16 -> HexFormat.of().formatHex(bytes(u16()));
                case 0x26 -> text() + ":" + text();
                default -> throw new IllegalArgumentException("property " + id + " (expected: one of a server)");
            };
            properties.computeIfAbsent(id, key -> new ArrayList<>()).add(value);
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
