// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.net;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;

/** Buffers that need no release, because a crashed process would never return pooled ones. */
final class HeapBuffers extends AbstractByteBufAllocator {
    static final HeapBuffers INSTANCE = new HeapBuffers();

    @Override
    protected ByteBuf newHeapBuffer(int capacity, int maxCapacity) {
        return new UnpooledHeapByteBuf(this, capacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
        return newHeapBuffer(capacity, maxCapacity);
    }

    @Override
    public CompositeByteBuf compositeHeapBuffer(int maxParts) {
        return new CompositeByteBuf(this, false, maxParts);
    }

    @Override
    public CompositeByteBuf compositeDirectBuffer(int maxParts) {
        return compositeHeapBuffer(maxParts);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return false;
    }
}
