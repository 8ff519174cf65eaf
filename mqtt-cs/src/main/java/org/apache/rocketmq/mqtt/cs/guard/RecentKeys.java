// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import io.netty.util.collection.LongObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The values of the keys that were changed last. A whole fleet has an entry, and here it takes a fifth of the memory that it
 * would take in a cache. Keys must be secret hashes, or clients could make them collide. Thread-safe.
 */
final class RecentKeys<V> {

    private final int kept;
    private LongObjectHashMap<V> newer = newMap();
    private LongObjectHashMap<V> older = newMap();

    /** @param kept at least so many keys are kept, and at most twice as many */
    RecentKeys(int kept) {
        this.kept = kept;
    }

    private static <V> LongObjectHashMap<V> newMap() {
        return new LongObjectHashMap<>(LongObjectHashMap.DEFAULT_CAPACITY, 0.75f);
    }

    synchronized boolean contains(long key) {
        return newer.containsKey(key) || older.containsKey(key);
    }

    synchronized void put(long key, V value) {
        older.remove(key);
        newer.put(key, value);
        if (newer.size() >= kept) {
            older = newer;
            newer = newMap();
        }
    }

    synchronized @Nullable V remove(long key) {
        V value = newer.remove(key);
        return value == null ? older.remove(key) : value;
    }
}
