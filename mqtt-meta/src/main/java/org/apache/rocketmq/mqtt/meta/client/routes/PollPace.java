// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import java.util.concurrent.TimeUnit;

/**
 * Limits the polls for changes that no caller on this node waits for. Each change of the routes ends the poll of each
 * gateway, so without a limit, the work of the leader for one reconnect would grow with their number. The first few polls
 * after a quiet time need no pause, so a single SUBSCRIBE is not delayed. Not thread-safe.
 */
final class PollPace {

    static final long PAUSE_MILLIS = 20;
    static final int WITHOUT_PAUSE = 8;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);

    /** When the last poll would have begun if each had had its pause. */
    private long plannedNanos;

    PollPace(long nowNanos) {
        plannedNanos = nowNanos - WITHOUT_PAUSE * PAUSE_NANOS;
    }

    /** Counts a poll, and returns how long it has to wait. A pause that was ended early is not made up for. */
    long pauseMillis(long nowNanos) {
        long nanos = Math.max(plannedNanos - nowNanos, -WITHOUT_PAUSE * PAUSE_NANOS) + PAUSE_NANOS;
        nanos = Math.min(nanos, PAUSE_NANOS);
        plannedNanos = nowNanos + nanos;
        return nanos <= 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos - 1) + 1;
    }
}
