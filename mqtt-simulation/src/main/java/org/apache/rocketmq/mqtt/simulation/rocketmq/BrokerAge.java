// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;

/**
 * The numbers that a broker has reached before a run. All its earlier messages have expired.
 *
 * @param epoch of the last election by a controller
 */
public record BrokerAge(long logOffset, long queueOffset, long bucketOffset, long wideBucketOffset, int epoch) {
    public static final BrokerAge NEW = new BrokerAge(0, 0, 0, 0, 0);

    private static final int MOST_BELOW = 12;

    /** One in four queues is new. */
    long firstOffsetOf(QueueKey queue) {
        if (queue.topic().equals(Boundary.MARKERS)) {
            return wideBucketOffset > 0 ? 2 : 0; // they were stored for the boundary
        }
        int hash = queue.topic().hashCode() * 31 + queue.id();
        long offset = queue.topic().startsWith(LmqNames.WIDE_BUCKET)
                ? wideBucketOffset
                : queue.topic().startsWith(LmqNames.BUCKET) ? bucketOffset : queueOffset;
        return Math.floorMod(hash, 4) == 0 ? 0 : Math.max(0, offset - Math.floorMod(hash >> 2, MOST_BELOW));
    }
}
