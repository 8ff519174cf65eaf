// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;

/**
 * The latest rows of {@code Table.CHANGES}, so that a node which keeps up causes no scan of the table. The thread that
 * applies entries writes; any thread reads.
 */
final class RecentChanges {

    /** A busy gateway causes a few thousand changes with one log entry. */
    private static final int MOST = 8_192;

    /** Longer keys are read from the table, which limits the memory. */
    private static final int LONGEST_KEY = 256;

    /** Nodes that keep up have polled by then. */
    private static final long QUIET_MILLIS = 1_000;

    private record Change(long revision, RouteRow row) {}

    private final AtomicReferenceArray<Change> changes;

    /** How many changes the table keeps. */
    final int kept;

    private long latest;
    private long latestAtMillis;
    private long freedTo;

    RecentChanges(int kept) {
        this.kept = kept;
        changes = new AtomicReferenceArray<>(Math.min(kept, MOST));
    }

    void add(long revision, RouteRow row) {
        if (row.key().length() <= LONGEST_KEY) {
            changes.set(indexOf(revision), new Change(revision, row));
        }
    }

    /** To be called after each entry. */
    void freeIfQuiet(long revision, long nowMillis) {
        if (revision != latest) {
            latest = revision;
            latestAtMillis = nowMillis;
        } else if (nowMillis - latestAtMillis >= QUIET_MILLIS) {
            for (long each = Math.max(freedTo, latest - changes.length()) + 1; each <= latest; each++) {
                changes.set(indexOf(each), null);
            }
            freedTo = latest;
        }
    }

    /** The changes after a revision, up to a committed one; empty if one of them is not here. */
    List<RouteRow> between(long since, long last) {
        List<RouteRow> rows = new ArrayList<>();
        for (long revision = since + 1; revision <= last; revision++) {
            Change change = changes.get(indexOf(revision));
            if (change == null || change.revision != revision) {
                return List.of();
            }
            rows.add(change.row);
        }
        return Collections.unmodifiableList(rows);
    }

    private int indexOf(long revision) {
        return (int) (revision % changes.length());
    }
}
