// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.AtomicHistogram;

/** A histogram in microseconds with three digits. Any thread may record and count; read the rest when the run is over. */
public final class Latencies {
    private static final long MOST = TimeUnit.MINUTES.toMicros(10);

    private final AtomicHistogram histogram = new AtomicHistogram(MOST, 3);

    /** Times are clamped to the range from 0 to ten minutes. */
    public void record(long nanos) {
        histogram.recordValue(Math.max(0, Math.min(MOST, TimeUnit.NANOSECONDS.toMicros(nanos))));
    }

    public void add(Latencies other) {
        histogram.add(other.histogram);
    }

    public long count() {
        return histogram.getTotalCount();
    }

    /** In microseconds. */
    public long percentile(double percent) {
        return histogram.getValueAtPercentile(percent);
    }

    /** Adds the count, the percentiles and the maximum, all in microseconds. */
    public Map<String, Object> row(String column, String name) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put(column, name);
        row.put("count", count());
        row.put("min_us", count() == 0 ? 0 : histogram.getMinValue());
        row.put("p50_us", percentile(50));
        row.put("p90_us", percentile(90));
        row.put("p99_us", percentile(99));
        row.put("p99.9_us", percentile(99.9));
        row.put("max_us", histogram.getMaxValue());
        return row;
    }
}
