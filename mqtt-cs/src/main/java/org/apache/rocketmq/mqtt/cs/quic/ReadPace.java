// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/**
 * Limits the receive window of one stream, and so the memory of a client that the gateway stops reading. The QUIC library
 * doubles the window, up to 16 MB, when half of it is read within two round trips, and Netty has no setting for that.
 * So reads wait, unless the listener can spare the larger window. Event loop only.
 */
final class ReadPace {

    static final int MAX_READ_BYTES = 8 << 10;

    static final int FREE_WINDOW_BYTES = 256 << 10;
    static final int MAX_WINDOW_BYTES = 8 << 20;

    private final LongSupplier nanos;
    private final LongSupplier roundTripNanos;
    private final Semaphore spareBytes;
    private int window = FREE_WINDOW_BYTES;
    private int bytes;
    private long start;

    ReadPace(LongSupplier nanos, LongSupplier roundTripNanos, Semaphore spareBytes) {
        this.spareBytes = spareBytes;
        this.nanos = nanos;
        this.roundTripNanos = roundTripNanos;
    }

    /** Counts a read, and returns the nanoseconds until the next may begin. */
    long delayAfter(int read) {
        if (bytes == 0) {
            start = nanos.getAsLong();
        }
        bytes += read;
        if (bytes < window / 4 - MAX_READ_BYTES) { // two round trips overlap two batches at most
            return 0;
        }
        long delay = Math.max(0, start + 2 * roundTripNanos.getAsLong() - nanos.getAsLong());
        if (delay > 0 && window < MAX_WINDOW_BYTES && spareBytes.tryAcquire(window)) {
            window *= 2;
            return 0;
        }
        bytes = 0;
        return delay;
    }

    /** The library never shrinks a window, so it is given back only at the end. */
    void close() {
        spareBytes.release(window - FREE_WINDOW_BYTES);
        window = FREE_WINDOW_BYTES;
    }
}
