// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.time.Duration;

/** A gateway or front closes its connections in batches, so that the clients do not all reconnect at once. */
public final class DrainPace {
    /** Between two batches. */
    public static final long PAUSE_MILLIS = 100;

    /** The rest of the time-out remains for answering the requests of the last batch. */
    private static final double TIME_FOR_DRAIN = 0.75;

    private DrainPace() {}

    /** Returns how many connections to close together so that all are closed in time, but not faster than needed. */
    public static int batch(int connections, int perSecond, Duration timeout) {
        double batches = Math.max(1, timeout.toMillis() * TIME_FOR_DRAIN / PAUSE_MILLIS);
        double perBatch = perSecond * PAUSE_MILLIS / 1_000.0;
        return Math.max(1, (int) Math.ceil(Math.max(perBatch, connections / batches)));
    }
}
