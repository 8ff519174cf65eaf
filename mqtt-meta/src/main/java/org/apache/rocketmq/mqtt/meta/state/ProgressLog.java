// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.SessionRow;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;

/**
 * The changes of sessions that their own rows lack. The progress of all sessions of a log entry is one row of {@link
 * Table#SESSIONS}, a page. A session is its row and then its changes in the pages. When its row is written or deleted, the
 * page of that entry notes that the earlier changes no longer count.
 *
 * <p>Memory has the same changes by client, and is read from the pages at the start. It is ahead of the tables during a
 * transaction, so the thread that applies entries and those of queries hold the monitor of this object.
 */
final class ProgressLog {

    // Both must be the same on all members.
    static final int MAX_BYTES = 4 << 20;
    static final int MAX_WRITES_OF_SESSION = 64;

    /** Counts for each page beside its content, which limits their number. */
    private static final int PAGE_BYTES = 128;

    /** Then the index of the log entry. See {@link SessionPartRows} for the other keys with a zero byte. */
    private static final byte[] PAGE = {0, 3};

    private static final Codec<List<Write>> WRITES = Codec.versions(
            "progress page",
            List.of(Codec.record(Write.class, MetaCodec.CLIENT, Codec.BLOCK).list()));

    private final Map<ClientId, Unfolded> byClient = new HashMap<>();

    /** The indexes of the pages, ascending. */
    private final ArrayDeque<Long> pages = new ArrayDeque<>();

    /** Of the entry that is being applied. */
    private final List<Write> nextPage = new ArrayList<>();

    private long bytes;

    /** @param changes encoded; empty if the earlier changes of the client no longer count */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Write(ClientId client, byte[] changes) {}

    private record Unfolded(long firstPage, List<byte[]> writes) {}

    ProgressLog(TableStore store) {
        try (RangeScan rows = store.scan(Table.SESSIONS, Keys.end(PAGE))) {
            for (rows.seek(PAGE); rows.isValid(); rows.next()) {
                long index = Keys.number(rows.key(), PAGE.length);
                byte[] page = rows.value();
                WRITES.decode(page).forEach(write -> remember(index, write));
                added(index, page);
            }
        }
    }

    private void remember(long index, Write write) {
        if (write.changes.length == 0) {
            byClient.remove(write.client);
        } else {
            byClient.computeIfAbsent(write.client, client -> new Unfolded(index, new ArrayList<>(1)))
                    .writes
                    .add(write.changes);
        }
    }

    private void added(long index, byte[] page) {
        pages.add(index);
        bytes += PAGE_BYTES + page.length;
    }

    /** How many writes the row of a session lacks. */
    int writesOf(ClientId client) {
        Unfolded unfolded = byClient.get(client);
        return unfolded == null ? 0 : unfolded.writes.size();
    }

    /** The present session. */
    SessionRow complete(ClientId client, SessionRow stored) {
        Unfolded unfolded = byClient.get(client);
        if (unfolded == null) {
            return stored;
        }
        List<SessionChange> changes = new ArrayList<>();
        unfolded.writes.forEach(write -> changes.addAll(MetaCodec.PROGRESS.decode(write)));
        return new SessionRow(stored.state().after(changes), stored.parts());
    }

    void add(StateTransaction transaction, ClientId client, List<SessionChange> changes) {
        add(transaction, new Write(client, MetaCodec.PROGRESS.encode(changes)));
    }

    /** The row of the session is complete now, or deleted. */
    void forget(StateTransaction transaction, ClientId client) {
        if (byClient.containsKey(client)) {
            add(transaction, new Write(client, Table.NONE));
        }
    }

    private void add(StateTransaction transaction, Write write) {
        nextPage.add(write);
        remember(transaction.head.index, write);
    }

    /**
     * Ends an entry: deletes the oldest pages beyond the limit, and writes the page of this one.
     *
     * @param fold writes the complete row of a session
     */
    void finish(StateTransaction transaction, Consumer<ClientId> fold) {
        if (nextPage.isEmpty()) {
            return;
        }
        while (bytes > MAX_BYTES) {
            long oldest = pages.remove();
            byte[] page = transaction.get(Table.SESSIONS, key(oldest));
            if (page == null) {
                throw new IllegalStateException("progress of entry " + oldest + " is not there");
            }
            for (Write write : WRITES.decode(page)) {
                Unfolded unfolded = byClient.get(write.client);
                if (unfolded != null && unfolded.firstPage == oldest) {
                    fold.accept(write.client);
                }
            }
            transaction.delete(Table.SESSIONS, key(oldest));
            bytes -= PAGE_BYTES + page.length;
        }
        byte[] page = WRITES.encode(nextPage);
        nextPage.clear();
        transaction.put(Table.SESSIONS, key(transaction.head.index), page);
        added(transaction.head.index, page);
    }

    private static byte[] key(long index) {
        return Keys.join(PAGE, Keys.of(index));
    }
}
