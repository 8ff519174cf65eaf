// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/**
 * Decides when a leader gives way to a member that would lead better. It does so rarely, because each new leader
 * restarts all leases, and each attempt stops the writes for a moment. One thread calls {@link #check}; any thread reads.
 */
final class Resignation {

    /** A new leader waits for as long, so that reports from before its election have ended. */
    static final Duration FIRST_PAUSE = Duration.ofSeconds(2);

    /** For so long, no leader chooses a member that has given way. So faults that come and go cannot make the leadership circle. */
    static final Duration REST = Duration.ofMinutes(1);

    private final Host host;

    private long term = -1;
    private long notBefore;
    private long pauseNanos;
    private int attempts;

    private volatile long restsUntil;

    Resignation(Host host) {
        this.host = host;
        this.restsUntil = host.nanos();
    }

    boolean isResting() {
        return host.nanos() - restsUntil < 0;
    }

    /**
     * @param leadingTerm negative if this member does not lead
     * @return the member to which this one must now transfer its leadership
     */
    Optional<String> check(long leadingTerm, PartitionView view) {
        long now = host.nanos();
        if (leadingTerm != term) {
            term = leadingTerm;
            attempts = 0;
            pauseNanos = FIRST_PAUSE.toNanos();
            notBefore = now + pauseNanos;
        }
        List<String> better = term < 0 || now - notBefore < 0 ? List.of() : view.betterLeaders();
        if (better.isEmpty()) {
            return Optional.empty();
        }
        String next = better.get(attempts++ % better.size()); // a member may be too far behind to take over in time
        notBefore = now + pauseNanos;
        pauseNanos = Math.min(2 * pauseNanos, REST.toNanos());
        restsUntil = now + REST.toNanos();
        return Optional.of(next);
    }
}
