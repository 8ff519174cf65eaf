// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;

/**
 * For each kind of key that is sorted by time, a time before which there is none. Searches begin there, since RocksDB
 * passes deleted keys one by one, and each client that connects again leaves one. Only in memory. The thread that
 * applies entries changes it; any thread reads it.
 */
final class EarliestTimes {

    private final AtomicLongArray byKind = new AtomicLongArray(Keys.BY_UNREPORTED_END[0] + 1); // 0: not known yet

    long of(byte[] kind) {
        return byKind.get(slot(kind));
    }

    /** To be called before a search can find the key. */
    void added(Table<?> table, byte[] key) {
        if (table.equals(Table.IDLE)) {
            lower(slot(Keys.BY_END), Keys.number(key, 0));
        } else if (table.equals(Table.MIXED) && hasTime(key[0])) {
            lower(key[0], Keys.number(key, 1));
        }
    }

    private static boolean hasTime(byte kind) {
        return (kind >= Keys.BY_TIME[0] && kind <= Keys.BY_FORGETTING[0])
                || (kind >= Keys.BY_RESERVATION[0] && kind <= Keys.BY_UNREPORTED_END[0]);
    }

    private void lower(int slot, long time) {
        if (time < byKind.get(slot)) {
            byKind.set(slot, time);
        }
    }

    /** @param first time of the first key; {@link Long#MAX_VALUE} if there is none */
    void found(byte[] kind, long first) {
        byKind.set(slot(kind), first);
    }

    /** The keys by topic have no time, so their slot is free. */
    private static int slot(byte[] kind) {
        return kind.length == 0 ? Keys.BY_TOPIC[0] : kind[0];
    }
}
