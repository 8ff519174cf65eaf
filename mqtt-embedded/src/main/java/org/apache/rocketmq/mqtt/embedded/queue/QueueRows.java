// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** The keys of the {@link LightQueueIndex}: one row for each queue, one for each entry, the checkpoint and the hour. */
final class QueueRows {

    static final byte[] CHECKPOINT = {'c'};
    static final byte[] HOUR = {'h'};
    static final byte[] BEFORE_RANGES = {'r'};
    static final byte[] AFTER_RANGES = {'r' + 1};

    /** Many deleted ranges of keys make all reads slow, and so do many deleted keys in a row. */
    private static final int MOST_DELETED_ONE_BY_ONE = 1_000;

    private QueueRows() {}

    static byte[] rangeKey(String queue) {
        return ("r" + queue).getBytes(UTF_8);
    }

    static String queueOf(byte[] rangeKey) {
        return new String(rangeKey, 1, rangeKey.length - 1, UTF_8);
    }

    static byte[] successorOf(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    static byte[] entryKey(String queue, long offset) {
        byte[] name = queue.getBytes(UTF_8);
        return ByteBuffer.allocate(1 + Short.BYTES + name.length + Long.BYTES)
                .put((byte) 'e')
                .putShort((short) name.length)
                .put(name)
                .putLong(offset)
                .array();
    }

    static Entry entryOf(RocksTable.Row row) {
        long offset = ByteBuffer.wrap(row.key()).getLong(row.key().length - Long.BYTES);
        return Entry.read(offset, ByteBuffer.wrap(row.value()));
    }

    static void deleteEntries(WriteBatch batch, String queue, long from, long before) throws RocksDBException {
        if (before - from > MOST_DELETED_ONE_BY_ONE) {
            batch.deleteRange(entryKey(queue, from), entryKey(queue, before));
            return;
        }
        for (long offset = from; offset < before; offset++) {
            batch.delete(entryKey(queue, offset));
        }
    }
}
