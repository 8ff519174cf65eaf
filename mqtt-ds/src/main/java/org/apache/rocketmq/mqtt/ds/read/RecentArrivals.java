// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.jspecify.annotations.Nullable;

/**
 * The latest arrival in each queue at each broker, for subscribers that come a moment later. Thread-safe. An arrival in
 * a known queue takes no lock and no memory.
 */
public final class RecentArrivals {

    /** After this time, a message is in its queue, and each gateway with a lease has the routes from before it. */
    static final long AGE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final int capacity;
    private final LongSupplier nanos;

    private volatile Map<QueueName, Latest> young = new ConcurrentHashMap<>();

    // Guarded by this:
    private Map<QueueName, Latest> old = new ConcurrentHashMap<>();
    private @Nullable Latest forgotten;

    /**
     * @param position in the commit log, or {@link ArrivalListener#UNKNOWN}
     * @param isRecent whether it is younger than {@link #AGE_NANOS}
     */
    public record Arrival(Broker broker, long position, boolean isRecent) {}

    /** One of a list. Arrivals without a position have their own entry, because they may be behind the others. */
    private record Latest(
            Broker broker,
            AtomicLong position,
            AtomicLong atNanos,
            @Nullable Latest next) {}

    /** @param capacity it keeps at least so many queues, and at most twice as many */
    public RecentArrivals(int capacity, LongSupplier nanos) {
        this.capacity = capacity;
        this.nanos = nanos;
    }

    @SuppressWarnings("ReferenceEquality") // the same object is meant
    public void add(QueueName queue, Broker broker, long position) {
        Map<QueueName, Latest> seen = young;
        long now = nanos.getAsLong();
        if (!raise(seen.get(queue), broker, position, now) || seen != young) {
            insert(queue, broker, position, now);
        }
    }

    private synchronized void insert(QueueName queue, Broker broker, long position, long now) {
        Latest known = young.containsKey(queue) ? young.get(queue) : old.remove(queue);
        young.put(queue, with(known, broker, position, now));
        if (young.size() >= capacity) {
            for (Latest first : old.values()) {
                for (Latest each = first; each != null; each = each.next) {
                    forgotten = with(forgotten, each.broker, each.position.get(), each.atNanos.get());
                }
            }
            old = young;
            young = new ConcurrentHashMap<>();
        }
    }

    private static Latest with(@Nullable Latest first, Broker broker, long position, long atNanos) {
        return first != null && raise(first, broker, position, atNanos)
                ? first
                : new Latest(broker, new AtomicLong(position), new AtomicLong(atNanos), first);
    }

    /** False if the list has no entry for the arrival. */
    private static boolean raise(@Nullable Latest first, Broker broker, long position, long atNanos) {
        for (Latest each = first; each != null; each = each.next) {
            if (each.broker.equals(broker) && (each.position.get() < 0) == (position < 0)) {
                each.position.accumulateAndGet(position, Math::max);
                each.atNanos.accumulateAndGet(atNanos, (one, other) -> other - one > 0 ? other : one);
                return true;
            }
        }
        return false;
    }

    public synchronized List<Arrival> of(QueueName queue) {
        return listOf(young.containsKey(queue) ? young.get(queue) : old.get(queue));
    }

    /** The latest arrivals in all queues that had to give way. To be called after {@link #of}. */
    public synchronized List<Arrival> forgotten() {
        return listOf(forgotten);
    }

    private List<Arrival> listOf(@Nullable Latest first) {
        List<Arrival> all = new ArrayList<>(0);
        for (Latest each = first; each != null; each = each.next) {
            all.add(new Arrival(each.broker, each.position.get(), nanos.getAsLong() - each.atNanos.get() < AGE_NANOS));
        }
        return all;
    }
}
