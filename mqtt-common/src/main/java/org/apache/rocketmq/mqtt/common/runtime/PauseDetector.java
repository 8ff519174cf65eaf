// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.runtime;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects pauses of the whole process, for example by suspension, garbage collection or lack of CPU time. After a
 * pause, other gateways may have acted while this one heard nothing.
 *
 * <p>One thread calls {@link #tick} every {@value #TICK_MILLIS} ms; a late tick reveals a pause. The other methods are
 * safe for any thread. There is one detector for each process.
 */
public final class PauseDetector {

    public static final long TICK_MILLIS = 100;

    /** Shorter delays are normal scheduling and do not count. */
    private static final long MIN_PAUSE_NANOS = 500_000_000L;

    /** A saturated host has shorter pauses all the time. */
    private static final long MIN_SUSPENSION_NANOS = 2_000_000_000L;

    private final LongSupplier clock;
    // tick() writes these in this order, and pausedSince() reads them in reverse order
    private volatile long pauseEnded;
    private volatile boolean hasPaused;
    private volatile @Nullable Long suspensionEnded;
    private volatile long lastTick;
    private volatile boolean ticking;

    public PauseDetector() {
        this(System::nanoTime);
    }

    /** @param clock nanoseconds from any origin */
    public PauseDetector(LongSupplier clock) {
        this.clock = clock;
    }

    /** The current time, as an argument for {@link #pausedSince}. */
    public long now() {
        return clock.getAsLong();
    }

    public void tick() {
        long now = now();
        if (ticking && isPause(lastTick, now)) {
            pauseEnded = now;
            hasPaused = true;
            if (now - lastTick >= MIN_SUSPENSION_NANOS) {
                suspensionEnded = now;
            }
        }
        lastTick = now;
        ticking = true;
    }

    /** Whether the process paused after the given time, even if it has just continued. False before the first tick. */
    public boolean pausedSince(long time) {
        if (!ticking) {
            return false;
        }
        long tick = lastTick;
        return isPause(tick, now()) || (hasPaused && pauseEnded - time > 0);
    }

    /** Like {@link #pausedSince}, for pauses of two seconds or more. */
    public boolean suspendedSince(long time) {
        if (!ticking) {
            return false;
        }
        long tick = lastTick;
        Long ended = suspensionEnded;
        return now() - tick >= MIN_SUSPENSION_NANOS || (ended != null && ended - time > 0);
    }

    private static boolean isPause(long from, long to) {
        return to - from > MIN_PAUSE_NANOS;
    }
}
