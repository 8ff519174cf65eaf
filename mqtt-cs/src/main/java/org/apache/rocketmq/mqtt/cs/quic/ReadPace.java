// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import java.util.function.LongSupplier;

/**
 * Limits the receive window of one stream, and so the memory of a client that the gateway stops reading. The QUIC library
 * doubles the window, up to 16 MB, when half of it is read within two round trips, and Netty has no setting for that.
 * With less than 128 KB in that time, it stays at 256 KB. Event loop only.
 */
final class ReadPace {

    static final int MAX_READ_BYTES = 8 << 10;

    /** With its last read a batch stays below 64 KB, and two round trips overlap two batches at most. */
    private static final int BATCH_BYTES = 56 << 10;

    private final LongSupplier nanos;
    private final LongSupplier roundTripNanos;
    private int bytes;
    private long start;

    ReadPace(LongSupplier nanos, LongSupplier roundTripNanos) {
        this.nanos = nanos;
        this.roundTripNanos = roundTripNanos;
    }

    /** Counts a read, and returns the nanoseconds until the next may begin. */
    long delayAfter(int read) {
        if (bytes == 0) {
            start = nanos.getAsLong();
        }
        bytes += read;
        if (bytes < BATCH_BYTES) {
            return 0;
        }
        bytes = 0;
        return Math.max(0, start + 2 * roundTripNanos.getAsLong() - nanos.getAsLong());
    }
}
