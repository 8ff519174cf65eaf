// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Storage;
import org.apache.rocketmq.mqtt.meta.state.storage.View;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sorted maps of the simulation behave like RocksDB. */
final class StorageContractTest {

    private static final List<String> TABLES = List.of("claims", "routes");

    @TempDir
    private Path directory;

    private final Random random = new Random(1);

    @Test
    void mapsAndRocksDbGiveTheSameAnswers() {
        try (Storage real = Storage.open(directory);
                Storage model = new MemoryStorage()) {
            for (int round = 0; round < 200; round++) {
                try (View realBefore = real.snapshot(true);
                        View modelBefore = model.snapshot(true);
                        Storage.Batch realBatch = real.newBatch();
                        Storage.Batch modelBatch = model.newBatch()) {
                    change(List.of(realBatch, modelBatch));
                    compare(realBatch, modelBatch);
                    compare(real, model);
                    if (random.nextInt(4) > 0) {
                        realBatch.commit();
                        modelBatch.commit();
                    }
                    compare(realBefore, modelBefore);
                }
            }
            assertThat(rows(model, "claims", new byte[0], null)).isNotEmpty().isSorted();
        }
    }

    @Test
    void aBatchThatOutgrowsItsCacheKeepsItsLatestChanges() {
        try (Storage real = Storage.open(directory);
                Storage model = new MemoryStorage();
                Storage.Batch realBatch = real.newBatch();
                Storage.Batch modelBatch = model.newBatch()) {
            for (int round = 0; round < 10; round++) {
                change(List.of(realBatch, modelBatch));
                realBatch.put("idle", new byte[0], new byte[3 << 20]);
                for (int i = 0; i < 50; i++) {
                    byte[] key = bytes();
                    assertThat(realBatch.get("claims", key)).isEqualTo(modelBatch.get("claims", key));
                }
            }
            change(List.of(realBatch, modelBatch));
            realBatch.commit();
            modelBatch.commit();

            for (String table : TABLES) {
                assertThat(rows(real, table, new byte[0], null)).isEqualTo(rows(model, table, new byte[0], null));
            }
        }
    }

    private void change(List<Storage.Batch> batches) {
        for (int i = 0; i < 10; i++) {
            String table = TABLES.get(random.nextInt(2));
            byte[] key = bytes();
            byte[] row = bytes();
            batches.forEach(
                    random.nextBoolean() ? batch -> batch.put(table, key, row) : batch -> batch.delete(table, key));
        }
    }

    private void compare(View real, View model) {
        for (String table : TABLES) {
            byte[] key = bytes();
            byte[] end = random.nextBoolean() ? null : new byte[] {(byte) random.nextInt(256)};
            assertThat(model.get(table, key)).isEqualTo(real.get(table, key));
            assertThat(rows(model, table, key, end)).isEqualTo(rows(real, table, key, end));
        }
    }

    /** Few different values, some of them empty or negative. */
    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(3)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (85 * random.nextInt(4));
        }
        return bytes;
    }

    private static List<String> rows(View view, String table, byte[] from, byte @Nullable [] end) {
        List<String> rows = new ArrayList<>();
        try (RangeScan scan = view.scan(table, end)) {
            for (scan.seek(from); scan.isValid(); scan.next()) {
                rows.add(HexFormat.of().formatHex(scan.key()) + " "
                        + HexFormat.of().formatHex(scan.value()));
            }
        }
        return rows;
    }
}
