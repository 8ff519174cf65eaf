// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.concurrent.TimeUnit;

/**
 * Finds the light queues with many messages among millions, in fixed memory. The queues of a slot compete for it: a message
 * for its holder adds one, a message for another takes one away. So a quiet queue is never taken for a busy one.
 * Guarded by this.
 */
final class BusyQueues {

    /** Messages within a minute that make a queue busy. */
    static final int MESSAGES = 30;

    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int SLOTS = 16_384;

    /** Fingerprints of the names. */
    private final long[] holders = new long[SLOTS];

    private final long[] sinceNanos = new long[SLOTS];
    private final int[] leads = new int[SLOTS];

    /** Counts a message. Returns true if it shows that the queue is busy; the count then begins again. */
    synchronized boolean count(String queue, long nowNanos) {
        int slot = Math.floorMod(queue.hashCode(), SLOTS);
        long fingerprint = fingerprintOf(queue);
        if (leads[slot] == 0 || nowNanos - sinceNanos[slot] > PERIOD_NANOS) {
            holders[slot] = fingerprint;
            sinceNanos[slot] = nowNanos;
            leads[slot] = 0;
        }
        leads[slot] += holders[slot] == fingerprint ? 1 : -1;
        if (leads[slot] < MESSAGES) {
            return false;
        }
        leads[slot] = 0;
        return true;
    }

    private static long fingerprintOf(String queue) {
        long hash = 0xCBF29CE484222325L; // FNV-1a, which needs no copy of the name
        for (int i = 0; i < queue.length(); i++) {
            hash = (hash ^ queue.charAt(i)) * 0x100000001B3L;
        }
        return hash;
    }
}
