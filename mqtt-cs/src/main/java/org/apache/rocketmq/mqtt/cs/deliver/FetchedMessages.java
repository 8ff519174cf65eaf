// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.SharedQueue.Slice;
import org.jspecify.annotations.Nullable;

/** The messages that one {@link Cursor} has fetched, because it is behind the shared window. Event loop only. */
final class FetchedMessages {

    private final Slice slice;
    private final SliceMemory memory;
    private int next;
    private long reservedBytes;

    FetchedMessages(Slice slice, SliceMemory memory) {
        this.slice = slice;
        this.memory = memory;
    }

    /** The first entry at or behind a queue offset; null if there is none. The offsets of the calls must not fall. */
    @Nullable
    StoredMessage firstFrom(long offset) {
        List<StoredMessage> messages = slice.messages();
        while (next < messages.size() && messages.get(next).offset() < offset) {
            next++;
        }
        return next < messages.size() ? messages.get(next) : null;
    }

    /** The queue offset behind these messages. */
    long end() {
        return slice.next();
    }

    /** Reserves memory to keep the messages while they cannot be sent. Returns false if the event loop has none. */
    boolean reserve() {
        if (reservedBytes == 0) {
            long bytes =
                    slice.messages().stream().mapToLong(StoredMessage::weight).sum();
            if (!memory.reserve(bytes)) {
                return false;
            }
            reservedBytes = bytes;
        }
        return true;
    }

    void release() {
        memory.release(reservedBytes);
        reservedBytes = 0;
    }
}
