// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.chart;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A moment that explains a chart.
 *
 * @param kind started or left, of a gateway; or drop, where the connections began to fall
 * @param from connections before a drop
 * @param to connections after it
 */
public record Mark(
        Instant at,
        String kind,
        @Nullable String gateway,
        @Nullable Long from,
        @Nullable Long to) {

    /** A drop loses at least this part of the connections, and at least {@link #LEAST_LOST}. */
    private static final double LEAST_PART = 0.1;

    private static final int LEAST_LOST = 5;

    static Mark started(String gateway, long millis) {
        return new Mark(Instant.ofEpochMilli(millis), "started", gateway, null, null);
    }

    static Mark left(String gateway, long millis) {
        return new Mark(Instant.ofEpochMilli(millis), "left", gateway, null, null);
    }

    /** Finds series of falling points. Small changes before the first large one do not belong to a drop. */
    static List<Mark> drops(Map<Long, Load> loads) {
        List<Long> times = loads.keySet().stream().sorted().toList();
        long[] values = times.stream()
                .mapToLong(time ->
                        Math.round(Objects.requireNonNull(loads.get(time)).connections()))
                .toArray();
        List<Mark> drops = new ArrayList<>();
        int top = 0;
        for (int last = 0; last < values.length; last++) {
            if (last + 1 < values.length && values[last + 1] < values[last]) {
                continue;
            }
            long lost = values[top] - values[last];
            if (lost >= Math.max(LEAST_LOST, values[top] * LEAST_PART)) {
                while (values[top] - values[top + 1] < lost / (double) (last - top) / 4) {
                    top++;
                }
                drops.add(new Mark(Instant.ofEpochMilli(times.get(top)), "drop", null, values[top], values[last]));
            }
            top = last + 1;
        }
        return drops;
    }
}
