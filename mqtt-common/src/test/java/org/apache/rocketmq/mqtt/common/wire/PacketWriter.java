// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes the fields of one packet, or its properties, one after the other. */
public final class PacketWriter {

    public static final int MESSAGE_EXPIRY = 0x02;
    public static final int SUBSCRIPTION_ID = 0x0B;
    public static final int SESSION_EXPIRY = 0x11;
    public static final int WILL_DELAY = 0x18;
    public static final int RECEIVE_MAXIMUM = 0x21;
    public static final int TOPIC_ALIAS_MAXIMUM = 0x22;
    public static final int TOPIC_ALIAS = 0x23;
    public static final int USER_PROPERTY = 0x26;

    private static final byte[] NOTHING = {};

    private byte[] out;
    private int size;

    public PacketWriter() {
        out = NOTHING;
    }

    PacketWriter(int capacity) {
        out = new byte[capacity];
    }

    public PacketWriter u8(int value) {
        reserve(1);
        out[size++] = (byte) value;
        return this;
    }

    public PacketWriter u16(int value) {
        return u8(value >> 8).u8(value);
    }

    public PacketWriter u32(int value) {
        return u16(value >> 16).u16(value);
    }

    public PacketWriter variable(int value) {
        return value < 0x80 ? u8(value) : u8(value | 0x80).variable(value >> 7);
    }

    public PacketWriter raw(byte[] bytes) {
        reserve(bytes.length);
        System.arraycopy(bytes, 0, out, size, bytes.length);
        size += bytes.length;
        return this;
    }

    public PacketWriter binary(byte[] bytes) {
        return u16(bytes.length).raw(bytes);
    }

    public PacketWriter text(String text) {
        return binary(text.getBytes(StandardCharsets.UTF_8));
    }

    /** A property of four bytes whose absence means 0. */
    public PacketWriter seconds(int property, int value) {
        return value == 0 ? this : u8(property).u32(value);
    }

    /** MQTT 3.1.1 has none. */
    public PacketWriter properties(boolean mqtt5, PacketWriter properties) {
        return mqtt5 ? variable(properties.size).raw(properties.bytes()) : this;
    }

    private void reserve(int count) {
        if (size + count > out.length) {
            out = Arrays.copyOf(out, 2 * (size + count));
        }
    }

    int size() {
        return size;
    }

    public byte[] bytes() {
        return size == out.length ? out : Arrays.copyOf(out, size);
    }

    /** What was written, behind a fixed header. */
    public byte[] packet(int firstByte) {
        return new PacketWriter().u8(firstByte).variable(size).raw(bytes()).bytes();
    }
}
