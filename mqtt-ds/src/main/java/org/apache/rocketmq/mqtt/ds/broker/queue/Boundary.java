// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.queue;

import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.jspecify.annotations.Nullable;

/**
 * The log position from which on a broker's entries count only in wide buckets. Before it, they count only in the queues
 * of filters and clients, and in their other buckets. It never changes. See ADR 047.
 *
 * @param buckets the number of wide buckets
 * @param namedAfter the position in the names of the buckets. It differs if restored metadata lacks some log generations
 */
public record Boundary(long position, int buckets, long namedAfter) {

    /**
     * Holds the markers that are stored before a boundary is chosen, and then its records. It is also their topic, and no filter has this name.
     */
    public static final String MARKERS = "%LMQ%mqtt-gateway%boundary";

    public Boundary(long position, int buckets) {
        this(position, buckets, position);
    }

    public String bucketOf(String queue) {
        return LmqNames.wideBucketOf(queue, namedAfter, buckets);
    }

    /** Whether readers see a message in the light queues that it names. */
    public boolean counts(long logPosition, @Nullable String dispatchList) {
        return dispatchList == null
                || LmqNames.isOfNode(dispatchList) // feeds come last
                || (logPosition >= position
                        ? dispatchList.startsWith(LmqNames.wideBucketsAt(namedAfter))
                        : !dispatchList.startsWith(LmqNames.WIDE_BUCKET));
    }
}
