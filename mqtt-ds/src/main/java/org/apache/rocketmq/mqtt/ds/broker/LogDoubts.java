// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

/** Why the commit log of a broker must be checked before its offsets are used. Thread-safe. */
final class LogDoubts {

    /** A replaced master learns that within seconds after it runs again. */
    private static final long RECENT_NANOS = 10_000_000_000L;

    private volatile long endedAtNanos = System.nanoTime() - RECENT_NANOS;
    private volatile int absences;
    private volatile int checkedAbsences;
    private volatile boolean isSilent;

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
            endedAtNanos = System.nanoTime();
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
        return isAny() || System.nanoTime() - endedAtNanos < RECENT_NANOS;
    }
}
