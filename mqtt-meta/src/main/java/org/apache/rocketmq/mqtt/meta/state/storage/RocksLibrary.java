// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.rocketmq.mqtt.common.runtime.HostProcess;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the native library of RocksDB, and deletes its temporary file at once. RocksDB would delete it at the end of the
 * JVM, so that each killed process would leave 15 MB behind.
 */
final class RocksLibrary {

    private static final Logger LOG = LoggerFactory.getLogger(RocksLibrary.class);

    private RocksLibrary() {}

    static void load() {
        // In the folder of this variable, RocksDB uses the same file for each start.
        if (HostProcess.isBroker()
                || System.getenv().getOrDefault("ROCKSDB_SHAREDLIB_DIR", "").isEmpty()) {
            loadFromTemporaryFolder();
        }
        RocksDB.loadLibrary();
    }

    private static void loadFromTemporaryFolder() {
        try {
            Path folder = Files.createTempDirectory("rocksdb");
            try {
                if (HostProcess.isBroker()) {
                    PrivateRocksLibrary.load(folder);
                } else {
                    NativeLibraryLoader.getInstance().loadLibrary(folder.toString());
                }
            } finally {
                delete(folder);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "java.io.tmpdir: " + System.getProperty("java.io.tmpdir")
                            + " (expected: a writable folder for the library of RocksDB)",
                    e);
        }
    }

    private static void delete(Path folder) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                Files.delete(file);
            }
            Files.delete(folder);
        } catch (IOException e) { // NFS keeps files that are in use
            LOG.info("temporary folder {} not deleted: {}", folder, e.toString());
        }
    }
}
