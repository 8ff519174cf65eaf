// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.collect;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Immutable copies without nulls, in the order of the original. The JDK's copies have another order in each JVM. */
public final class Ordered {
    private static final int MAX_IN_ARRAY = 32;

    private Ordered() {}

    public static <T> Set<T> copyOf(Collection<? extends T> elements) {
        List<T> all = List.copyOf(elements);
        return switch (all.size()) {
            case 0 -> Set.of();
            case 1 -> Set.of(all.get(0));
            default -> Collections.unmodifiableSet(new LinkedHashSet<>(all));
        };
    }

    /** The map must not change meanwhile. */
    public static <K, V> Map<K, V> copyOf(Map<K, V> map) {
        if (map.isEmpty()) {
            return Map.of();
        }
        if (map.size() == 1) {
            return Map.copyOf(map);
        }
        if (map.size() <= MAX_IN_ARRAY) {
            return map instanceof ArrayMap ? map : new ArrayMap<>(map);
        }
        Map<K, V> copy = new LinkedHashMap<>();
        map.forEach((key, value) -> copy.put(Objects.requireNonNull(key), Objects.requireNonNull(value)));
        return Collections.unmodifiableMap(copy);
    }

    /** A copy with a further element at its end. */
    public static <T> List<T> with(Collection<T> elements, T added) {
        if (elements.isEmpty()) {
            return List.of(added);
        }
        List<T> all = new ArrayList<>(elements);
        all.add(added);
        return List.copyOf(all);
    }

    /** A copy without the first element that equals the given one. */
    public static <T> List<T> without(Collection<T> elements, Object removed) {
        if (elements.size() == 1 && elements.contains(removed)) {
            return List.of();
        }
        List<T> others = new ArrayList<>(elements);
        others.remove(removed);
        return List.copyOf(others);
    }

    /** A copy in which a key has the given value. */
    public static <K, V> Map<K, V> with(Map<K, V> map, K key, V value) {
        if (map.isEmpty() || (map.size() == 1 && map.containsKey(key))) {
            return Map.of(key, value);
        }
        Map<K, V> changed = new LinkedHashMap<>(map);
        changed.put(key, value);
        return copyOf(changed);
    }

    /** Keys and values alternate in one array, because each queue of each client has several maps by broker. */
    @SuppressWarnings("unchecked")
    private static final class ArrayMap<K, V> extends AbstractMap<K, V> {
        private final Object[] pairs;

        ArrayMap(Map<K, V> map) {
            pairs = new Object[2 * map.size()];
            int next = 0;
            for (Entry<K, V> entry : map.entrySet()) {
                pairs[next++] = Objects.requireNonNull(entry.getKey());
                pairs[next++] = Objects.requireNonNull(entry.getValue());
            }
        }

        @Override
        public int size() {
            return pairs.length / 2;
        }

        @Override
        public @Nullable V get(Object key) {
            for (int i = 0; i < pairs.length; i += 2) {
                if (pairs[i].equals(key)) {
                    return (V) pairs[i + 1];
                }
            }
            return null;
        }

        @Override
        public boolean containsKey(Object key) {
            return get(key) != null;
        }

        @Override
        public void forEach(BiConsumer<? super K, ? super V> action) {
            for (int i = 0; i < pairs.length; i += 2) {
                action.accept((K) pairs[i], (V) pairs[i + 1]);
            }
        }

        @Override
        public Set<Entry<K, V>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public int size() {
                    return pairs.length / 2;
                }

                @Override
                public Iterator<Entry<K, V>> iterator() {
                    return new Entries();
                }
            };
        }

        private final class Entries implements Iterator<Entry<K, V>> {
            private int next;

            @Override
            public boolean hasNext() {
                return next < pairs.length;
            }

            @Override
            public Entry<K, V> next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                next += 2;
                return Map.entry((K) pairs[next - 2], (V) pairs[next - 1]);
            }
        }
    }
}
