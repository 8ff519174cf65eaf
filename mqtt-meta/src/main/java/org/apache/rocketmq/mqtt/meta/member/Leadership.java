// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this member leads and whether there is any leader, and provides the clock for log entries. Updated by
 * the threads of the Raft library; safe for any thread.
 *
 * <p>The clock continues from the time of the state, at the speed of {@link Host#nanos}, and only while there is a
 * leader. So a wrong or changed system clock cannot expire leases or sessions.
 */
final class Leadership {

    private final Host host;
    private final CompletableFuture<Void> known = new CompletableFuture<>();

    /** The {@link Host#nanos} at which this member became the leader; null while it does not lead. */
    private volatile @Nullable Long leadsSince;

    // guarded by this
    private long clockAt;
    private long clockMillis = -1;

    Leadership(Host host) {
        this.host = host;
    }

    /** The leader has changed. It may be this member itself. */
    void changed(boolean isSelf) {
        leadsSince = null;
        synchronized (this) {
            clockMillis = -1; // the clock of another leader may differ
        }
        if (!isSelf) {
            known.complete(null);
        }
    }

    /** This member leads and has applied all committed entries. */
    void ready() {
        leadsSince = host.nanos();
        known.complete(null);
    }

    /** Completes when there is a leader for the first time; if this member leads, when it is ready. */
    CompletableFuture<Void> known() {
        return known;
    }

    /** The time for a new entry and for the age of leases. Never earlier than that of the last applied entry. */
    synchronized long clockMillis(long stateMillis) {
        long now = host.nanos();
        long own = clockMillis < 0 ? startMillis(stateMillis) : clockMillis + (now - clockAt) / 1_000_000;
        if (own < stateMillis || clockMillis < 0) {
            clockMillis = Math.max(own, stateMillis);
            clockAt = now;
            return clockMillis;
        }
        return own;
    }

    /** The start of the clock for an empty state. Any time would do; the system time is easy to read. */
    private long startMillis(long stateMillis) {
        return stateMillis == 0 ? host.millis() : stateMillis;
    }

    /** How long this member has been the leader; negative if it does not lead. */
    long leadsForMillis() {
        Long since = leadsSince;
        return since == null ? -1 : (host.nanos() - since) / 1_000_000;
    }
}
