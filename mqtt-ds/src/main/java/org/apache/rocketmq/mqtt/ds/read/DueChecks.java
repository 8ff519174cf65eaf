// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.concurrent.TimeUnit;

/** Whether there is a reason to look for unannounced messages in one subscribed queue. Guarded by this. */
final class DueChecks {

    /** A check at once could come before the broker has indexed the message. */
    static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private long subscribedAtNanos;
    private long dueAtNanos;
    private int due;
    private boolean hasSubscriber;

    synchronized void subscribed(long nowNanos) {
        subscribedAtNanos = nowNanos;
        dueAtNanos = due == 0 ? nowNanos : dueAtNanos;
        hasSubscriber = true;
    }

    synchronized boolean hasSubscriberSince(long nanos) {
        return subscribedAtNanos - nanos >= 0;
    }

    /** Whether none is due, and neither a check nor a subscriber has come since a time. */
    synchronized boolean areNoneSince(long nanos) {
        return hasSubscriber && due == 0 && dueAtNanos - nanos < 0 && !hasSubscriberSince(nanos);
    }

    synchronized boolean areDue() {
        return due > 0;
    }

    /** Asks for a check in each of the next sweeps. */
    synchronized void add(int sweeps, long nowNanos) {
        if (due == 0) {
            dueAtNanos = nowNanos + DELAY_NANOS;
        }
        due = Math.max(due, sweeps);
    }

    synchronized boolean take(long nowNanos) {
        boolean isDue = due > 0 && nowNanos - dueAtNanos >= 0;
        if (isDue) {
            due--;
            dueAtNanos = nowNanos;
        }
        return isDue;
    }
}
