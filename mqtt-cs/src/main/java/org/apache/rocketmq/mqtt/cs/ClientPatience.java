// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Learns after how many seconds the waiting clients give up. That depends on their firmware, and a fleet can have several
 * kinds. Owns one time for each such second. Event loop only.
 */
final class ClientPatience {
    /** A client that leaves earlier has another reason. */
    private static final long SHORTEST_SECONDS = 2;

    /** About what a busy cluster needs for a connection that is admitted. */
    private static final long WORK_SECONDS = 3;

    /** Clients of one kind do not all leave in the same second. */
    private static final long SPREAD_SECONDS = 2;

    private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** When a client last gave up, by the seconds that it had waited. */
    private final NavigableMap<Long, Long> gaveUpAt = new TreeMap<>();

    void gaveUp(long waitedNanos, long nowNanos) {
        gaveUpAt.values().removeIf(at -> nowNanos - at >= MEMORY_NANOS);
        long seconds = TimeUnit.NANOSECONDS.toSeconds(waitedNanos);
        if (seconds >= SHORTEST_SECONDS) {
            gaveUpAt.put(seconds, nowNanos);
        }
    }

    /** Whether a client that has waited so long would probably leave before its CONNACK. */
    boolean endsSoon(long waitedNanos, long nowNanos) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(waitedNanos);
        for (long at : gaveUpAt.subMap(seconds - SPREAD_SECONDS, true, seconds + WORK_SECONDS, true)
                .values()) {
            if (nowNanos - at < MEMORY_NANOS) {
                return true;
            }
        }
        return false;
    }
}
