// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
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
