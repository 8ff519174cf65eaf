// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.config.MessageStoreConfig;
import org.apache.rocketmq.store.config.StorePathConfigHelper;

/**
 * Loads a new message store with its light queues in RocksDB or in files, and moves them if the last run had them in the
 * other place. Afterwards every stored message is in its light queues. A start that is interrupted can be repeated.
 */
public final class LightQueueStart {

    /** For connections, the commit log and other queues. */
    private static final int SPARE_FILES = 100;

    private final DefaultMessageStore store;
    private final MessageStoreConfig config;
    private final Path folder;
    private final Path allQueues;
    private final Trash trash;
    private final QueueFileSize fileSize;

    public LightQueueStart(DefaultMessageStore store) {
        this.store = store;
        this.config = store.getMessageStoreConfig();
        this.folder = Path.of(config.getStorePathRootDir(), "lightqueues");
        this.trash = new Trash(folder.resolveSibling("lightqueues.deleted"));
        this.allQueues = Path.of(StorePathConfigHelper.getStorePathConsumeQueue(config.getStorePathRootDir()));
        this.fileSize = new QueueFileSize(allQueues, config.getMappedFileSizeConsumeQueue(), trash);
    }

    /**
     * Returns the result of {@code load}.
     *
     * @param load loads the store, and returns whether that worked
     * @param consumed the light queues in which consumer groups have stored offsets
     */
    public boolean inRocksDb(Callable<Boolean> load, Supplier<Set<String>> consumed) throws Exception {
        LightQueueIndex index = new LightQueueIndex(folder);
        boolean isLoaded = false;
        try {
            QueueFiles.moveToIndex(allQueues, index, trash);
            fileSize.adapt();
            MixedQueueStore queues = new MixedQueueStore(store, index, consumed);
            install(queues);
            if (load.call()) {
                queues.complete();
                trash.emptyInBackground();
                isLoaded = true;
            }
            return isLoaded;
        } finally {
            if (!isLoaded) {
                index.close();
            }
        }
    }

    /** A broker creates its store itself, and has no setting for the class of the consume queues. */
    private void install(MixedQueueStore queues) throws ReflectiveOperationException {
        Field field = DefaultMessageStore.class.getDeclaredField("consumeQueueStore");
        field.setAccessible(true);
        field.set(store, queues);
        // With these settings, RocketMQ writes no files for light queues, and clients know that they are in RocksDB.
        config.setRocksdbCQDoubleWriteEnable(true);
        config.setCombineCQUseRocksdbForLmq(true);
        config.setUseSeparateStorePathForRocksdbCQ(true);
    }

    /** Like {@link #inRocksDb}. Fails if there are more light queues than this process may open files. */
    public boolean inFiles(Callable<Boolean> load) throws Exception {
        fileSize.adapt();
        if (!Files.exists(folder)) {
            trash.emptyInBackground();
            return load.call();
        }
        try (LightQueueIndex index = new LightQueueIndex(folder)) {
            requireFiles(index.queues());
            if (!load.call()) {
                return false;
            }
            new LogIndexer(index, store.getCommitLog(), queue -> {}).catchUp();
            index.removeBefore(store.getMinPhyOffset(), queue -> true);
            index.forEach((queue, range) -> QueueFiles.write(queue, range, index, store.getQueueStore()));
        }
        store.getQueueStore().flush();
        store.recoverTopicQueueTable();
        trash.add(List.of(folder));
        trash.emptyInBackground();
        return true;
    }

    private static void requireFiles(int queues) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            long free = system.getMaxFileDescriptorCount() - system.getOpenFileDescriptorCount() - SPARE_FILES;
            if (queues > free) {
                throw new IllegalStateException(queues + " light queues need an open file each (expected: at most "
                        + free + "). Raise the limit of open files, or leave them in RocksDB");
            }
        }
    }
}
