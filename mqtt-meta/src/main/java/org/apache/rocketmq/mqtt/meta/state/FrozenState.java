// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.SenderRow;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Storage;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.apache.rocketmq.mqtt.meta.state.storage.View;
import org.jspecify.annotations.Nullable;

/**
 * All rows of a state after one log entry, while later entries are applied. Owns a snapshot of the tables until it or the
 * state is closed. For one thread at a time.
 */
public final class FrozenState implements AutoCloseable {

    /** The state cannot be closed while a page is read. */
    private static final int PAGE_BYTES = 1 << 20;

    private final long index;
    private final Predicate<Runnable> ifOpen;
    private final View snapshot;

    /** Where the next page begins; null at the end of a table. */
    private byte @Nullable [] next;

    /** @param ifOpen runs a call and returns true, unless the state is closed */
    FrozenState(Storage storage, long index, Predicate<Runnable> ifOpen) {

        this.index = index;
        this.ifOpen = ifOpen;
        this.snapshot = storage.snapshot(false);
    }

    /** The index of the last applied entry. */
    public long index() {
        return index;
    }

    /**
     * Reads all rows. Members compare the result, so a later release must calculate the same one.
     *
     * @return 63 bits of SHA-256; empty if the state was closed meanwhile
     */
    public OptionalLong checksum() {
        MessageDigest digest = Sha256.digest();
        for (Table<?> table : Table.ALL) {
            next = Table.NONE;
            while (next != null) {
                if (!ifOpen.test(() -> addPage(table, digest))) {
                    return OptionalLong.empty();
                }
            }
        }
        return OptionalLong.of(ByteBuffer.wrap(digest.digest()).getLong() >>> 1);
    }

    private void addPage(Table<?> table, MessageDigest digest) {
        byte[] name = Keys.of(table.name());
        try (RangeScan rows = snapshot.scan(table.name(), null)) {
            int bytes = 0;
            for (rows.seek(Objects.requireNonNull(next)); rows.isValid() && bytes < PAGE_BYTES; rows.next()) {
                for (byte[] part : List.of(name, rows.key(), content(table, rows.value()))) {
                    digest.update(Keys.of(part.length));
                    digest.update(part);
                    bytes += part.length;
                }
            }
            next = rows.isValid() ? rows.key() : null;
        }
    }

    /** Leaves out what depends on the release that wrote a row: its format, and the wording of a stored reply. */
    private static <R> byte[] content(Table<R> table, byte[] stored) {
        R row = table.rows().decode(stored);
        return row instanceof SenderRow sender
                ? Keys.join(Keys.of(sender.sequence()), Keys.of(sender.usedAt()))
                : table.rows().encode(row);
    }

    @Override
    public void close() {
        boolean _ = ifOpen.test(snapshot::close);
    }
}
