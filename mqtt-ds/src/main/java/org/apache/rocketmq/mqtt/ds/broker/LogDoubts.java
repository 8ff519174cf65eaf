// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import org.apache.rocketmq.mqtt.common.internal.Host;

/** Why the commit log of a broker must be checked before its offsets are used. Thread-safe. */
final class LogDoubts {

    /** A replaced master learns that within seconds after it runs again. */
    private static final long RECENT_NANOS = 10_000_000_000L;

    private volatile long endedAtNanos;
    private volatile int absences;
    private volatile int checkedAbsences;
    private volatile boolean isSilent;

    private final Host host;

    LogDoubts(Host host) {
        this.host = host;
        this.endedAtNanos = host.nanos() - RECENT_NANOS;
    }

    /** The next answer may come from another process. */
    synchronized void wasAway() {
        absences++;
    }

    /** A request timed out on a connection that is still open. */
    void wasSilent() {
        isSilent = true;
    }

    int absences() {
        return absences;
    }

    /** The master has answered requests that were sent after this number of absences. */
    void checked(int absencesBefore) {
        if (isAny()) {
            endedAtNanos = host.nanos();
        }
        checkedAbsences = absencesBefore;
        isSilent = false;
    }

    boolean mayHaveOtherMaster() {
        return absences != checkedAbsences;
    }

    boolean isAny() {
        return isSilent || mayHaveOtherMaster();
    }

    boolean wasAnyRecently() {
        return isAny() || host.nanos() - endedAtNanos < RECENT_NANOS;
    }
}
