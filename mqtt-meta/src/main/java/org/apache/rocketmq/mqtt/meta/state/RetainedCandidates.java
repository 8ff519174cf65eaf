// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.RetainedRow;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Reads the topics that may match a filter, in order, from lists of the {@link RetainedIndex} or from the table. Each
 * list contains all matches. A search changes the list after each miss, so the shortest list limits its work.
 *
 * <p>Owns the iterators until it is closed. For one thread.
 */
final class RetainedCandidates implements AutoCloseable {

    private final TableStore store;
    private final boolean isIndexed;
    private final List<byte[]> lists;
    private final byte[] prefix;

    /** Of the lists that were used so far. */
    private final List<RangeScan> scans = new ArrayList<>();

    private int current;

    /**
     * @param lists key prefixes in the index; none to read the table
     * @param prefix of all topics that can match
     */
    RetainedCandidates(TableStore store, List<byte[]> lists, byte[] prefix) {
        this.store = store;
        this.isIndexed = !lists.isEmpty();
        this.lists = isIndexed ? lists : List.of(Table.NONE);
        this.prefix = prefix;
    }

    /**
     * The first topic of the current list from a key on; null if there is none.
     *
     * @param from must be after the last result
     */
    byte @Nullable [] ceiling(byte[] from) {
        byte[] list = lists.get(current);
        byte[] key = Keys.join(list, from);
        RangeScan rows;
        if (current == scans.size()) {
            scans.add(store.scan(isIndexed ? Table.MIXED : Table.RETAINED, Keys.end(Keys.join(list, prefix))));
            rows = scans.get(current);
            rows.seek(key);
        } else {
            rows = scans.get(current);
            rows.next(); // much cheaper than a seek, and often enough
            if (rows.isValid() && Arrays.compareUnsigned(rows.key(), key) < 0) {
                rows.seek(key);
            }
        }
        if (!rows.isValid()) {
            return null;
        }
        byte[] found = rows.key();
        return Arrays.copyOfRange(found, list.length, found.length);
    }

    void useNextList() {
        current = (current + 1) % lists.size();
    }

    /** @param topic the last result of {@link #ceiling} */
    RetainedRow row(byte[] topic) {
        return isIndexed
                ? Objects.requireNonNull(
                        store.get(Table.RETAINED, topic),
                        () -> "an indexed retained message is not there: " + Keys.text(topic))
                : Table.RETAINED.rows().decode(scans.get(current).value());
    }

    @Override
    public void close() {
        scans.forEach(RangeScan::close);
    }
}
