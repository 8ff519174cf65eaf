// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.quic.QuicConnectionIdGenerator;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/** Creates the connection IDs of one event loop. They are random, but their first two bytes modulo the number of loops name it. */
record ConnectionIds(int loop, int loops, RandomGenerator secrets) implements QuicConnectionIdGenerator {

    /** Clients rarely choose this length, so their first packet stays at the loop whose socket gets the later ones. */
    static final int LENGTH = 17;

    static final int ANY_LOOP = -1;

    /** After the flags and the version. */
    private static final int LENGTH_OFFSET = 5;

    /** Returns the loop that has issued the destination ID of a datagram, or {@link #ANY_LOOP} (RFC 8999 section 5). */
    static int loopOf(ByteBuf datagram, int loops) {
        if (datagram.readableBytes() <= LENGTH_OFFSET + LENGTH) {
            return ANY_LOOP;
        }
        int start = datagram.readerIndex();
        if ((datagram.getByte(start) & 0x80) == 0) {
            return datagram.getUnsignedShort(start + 1) % loops;
        }
        return datagram.getByte(start + LENGTH_OFFSET) == LENGTH
                ? datagram.getUnsignedShort(start + LENGTH_OFFSET + 1) % loops
                : ANY_LOOP;
    }

    @Override
    public ByteBuffer newId(int length) {
        byte[] id = new byte[length];
        secrets.nextBytes(id);
        return ByteBuffer.wrap(id).putShort(0, (short) (secrets.nextInt((1 << Short.SIZE) / loops) * loops + loop));
    }

    @Override
    public ByteBuffer newId(ByteBuffer input, int length) {
        return newId(length);
    }

    @Override
    public int maxConnectionIdLength() {
        return LENGTH;
    }

    @Override
    public boolean isIdempotent() {
        return false;
    }
}
