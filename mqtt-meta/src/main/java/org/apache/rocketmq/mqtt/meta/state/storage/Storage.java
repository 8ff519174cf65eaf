// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

import java.nio.file.Path;

/** Keeps the tables of a {@code MetaState}. Any thread may read and take checkpoints; one thread writes. */
public interface Storage extends View {

    /** Changes that are written together or not at all. Its reads include them, and its scans may do so after their end. */
    interface Batch extends View {

        void put(String table, byte[] key, byte[] row);

        void delete(String table, byte[] key);

        void commit();
    }

    /** Opens or creates the tables of RocksDB in a directory. */
    static Storage open(Path directory) {
        return new RocksStorage(directory);
    }

    Batch newBatch();

    /**
     * Keeps the present rows readable until the result or this storage is closed.
     *
     * @param fillsCache false for a reader of all rows, which would push those of queries out of the cache
     */
    View snapshot(boolean fillsCache);

    /** Forces all writes to disk. */
    void flush();

    void checkpoint(Path newDirectory);

    /** Postpones background work that would write more than so many bytes. */
    default void limitRewrites(long roomBytes) {}
}
