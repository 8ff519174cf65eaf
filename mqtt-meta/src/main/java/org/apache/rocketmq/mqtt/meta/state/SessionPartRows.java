// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;

/**
 * Changes the {@link SessionParts} of large sessions in a transaction. Their keys have a number in place of the client
 * id, so that the client can begin a new session while later entries delete the parts of its old one.
 */
record SessionPartRows(StateTransaction transaction, RouteRows routes) {
    /** Then the number and the name of the part. No client id begins with a zero byte. */
    private static final byte[] PART = {0, 1};

    /** Then the number of a deleted session. The row has the key from which parts are left. */
    private static final byte[] DISCARDED = {0, 2};

    private static final int PAGE_BYTES = 512 << 10;

    private static byte[] key(long parts, String name) {
        return Keys.join(PART, Keys.of(parts), Keys.of(name));
    }

    SessionState get(long parts, String name) {
        byte[] row = transaction.get(Table.SESSIONS, key(parts, name));
        return row == null ? SessionState.EMPTY : MetaCodec.STATE.decode(row);
    }

    void put(long parts, String name, SessionState part) {
        transaction.set(
                Table.SESSIONS,
                key(parts, name),
                part.equals(SessionState.EMPTY) ? null : MetaCodec.STATE.encode(part));
    }

    /** Leaves the parts and their routes to {@link #deleteSome}. */
    void discard(long parts) {
        transaction.put(Table.SESSIONS, Keys.join(DISCARDED, Keys.of(parts)), key(parts, ""));
    }

    /** @return whether discarded parts may be left */
    boolean deleteSome() {
        SortedMap<byte[], byte[]> discarded = transaction.rows(Table.SESSIONS, DISCARDED, 1);
        discarded.forEach((session, from) -> {
            SortedMap<byte[], byte[]> rows = transaction.rows(
                    Table.SESSIONS, from, key(Keys.number(session, DISCARDED.length), ""), NodeRemains.ROWS_PER_ENTRY);
            rows.forEach((key, row) -> {
                MetaCodec.STATE.decode(row).subscriptions().keySet().forEach(routes::removeStored);
                transaction.delete(Table.SESSIONS, key);
            });
            transaction.set(
                    Table.SESSIONS,
                    session,
                    rows.size() < NodeRemains.ROWS_PER_ENTRY ? null : Keys.after(rows.lastKey()));
        });
        return !discarded.isEmpty();
    }

    /** Safe for any thread. */
    static boolean hasDiscarded(TableStore store) {
        return !store.rows(Table.SESSIONS, DISCARDED, DISCARDED, 1).isEmpty();
    }

    /** Reads the committed rows. Safe for any thread. */
    static Answer.PartPage page(TableStore store, Query.ReadParts query) {
        byte[] prefix = key(query.parts(), "");
        List<Payload> found = new ArrayList<>();
        int bytes = 0;
        try (RangeScan rows = store.scan(Table.SESSIONS, Keys.end(prefix))) {
            for (rows.seek(key(query.parts(), query.from())); rows.isValid(); rows.next()) {
                if (bytes >= PAGE_BYTES) {
                    byte[] next = rows.key();
                    return new Answer.PartPage(found, Keys.text(Arrays.copyOfRange(next, prefix.length, next.length)));
                }
                byte[] row = rows.value();
                found.add(Payload.of(row));
                bytes += row.length;
            }
        }
        return new Answer.PartPage(found, null);
    }
}
