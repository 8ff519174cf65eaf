// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * An iterator that ends before a key. Without that bound, RocksDB passes all deleted keys up to the next row, one by
 * one. Owns the native objects, for one thread.
 */
final class RocksScan implements RangeScan {

    private final @Nullable Slice bound;
    private final ReadOptions options = new ReadOptions();

    private final RocksIterator rows;

    /** @param end first key after the range; null for the end of the table */
    RocksScan(byte @Nullable [] end, Function<ReadOptions, RocksIterator> open) {
        bound = end == null ? null : new Slice(end);
        if (bound != null) {
            options.setIterateUpperBound(bound);
        }
        rows = open.apply(options);
    }

    @Override
    public void seek(byte[] key) {
        rows.seek(key);
    }

    @Override
    public void next() {
        rows.next();
    }

    @Override
    public boolean isValid() {
        if (rows.isValid()) {
            return true;
        }
        RocksStorage.run("scan", rows::status); // tells the end of the range from an error
        return false;
    }

    @Override
    public byte[] key() {
        return rows.key();
    }

    @Override
    public byte[] value() {
        return rows.value();
    }

    @Override
    public void close() {
        rows.close();
        options.close();
        if (bound != null) {
            bound.close();
        }
    }
}
