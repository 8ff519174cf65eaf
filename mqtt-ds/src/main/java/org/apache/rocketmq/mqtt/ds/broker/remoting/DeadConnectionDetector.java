// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;

/**
 * Detects connections that are cut without being closed. They are dead when
 * {@value #MAX_UNANSWERED} requests in a row time out, each sent after the one before had timed out, and nothing
 * arrives meanwhile. A new connection does not help if the server hangs, so the pause between them grows. Thread-safe.
 */
final class DeadConnectionDetector {

    private static final int MAX_UNANSWERED = 2;
    private static final Backoff RECONNECTS = new Backoff(10_000, 40_000);

    private final Map<String, Timeouts> timeouts = new ConcurrentHashMap<>();

    /**
     * @param requests since the last reconnect
     * @param lastNanos when the last of the requests timed out
     * @param earliestNanos of the next reconnect
     */
    private record Timeouts(int requests, long lastNanos, int reconnects, long earliestNanos) {}

    /** Whether {@link #answered} may have an effect. Cheap. */
    boolean hasDoubts() {
        return !timeouts.isEmpty();
    }

    void answered(String address) {
        timeouts.remove(address);
    }

    /** A request timed out. Returns whether the connection is dead. Both times are of the same clock. */
    boolean timedOut(String address, long sentNanos, long nowNanos) {
        Timeouts now = timeouts.compute(address, (key, before) -> {
            if (before == null) {
                return new Timeouts(1, nowNanos, 0, nowNanos);
            }
            return sentNanos - before.lastNanos() < 0
                    ? before
                    : new Timeouts(before.requests() + 1, nowNanos, before.reconnects(), before.earliestNanos());
        });
        if (now.requests() < MAX_UNANSWERED || nowNanos - now.earliestNanos() < 0) {
            return false;
        }
        long pauseNanos = TimeUnit.MILLISECONDS.toNanos(RECONNECTS.pauseMillis(now.reconnects()));
        return timeouts.replace(address, now, new Timeouts(0, nowNanos, now.reconnects() + 1, nowNanos + pauseNanos));
    }
}
