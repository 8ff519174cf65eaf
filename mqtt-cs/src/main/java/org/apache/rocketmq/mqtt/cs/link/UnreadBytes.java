// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;

/** Bytes of a client that no session has read yet. They count for a {@link BufferLimit}. Event loop only. */
public final class UnreadBytes {
    private final BufferLimit budget;
    private final ByteBufAllocator allocator;
    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;

    public UnreadBytes(BufferLimit budget, ByteBufAllocator allocator) {
        this.allocator = allocator;
        this.budget = budget;
    }

    /** Copies bytes to the end. Returns false if the budget is exceeded. */
    public boolean append(ByteBuf later) {
        if (!later.isReadable()) {
            return true;
        }
        int before = bytes.capacity();
        if (before == 0) {
            bytes = allocator.buffer(later.readableBytes());
        }
        return budget.resize(before, bytes.writeBytes(later).capacity());
    }

    /** Copies bytes to the start. Returns false if the budget is exceeded. */
    public boolean prepend(ByteBuf earlier) {
        ByteBuf later = take();
        boolean earlierFits = append(earlier);
        boolean laterFits = append(later);
        later.release();
        return earlierFits && laterFits;
    }

    /** The caller may remove bytes from this buffer, but must not keep it. */
    public ByteBuf peek() {
        return bytes;
    }

    /** Removes all bytes; the caller releases them. */
    public ByteBuf take() {
        ByteBuf taken = bytes;
        bytes = Unpooled.EMPTY_BUFFER;
        budget.resize(taken.capacity(), 0);
        return taken;
    }

    public int size() {
        return bytes.readableBytes();
    }
}
