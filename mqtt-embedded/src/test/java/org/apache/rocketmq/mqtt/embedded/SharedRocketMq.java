// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.rocketmq.common.UtilAll;

/**
 * One {@link EmbeddedRocketMq} for all tests of a JVM. It starts with the first {@link #get()} and ends with the JVM,
 * since an orderly stop takes seconds. Tests must use their own topics and groups, and must not close it.
 */
public final class SharedRocketMq {

    private SharedRocketMq() {}

    public static EmbeddedRocketMq get() {
        return Holder.SHARED;
    }

    /**
     * Brokers of tests keep light queues in RocketMQ's files, as most clusters do. With {@code -Dembedded.rocksdb=true}
     * they use RocksDB, like the embedded broker of users.
     */
    static String inRocksDb() {
        return System.getProperty("embedded.rocksdb", "false");
    }

    private static final class Holder {
        static final EmbeddedRocketMq SHARED = start();

        private static EmbeddedRocketMq start() {
            Path folder;
            try {
                folder = Files.createTempDirectory("embedded-rocketmq-");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            // The broker still runs, so that it may create files that remain.
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> UtilAll.deleteFile(folder.toFile()), "shared-rocketmq-end"));
            return EmbeddedRocketMq.start(EmbeddedOptions.in(folder)
                    .withProperty(Settings.IN_ROCKSDB, inRocksDb())
                    .withProperty("flushDiskType", "ASYNC_FLUSH") // as the brokers of users have it

                    // Each flush compares 38 MB, and this broker never starts again.
                    .withProperty("timerFlushIntervalMs", "3600000"));
        }
    }
}
