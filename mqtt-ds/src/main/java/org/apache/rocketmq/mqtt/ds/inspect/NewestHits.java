// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Keeps the hits that fit on a page. A page has all hits of a millisecond or none, since the next begins at a time. Thread-safe. */
final class NewestHits {

    private static final long MOST_BYTES = 8 << 20;

    private static final Comparator<Hit> NEWEST_FIRST = Comparator.comparingLong(Hit::storedAtMillis)
            .thenComparingLong(Hit::position)
            .reversed();

    private final int most;
    private final List<Hit> hits = new ArrayList<>();
    private long fullFromMillis;
    private boolean hasDropped;

    NewestHits(int most) {
        this.most = most;
    }

    /** @param more the newest first, because the messages of a batch have the same position */
    synchronized void add(List<Hit> more) {
        hits.addAll(more);
        hits.sort(NEWEST_FIRST);
        long messages = 0;
        long bytes = 0;
        for (Hit each : hits) {
            messages += each.messages();
            bytes += each.bytes();
            if (messages >= most || bytes >= MOST_BYTES) {
                fullFromMillis = each.storedAtMillis();
                break;
            }
        }
        hasDropped |= hits.removeIf(each -> each.storedAtMillis() < fullFromMillis);
    }

    /** The page has no room for messages before this time; 0 while it is not full. */
    synchronized long fullFromMillis() {
        return fullFromMillis;
    }

    /** The start of the page if all queues were read back to a time. */
    synchronized long startOfPage(long readFromMillis) {
        return readFromMillis == 0 && !hasDropped ? 0 : Math.max(readFromMillis, fullFromMillis);
    }

    /** The newest first. */
    synchronized List<Hit> since(long millis) {
        return hits.stream().filter(each -> each.storedAtMillis() >= millis).toList();
    }
}
