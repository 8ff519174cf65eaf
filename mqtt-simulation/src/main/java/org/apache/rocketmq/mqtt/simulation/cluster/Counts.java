// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.cluster;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.port.Meters;

/** Adds up the counters of all processes of a run. They show which paths of the gateway a run has reached. */
public final class Counts implements Meters {
    private final SortedMap<String, long[]> values = new TreeMap<>();

    @Override
    public Counter counter(String name, String... tags) {
        long[] value = values.computeIfAbsent(name + " " + String.join(" ", tags), key -> new long[1]);
        return amount -> value[0] += amount;
    }

    @Override
    public Timer timer(String name, String... tags) {
        return nanos -> {};
    }

    @Override
    public void gauge(String name, LongSupplier value, String... tags) {
        // gauges of different processes have no sum
    }

    public long sum(String name) {
        return values.subMap(name + " ", name + "!").values().stream()
                .mapToLong(value -> value[0])
                .sum();
    }

    /** Without the counters that are zero. */
    public SortedMap<String, Long> all() {
        SortedMap<String, Long> all = new TreeMap<>();
        values.forEach((name, value) -> all.put(name.strip(), value[0]));
        all.values().removeIf(value -> value == 0);
        return all;
    }
}
