// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.bucket.FedBuckets.Sighting;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a {@link Feed}, as one of its other light queues has it.
 *
 * @param offset in that queue; -1 if it is not known, as for an entry in a bucket
 * @param position log position of the entry, which is that of the last message of a reference
 * @param lastOwn log position of the last message that belongs to that queue
 * @param sighting null unless buckets are used, and the entry has its offsets
 */
record FeedEntry(
        MessageExt stored,
        long offset,
        long position,
        long lastOwn,
        @Nullable Sighting sighting) {
    FeedEntry at(long mergedOffset) {
        return new FeedEntry(stored, mergedOffset, position, lastOwn, sighting);
    }
}
