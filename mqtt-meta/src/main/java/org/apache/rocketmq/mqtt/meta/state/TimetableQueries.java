// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Entry;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Page;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Selection;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.TimetableKeys;
import org.apache.rocketmq.mqtt.meta.state.rows.TimetableKeys.Row;
import org.apache.rocketmq.mqtt.meta.state.rows.TimetableKeys.Totals;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/** Reads a timetable from the committed tables. Safe for any thread. */
record TimetableQueries(TableStore store, TimetableKeys keys) {
    /** In {@linkplain Entry#units units}: what a page contains, and what a search looks at for it. */
    private static final int MOST_IN_PAGE = 1_000;

    private static final int MOST_EXAMINED = 10_000;

    Answer find(String id) {
        Row row = row(id);
        return new Answer.TimedPage(new Page(row == null ? List.of() : List.of(row.entry()), null, totals().entries()));
    }

    Answer list(Query.ListTimed query) {
        Selection selection = query.selection();
        Totals totals = totals();
        byte[] prefix = keys.order(selection.isBegun());
        byte[] from = query.after() == null
                ? Keys.join(prefix, Keys.of(selection.isBegun() ? 0 : totals.floorMillis()))
                : Keys.after(Keys.join(prefix, HexFormat.of().parseHex(query.after())));
        byte[] end = Keys.join(prefix, Keys.of(Math.min(selection.untilMillis(), Long.MAX_VALUE - 1) + 1));
        if (totals.entries() == 0 || Arrays.compareUnsigned(from, end) >= 0) {
            return new Answer.TimedPage(new Page(List.of(), null, totals.entries()));
        }
        List<Entry> found = new ArrayList<>();
        long inPage = 0;
        long examined = 0;
        String next = null;
        try (RangeScan rows = store.scan(Table.MIXED, end)) {
            for (rows.seek(from); next == null && rows.isValid(); rows.next()) {
                Row row = row(Keys.text(rows.value())); // null if it was removed after the scan began
                examined += row == null ? 1 : row.entry().units();
                if (row != null && includes(selection, row)) {
                    found.add(row.entry());
                    inPage += row.entry().units();
                }
                if (found.size() >= query.most() || inPage >= MOST_IN_PAGE || examined >= MOST_EXAMINED) {
                    next = HexFormat.of().formatHex(rows.key(), prefix.length, end.length + Long.BYTES);
                }
            }
            return new Answer.TimedPage(new Page(found, rows.isValid() ? next : null, totals.entries()));
        }
    }

    private static boolean includes(Selection selection, Row row) {
        return row.isBegun() == selection.isBegun()
                && (selection.owner() == null
                        || selection.owner().equals(row.entry().owner()))
                && selection.hasTopic(row.entry().message().topic().value());
    }

    private @Nullable Row row(String id) {
        byte[] row = store.get(Table.MIXED, keys.entry(id));
        return row == null ? null : Row.FORMAT.decode(row);
    }

    private Totals totals() {
        return Totals.of(store.get(Table.MIXED, keys.totals()));
    }
}
