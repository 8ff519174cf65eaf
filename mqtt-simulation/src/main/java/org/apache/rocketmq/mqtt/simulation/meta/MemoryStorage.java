// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Storage;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.apache.rocketmq.mqtt.meta.state.storage.View;
import org.jspecify.annotations.Nullable;

/** Tables in sorted maps, for one thread. They outlive the process that uses them, like a disk. */
public final class MemoryStorage implements Storage {

    private static final NavigableMap<byte[], byte[]> EMPTY = newTable();

    /** Marks a deleted row in a batch, by its identity. */
    private static final byte[] DELETED = {};

    private Map<String, NavigableMap<byte[], byte[]>> tables = new HashMap<>();
    private int snapshots;
    private long checksum;

    /** Rows of all tables that were asked for by their key, outside transactions. */
    long lookups;

    /** Rows of the nodes that scans have passed. */
    long scannedNodes;

    private static NavigableMap<byte[], byte[]> newTable() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }

    /** The number of rows by table. */
    Map<String, Integer> rows() {
        Map<String, Integer> rows = new TreeMap<>();
        tables.forEach((name, table) -> rows.put(name, table.size()));
        return rows;
    }

    /** The same for the same rows. */
    long checksum() {
        return checksum;
    }

    @Override
    public byte @Nullable [] get(String table, byte[] key) {
        lookups++;
        return tables.getOrDefault(table, EMPTY).get(key);
    }

    @Override
    public RangeScan scan(String table, byte @Nullable [] end) {
        countScan(table);
        return new Scan(tables.getOrDefault(table, EMPTY), EMPTY, end);
    }

    /** Each scan of the nodes reads them all. */
    private void countScan(String table) {
        scannedNodes += table.equals(Table.NODES.name())
                ? tables.getOrDefault(table, EMPTY).size()
                : 0;
    }

    @Override
    public Batch newBatch() {
        return new Changes();
    }

    @Override
    public View snapshot(boolean fillsCache) {
        Map<String, NavigableMap<byte[], byte[]>> kept = tables;
        snapshots++;
        return new View() {
            @Override
            public byte @Nullable [] get(String table, byte[] key) {
                return kept.getOrDefault(table, EMPTY).get(key);
            }

            @Override
            public RangeScan scan(String table, byte @Nullable [] end) {
                return new Scan(kept.getOrDefault(table, EMPTY), EMPTY, end);
            }

            @Override
            public void close() {
                snapshots--;
            }
        };
    }

    @Override
    public void flush() {}

    @Override
    public void checkpoint(Path newDirectory) {
        throw new UnsupportedOperationException("the model keeps its whole log, and needs no checkpoint");
    }

    @Override
    public void close() {}

    @SuppressWarnings("ReferenceEquality") // DELETED is a marker
    private void write(String name, NavigableMap<byte[], byte[]> changes) {
        if (snapshots > 0) {
            tables = new HashMap<>(tables);
            tables.put(name, new TreeMap<>(tables.getOrDefault(name, EMPTY)));
        }
        NavigableMap<byte[], byte[]> table = tables.computeIfAbsent(name, absent -> newTable());
        changes.forEach((key, row) -> {
            byte[] before = row == DELETED ? table.remove(key) : table.put(key, row);
            checksum += hash(name, key, row) - hash(name, key, before);
        });
    }

    @SuppressWarnings("ReferenceEquality") // DELETED is a marker
    private static long hash(String table, byte[] key, byte @Nullable [] row) {
        return row == null || row == DELETED
                ? 0
                : (31L * table.hashCode() + Arrays.hashCode(key)) * (2L * Arrays.hashCode(row) + 1);
    }

    private final class Changes implements Batch {

        private final Map<String, NavigableMap<byte[], byte[]>> changed = new HashMap<>();

        @Override
        @SuppressWarnings("ReferenceEquality") // DELETED is a marker
        public byte @Nullable [] get(String table, byte[] key) {
            byte[] row = changed.getOrDefault(table, EMPTY).get(key);
            if (row == null) {
                return tables.getOrDefault(table, EMPTY).get(key);
            }
            return row == DELETED ? null : row;
        }

        @Override
        public RangeScan scan(String table, byte @Nullable [] end) {
            countScan(table);
            return new Scan(tables.getOrDefault(table, EMPTY), changed.getOrDefault(table, EMPTY), end);
        }

        @Override
        public void put(String table, byte[] key, byte[] row) {
            changed.computeIfAbsent(table, absent -> newTable()).put(key, row);
        }

        @Override
        public void delete(String table, byte[] key) {
            put(table, key, DELETED);
        }

        @Override
        public void commit() {
            changed.forEach(MemoryStorage.this::write);
        }

        @Override
        public void close() {}
    }

    /** As in RocksDB, the end does not apply to the changes of a batch. */
    private static final class Scan implements RangeScan {

        private final NavigableMap<byte[], byte[]> rows;
        private final NavigableMap<byte[], byte[]> changes;

        private Map.@Nullable Entry<byte[], byte[]> current;

        Scan(NavigableMap<byte[], byte[]> rows, NavigableMap<byte[], byte[]> changes, byte @Nullable [] end) {
            this.rows = end == null ? rows : rows.headMap(end, false);
            this.changes = changes;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // DELETED is a marker
        public void seek(byte[] key) {
            moveTo(rows.ceilingEntry(key), changes.ceilingEntry(key));
            if (isValid() && value() == DELETED) {
                next();
            }
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // DELETED is a marker
        public void next() {
            do {
                moveTo(rows.higherEntry(key()), changes.higherEntry(key()));
            } while (isValid() && value() == DELETED);
        }

        private void moveTo(Map.@Nullable Entry<byte[], byte[]> row, Map.@Nullable Entry<byte[], byte[]> change) {
            current = change == null || (row != null && Arrays.compareUnsigned(row.getKey(), change.getKey()) < 0)
                    ? row
                    : change;
        }

        @Override
        public boolean isValid() {
            return current != null;
        }

        @Override
        public byte[] key() {
            return Objects.requireNonNull(current).getKey();
        }

        @Override
        public byte[] value() {
            return Objects.requireNonNull(current).getValue();
        }

        @Override
        public void close() {}
    }
}
