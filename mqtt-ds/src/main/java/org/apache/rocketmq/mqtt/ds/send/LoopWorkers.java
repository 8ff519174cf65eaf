// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import org.apache.rocketmq.mqtt.ds.internal.OwnerLoop;
import org.jspecify.annotations.Nullable;

/**
 * Passes items to the worker of their key, on its loop and in the order of the calls. A worker begins on the loop of its
 * first item, and stays there until it has no work, even if its client has moved to another loop. Any thread.
 */
final class LoopWorkers<K, T> {
    private final ConcurrentMap<K, Worker<T>> workers = new ConcurrentHashMap<>();
    private final BiFunction<K, @Nullable Worker<T>, Worker<T>> reserve;

    /** State that only its loop uses. */
    abstract static class Worker<T> {
        final OwnerLoop loop;
        private volatile long posted; // changed only while the map computes its key
        private long taken; // a worker without a pause can pass 2^32 items within a day

        Worker(OwnerLoop loop) {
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

    /** Creates the worker of a key, which has to {@link #release} it. */
    @FunctionalInterface
    interface Factory<K, T> {
        Worker<T> create(K key, LoopWorkers<K, T> workers);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate")
    LoopWorkers(Factory<K, T> factory) {
        this.reserve = (key, present) -> {
            Worker<T> worker = present == null ? factory.create(key, this) : present;
            worker.posted++;
            return worker;
        };
    }

    void add(K key, T item) {
        Worker<T> worker = workers.compute(key, reserve);
        // An item from another thread may still wait in the loop's tasks. This item must not overtake it.
        // (LoopWorkersTest#anItemDoesNotOvertakeOneFromAnotherThread_MQTT_4_6_0_5)
        if (worker.loop.isCurrent() && worker.posted == worker.taken + 1) {
            worker.take(item);
        } else {
            worker.loop.post(() -> worker.take(item));
        }
    }

    boolean has(K key) {
        return workers.containsKey(key);
    }

    /**
     * A worker calls this on its loop when it has no work. It stays if an item is on its way to it: a new worker could
     * otherwise start the next item before that item.
     * See {@code LoopWorkersTest#anItemDoesNotOvertakeOneFromAnotherThread_MQTT_4_6_0_5}.
     */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    void release(K key, Worker<T> idle) {
        workers.computeIfPresent(
                key, (same, worker) -> worker == idle && worker.posted == worker.taken ? null : worker);
    }
}
