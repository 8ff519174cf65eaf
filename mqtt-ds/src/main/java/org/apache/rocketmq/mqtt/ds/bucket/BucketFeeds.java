// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import com.google.common.cache.CacheBuilder;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The feeds that this gateway's messages in each bucket have needed recently. Its next messages in the bucket name them
 * too, so that each of these gateways sees the bucket {@linkplain FedBuckets without a gap}. That costs fewer pulls than
 * to read the gaps, and nothing depends on it. Thread-safe.
 */
final class BucketFeeds {
    /** For a bucket, and for a message unless its subscribers need more. */
    static final int MOST = 4;
    /** As long as an idle queue keeps its reader by default. */
    static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** Wide buckets are too many to keep all. */
    private static final int MOST_BUCKETS = 32_768;

    /** When each feed was last needed. Each inner map is guarded by itself. */
    private final Map<String, Map<String, Long>> byBucket = CacheBuilder.newBuilder()
            .maximumSize(MOST_BUCKETS)
            .<String, Map<String, Long>>build()
            .asMap();

    /**
     * A gateway that has lost its lease misses other messages, so those of a bucket would overtake them there.
     *
     * @param needed the feeds of the gateways with subscribers of the message
     * @param living the feeds of all gateways with a lease
     */
    Set<String> of(Iterable<String> buckets, Set<String> needed, Set<String> living, long nowNanos) {
        Set<String> all = new LinkedHashSet<>(needed);
        for (String bucket : buckets) {
            Map<String, Long> recent = byBucket.computeIfAbsent(bucket, first -> new LinkedHashMap<>(MOST));
            synchronized (recent) {
                recent.values().removeIf(nanos -> nowNanos - nanos > KEPT_NANOS);
                recent.keySet().retainAll(living);
                for (String feed : needed) {
                    if (recent.size() < MOST || recent.containsKey(feed)) {
                        recent.put(feed, nowNanos);
                    }
                }
                for (String feed : recent.keySet()) {
                    if (all.size() < MOST) {
                        all.add(feed);
                    }
                }
            }
        }
        return all;
    }
}
