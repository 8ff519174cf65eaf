// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import java.util.concurrent.ConcurrentHashMap;

/** Counts connections by address, up to a limit for each. Addresses without connections are removed. Thread-safe. */
final class AddressCounts {

    private final int max;
    private final ConcurrentHashMap<Long, Integer> counts = new ConcurrentHashMap<>();

    /** @param max for each address; 0: unlimited, and nothing is counted */
    AddressCounts(int max) {
        this.max = max;
    }

    /** @return false if the address has reached its limit; then it is not counted */
    boolean tryAdd(long address) {
        if (max == 0) {
            return true;
        }
        // Above the limit, the count is too high by one for a moment. Other connections of this address are refused
        // then, which is right: it has reached its limit.
        if (counts.merge(address, 1, Integer::sum) <= max) {
            return true;
        }
        remove(address);
        return false;
    }

    /** Counts a connection even above the limit. */
    void add(long address) {
        if (max != 0) {
            counts.merge(address, 1, Integer::sum);
        }
    }

    /** Undoes one {@link #add} or successful {@link #tryAdd}. */
    void remove(long address) {
        if (max != 0) {
            counts.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Number of addresses with connections. */
    int size() {
        return counts.size();
    }
}
