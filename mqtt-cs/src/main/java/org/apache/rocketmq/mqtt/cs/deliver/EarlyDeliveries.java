// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.Arrays;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a {@link Cursor} took before they were read from the broker. It meets them again in the queue, and
 * skips them there. Event loop only; ends with the cursor.
 */
final class EarlyDeliveries {

    private static final long[] NONE = {};

    /** Log positions in ascending order, from {@code first} to {@code end}. */
    private long[] positions = NONE;

    private int first;
    private int end;
    /** Number of the next {@linkplain MessageWindow#early early} message. */
    private long next;

    /** The next early message at or after a log position; null if there is none. */
    @Nullable
    StoredMessage next(MessageWindow early, long from) {
        for (next = Math.max(next, early.first()); next < early.end(); next++) {
            StoredMessage message = early.get(next);
            if (message.commitLogOffset() >= from) {
                return message;
            }
        }
        return null;
    }

    /** The cursor took the message that {@link #next} returned. */
    void took(StoredMessage message) {
        next++;
        if (end == positions.length) {
            makeRoom();
        }
        int at = end++;
        while (at > first && positions[at - 1] > message.commitLogOffset()) { // nearly always in order
            positions[at] = positions[at - 1];
            at--;
        }
        positions[at] = message.commitLogOffset();
    }

    /** Moves the positions to the start of the array, or of a larger one if more than half of it is used. */
    private void makeRoom() {
        int size = end - first;
        long[] target = size < positions.length / 2 ? positions : new long[Math.max(8, 2 * size)];
        System.arraycopy(positions, first, target, 0, size);
        positions = target;
        first = 0;
        end = size;
    }

    /** The cursor meets a message in the queue. Returns whether it took it before. */
    boolean contain(StoredMessage message) {
        while (first < end && positions[first] < message.commitLogOffset()) {
            first++; // the broker has lost this one
        }
        return first < end && positions[first] == message.commitLogOffset();
    }

    /** The log positions of the taken messages from a log position on. */
    List<Long> from(long position) {
        return Arrays.stream(positions, first, end)
                .filter(each -> each >= position)
                .boxed()
                .toList();
    }
}
