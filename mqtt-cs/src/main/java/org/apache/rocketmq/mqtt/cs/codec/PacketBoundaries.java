// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;

/**
 * Finds where packets end in one direction of a connection. The bytes come in pieces of any size, and are neither kept
 * nor validated. Event loop only.
 */
public final class PacketBoundaries {
    private static final int LONGEST_HEADER = 5;

    /** The bytes of the fixed header that have passed; 0 between packets and in a body. */
    private int headerBytes;

    /** The Remaining Length so far, and then the rest of the body. */
    private int remaining;

    public boolean isBetweenPackets() {
        return headerBytes == 0 && remaining == 0;
    }

    /** Passes the bytes from an index to the end of their packet or of the buffer, and returns their number. */
    public int pass(ByteBuf bytes, int from) {
        int next = from;
        boolean isInHeader = headerBytes > 0 || remaining == 0;
        while (isInHeader && next < bytes.writerIndex()) {
            isInHeader = passHeaderByte(bytes.getByte(next++));
        }
        int ofBody = Math.min(remaining, bytes.writerIndex() - next);
        remaining -= ofBody;
        return next + ofBody - from;
    }

    /** Returns false at the end of the header (section 2.2.3). */
    private boolean passHeaderByte(byte value) {
        boolean isType = headerBytes == 0;
        if (!isType) {
            remaining |= (value & 0x7F) << (7 * (headerBytes - 1));
        }
        headerBytes = isType || value < 0 ? (headerBytes + 1) % LONGEST_HEADER : 0;
        return headerBytes > 0;
    }
}
