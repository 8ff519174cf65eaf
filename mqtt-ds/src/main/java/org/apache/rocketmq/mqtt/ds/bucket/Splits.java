// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Remembers for recently read offsets of a {@link MergedQueue} where they are in its two parts, which saves the search.
 * Guarded by this.
 */
final class Splits {

    private static final int MOST_PAGES = 8;

    private final Deque<Page> recent = new ArrayDeque<>(2);

    /** Where the queue is read for all subscribers. Those that catch up do not displace it. */
    private @Nullable Page furthest;

    /** An offset of the merged queue: so many entries of each part are before it. */
    record Split(long own, long bucket) {
        long offset() {
            return own + bucket;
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

    synchronized void clear() {
        furthest = null;
        recent.clear();
    }
}
