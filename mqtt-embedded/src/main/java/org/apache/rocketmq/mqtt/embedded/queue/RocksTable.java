// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Owns one RocksDB. Any thread. All methods throw {@link IllegalStateException} if RocksDB fails, and after
 * {@link #close}, when a native call would end the process.
 */
final class RocksTable implements AutoCloseable {

    private static final long WRITE_BUFFER_BYTES = 32L << 20;

    private final Path folder;
    private final BloomFilter filter = new BloomFilter();
    private final Options options = new Options()
            .setCreateIfMissing(true)
            .setWriteBufferSize(WRITE_BUFFER_BYTES)
            .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(filter))
            .setAllowFAllocate(false)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setKeepLogFileNum(2);
    private final WriteOptions logged = new WriteOptions();
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final ReadWriteLock inUse = new ReentrantReadWriteLock();
    private final RocksDB db;
    private boolean isClosed; // guarded by inUse

    @SuppressWarnings("ArrayRecordComponent") // rows are not compared
    record Row(byte[] key, byte[] value) {}

    /** Changes that are applied together. */
    @FunctionalInterface
    interface Changes {
        void addTo(WriteBatch batch) throws RocksDBException;
    }

    @FunctionalInterface
    private interface Call<T> {
        T run() throws RocksDBException;
    }

    RocksTable(Path folder) {
        this.folder = folder;
        try {
            db = RocksDB.open(options, folder.toString());
        } catch (RocksDBException e) {
            closeOptions();
            throw new IllegalStateException(
                    folder + " cannot be opened: " + e.getMessage() + ". If it is damaged, delete it:"
                            + " the next start builds it again from the commit log",
                    e);
        }
    }

    /** Empty if there is no such row. */
    byte[] get(byte[] key) {
        return use(() -> orEmpty(db.get(key)));
    }

    private static byte[] orEmpty(byte @Nullable [] value) {
        return value == null ? new byte[0] : value;
    }

    /** The first rows from a key on, and before another key. */
    List<Row> rows(byte[] from, byte[] before, int most) {
        return use(() -> {
            List<Row> rows = new ArrayList<>();
            try (RocksIterator iterator = db.newIterator()) {
                for (iterator.seek(from); iterator.isValid(); iterator.next()) {
                    byte[] key = iterator.key();
                    if (Arrays.compareUnsigned(key, before) >= 0) {
                        break;
                    }
                    rows.add(new Row(key, iterator.value()));
                    if (rows.size() == most) {
                        break;
                    }
                }
                iterator.status();
            }
            return rows;
        });
    }

    /** A crash loses the latest of these writes, back to the last {@link #flush} at most. */
    void write(Changes changes) {
        write(unlogged, changes);
    }

    /** Survives a crash of the process. */
    void writeLogged(Changes changes) {
        write(logged, changes);
    }

    private void write(WriteOptions how, Changes changes) {
        use(() -> {
            try (WriteBatch batch = new WriteBatch()) {
                changes.addTo(batch);
                db.write(how, batch);
            }
            return true;
        });
    }

    /** Returns when all earlier writes are on the disk. */
    void flush() {
        use(() -> {
            try (FlushOptions now = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
                db.flush(now);
            }
            return true;
        });
    }

    private <T> T use(Call<T> call) {
        inUse.readLock().lock();
        try {
            if (isClosed) {
                throw new IllegalStateException(folder + " is closed");
            }
            return call.run();
        } catch (RocksDBException e) {
            throw new IllegalStateException(folder + ": " + e.getMessage(), e);
        } finally {
            inUse.readLock().unlock();
        }
    }

    @Override
    public void close() {
        inUse.writeLock().lock();
        try {
            isClosed = true;
            db.close();
            closeOptions();
        } finally {
            inUse.writeLock().unlock();
        }
    }

    private void closeOptions() {
        logged.close();
        unlogged.close();
        options.close();
        filter.close();
    }
}
