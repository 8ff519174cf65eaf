// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.ds.broker.RequestQueue;

/**
 * Limits what all counts of a gateway ask of one broker, which may serve other applications too. The unit is a pull of up
 * to 64 KB. Only the thread of the {@link QueueScanner} uses it.
 */
final class CountAllowance {

    static final int PER_SECOND = 500;
    static final int MOST_SAVED = 4_096;
    private static final int MOST_REQUESTS = 8;
    private static final int BYTES_PER_PULL = 64 << 10;

    final RequestQueue requests = new RequestQueue(MOST_REQUESTS);

    private final LongSupplier nanos;
    private double left = MOST_SAVED;
    private long updatedAtNanos;

    CountAllowance(LongSupplier nanos) {
        this.nanos = nanos;
        updatedAtNanos = nanos.getAsLong();
    }

    static long costOf(long bytes) {
        return 1 + bytes / BYTES_PER_PULL;
    }

    /** Counts in the background leave a half to those of operators. */
    boolean permits(BacklogCounter.Effort effort) {
        refill();
        return left > (effort == BacklogCounter.Effort.BACKGROUND ? MOST_SAVED / 2 : 0);
    }

    void spend(long pulls) {
        refill();
        left = Math.max(-PER_SECOND, left - pulls);
    }

    private void refill() {
        long now = nanos.getAsLong();
        left = Math.min(MOST_SAVED, left + (now - updatedAtNanos) / 1e9 * PER_SECOND);
        updatedAtNanos = now;
    }
}
