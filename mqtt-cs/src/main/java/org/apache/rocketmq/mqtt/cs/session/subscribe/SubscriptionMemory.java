// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap that clients with very many subscriptions take together: a few of them could use all of it. Other
 * clients are not counted, so they are never refused. Safe for any thread.
 */
public final class SubscriptionMemory {
    public static final String FULL = "clients with many subscriptions use half of the heap (expected: a larger heap)";

    static final int UNCOUNTED_FILTERS = 1_000;

    /** With its route, its place in the merge, and the reader of its queue. */
    private static final int BYTES_PER_FILTER = 2_500;

    private static final int COPIES_OF_TEXT = 4;

    private final long limit;
    private final AtomicLong used = new AtomicLong();

    public SubscriptionMemory(long limit) {
        this.limit = limit;
    }

    /** What counts of the subscriptions of one client. */
    static long bytesOf(int filters, long characters) {
        return filters <= UNCOUNTED_FILTERS ? 0 : (long) filters * BYTES_PER_FILTER + characters * COPIES_OF_TEXT;
    }

    /** Whether a client may grow to so many filters, or resume a session that has them. */
    public boolean allows(int filters) {
        return filters <= UNCOUNTED_FILTERS || used.get() < limit;
    }

    void add(long bytes) {
        if (bytes != 0) {
            used.addAndGet(bytes);
        }
    }
}
