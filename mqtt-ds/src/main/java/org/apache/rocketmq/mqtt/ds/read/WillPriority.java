// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a {@link MissedMessageSweep} waits for the wills of a dead gateway. They go first, for a limited time:
 * they are certain to exist, and most checks find nothing. Owned by the scheduler's thread.
 */
final class WillPriority {

    /** A will that cannot be stored stays due, and must not hold back messages that were not announced. */
    static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final BooleanSupplier hasDueWills;
    private @Nullable Long untilNanos;

    WillPriority(BooleanSupplier hasDueWills) {
        this.hasDueWills = hasDueWills;
    }

    /** Further deaths do not add to the delay of checks that are waiting. */
    void onGatewayDeath(long nowNanos, boolean areChecksWaiting) {
        if (untilNanos == null || !areChecksWaiting) {
            untilNanos = nowNanos + LONGEST_NANOS;
        }
    }

    boolean mustChecksWait(long nowNanos) {
        return untilNanos != null && nowNanos - untilNanos < 0 && hasDueWills.getAsBoolean();
    }
}
