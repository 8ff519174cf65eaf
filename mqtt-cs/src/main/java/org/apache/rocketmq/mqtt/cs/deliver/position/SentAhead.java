// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.position;

import java.util.Arrays;
import java.util.List;

/**
 * The log positions of messages that a session was sent before its cursor reached them: from memory, or for another
 * subscription. The cursor skips them when it meets them in its queue. Keeps {@value #MOST} positions and then forgets the
 * lowest. Event loop only; ends with the subscription.
 */
public final class SentAhead {

    /** Twice as many as a queue has in memory before they are read. */
    public static final int MOST = 2_048;

    private static final long[] NONE = {};

    /** In ascending order, from {@code first} to {@code end}. */
    private long[] positions = NONE;

    private int first;
    private int end;

    public void add(long position) {
        if (contains(position)) {
            return;
        }
        if (end - first == MOST) {
            first++;
        }
        if (end == positions.length) {
            makeRoom();
        }
        int at = end++;
        while (at > first && positions[at - 1] > position) { // nearly always in order
            positions[at] = positions[at - 1];
            at--;
        }
        positions[at] = position;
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

    public boolean contains(long position) {
        if (first == end || position > positions[end - 1]) {
            return false;
        }
        // Nearly always the message that was just sent, or the one that the cursor meets next.
        return position == positions[end - 1]
                || position == positions[first]
                || Arrays.binarySearch(positions, first, end, position) >= 0;
    }

    /** The cursor has reached a log position. */
    public void removeBefore(long position) {
        while (first < end && positions[first] < position) {
            first++;
        }
    }

    public List<Long> toList() {
        return first == end
                ? List.of()
                : Arrays.stream(positions, first, end).boxed().toList();
    }
}
