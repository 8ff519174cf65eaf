// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.codec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Reads the output of a {@link ByteWriter}; other bytes cause an {@link IllegalArgumentException}. For one thread. */
public final class ByteReader {

    private final ByteBuffer bytes;

    /** Reads the remaining bytes of a buffer without changing its position. */
    public ByteReader(ByteBuffer bytes) {
        this.bytes = bytes.duplicate();
    }

    public int u8() {
        requireBytes(1);
        return bytes.get() & 0xFF;
    }

    public boolean flag() {
        int value = u8();
        if (value > 1) {
            throw new IllegalArgumentException("flag: " + value + " (expected: 0 or 1)");
        }
        return value == 1;
    }

    public int i32() {
        requireBytes(Integer.BYTES);
        return bytes.getInt();
    }

    public long i64() {
        requireBytes(Long.BYTES);
        return bytes.getLong();
    }

    public long number() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = u8();
            value |= (next & 0x7FL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new IllegalArgumentException("number of more than ten bytes");
    }

    /** Whether the next number was written with {@link ByteWriter#padNumber}. Does not consume it. */
    public boolean isNumberPadded() {
        int last = bytes.position();
        while (last < bytes.limit() && bytes.get(last) < 0) {
            last++;
        }
        return last > bytes.position() && last < bytes.limit() && bytes.get(last) == 0;
    }

    /** Reads the version of the format that follows. Refuses a version that this build does not know. */
    public int version(String name, int newest) {
        int version = u8();
        if (version < 1 || version > newest) {
            throw new IllegalArgumentException(name + " version: " + version + " (expected: 1.." + newest + ")");
        }
        return version;
    }

    /** Reads a number that fits into an int. */
    public int small() {
        long value = number();
        if (value != (int) value) {
            throw new IllegalArgumentException("number: " + value + " (expected: 32 bits)");
        }
        return (int) value;
    }

    public String text() {
        return new String(block(), StandardCharsets.UTF_8);
    }

    public byte[] block() {
        return raw(small());
    }

    byte[] raw(int length) {
        byte[] block = new byte[checkCount(length)];
        bytes.get(block);
        return block;
    }

    /** Reads all remaining bytes. */
    byte[] rest() {
        return raw(bytes.remaining());
    }

    /** Reads a length or count. Each counted item takes at least one byte, which limits the memory. */
    public int count() {
        return checkCount(small());
    }

    int checkCount(int count) {
        if (count < 0) {
            throw new IllegalArgumentException("count: " + count + " (expected: >= 0)");
        }
        requireBytes(count);
        return count;
    }

    private void requireBytes(int count) {
        if (bytes.remaining() < count) {
            throw new IllegalArgumentException(
                    bytes.remaining() + " bytes left (expected: at least " + count + "): cut short");
        }
    }

    public boolean hasMore() {
        return bytes.hasRemaining();
    }

    /** @throws IllegalArgumentException if there are unread bytes */
    public void end() {
        if (bytes.hasRemaining()) {
            throw new IllegalArgumentException(bytes.remaining() + " bytes too many");
        }
    }
}
