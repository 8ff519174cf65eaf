// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.common.message.MessageExt;

/** What the search for one page has cost brokers and gateway. Thread-safe. */
final class SearchBudget {

    /** A broker without property filters returns up to 32 entries for each. */
    private static final long MOST_PULLS = 2_000;

    /** Entries that brokers look at. Those that a filter leaves out take a few microseconds each. */
    private static final long MOST_ENTRIES = 400_000;

    private static final long MOST_BYTES = 32 << 20;

    private final AtomicLong pulls = new AtomicLong();
    private final AtomicLong entries = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    void countPull(long passedEntries) {
        pulls.incrementAndGet();
        entries.addAndGet(passedEntries);
    }

    /** Returns the size of the message. A compressed one takes more memory than it takes in the log. */
    int count(MessageExt stored) {
        int size = Math.max(stored.getStoreSize(), stored.getBody() == null ? 0 : stored.getBody().length);
        bytes.addAndGet(size);
        return size;
    }

    boolean isSpent() {
        return pulls.get() >= MOST_PULLS || entries.get() >= MOST_ENTRIES || bytes.get() >= MOST_BYTES;
    }
}
