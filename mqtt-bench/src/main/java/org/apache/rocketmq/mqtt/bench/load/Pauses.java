// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The longest time for which each client has waited for a message, from when it was due. Safe for any thread. */
public final class Pauses {

    private final Map<String, Long> longestNanos = new ConcurrentHashMap<>();

    void record(String client, long nanos) {
        longestNanos.merge(client, nanos, Math::max);
    }

    public long longestMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestNanos.values().stream().reduce(0L, Math::max));
    }

    /** For a row of the report; percentiles are of the clients. */
    public Map<String, Object> columns() {
        Latencies all = new Latencies();
        longestNanos.values().forEach(all::record);
        Map<String, Object> columns = Report.map("clients", all.count());
        columns.put("p50_ms", all.percentile(50) / 1_000);
        columns.put("p99_ms", all.percentile(99) / 1_000);
        columns.put("max_ms", longestMillis());
        columns.put(
                "1_s_or_more",
                longestNanos.values().stream()
                        .filter(nanos -> nanos >= TimeUnit.SECONDS.toNanos(1))
                        .count());
        return columns;
    }
}
