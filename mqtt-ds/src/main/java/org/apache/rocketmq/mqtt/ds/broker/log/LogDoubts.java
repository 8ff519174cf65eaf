// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Why the commit log of a broker must be checked before its offsets are used. Any thread raises a doubt, and only the owner of the log checks ends one. */
public final class LogDoubts {
    private static final long CONFIRMED = -1;
    private static final int MAX_UNSTORED_MASTERS = 8;

    private final AtomicInteger absences = new AtomicInteger();
    private volatile long endAtReturn = CONFIRMED;
    private volatile int checkedAbsences;
    private volatile boolean isSilent;
    private volatile Successors unstored = Successors.NONE;

    private record Successors(MasterTerm known, List<Author.Seen> masters) {
        static final Successors NONE = new Successors(MasterTerm.UNKNOWN, List.of());
    }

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
        unstored = Successors.NONE;
    }

    /** A master has followed the known one. It may fail before the metadata has it. */
    public void sawMaster(MasterTerm known, Author.Seen next) {
        List<Author.Seen> seen = mastersSince(known);
        if (seen.size() < MAX_UNSTORED_MASTERS
                && seen.stream().noneMatch(each -> each.sinceMillis() == next.sinceMillis())) {
            unstored = new Successors(
                    known, Stream.concat(seen.stream(), Stream.of(next)).toList());
        }
    }

    public List<Author.Seen> mastersSince(MasterTerm known) {
        Successors seen = unstored;
        return seen.known().equals(known) ? seen.masters() : List.of();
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
