// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.HashMap;
import java.util.Map;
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

    private final Map<Integer, Holder> holders = new HashMap<>();

    private static final class Holder {
        final String queue;
        final long sinceNanos;
        int lead;

        Holder(String queue, long sinceNanos) {
            this.queue = queue;
            this.sinceNanos = sinceNanos;
        }
    }

    /** Counts a message. Returns true if it shows that the queue is busy; the count then begins again. */
    synchronized boolean count(String queue, long nowNanos) {
        int slot = Math.floorMod(queue.hashCode(), SLOTS);
        Holder holder = holders.get(slot);
        if (holder == null || holder.lead == 0 || nowNanos - holder.sinceNanos > PERIOD_NANOS) {
            holder = new Holder(queue, nowNanos);
            holders.put(slot, holder);
        }
        holder.lead += holder.queue.equals(queue) ? 1 : -1;
        if (holder.lead < MESSAGES) {
            return false;
        }
        holders.remove(slot);
        return true;
    }
}
