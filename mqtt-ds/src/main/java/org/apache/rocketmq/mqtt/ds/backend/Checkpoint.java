// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.ds.broker.Broker;

/** How far a consume queue was read. Its reader changes it, and {@link ShardCheckpoints} saves it. Thread-safe. */
final class Checkpoint {
    /** The next offset, as {@link Broker#counted}. */
    volatile long next = ShardCheckpoints.NONE;

    /** See {@link RecreationCheck}. */
    volatile long firstEntry = ShardCheckpoints.NONE;

    /** The offset of the first message whose copy is not safe yet: see {@link RecentBatches}. */
    volatile LongSupplier firstUnsafe = () -> Long.MAX_VALUE;

    /** Where the next reader begins. */
    long toSave() {
        long counted = next;
        return counted == ShardCheckpoints.NONE
                ? counted
                : counted - Math.max(0, Broker.uncounted(counted) - firstUnsafe.getAsLong());
    }
}
