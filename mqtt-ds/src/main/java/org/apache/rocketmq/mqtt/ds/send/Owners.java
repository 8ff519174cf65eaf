// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import org.apache.rocketmq.mqtt.ds.internal.OwnerLoop;
import org.jspecify.annotations.Nullable;

/**
 * Passes items to the owner of their key, on its loop and in the order of the calls. An owner begins on the loop of its
 * first item, and stays there until it has no work, even if its client has moved to another loop. Any thread.
 */
final class Owners<K, T> {
    private final ConcurrentMap<K, Owner<T>> owners = new ConcurrentHashMap<>();
    private final BiFunction<K, @Nullable Owner<T>, Owner<T>> reserve;

    /** State that only its loop uses. */
    abstract static class Owner<T> {
        final OwnerLoop loop;
        private volatile long posted; // changed only while the map computes its key
        private long taken; // an owner without a pause can pass 2^32 items within a day

        Owner(OwnerLoop loop) {
            this.loop = loop;
        }

        abstract void add(T item);

        boolean isAtFirstItem() {
            return taken == 1;
        }

        private void take(T item) {
            taken++;
            add(item);
        }
    }

    /** Creates the owner of a key, which has to {@link #release} it. */
    @FunctionalInterface
    interface Factory<K, T> {
        Owner<T> create(K key, Owners<K, T> owners);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate")
    Owners(Factory<K, T> factory) {
        this.reserve = (key, present) -> {
            Owner<T> owner = present == null ? factory.create(key, this) : present;
            owner.posted++;
            return owner;
        };
    }

    void add(K key, T item) {
        Owner<T> owner = owners.compute(key, reserve);
        if (owner.loop.isCurrent() && owner.posted == owner.taken + 1) {
            owner.take(item);
        } else {
            owner.loop.post(() -> owner.take(item));
        }
    }

    boolean has(K key) {
        return owners.containsKey(key);
    }

    /** An owner calls this on its loop when it has no work. It stays if an item is on its way. */
    void release(K key, Owner<T> idle) {
        owners.computeIfPresent(key, (same, owner) -> owner == idle && owner.posted == owner.taken ? null : owner);
    }
}
