// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import com.google.common.cache.Cache;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Counts the references that the servers hold, by the field that leads to them, such as {@code Feeds.feeds}. It does not
 * enter the simulation, timers or channels. It leaves out the content of fields that are known to be bounded.
 */
final class Heap {
    private static final String PROJECT = "org.apache.rocketmq.mqtt.";
    private static final Pattern DEPENDENTS = Pattern.compile("(\\d+) dependents");
    private static final Set<String> AROUND_SERVERS = Set.of("MetaGroup", "SimMember");

    private final Set<String> bounded;
    private final Map<String, Integer> counts = new TreeMap<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Map.Entry<String, Object>> open = new ArrayDeque<>();

    private Heap(Set<String> bounded) {
        this.bounded = bounded;
    }

    static Map<String, Integer> behind(Collection<?> roots, Set<String> bounded) throws ReflectiveOperationException {
        Heap heap = new Heap(bounded);
        heap.add("root", roots);
        while (!heap.open.isEmpty()) {
            Map.Entry<String, Object> next = heap.open.remove();
            for (Object element : elementsOf(next.getValue()).toList()) {
                heap.add(next.getKey(), element);
            }
            heap.addFields(next.getValue());
        }
        return heap.counts;
    }

    private void add(String field, Object value) {
        if (value == null) {
            return;
        }
        counts.merge(field, 1, Integer::sum);
        if (!bounded.contains(field) && seen.add(value)) {
            open.add(Map.entry(field, value));
        }
    }

    private static Stream<?> elementsOf(Object value) throws ReflectiveOperationException {
        if (value instanceof Map<?, ?> map) {
            return Stream.of(map.keySet().toArray(), map.values().toArray()).flatMap(Arrays::stream);
        } else if (value instanceof Collection<?> collection) {
            return Arrays.stream(collection.toArray());
        } else if (value instanceof Object[] array) {
            return Arrays.stream(array);
        } else if (value instanceof Optional<?> optional) {
            return optional.stream();
        } else if (value instanceof AtomicReference<?> reference) {
            return Stream.of(reference.get());
        } else if (value instanceof CompletableFuture<?> future) {
            Matcher waiting = DEPENDENTS.matcher(future.toString()); // a minimal stage has no other method for it
            return Collections.nCopies(waiting.find() ? Integer.parseInt(waiting.group(1)) : 0, "").stream();
        } else if (value instanceof Cache<?, ?> cache) {
            return Stream.of(cache.asMap());
        }
        Class<?> caffeine = Class.forName("com.github.benmanes.caffeine.cache.Cache");
        return caffeine.isInstance(value)
                ? Stream.of(caffeine.getMethod("asMap").invoke(value))
                : Stream.empty();
    }

    private void addFields(Object owner) throws IllegalAccessException {
        for (Class<?> type = owner.getClass(); isEntered(type); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                    field.setAccessible(true);
                    add(type.getSimpleName() + "." + field.getName(), field.get(owner));
                }
            }
        }
    }

    private static boolean isEntered(Class<?> type) {
        return type.getName().startsWith(PROJECT)
                && (!type.getName().startsWith(PROJECT + "simulation.")
                        || AROUND_SERVERS.contains(type.getSimpleName()));
    }
}
