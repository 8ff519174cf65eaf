// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.config.MessageStoreConfig;
import org.apache.rocketmq.store.config.StorePathConfigHelper;

/**
 * Loads a new message store with its light queues in RocksDB or in files. Queues in files can move to RocksDB, but
 * not back. Afterwards every stored message is in its light queues. A start that is interrupted can be repeated.
 */
public final class LightQueueStart {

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

    /** Like {@link #inRocksDb}. Fails for a store that has the index, because files would lack its messages. */
    public boolean inFiles(Callable<Boolean> load) throws Exception {
        if (Files.exists(folder)) {
            throw new IllegalStateException("they are in " + folder
                    + ", and cannot move back to files (expected: combineCQUseRocksdbForLmq=true)");
        }
        fileSize.adapt();
        trash.emptyInBackground();
        return load.call();
    }
}
