// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rows that one batch has read or changed. The commands of a log entry use the same nodes and counters again and
 * again, and each call of RocksDB costs microseconds. For one thread.
 */
final class BatchCache {

    private static final int MAX_BYTES = 4 << 20;

    /** The heap of a row beside its key and content. */
    private static final int ROW_BYTES = 128;

    private final Map<Row, Row> rows = new HashMap<>();
    private final List<Row> changed = new ArrayList<>();
    private long bytes;

    /** Equal to another row with the same table and key. */
    static final class Row implements Comparable<Row> {
        final String table;
        final byte[] key;

        /** Null if the row does not exist. */
        byte @Nullable [] content;

        private boolean isChanged;

        Row(String table, byte[] key) {
            this.table = table;
            this.key = key;
        }

        @Override
        public int compareTo(Row other) {
            return table.equals(other.table) ? Arrays.compareUnsigned(key, other.key) : table.compareTo(other.table);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Row that && compareTo(that) == 0;
        }

        @Override
        public int hashCode() {
            return 31 * table.hashCode() + Arrays.hashCode(key);
        }
    }

    /** Null if the cache does not know whether the row exists. */
    @Nullable
    Row find(String table, byte[] key) {
        return rows.get(new Row(table, key));
    }

    void read(String table, byte[] key, byte @Nullable [] content) {
        var _ = set(table, key, content);
    }

    /** @param content null deletes the row */
    void change(String table, byte[] key, byte @Nullable [] content) {
        Row row = set(table, key, content);
        if (!row.isChanged) {
            row.isChanged = true;
            changed.add(row);
        }
    }

    private Row set(String table, byte[] key, byte @Nullable [] content) {
        Row row = rows.computeIfAbsent(new Row(table, key), added -> added);
        row.content = content;
        bytes += ROW_BYTES + key.length + (content == null ? 0 : content.length);
        return row;
    }

    /** The rows that have changed since the last call. They are sorted, because RocksDB inserts them faster then. */
    List<Row> takeChanged() {
        List<Row> taken = new ArrayList<>(changed);
        changed.clear();
        taken.forEach(row -> row.isChanged = false);
        taken.sort(null);
        return taken;
    }

    boolean isFull() {
        return bytes > MAX_BYTES;
    }

    /** To be called after {@link #takeChanged}. */
    void clear() {
        rows.clear();
        bytes = 0;
    }
}
