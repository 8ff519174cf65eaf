// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.meta.state.rows.RetainedRow;

/**
 * The retained messages that were replaced last. With them, the later pages of a list show each topic as it was at the first
 * page. They are only in memory, and no command depends on them. Guarded by this.
 */
final class ReplacedRetained {
    static final int MAX_BYTES = 4 << 20;

    private static final int ENTRY_BYTES = 300;

    /** By the revision of the message that has replaced each, the oldest first. */
    private final Map<Long, RetainedRow> rows = new LinkedHashMap<>();

    private long bytes;

    synchronized void add(long successor, RetainedRow row) {
        if (successor > row.revision() && weightOf(row) <= MAX_BYTES / 16 && rows.putIfAbsent(successor, row) == null) {
            bytes += weightOf(row);
            for (Iterator<RetainedRow> oldest = rows.values().iterator(); bytes > MAX_BYTES; oldest.remove()) {
                bytes -= weightOf(oldest.next());
            }
        }
    }

    /** What the topic of a row had at a revision; the row itself if that is not known. */
    synchronized RetainedRow at(long revision, RetainedRow present) {
        RetainedRow row = present;
        while (row != null && row.revision() > revision) {
            row = rows.get(row.revision());
        }
        return row == null ? present : row;
    }

    private static int weightOf(RetainedRow row) {
        return ENTRY_BYTES + row.payload().size() + row.properties().weight();
    }
}
