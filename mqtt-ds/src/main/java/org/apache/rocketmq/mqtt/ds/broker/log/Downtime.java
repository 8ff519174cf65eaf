// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Tells for how long a broker that does not answer may only be restarting. Thread-safe. */
public final class Downtime {
    /** A restart of RocketMQ takes less, also with its pod or host. */
    static final Duration LONGEST_RESTART = Duration.ofMinutes(2);
    /** After its return, the readers need some time to ask a broker again. */
    static final Duration CATCHING_UP = Duration.ofSeconds(30);

    private final LongSupplier nanoClock;
    private volatile @Nullable Period period;

    private record Period(long untilNanos, boolean isBack) {}

    public Downtime(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** The broker answers. Returns how long its readers may still lack what it has stored before it failed. */
    public Duration whileUp() {
        return period == null ? Duration.ZERO : returned();
    }

    private synchronized Duration returned() {
        long now = nanoClock.getAsLong();
        Period last = period;
        if (last == null || last.untilNanos - now <= 0) {
            period = null;
            return Duration.ZERO;
        }
        Period back = last.isBack ? last : new Period(now + CATCHING_UP.toNanos(), true);
        period = back;
        return Duration.ofNanos(back.untilNanos - now);
    }

    /**
     * The broker does not answer. Returns how long it is expected back.
     *
     * @param knownNanos for how long it is known to be away, which counts only at the first call
     */
    public synchronized Duration whileDown(long knownNanos) {
        long now = nanoClock.getAsLong();
        Period last = period;
        Period down =
                last == null || last.isBack ? new Period(now - knownNanos + LONGEST_RESTART.toNanos(), false) : last;
        period = down;
        return Duration.ofNanos(Math.max(0, down.untilNanos - now));
    }
}
