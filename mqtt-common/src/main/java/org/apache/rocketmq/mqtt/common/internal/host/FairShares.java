// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/**
 * Counts what each tenant has of a common limit. Where the limit refuses, a tenant gets more only while it has less than
 * is free. Where it displaces, the {@linkplain #largest largest} holder loses. Not thread-safe.
 */
public final class FairShares {
    private final Map<Tenant, Long> held = new HashMap<>();
    private final long limit;
    private long total;

    public FairShares(long limit) {
        this.limit = limit;
    }

    /** So the first tenant can take half of the limit, and the next one half of the rest. */
    public static boolean hasRoom(long own, long total, long limit) {
        return own < limit - total;
    }

    public boolean hasRoom(Tenant tenant) {
        return hasRoom(of(tenant), total, limit);
    }

    /** The things of the holder that has most, in their order. There must be at least one thing. */
    public static <T> List<T> largest(Collection<T> things, Function<T, Object> holder) {
        Map<Object, List<T>> byHolder =
                things.stream().collect(Collectors.groupingBy(holder, LinkedHashMap::new, Collectors.toList()));
        return Collections.max(byHolder.values(), Comparator.comparingInt(List::size));
    }

    /** @param amount negative to give it back */
    public void add(Tenant tenant, long amount) {
        total += amount;
        held.merge(tenant, amount, Long::sum);
        held.remove(tenant, 0L);
    }

    public long total() {
        return total;
    }

    public long of(Tenant tenant) {
        return held.getOrDefault(tenant, 0L);
    }

    public Set<Tenant> holders() {
        return held.keySet();
    }
}
