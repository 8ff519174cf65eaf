// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Remembers for recently read offsets of a {@link QueueWithBucket} where they are in its two parts, which saves the search.
 * For other offsets, the ends of the parts show whether one was deleted since. Guarded by this.
 */
final class Splits {

    private static final int MOST_PAGES = 8;

    private final Deque<Page> recent = new ArrayDeque<>(2);

    /** Where the queue is read for all subscribers. Those that catch up do not displace it. */
    private @Nullable Page furthest;

    private Split ends = Split.START;

    /** An offset of the merged queue: so many entries of each part are before it. */
    record Split(long own, long bucket) {
        static final Split START = new Split(0, 0);

        long offset() {
            return own + bucket;
        }

        /** How many of the entries before this split are gone if the parts have these ends. */
        long lostAt(Split ends) {
            return Math.max(0, own - ends.own) + Math.max(0, bucket - ends.bucket);
        }
    }

    /** @param isOwn for each entry, whether it is from the own queue */
    private record Page(Split from, BitSet isOwn, int size) {

        long end() {
            return from.offset() + size;
        }

        @Nullable
        Split at(long offset) {
            if (offset < from.offset() || offset > end()) {
                return null;
            }
            long own = from.own + isOwn.get(0, (int) (offset - from.offset())).cardinality();
            return new Split(own, offset - own);
        }
    }

    synchronized void add(Split from, BitSet isOwn, int size) {
        Page page = new Page(from, isOwn, size);
        if (furthest == null || page.end() > furthest.end()) {
            furthest = page;
        } else if (size > 0) {
            recent.addFirst(page);
            if (recent.size() > MOST_PAGES) {
                recent.removeLast();
            }
        }
    }

    synchronized @Nullable Split find(long offset) {
        Split found = furthest == null ? null : furthest.at(offset);
        for (Iterator<Page> pages = recent.iterator(); found == null && pages.hasNext(); ) {
            found = pages.next().at(offset);
        }
        return found;
    }

    /** The parts have had at least so many entries. The two may be of different moments, so they are no offset. */
    synchronized void reached(long own, long bucket) {
        ends = new Split(Math.max(own, ends.own), Math.max(bucket, ends.bucket));
    }

    synchronized Split ends() {
        return ends;
    }

    synchronized void clear() {
        ends = Split.START;
        furthest = null;
        recent.clear();
    }
}
