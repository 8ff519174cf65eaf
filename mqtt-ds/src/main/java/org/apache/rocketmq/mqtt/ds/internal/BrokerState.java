// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A broker as operators see it.
 *
 * @param address of its master
 * @param capabilities names of the REST API
 * @param lightQueues null if the broker has no limit
 */
public record BrokerState(
        String name,
        String address,
        String version,
        List<String> capabilities,
        @Nullable QueueUse lightQueues) {

    /** @param used an estimate, with the buckets */
    public record QueueUse(long used, long budget) {}
}
