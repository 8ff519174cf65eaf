// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Reads and changes the rows of a state, without the code under test. */
public final class TableDump {

    private TableDump() {}

    /** Copies the state to a new directory, and reads the copy. */
    public static Map<String, String> of(MetaState state, Path copy) throws RocksDBException {
        state.checkpoint(copy);
        return of(copy);
    }

    static Map<String, String> of(Path directory) throws RocksDBException {
        Map<String, String> rows = new TreeMap<>();
        List<ColumnFamilyDescriptor> families = families(directory);
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (DBOptions options = new DBOptions();
                RocksDB db = RocksDB.openReadOnly(options, directory.toString(), families, handles)) {
            for (ColumnFamilyHandle handle : handles) {
                String table = new String(handle.getName(), StandardCharsets.US_ASCII);
                try (RocksIterator all = db.newIterator(handle)) {
                    for (all.seekToFirst(); all.isValid(); all.next()) {
                        rows.put(table + " " + hex(all.key()), hex(all.value()));
                    }
                }
                handle.close();
            }
        }
        return rows;
    }

    /** Deletes a row of a closed state. */
    public static void deleteRow(Path directory, String table, String key) {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (DBOptions options = new DBOptions();
                RocksDB db = RocksDB.open(options, directory.toString(), families(directory), handles)) {
            for (ColumnFamilyHandle handle : handles) {
                if (new String(handle.getName(), StandardCharsets.US_ASCII).equals(table)) {
                    db.delete(handle, key.getBytes(StandardCharsets.UTF_8));
                }
                handle.close();
            }
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<ColumnFamilyDescriptor> families(Path directory) throws RocksDBException {
        try (Options options = new Options()) {
            return RocksDB.listColumnFamilies(options, directory.toString()).stream()
                    .map(ColumnFamilyDescriptor::new)
                    .toList();
        }
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
