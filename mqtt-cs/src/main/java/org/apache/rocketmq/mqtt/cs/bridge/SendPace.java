// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Slows a bridge down after a temporary refusal. Each publisher then has one message on its way, so that no later one is
 * accepted before a refused one. Event loop only.
 */
final class SendPace {
    private static final long SLOW_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long LONGEST_QUOTA_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final LongSupplier nanos;

    /** Null until the first refusal. */
    private @Nullable String reason;

    private long refusedAt;
    /** The first refusal since the server has accepted a message. */
    private long refusingSince;

    private boolean isRefusing;
    private int window;

    SendPace(LongSupplier nanos) {
        this.nanos = nanos;
    }

    void refused(String why) {
        reason = why;
        refusedAt = nanos.getAsLong();
        refusingSince = isRefusing ? refusingSince : refusedAt;
        isRefusing = true;
        window = 1;
    }

    void accepted() {
        isRefusing = false;
        window += isSlow() ? 1 : 0;
    }

    boolean isSlow() {
        return reason != null && (isRefusing || nanos.getAsLong() - refusedAt < SLOW_NANOS);
    }

    /** The most messages on their way while it {@link #isSlow}. */
    int window() {
        return window;
    }

    /** A quarter of the time for which the server has refused, so little of its rate stays unused. */
    long pauseNanos() {
        long pause = Math.max(SHORTEST_PAUSE_NANOS, Math.min((refusedAt - refusingSince) / 4, LONGEST_PAUSE_NANOS));
        return isRefusing ? Math.max(0, refusedAt + pause - nanos.getAsLong()) : 0;
    }

    /** Whether the server has accepted nothing for longer than a quota for each minute would cause. */
    boolean isStuck() {
        return isRefusing && refusedAt - refusingSince > LONGEST_QUOTA_NANOS;
    }

    /** Null unless the server has accepted nothing for longer than a limit of its rate would cause. */
    @Nullable
    String problem() {
        return isRefusing && refusedAt - refusingSince > LONGEST_PAUSE_NANOS ? "messages wait: " + reason : null;
    }
}
