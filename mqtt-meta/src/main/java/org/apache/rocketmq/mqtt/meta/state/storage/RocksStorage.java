// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksObject;
import org.rocksdb.Snapshot;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteBatchInterface;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

/**
 * The tables on disk. Owns a RocksDB database and its native objects. Any thread may read and take checkpoints; one
 * thread writes. It must not be used during or after {@link #close}.
 *
 * <p>Native memory: {@value #CACHED} bytes for blocks, indexes and filters, {@value #UNFLUSHED} bytes for writes, and a
 * little for open files. Writes go to RocksDB's own log without a forced sync. So a crash of the machine can lose the
 * latest writes, but never a part of one.
 */
final class RocksStorage implements Storage {

    private static final long CACHED = 24L << 20;

    /** Few shards, since files of earlier releases have their filter in one piece, which must fit into a shard. */
    private static final int CACHE_SHARD_BITS = 1;

    private static final double CACHED_INDEX_SHARE = 0.7;
    private static final long UNFLUSHED = 24L << 20;

    /** The write buffer of one table. It is small, so that tables with few writes also release RocksDB's log. */
    private static final long UNFLUSHED_OF_TABLE = 8L << 20;

    private static final double UNFLUSHED_FILTER_SHARE = 0.02;

    /** The maximum size of RocksDB's log, which the next start may have to read. */
    private static final long MAX_LOG_SIZE = 48L << 20;

    private static final int OPEN_FILES = 256;

    /** A file is compacted at once if half of so many adjacent keys are deleted, because scans pass them one by one. */
    private static final long DELETION_WINDOW = 20_000;

    /** About what a compaction writes at most, with RocksDB's default sizes of files and levels. */
    private static final long LARGEST_COMPACTION = 1L << 30;

    static {
        RocksLibrary.load();
    }

    private final Deque<RocksObject> owned = new ArrayDeque<>();
    private final Map<String, ColumnFamilyHandle> families = new HashMap<>();
    private final WriteOptions unforced = own(new WriteOptions());
    private final ReadOptions readOptions = own(new ReadOptions());
    private final Set<Snapshot> snapshots = ConcurrentHashMap.newKeySet();
    private final RocksDB db;

    /** The tables that wait for room. Of the thread that calls {@link #limitRewrites}. */
    private final Set<String> uncompacted = new HashSet<>();

    /** Opens the tables in a directory, and creates missing ones. */
    RocksStorage(Path directory) {
        try {
            Files.createDirectories(directory);
            db = openAll(directory);
        } catch (IOException | RocksDBException e) {
            close();
            throw new GatewayException(Category.FATAL, "tables cannot be opened in " + directory + ": " + e, e);
        }
    }

    private RocksDB openAll(Path directory) throws RocksDBException {
        Cache cache = own(new LRUCache(CACHED, CACHE_SHARD_BITS, false, CACHED_INDEX_SHARE));
        ColumnFamilyOptions tableOptions = own(tableOptions(cache, 0));
        ColumnFamilyOptions ofRetained =
                own(tableOptions(cache, 0.1)); // a few deleted messages may free much of the disk
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        for (Table<?> table : Table.ALL) {
            descriptors.add(new ColumnFamilyDescriptor(
                    table.name().getBytes(StandardCharsets.US_ASCII),
                    table.equals(Table.RETAINED) ? ofRetained : tableOptions));
        }
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        RocksDB opened = own(RocksDB.open(own(options()), directory.toString(), descriptors, handles));
        for (int i = 0; i < handles.size(); i++) {
            families.put(Table.ALL.get(i).name(), own(handles.get(i)));
        }
        return opened;
    }

    private static DBOptions options() {
        return new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setDbWriteBufferSize(UNFLUSHED)
                .setMaxTotalWalSize(MAX_LOG_SIZE)
                .setMaxOpenFiles(OPEN_FILES)
                // With the default of 64 shards, each holds four files. In a full one, each get would open its file
                // again.
                .setTableCacheNumshardbits(0)
                .setMaxBackgroundJobs(2)
                .setAllowConcurrentMemtableWrite(false)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1L << 20)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
    }

    /** @param deletedShare of the keys of a file, at which it is compacted; 0: none */
    private ColumnFamilyOptions tableOptions(Cache cache, double deletedShare) {
        Options withCompaction = own(new Options()); // only this class takes the setting
        withCompaction.setTablePropertiesCollectorFactory(
                List.of(own(TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                        DELETION_WINDOW, DELETION_WINDOW / 2, deletedShare))));
        return new ColumnFamilyOptions(withCompaction)
                .setWriteBufferSize(UNFLUSHED_OF_TABLE)
                .setMemtableWholeKeyFiltering(true) // most rows that are read are not in the write buffer
                .setMemtablePrefixBloomSizeRatio(UNFLUSHED_FILTER_SHARE)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockCache(cache)
                        // In one piece, the filter of a million keys would not stay in the cache, and each get would
                        // read it.
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true)
                        .setCacheIndexAndFilterBlocks(true)
                        .setPinL0FilterAndIndexBlocksInCache(true)
                        .setFilterPolicy(own(new BloomFilter(10))));
    }

    private <T extends RocksObject> T own(T object) {
        owned.push(object);
        return object;
    }

    @Override
    public byte @Nullable [] get(String table, byte[] key) {
        try {
            return db.get(family(table), key);
        } catch (RocksDBException e) {
            throw failure("get", e);
        }
    }

    @Override
    public RangeScan scan(String table, byte @Nullable [] end) {
        return new RocksScan(end, options -> db.newIterator(family(table), options));
    }

    @Override
    public Batch newBatch() {
        return new RocksBatch();
    }

    /** Its changes wait in the cache until a scan needs them, the cache is full, or they are committed. */
    private final class RocksBatch implements Batch {

        private final WriteBatchWithIndex changes = new WriteBatchWithIndex(true);
        private final BatchCache cache = new BatchCache();

        @Override
        public byte @Nullable [] get(String table, byte[] key) {
            BatchCache.Row known = cache.find(table, key);
            if (known != null) {
                return known.content;
            }
            try {
                byte[] row = changes.getFromBatchAndDB(db, family(table), readOptions, key);
                cache.read(table, key, row);
                limitCache();
                return row;
            } catch (RocksDBException e) {
                throw failure("get", e);
            }
        }

        @Override
        public RangeScan scan(String table, byte @Nullable [] end) {
            moveChanges(changes);
            return new RocksScan(
                    end, options -> changes.newIteratorWithBase(family(table), db.newIterator(family(table), options)));
        }

        @Override
        public void put(String table, byte[] key, byte[] row) {
            cache.change(table, key, row);
            limitCache();
        }

        @Override
        public void delete(String table, byte[] key) {
            cache.change(table, key, null);
            limitCache();
        }

        private void limitCache() {
            if (cache.isFull()) {
                moveChanges(changes);
                cache.clear();
            }
        }

        private void moveChanges(WriteBatchInterface target) {
            run("change", () -> {
                for (BatchCache.Row row : cache.takeChanged()) {
                    if (row.content == null) {
                        target.delete(family(row.table), row.key);
                    } else {
                        target.put(family(row.table), row.key, row.content);
                    }
                }
            });
        }

        @Override
        public void commit() {
            WriteBatch withoutIndex = changes.getWriteBatch(); // belongs to changes
            moveChanges(withoutIndex);
            run("write", () -> db.write(unforced, withoutIndex));
        }

        @Override
        public void close() {
            changes.close();
        }
    }

    @Override
    public View snapshot(boolean fillsCache) {
        Snapshot snapshot = db.getSnapshot();
        snapshots.add(snapshot);
        return new View() {
            @Override
            public byte @Nullable [] get(String table, byte[] key) {
                try (ReadOptions options = new ReadOptions()) {
                    return db.get(family(table), options.setSnapshot(snapshot), key);
                } catch (RocksDBException e) {
                    throw failure("get", e);
                }
            }

            @Override
            public RangeScan scan(String table, byte @Nullable [] end) {
                return new RocksScan(
                        end,
                        options -> db.newIterator(
                                family(table), options.setSnapshot(snapshot).setFillCache(fillsCache)));
            }

            @Override
            public void close() {
                release(snapshot);
            }
        };
    }

    private void release(Snapshot snapshot) {
        if (snapshots.remove(snapshot)) {
            db.releaseSnapshot(snapshot);
        }
    }

    @Override
    public void flush() {
        try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
            run("flush", () -> db.flush(wait, List.copyOf(families.values())));
        }
    }

    @Override
    public void checkpoint(Path newDirectory) {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            run("checkpoint in " + newDirectory, () -> checkpoint.createCheckpoint(newDirectory.toString()));
        }
    }

    /** RocksDB itself looks at the free space only after a write has failed. */
    @Override
    public void limitRewrites(long roomBytes) {
        families.forEach((table, family) -> run("limit of compactions", () -> {
            boolean lacksRoom = roomBytes < LARGEST_COMPACTION
                    && roomBytes < db.getLongProperty(family, "rocksdb.live-sst-files-size");
            if (lacksRoom ? uncompacted.add(table) : uncompacted.remove(table)) {
                db.setOptions(
                        family,
                        MutableColumnFamilyOptions.builder()
                                .setDisableAutoCompactions(lacksRoom)
                                .build());
            }
        }));
    }

    private ColumnFamilyHandle family(String table) {
        return Objects.requireNonNull(families.get(table), table);
    }

    /** A call of RocksDB without a result. */
    interface Call {
        void run() throws RocksDBException;
    }

    /** Converts the exception of a call. */
    static void run(String what, Call call) {
        try {
            call.run();
        } catch (RocksDBException e) {
            throw failure(what, e);
        }
    }

    private static GatewayException failure(String what, RocksDBException cause) {
        return new GatewayException(Category.FATAL, "tables: " + what + " failed: " + cause.getMessage(), cause);
    }

    /** Closes native objects in reverse order of their creation. */
    @Override
    public void close() {
        snapshots.forEach(this::release);
        while (!owned.isEmpty()) {
            owned.pop().close();
        }
    }
}
