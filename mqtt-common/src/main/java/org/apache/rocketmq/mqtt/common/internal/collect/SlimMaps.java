// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.collect;

import java.util.HashMap;
import java.util.Map;

/** Changes maps that usually have at most one entry, and are then immutable. The caller keeps the result in place of the argument. */
public final class SlimMaps {
    private SlimMaps() {}

    public static <K, V> Map<K, V> put(Map<K, V> map, K key, V value) {
        if (map.isEmpty()) {
            return Map.of(key, value);
        }
        Map<K, V> mutable = map instanceof HashMap ? map : new HashMap<>(map);
        mutable.put(key, value);
        return mutable;
    }

    public static <K, V> Map<K, V> remove(Map<K, V> map, K key) {
        if (map.size() > 1) {
            map.remove(key);
            return map;
        }
        return map.containsKey(key) ? Map.of() : map;
    }
}
