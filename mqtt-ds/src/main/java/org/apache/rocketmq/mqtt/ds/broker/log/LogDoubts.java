// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.util.concurrent.atomic.AtomicInteger;

/** Why the commit log of a broker must be checked before its offsets are used. Any thread raises a doubt, and only the owner of the log checks ends one. */
public final class LogDoubts {
    private static final long CONFIRMED = -1;

    private final AtomicInteger absences = new AtomicInteger();
    private volatile long endAtReturn = CONFIRMED;
    private volatile int checkedAbsences;
    private volatile boolean isSilent;

    /** The next answer may come from another process. */
    public void wasAway() {
        absences.incrementAndGet();
    }

    /** A request timed out on a connection that is still open. */
    public void wasSilent() {
        isSilent = true;
    }

    public int absences() {
        return absences.get();
    }

    /** The master has answered requests that were sent after this number of absences, with this end of its log. */
    public void checked(int absencesBefore, long end) {
        if (isAny()) {
            endAtReturn = end;
        }
        checkedAbsences = absencesBefore;
        isSilent = false;
    }

    public boolean mayHaveOtherMaster() {
        return absences.get() != checkedAbsences;
    }

    public boolean isAny() {
        return isSilent || mayHaveOtherMaster();
    }

    /** All slaves that can be elected have the log up to here. One that was elected would copy nothing new. */
    public void replicatedTo(long offset) {
        if (offset > endAtReturn) {
            endAtReturn = CONFIRMED;
        }
    }

    /** Whether a controller may have elected another master, and this one does not know it yet. */
    public boolean mayBeReplaced() {
        return isAny() || endAtReturn != CONFIRMED;
    }
}
