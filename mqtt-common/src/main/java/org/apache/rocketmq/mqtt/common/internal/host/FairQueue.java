// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.util.AbstractCollection;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/** A queue for each tenant, served round-robin. At its limit, the owner drops from the longest one. Not thread-safe. */
public final class FairQueue<T> extends AbstractCollection<T> {
    /** None is empty. The first one is served next. */
    private final Map<Tenant, Deque<T>> queues = new LinkedHashMap<>();

    private final Function<T, Tenant> tenantOf;
    private int size;

    public FairQueue(Function<T, Tenant> tenantOf) {
        this.tenantOf = tenantOf;
    }

    @Override
    public boolean add(T element) {
        size++;
        return queues.computeIfAbsent(tenantOf.apply(element), first -> new ArrayDeque<>())
                .add(element);
    }

    /** The elements of the tenant that is served next, the oldest first. Only for reading; there must be one. */
    public Deque<T> next() {
        return queues.values().iterator().next();
    }

    /** The same for the tenant that has most. */
    public Deque<T> longest() {
        return Collections.max(queues.values(), Comparator.comparingInt(Deque::size));
    }

    /** Removes an element of this queue, and lets all other tenants go first. */
    public void served(T element) {
        Tenant tenant = tenantOf.apply(element);
        queues.put(tenant, Objects.requireNonNull(queues.remove(tenant)));
        drop(element);
    }

    /** Removes an element of this queue. */
    public void drop(T element) {
        Tenant tenant = tenantOf.apply(element);
        Deque<T> own = Objects.requireNonNull(queues.get(tenant));
        size -= own.remove(element) ? 1 : 0;
        if (own.isEmpty()) {
            queues.remove(tenant);
        }
    }

    @Override
    public Iterator<T> iterator() {
        return queues.values().stream().flatMap(Deque::stream).iterator();
    }

    @Override
    public int size() {
        return size;
    }
}
