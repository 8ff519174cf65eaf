// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.util.List;
import org.apache.rocketmq.mqtt.bench.load.Report;

/** Judges whether a live heap grows: it compares the medians of the first and the last third of its samples. */
final class HeapGrowth {
    private static final int FEWEST_SAMPLES = 6;

    /** The number of connected devices varies, and so does the part of the Raft log that is in memory. */
    private static final double NOISE_MB = 4;

    private HeapGrowth() {}

    /** @param samples in MB, of the second half of a run */
    static void describe(String name, List<Double> samples, Report report) {
        int count = samples.size();
        if (count < FEWEST_SAMPLES) {
            report.fault(name + ": " + count + " samples in the second half (expected: >= " + FEWEST_SAMPLES + ")");
            return;
        }
        double early = median(samples.subList(0, count / 3));
        double late = median(samples.subList(count - count / 3, count));
        report.row("heap", "second half", name, "early_mb", early, "late_mb", late);
        if (late - early > NOISE_MB) {
            report.fault(
                    name + " grew from " + Math.round(early) + " to " + Math.round(late) + " MB in the second half");
        }
    }

    private static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
