// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.util.concurrent.TimeUnit;

/**
 * The arithmetic of a token bucket that refills at a constant rate and holds one second's worth. A caller may take more
 * than the bucket holds and then waits longer. The caller keeps the state of its bucket: the time at which it will be
 * full, in nanoseconds as from {@link System#nanoTime}. Immutable.
 */
public final class TokenBucket {

    /** State of an unused bucket. */
    public static final long FULL = Long.MIN_VALUE;

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** A debt ends after this time, so that sums do not overflow. */
    private static final long LONGEST = Long.MAX_VALUE / 4;

    private final double perSecond;
    /** Nanoseconds per token; 0 if a nanosecond brings more than one. */
    private final long interval;

    /** @param perSecond more than 0 */
    public TokenBucket(double perSecond) {
        this.perSecond = perSecond;
        this.interval = (long) Math.min((double) SECOND, SECOND / perSecond);
    }

    /** Takes tokens and returns the new state of the bucket. */
    public long after(long fullAt, long now, double amount) {
        return now
                + Math.min(
                        LONGEST,
                        from(fullAt, now) - now + (long) Math.min((double) LONGEST, amount * SECOND / perSecond));
    }

    /** What the bucket holds; negative after a caller has taken more. */
    public double tokens(long fullAt, long now) {
        return perSecond * (SECOND - (from(fullAt, now) - now)) / SECOND;
    }

    /** Returns the time until the bucket holds a token; 0 if it holds one now. */
    public long nanosUntilOne(long fullAt, long now) {
        return Math.max(0, from(fullAt, now) - now - (SECOND - interval));
    }

    private static long from(long fullAt, long now) {
        return fullAt == FULL || fullAt - now < 0 ? now : fullAt;
    }
}
