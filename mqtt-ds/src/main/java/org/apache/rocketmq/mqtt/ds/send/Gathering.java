// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether the messages of an event loop wait for others, to share a burst. They do from the rate on at which
 * enough of them come within the longest wait. Its loop owns it.
 */
final class Gathering {

    /** Long enough that the messages behind a pause of the process do not look like a high rate. */
    private static final long INTERVAL_MILLIS = 200;

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS);

    /** After a wait in vain, as for a few fast publishers, or for those of QoS 2 or of many parent topics. */
    private static final int INTERVALS_WITHOUT_WAIT = 10;

    final long longestWaitMillis;
    private long intervalBegan;
    private int starts;
    private boolean isBusy;
    private int restingIntervals;

    Gathering(long longestWaitMillis, long nowNanos) {
        this.longestWaitMillis = longestWaitMillis;
        this.intervalBegan = nowNanos;
    }

    /** A publisher has a message to store. */
    void count(long nowNanos) {
        long intervals = (nowNanos - intervalBegan) / INTERVAL_NANOS;
        if (intervals > 0) {
            isBusy = starts / intervals >= SharedBursts.FEWEST_MESSAGES * INTERVAL_MILLIS / longestWaitMillis;
            restingIntervals = (int) Math.max(0, restingIntervals - intervals);
            intervalBegan = nowNanos;
            starts = 0;
        }
        starts++;
    }

    boolean isWorthAWait() {
        return isBusy && restingIntervals == 0;
    }

    /** Messages have waited, and share no burst. */
    void waitedInVain() {
        restingIntervals = INTERVALS_WITHOUT_WAIT;
    }
}
