// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.health;

import org.jspecify.annotations.Nullable;

/** Bad results without a good one in between. Any thread; a result that is lost in a race changes little. */
public final class Streak {

    /** Shorter streaks are usual, for example during a garbage collection of the broker. */
    private static final long LONG_NANOS = 3_000_000_000L;

    /** Without a result for this time, nothing is known any more. */
    private static final long FORGOTTEN_NANOS = 60_000_000_000L;

    private record Span(long firstNanos, long lastNanos) {}

    private volatile @Nullable Span span;

    public void add(long nanos) {
        Span before = recent(nanos);
        span = new Span(before == null ? nanos : before.firstNanos(), nanos);
    }

    public void addOrEnd(boolean isBad, long nanos) {
        if (isBad) {
            add(nanos);
        } else {
            end();
        }
    }

    public void end() {
        if (span != null) { // runs for each stored message, and a read costs less than a write
            span = null;
        }
    }

    public boolean isLong(long nanos) {
        Span now = recent(nanos);
        return now != null && now.lastNanos() - now.firstNanos() >= LONG_NANOS;
    }

    private @Nullable Span recent(long nanos) {
        Span now = span;
        return now == null || nanos - now.lastNanos() > FORGOTTEN_NANOS ? null : now;
    }
}
