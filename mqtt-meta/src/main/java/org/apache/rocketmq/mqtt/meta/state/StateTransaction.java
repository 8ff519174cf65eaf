// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.NodeRow;
import org.apache.rocketmq.mqtt.meta.state.rows.QuotaKeys;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Storage;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * The changes that one log entry makes to the tables. Reads include the changes of the transaction, and {@link #commit}
 * writes all of them atomically. For the thread that applies entries.
 */
final class StateTransaction implements AutoCloseable {

    private static final byte[] HEAD_KEY = {};
    private static final byte[] LAG_KEY = {1};
    private static final byte[] BACKUP_TERM_KEY = {2};
    private static final byte[] BACKUP_EPOCH_KEY = {3};
    private static final byte[] RETAINED_AGES_KEY = {4};
    private static final byte[] DIVISION_KEY = {5};
    private static final byte[] CONNECTIONS_KEY = {6};

    private final TableStore store;
    private final Storage.Batch changes;
    private final EarliestTimes earliest;

    /** Whether waiting polls for route changes may have a new answer. */
    boolean affectsPolls;

    boolean refusesGrowth;

    /** Null until {@link QuotaRows} has read it. */
    QuotaKeys.@Nullable Summary quotas;

    /** Null until {@link SenderRows} has stored it. */
    byte @Nullable [] encodedReply;

    /** Each command asks for the row of its node. */
    private final Map<String, NodeRow> nodes = new HashMap<>();

    final StateHeader head;

    /** The clock of the state, which never decreases. */
    final long nowMillis;

    /** @param before current header of the state, which is not changed */
    StateTransaction(
            Storage storage, EarliestTimes earliest, StateHeader before, long term, long index, long nowMillis) {
        this.changes = storage.newBatch();
        this.store = new TableStore(changes);
        this.earliest = earliest;
        this.head = before.copy();
        head.term = term;
        head.index = index;
        this.nowMillis = Math.max(head.clock, nowMillis);
        head.clock = this.nowMillis;
    }

    static StateHeader head(TableStore store) {
        StateHeader head = storedHead(store);
        head.clockLag = number(store, LAG_KEY);
        head.backupTerm = number(store, BACKUP_TERM_KEY);
        head.backupEpoch = number(store, BACKUP_EPOCH_KEY);
        head.openConnections = number(store, CONNECTIONS_KEY);
        byte[] ages = store.get(Table.HEAD, RETAINED_AGES_KEY);
        head.retainedAges = ages == null ? RetainedAges.NONE : RetainedAges.CODEC.decode(ages);
        byte[] division = store.get(Table.HEAD, DIVISION_KEY);
        head.division = division == null ? Division.NONE : Division.CODEC.decode(division);
        try (RangeScan scan = store.scan(Table.DUE_OF, null)) {
            for (scan.seek(Table.NONE); scan.isValid(); scan.next()) {
                String node = Keys.nodeToTell(scan.key());
                if (node != null) {
                    head.willsToTell.merge(node, 1, Integer::sum);
                }
            }
        }
        return head;
    }

    /** Only the fields of the header's own row. */
    static StateHeader storedHead(TableStore store) {
        byte[] row = store.get(Table.HEAD, HEAD_KEY);
        return row == null ? new StateHeader() : StateHeader.read(row);
    }

    private static long number(TableStore store, byte[] key) {
        byte[] row = store.get(Table.HEAD, key);
        return row == null ? 0 : Codec.I64.decode(row);
    }

    void setClockLag(long millis) {
        head.clockLag = millis;
        put(Table.HEAD, LAG_KEY, Codec.I64.encode(millis));
    }

    void countOpenConnections(int change) {
        head.openConnections += change;
        put(Table.HEAD, CONNECTIONS_KEY, Codec.I64.encode(head.openConnections));
    }

    void setRetainedAges(RetainedAges ages) {
        head.retainedAges = ages;
        put(Table.HEAD, RETAINED_AGES_KEY, RetainedAges.CODEC.encode(ages));
    }

    /** About what the leader's system clock shows, for comparisons with the times of gateways and brokers. */
    long systemMillis() {
        return nowMillis + head.clockLag;
    }

    /** The same for a recent time of the state, and without the margin. Each election since then makes it later. */
    long systemMillisOf(long stateMillis) {
        return stateMillis + (head.clockLag == 0 ? 0 : head.clockLag - Command.SetClockLag.MARGIN_MILLIS);
    }

    /**
     * Skips the epochs that were used after the backup: brokers have messages and wills with keys made of them.
     *
     * @return false if the restore was known
     */
    boolean restored(long backupTerm) {
        boolean isNew = backupTerm > head.backupTerm;
        if (isNew) {
            head.backupTerm = backupTerm;
            head.backupEpoch = head.epoch;
            put(Table.HEAD, BACKUP_TERM_KEY, Codec.I64.encode(backupTerm));
            put(Table.HEAD, BACKUP_EPOCH_KEY, Codec.I64.encode(head.epoch));
            skipEpochsToNow();
        }
        return isNew;
    }

    void skipEpochsToNow() {
        skipEpochsTo(Homes.epochAt(systemMillis(), head.division.number()));
    }

    void skipEpochsTo(long epoch) {
        head.epoch = Math.max(head.epoch, epoch);
    }

    void setDivision(Division division) {
        boolean isNewPartition = division.number() != head.division.number();
        head.division = division;
        put(Table.HEAD, DIVISION_KEY, Division.CODEC.encode(division));
        if (isNewPartition) {
            skipEpochsToNow();
        }
    }

    /** Whether a claim is from a restored backup, which lacks what its client did afterwards. */
    boolean isFromBackup(long epoch) {
        return epoch <= head.backupEpoch;
    }

    void clusterStateChanged() {
        head.clusterState++;
        affectsPolls = true;
    }

    <R> @Nullable R get(Table<R> table, byte[] key) {
        return store.get(table, key);
    }

    @Nullable
    NodeRow node(String name) {
        return nodes.computeIfAbsent(name, absent -> get(Table.NODES, Keys.of(name)));
    }

    boolean has(Table<?> table, byte[] key) {
        return changes.get(table.name(), key) != null;
    }

    <R> void put(Table<R> table, byte[] key, R row) {
        earliest.added(table, key);
        changed(table);
        changes.put(table.name(), key, table.rows().encode(row));
    }

    void delete(Table<?> table, byte[] key) {
        changed(table);
        changes.delete(table.name(), key);
    }

    /** Stores the row, or deletes the key if the row is null. */
    <R> void set(Table<R> table, byte[] key, @Nullable R row) {
        if (row == null) {
            delete(table, key);
        } else {
            put(table, key, row);
        }
    }

    private void changed(Table<?> table) {
        if (table.name().equals(Table.NODES.name())) {
            nodes.clear();
        }
    }

    /** Returns a copy of the first rows with a key prefix. */
    <R> SortedMap<byte[], R> rows(Table<R> table, byte[] prefix, int most) {
        return rows(table, prefix, prefix, most);
    }

    /** Returns a copy of the first rows from a key on, as long as they have the prefix. */
    <R> SortedMap<byte[], R> rows(Table<R> table, byte[] from, byte[] prefix, int most) {
        return store.rows(table, from, prefix, most);
    }

    /** The transaction must not be changed until the scan is closed. */
    RangeScan scan(Table<?> table) {
        return store.scan(table, null);
    }

    /** The first key of a range; null if it is empty. */
    byte @Nullable [] firstKey(Table<?> table, byte[] from, byte[] end) {
        try (RangeScan scan = store.scan(table, end)) {
            scan.seek(from);
            // the bound does not apply to the changes of the transaction
            return scan.isValid() && Arrays.compareUnsigned(scan.key(), end) < 0 ? scan.key() : null;
        }
    }

    /** Keys of a kind with a time up to {@code last}. The caller deletes them. */
    List<byte[]> takeTimed(byte[] kind, long last, int most) {
        long from = earliest.of(kind);
        List<byte[]> taken = new ArrayList<>();
        if (from > last) {
            return taken;
        }
        long next = Long.MAX_VALUE;
        try (RangeScan rows = store.scan(kind.length == 0 ? Table.IDLE : Table.MIXED, Keys.end(kind))) {
            rows.seek(Keys.join(kind, Keys.of(from)));
            for (; rows.isValid() && Keys.startsWith(rows.key(), kind); rows.next()) {
                long time = Keys.number(rows.key(), kind.length);
                if (time > last || taken.size() == most) {
                    next = time;
                    break;
                }
                taken.add(rows.key());
            }
        }
        earliest.found(kind, next);
        return taken;
    }

    /** @return the new header of the state */
    StateHeader commit() {
        put(Table.HEAD, HEAD_KEY, head.bytes());
        changes.commit();
        return head;
    }

    @Override
    public void close() {
        changes.close();
    }
}
