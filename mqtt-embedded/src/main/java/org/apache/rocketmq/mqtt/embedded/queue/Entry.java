// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import java.nio.ByteBuffer;

/**
 * A message in a light queue.
 *
 * @param offset in the queue
 * @param position of the message in the commit log
 */
record Entry(long offset, long position, int size, long tagsCode) {

    /** Without the offset. The layout is that of RocketMQ's queue files. */
    static final int BYTES = 20;

    static Entry read(long offset, ByteBuffer bytes) {
        return new Entry(offset, bytes.getLong(), bytes.getInt(), bytes.getLong());
    }

    byte[] bytes() {
        return ByteBuffer.allocate(BYTES)
                .putLong(position)
                .putInt(size)
                .putLong(tagsCode)
                .array();
    }

    Entry at(long otherOffset) {
        return new Entry(otherOffset, position, size, tagsCode);
    }
}
