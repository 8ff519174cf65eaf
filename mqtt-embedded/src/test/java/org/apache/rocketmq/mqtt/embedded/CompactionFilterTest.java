// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.rocketmq.store.rocksdb.CqCompactionFilterJni;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * RocketMQ removes old entries of queues with a native filter that is compiled for its own version of RocksDB. With another
 * version, the broker can crash at its first compaction, hours after its start.
 */
final class CompactionFilterTest {

    @Test
    void removesOldEntriesWithOurVersionOfRocksDb(@TempDir Path folder) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Compaction.class.getName(),
                        folder.resolve("queues").toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8)).contains("old: false, new: true");
        assertThat(process.waitFor()).isZero();
    }

    /** Has its own process, because all brokers of a process share the filter. */
    static final class Compaction {
        private static final int ENTRY_BYTES = 28;

        private Compaction() {}

        public static void main(String[] args) throws RocksDBException {
            RocksDB.loadLibrary();
            ColumnFamilyOptions queues = new ColumnFamilyOptions();
            CqCompactionFilterJni.createAndSetFilter(queues);
            CqCompactionFilterJni.setMinPhyOffset(500);
            byte[] old = {1};
            byte[] recent = {2};
            try (RocksDB store = RocksDB.open(new Options(new DBOptions().setCreateIfMissing(true), queues), args[0])) {
                store.put(old, ByteBuffer.allocate(ENTRY_BYTES).putLong(499).array());
                store.put(recent, ByteBuffer.allocate(ENTRY_BYTES).putLong(500).array());
                store.compactRange();
                System.out.println("old: " + (store.get(old) != null) + ", new: " + (store.get(recent) != null));
            }
        }
    }
}
