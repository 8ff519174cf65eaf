// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The entries of a light queue have the offsets from {@code start} to before {@code end}.
 *
 * @param end 0 if the queue does not exist
 * @param firstPosition of the first entry in the commit log; {@link #NO_ENTRY} if there is none
 * @param lastPosition messages up to this position were added already. A deleted queue keeps it
 * @param usedHour when a queue without entries was last used: see {@link LightQueueIndex#nextHour}
 */
record Range(long start, long end, long firstPosition, long lastPosition, long usedHour) {

    static final long NO_ENTRY = Long.MAX_VALUE;
    static final Range NONE = new Range(0, 0, NO_ENTRY, -1, 0);

    private static final int BYTES = 5 * Long.BYTES;

    /** A value that release 9dc8cae3 has stored has no hour. */
    static Range read(byte[] value) {
        ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(value, BYTES));
        return value.length == 0
                ? NONE
                : new Range(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
    }

    byte[] bytes() {
        return ByteBuffer.allocate(BYTES)
                .putLong(start)
                .putLong(end)
                .putLong(firstPosition)
                .putLong(lastPosition)
                .putLong(usedHour)
                .array();
    }

    boolean exists() {
        return end > 0;
    }

    /** Whether the queue exists, has no entries, and was not used from an hour on. */
    boolean isUnusedSince(long hour) {
        return exists() && firstPosition == NO_ENTRY && usedHour < hour;
    }

    Range usedIn(long hour) {
        return new Range(start, end, firstPosition, lastPosition, hour);
    }

    Range with(Entry entry) {
        boolean isFirst = entry.position() < firstPosition;
        return new Range(
                isFirst ? entry.offset() : start,
                Math.max(end, entry.offset() + 1),
                isFirst ? entry.position() : firstPosition,
                Math.max(lastPosition, entry.position()),
                usedHour);
    }

    Range startingAt(long offset, long position) {
        return new Range(offset, end, position, lastPosition, usedHour);
    }

    Range endingAt(long offset, long logEnd) {
        return new Range(start, offset, offset > start ? firstPosition : NO_ENTRY, logEnd - 1, usedHour);
    }

    Range deleted() {
        return new Range(0, 0, NO_ENTRY, lastPosition, 0);
    }
}
