// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.pull;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Merges consume queues of one broker in the order of its commit log. A message waits until no other queue can have an
 * earlier one. The reader that owns the queues pulls them, and proves how far each is complete.
 */
public record LogMerge<Q extends LogMerge.Queue>(List<Q> queues) {
    /** In place of a position, for a queue in which no message waits. */
    public static final long EMPTY = Long.MAX_VALUE;

    /** The messages that were pulled from a consume queue. */
    public interface Queue {
        /** The position of the first waiting message, or {@link #EMPTY}. */
        long first();

        /** The queue has no message before this position that was not pulled. */
        long completeBefore();

        /** Whether a message must wait, because this queue may have an earlier one at the broker. */
        default boolean holdsBack(long position) {
            return position != EMPTY && first() == EMPTY && completeBefore() <= position;
        }
    }

    /** The queue with the earliest waiting message. There must be a queue. */
    public Q earliest() {
        return Collections.min(queues, Comparator.comparingLong(Queue::first));
    }

    /** Whether no queue can have a message before the earliest waiting one, which has this position. */
    public boolean isDue(long position) {
        return position != EMPTY && queues.stream().noneMatch(queue -> queue.holdsBack(position));
    }
}
