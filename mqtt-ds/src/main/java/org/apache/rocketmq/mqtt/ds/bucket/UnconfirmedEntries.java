// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import org.apache.rocketmq.mqtt.ds.bucket.FedBuckets.Sighting;
import org.apache.rocketmq.mqtt.ds.bucket.Splits.Split;
import org.jspecify.annotations.Nullable;

/**
 * The entries that the feed has shown for a {@link LightQueue} with a bucket, from an offset on. An entry's offset in one
 * part does not tell that the other part has no earlier one. But a broker indexes its log in order, so the end of the
 * other part {@linkplain #confirm confirms} all entries at once. Owned by the reader of the queue.
 */
public final class UnconfirmedEntries {
    private final LightQueue queue;

    private Split end;
    private @Nullable Sighting last;
    private boolean hasGapInOwnQueue;
    private boolean hasGapInBucket;
    private boolean opensPart;

    UnconfirmedEntries(LightQueue queue, Split from) {
        this.queue = queue;
        this.end = from;
    }

    /** Returns the offset that the entry has in the merged queue if it is confirmed. */
    public long add(Sighting entry) {
        boolean isOwn = entry.ownOffset >= 0;
        long inBucket = Math.max(entry.bucketOffset, end.bucket());
        hasGapInOwnQueue |= isOwn && entry.ownOffset != end.own();
        hasGapInBucket |=
                inBucket > end.bucket() ? entry.clearFrom > end.bucket() : !isOwn && entry.bucketOffset < inBucket;
        opensPart |= (isOwn ? entry.ownOffset : entry.bucketOffset) == 0;
        end = isOwn ? new Split(end.own() + 1, inBucket) : new Split(end.own(), inBucket + 1);
        last = entry;
        return end.offset() - 1;
    }

    /** The offset behind the last entry. */
    public long end() {
        return end.offset();
    }

    /** Whether the feed has left out a message. A gap in the bucket is usually that of other queues. */
    public boolean lacksMessage() {
        return hasGapInOwnQueue;
    }

    /** Whether all other entries before the {@link #end} are for other queues. False if only a pull can tell. */
    public CompletionStage<Boolean> confirm() {
        if (last == null || hasGapInOwnQueue || hasGapInBucket) {
            return CompletableFuture.completedStage(false);
        }
        boolean isOwn = last.ownOffset >= 0;
        // A broker that cannot open the file of a new queue drops its entry, but not that of the feed.
        boolean mayBeDropped = opensPart && queue.broker().opensFilesForLightQueues();
        // The feed has shown the next entry of the bucket after the last one of the own queue.
        boolean isBucketKnown = isOwn && last.run.has(end.bucket());
        return queue.confirm(
                end,
                isOwn ? atLeast(end.own(), mayBeDropped) : own -> own == end.own(),
                isOwn && !isBucketKnown ? bucket -> bucket == end.bucket() : atLeast(end.bucket(), mayBeDropped));
    }

    private static @Nullable LongPredicate atLeast(long entries, boolean isInDoubt) {
        return isInDoubt ? found -> found >= entries : null;
    }
}
