// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.codec;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Encodes values as big-endian bytes in a growing buffer. For one thread. */
public final class ByteWriter {

    private byte[] bytes = new byte[128];
    private int size;

    public ByteWriter u8(int value) {
        grow(1);
        bytes[size++] = (byte) value;
        return this;
    }

    public ByteWriter flag(boolean value) {
        return u8(value ? 1 : 0);
    }

    /** Writes four bytes. */
    public ByteWriter i32(int value) {
        return u8(value >>> 24).u8(value >>> 16).u8(value >>> 8).u8(value);
    }

    /** Writes eight bytes. */
    public ByteWriter i64(long value) {
        return i32((int) (value >>> 32)).i32((int) value);
    }

    /** Writes seven bits in each byte, the lowest first: one byte for small numbers, ten for negative ones. */
    public ByteWriter number(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            u8((int) ((rest & 0x7F) | 0x80));
            rest >>>= 7;
        }
        return u8((int) rest);
    }

    /** Extends the number that was just written by a zero byte, which does not change its value. */
    public void padNumber() {
        bytes[size - 1] |= (byte) 0x80;
        u8(0);
    }

    /** Writes the length and the UTF-8 bytes. */
    public ByteWriter text(String value) {
        return block(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes the length and the bytes. */
    public ByteWriter block(byte[] value) {
        return number(value.length).raw(value);
    }

    /** Writes the bytes without their length. */
    public ByteWriter raw(byte[] value) {
        grow(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
        return this;
    }

    private void grow(int more) {
        if (bytes.length - size < more) {
            // with room for the fields after a large payload, which would double the buffer
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, more) + more / 32, 2 * bytes.length));
        }
    }

    /** Returns a copy of the written bytes. */
    public byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }
}
