// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import com.google.common.cache.CacheBuilder;
import java.util.Arrays;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.jspecify.annotations.Nullable;

/**
 * What a gateway's feed has shown of the buckets in one log generation of a broker. While their offsets follow each
 * other, the feed tells which entries are for other queues, so that no reader has to pull these. Owned by the thread
 * that reads the feed.
 */
public final class FedBuckets {
    /** In one bucket. Then its run begins again. */
    static final int MOST_QUEUES = 512;

    /** Wide buckets are too many to keep all. */
    private static final int MOST_BUCKETS = 32_768;

    private final long offsetGeneration;
    private final @Nullable Boundary boundary;
    private final Map<String, GaplessEntries> runs = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(MOST_BUCKETS)
            .<String, GaplessEntries>build()
            .asMap();

    /** Where an entry of the feed is for one light queue. */
    public static final class Sighting {
        /** -1 if the entry is in the bucket. */
        final long ownOffset;
        /** The offset of the entry in the bucket. For one in the own queue, that behind the last entry shown. */
        final long bucketOffset;
        /** From this offset up to {@link #bucketOffset}, the bucket has no entry for the queue. */
        final long clearFrom;
        /** The same as a log position; {@link Long#MAX_VALUE} if that is not known. */
        final long clearSince;

        final GaplessEntries run;

        private Sighting(long ownOffset, long bucketOffset, long clearFrom, long clearSince, GaplessEntries run) {
            this.ownOffset = ownOffset;
            this.bucketOffset = bucketOffset;
            this.clearFrom = clearFrom;
            this.clearSince = clearSince;
            this.run = run;
        }

        /** The offset in the merged queue, if the own queue has no earlier entry; or that in a wide bucket. */
        public long offsetIfFirst() {
            return bucketOffset;
        }

        /** The bucket has no earlier entry for the queue from this log position on. */
        public long clearSince() {
            return clearSince;
        }
    }

    public FedBuckets(long offsetGeneration, @Nullable Boundary boundary) {
        this.offsetGeneration = offsetGeneration;
        this.boundary = boundary;
    }

    public long offsetGeneration() {
        return offsetGeneration;
    }

    /**
     * To be called in the order of the feed, for each queue that an entry names. Null if the entry lacks its offset,
     * or is before the boundary.
     *
     * @param ownOffset -1 if the entry is not in the queue itself
     */
    public @Nullable Sighting add(MessageExt entry, long position, String queue, long ownOffset) {
        long start = boundary == null ? 0 : boundary.position();
        if (position < start) {
            return null;
        }
        String bucket = boundary == null ? LmqNames.bucketOf(queue) : boundary.bucketOf(queue);
        GaplessEntries run = runs.computeIfAbsent(bucket, first -> new GaplessEntries(start));
        if (ownOffset >= 0) {
            return run.beside(queue.hashCode(), ownOffset);
        }
        long offset = MessageCodec.offsetIn(entry, bucket);
        return offset < 0 ? null : run.add(queue.hashCode(), offset, position);
    }

    /** The latest entries of a bucket that the feed has shown without a gap. Guarded by this. */
    static final class GaplessEntries {
        private long first;
        /** The bucket has no entry before the run from this log position on. */
        private long firstPosition;

        private long end;
        private long lastPosition = -1;
        /** Hashes of names. Two queues with the same hash only cost pulls. */
        private int[] queues = {};
        /** For each of the queues, the offset behind its last entry. */
        private long[] ends = {};

        private int size;

        /** @param start the log position from which on the bucket counts */
        GaplessEntries(long start) {
            firstPosition = start;
        }

        synchronized Sighting beside(int queue, long ownOffset) {
            return sighting(indexOf(queue), ownOffset, end);
        }

        synchronized Sighting add(int queue, long offset, long position) {
            if (offset != end && position != lastPosition) { // an entry can name several queues of the bucket
                beginAt(offset, position);
            }
            end = offset + 1;
            lastPosition = position;
            int index = indexOf(queue);
            Sighting sighting = sighting(index, -1, offset);
            if (index == MOST_QUEUES) {
                beginAt(end, position + 1);
                return sighting;
            }
            if (index == queues.length) {
                queues = Arrays.copyOf(queues, Math.max(4, 2 * index));
                ends = Arrays.copyOf(ends, queues.length);
            }
            size = Math.max(size, index + 1);
            queues[index] = queue;
            ends[index] = end;
            return sighting;
        }

        synchronized boolean has(long offset) {
            return first <= offset && offset < end;
        }

        private void beginAt(long offset, long position) {
            first = offset;
            firstPosition = position;
            size = 0;
        }

        private Sighting sighting(int index, long ownOffset, long bucketOffset) {
            return index < size
                    ? new Sighting(ownOffset, bucketOffset, ends[index], Long.MAX_VALUE, this)
                    : new Sighting(ownOffset, bucketOffset, first, firstPosition, this);
        }

        /** The size if the run has no entry for the queue. */
        private int indexOf(int queue) {
            int index = 0;
            while (index < size && queues[index] != queue) {
                index++;
            }
            return index;
        }
    }
}
