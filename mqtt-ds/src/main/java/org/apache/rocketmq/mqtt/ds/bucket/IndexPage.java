// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.queue.DistinctNames;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;

/** Consecutive entries of a bucket from one answer of a broker, without their contents. Immutable. */
final class IndexPage {
    private static final int BYTES_OF_ENTRY = 3 * Long.BYTES + 1;
    private static final int BYTES_OF_OBJECTS = 400;

    private final QueueAddress bucket;
    private final long first;
    private final long[] logOffsets;
    private final long[] storedAtMillis;
    /** See {@link Reference#sizeOf}. */
    private final byte[] referenceSizes;
    /** A Bloom filter of the queues that each entry is for. A false match only costs a pull. */
    private final long[] queues;

    IndexPage(QueueAddress bucket, long first, List<MessageExt> entries) {
        this.bucket = bucket;
        this.first = first;
        this.logOffsets = new long[entries.size()];
        this.storedAtMillis = new long[entries.size()];
        this.referenceSizes = new byte[entries.size()];
        this.queues = new long[entries.size()];
        for (int i = 0; i < entries.size(); i++) {
            MessageExt entry = entries.get(i);
            logOffsets[i] = entry.getCommitLogOffset();
            storedAtMillis[i] = entry.getStoreTimestamp();
            referenceSizes[i] = (byte) Reference.sizeOf(entry);
            queues[i] = filterOf(bucket.topic(), entry);
        }
    }

    /** Matches each queue of the bucket that {@linkplain LightQueue#has has} the entry. */
    private static long filterOf(String bucket, MessageExt entry) {
        if (!MessageCodec.isInBucket(entry)) {
            return -1;
        }
        long filter = 0;
        for (String queue : MessageCodec.queueNames(entry)) {
            filter |= LmqNames.bucketOf(queue).equals(bucket) ? bitsOf(queue) : 0;
        }
        return filter;
    }

    /** Up to three bits: a shift uses only the lowest six bits of its distance. */
    private static long bitsOf(String queue) {
        int hash = (int) DistinctNames.hash(queue, 0, queue.length());
        return (1L << hash) | (1L << (hash >>> 6)) | (1L << (hash >>> 12));
    }

    long end() {
        return first + logOffsets.length;
    }

    boolean has(long offset) {
        return first <= offset && offset < end();
    }

    boolean includes(IndexPage other) {
        return first <= other.first && other.end() <= end();
    }

    int bytes() {
        return BYTES_OF_OBJECTS + logOffsets.length * BYTES_OF_ENTRY;
    }

    long positionAt(long offset) {
        return bucket.broker().positionOf(logOffsets[(int) (offset - first)]);
    }

    /** The log position behind the entry before an offset, which is in this page; 0 for the first offset of the bucket. */
    long positionBehindEarlier(long offset) {
        return offset == 0 ? 0 : positionAt(offset - 1) + Math.max(1, referenceSizes[(int) (offset - 1 - first)]);
    }

    /** The offset of the first entry with a message at or after a log position; -1 if it may be outside this page. */
    long offsetAt(long position) {
        for (long offset = first; offset < end(); offset++) {
            if (positionBehindEarlier(offset + 1) > position) {
                return offset > first || first == 0 ? offset : -1;
            }
        }
        return -1;
    }

    /** The entries from an offset on that may be for a queue of this bucket. */
    List<Long> offsetsFor(String queue, long from) {
        long bits = bitsOf(queue);
        List<Long> offsets = new ArrayList<>();
        for (long offset = from; offset < end(); offset++) {
            if ((queues[(int) (offset - first)] & bits) == bits) {
                offsets.add(offset);
            }
        }
        return offsets;
    }

    /** Whether a pull has found the entry that this page has at its offset. */
    boolean matches(long offset, PullResponse pulled) {
        return pulled.messages().size() == 1
                && pulled.firstFrom(offset) == offset
                && pulled.messages().get(0).getCommitLogOffset() == logOffsets[(int) (offset - first)];
    }

    /** A new list with a {@linkplain MessageCodec#stubIn stub} for each entry from an offset on. */
    List<MessageExt> stubsFrom(long offset) {
        List<MessageExt> stubs = new ArrayList<>((int) (end() - offset));
        for (int i = (int) (offset - first); i < logOffsets.length; i++) {
            stubs.add(MessageCodec.stubIn(bucket.topic(), logOffsets[i], referenceSizes[i], storedAtMillis[i]));
        }
        return stubs;
    }
}
