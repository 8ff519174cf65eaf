// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.topic.SipHash;

/**
 * A set of texts of up to 65,535 bytes, in which each takes its UTF-8 bytes and about five more. The texts of a hash
 * bucket share one array, which is replaced when it changes. The set grows in small segments, so no call takes long.
 *
 * <p>One thread writes; any thread may call {@link #contains} without waiting.
 */
final class PackedTexts {
    private static final int SEGMENT_BITS = 8;
    private static final int TEXTS_PER_BUCKET = 12;
    private static final int LENGTH_BYTES = 2;
    private static final byte[] EMPTY = {};

    private final SipHash hash;
    private final Segment[] segments = new Segment[1 << SEGMENT_BITS];

    private static final class Segment {
        /** Each bucket has texts after their lengths. The number of buckets is a power of two. */
        volatile AtomicReferenceArray<byte[]> buckets;

        int size; // used by the writing thread only

        Segment(byte[][] buckets, int size) {
            this.buckets = new AtomicReferenceArray<>(buckets);
            this.size = size;
        }
    }

    PackedTexts(SipHash hash) {
        this.hash = hash;
        Arrays.setAll(segments, i -> new Segment(new byte[][] {EMPTY}, 0));
    }

    /** An independent copy, which shares the buckets until they change. */
    PackedTexts(PackedTexts other) {
        hash = other.hash;
        Arrays.setAll(segments, i -> {
            AtomicReferenceArray<byte[]> shared = other.segments[i].buckets;
            byte[][] buckets = new byte[shared.length()][];
            Arrays.setAll(buckets, shared::get);
            return new Segment(buckets, other.segments[i].size);
        });
    }

    boolean contains(String text) {
        long code = hash.of(text, 0, text.length());
        AtomicReferenceArray<byte[]> buckets = segment(code).buckets;
        return find(buckets.get(slot(code, buckets.length())), text.getBytes(StandardCharsets.UTF_8)) >= 0;
    }

    /** Adds or removes a text, and returns whether that changed the set. */
    boolean set(String text, boolean isPresent) {
        long code = hash.of(text, 0, text.length());
        Segment segment = segment(code);
        int slot = slot(code, segment.buckets.length());
        byte[] bucket = segment.buckets.get(slot);
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int at = find(bucket, bytes);
        if ((at >= 0) == isPresent) {
            return false;
        }
        segment.buckets.set(slot, isPresent ? with(bucket, bytes) : without(bucket, at));
        segment.size += isPresent ? 1 : -1;
        if (segment.size > TEXTS_PER_BUCKET * segment.buckets.length()) {
            grow(segment);
        }
        return true;
    }

    /** For the writing thread. */
    void forEach(Consumer<String> action) {
        for (Segment segment : segments) {
            forEach(segment, action);
        }
    }

    private static void forEach(Segment segment, Consumer<String> action) {
        AtomicReferenceArray<byte[]> buckets = segment.buckets;
        for (int slot = 0; slot < buckets.length(); slot++) {
            byte[] bucket = buckets.get(slot);
            for (int at = 0; at < bucket.length; at = end(bucket, at)) {
                int from = at + LENGTH_BYTES;
                action.accept(new String(bucket, from, end(bucket, at) - from, StandardCharsets.UTF_8));
            }
        }
    }

    /** Readers of the former buckets still find their texts. */
    private void grow(Segment segment) {
        byte[][] grown = new byte[2 * segment.buckets.length()][];
        Arrays.fill(grown, EMPTY);
        forEach(segment, text -> {
            int slot = slot(hash.of(text, 0, text.length()), grown.length);
            grown[slot] = with(grown[slot], text.getBytes(StandardCharsets.UTF_8));
        });
        segment.buckets = new AtomicReferenceArray<>(grown);
    }

    private Segment segment(long code) {
        return segments[(int) (code >>> (Long.SIZE - SEGMENT_BITS))];
    }

    private static int slot(long code, int buckets) {
        return (int) code & (buckets - 1);
    }

    /** Where the length of a text is in a bucket; negative if the text is not there. */
    private static int find(byte[] bucket, byte[] text) {
        for (int at = 0; at < bucket.length; at = end(bucket, at)) {
            if (Arrays.equals(bucket, at + LENGTH_BYTES, end(bucket, at), text, 0, text.length)) {
                return at;
            }
        }
        return -1;
    }

    private static int end(byte[] bucket, int at) {
        return at + LENGTH_BYTES + (Byte.toUnsignedInt(bucket[at]) << Byte.SIZE) + Byte.toUnsignedInt(bucket[at + 1]);
    }

    private static byte[] with(byte[] bucket, byte[] text) {
        byte[] longer = Arrays.copyOf(bucket, bucket.length + LENGTH_BYTES + text.length);
        longer[bucket.length] = (byte) (text.length >>> Byte.SIZE);
        longer[bucket.length + 1] = (byte) text.length;
        System.arraycopy(text, 0, longer, bucket.length + LENGTH_BYTES, text.length);
        return longer;
    }

    private static byte[] without(byte[] bucket, int at) {
        int end = end(bucket, at);
        byte[] shorter = Arrays.copyOf(bucket, bucket.length - (end - at));
        System.arraycopy(bucket, end, shorter, at, bucket.length - end);
        return shorter;
    }
}
