// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RocksStorageTest {

    /** Below the limit of open files, but too many for a cache whose shards each have a part of that limit. */
    private static final int FILES = 200;

    /** A deleted file stays readable while it is open, so a read fails if it opens its file again. */
    @Test
    void readsOpenNoFileAgainBelowTheLimitOfOpenFiles(@TempDir Path directory) throws IOException {
        int rows = FILES / Table.ALL.size();
        try (RocksStorage storage = new RocksStorage(directory)) {
            for (int row = 0; row < rows; row++) {
                byte[] key = {(byte) row};
                try (Storage.Batch batch = storage.newBatch()) {
                    Table.ALL.forEach(table -> batch.put(table.name(), key, key));
                    batch.commit();
                }
                storage.flush(); // the keys of the files do not overlap, so compactions only move them
            }
            assertRows(storage, rows);

            assertThat(deleteTableFiles(directory)).isGreaterThan(FILES / 2);

            assertRows(storage, rows);
        }
    }

    /** With so many files, RocksDB would stop all writes until a compaction has joined them. */
    @Test
    void aCompactionWaitsForRoomWhileWritesGoOn(@TempDir Path directory) {
        int files = 40;
        try (RocksStorage storage = new RocksStorage(directory)) {
            for (int file = 1; file <= files; file++) {
                try (Storage.Batch batch = storage.newBatch()) {
                    batch.put(Table.RETAINED.name(), new byte[] {1}, new byte[] {(byte) file});
                    batch.put(Table.RETAINED.name(), new byte[] {2}, new byte[0]); // so that the files overlap
                    batch.commit();
                }
                storage.flush();
                storage.limitRewrites(0);
            }
            assertThat(countTableFiles(directory)).isEqualTo(files);

            storage.limitRewrites(1 << 20);

            await().until(() -> countTableFiles(directory) == 1);
            assertThat(storage.get(Table.RETAINED.name(), new byte[] {1})).containsExactly(files);
        }
    }

    private static int countTableFiles(Path directory) {
        return Objects.requireNonNull(directory.toFile().list((folder, name) -> name.endsWith(".sst"))).length;
    }

    private static void assertRows(Storage storage, int rows) {
        for (Table<?> table : Table.ALL) {
            for (int row = 0; row < rows; row++) {
                byte[] key = {(byte) row};
                assertThat(storage.get(table.name(), key)).isEqualTo(key);
            }
        }
    }

    private static int deleteTableFiles(Path directory) throws IOException {
        int deleted = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.sst")) {
            for (Path file : files) {
                deleted += Files.deleteIfExists(file) ? 1 : 0;
            }
        }
        return deleted;
    }
}
