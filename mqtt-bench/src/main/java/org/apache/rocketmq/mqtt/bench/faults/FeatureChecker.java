// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.bench.load.Report;

/** Judges the history of one feature. Safe for any thread. */
abstract class FeatureChecker {
    private final Map<String, Long> counts = new TreeMap<>();
    private long progress;

    final synchronized void count(String name) {
        counts.merge(name, 1L, Long::sum);
        progressed();
    }

    final synchronized void progressed() {
        progress++;
    }

    /** Changes with each acknowledgement and each arrival. */
    final synchronized long progress() {
        return progress;
    }

    /** Whether all messages are acknowledged, and all has arrived that must arrive. */
    abstract boolean isComplete();

    /** Only when no more messages are on their way. */
    abstract List<Finding> findings();

    /** For the report. */
    final synchronized Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }

    /** Names of the counts that must not be 0, or else the run proves nothing. */
    abstract List<String> needed();

    /** Adds the counts and all faults, under the conditions of {@link #findings()}. */
    final void describe(String feature, Report report) {
        Map<String, Long> all = counts();
        all.forEach((name, count) -> report.put(feature, name, count));
        needed().stream()
                .filter(name -> all.getOrDefault(name, 0L) == 0)
                .forEach(name -> report.fault(feature + ": nothing was checked, since " + name + " is 0"));
        Map<String, Integer> kinds = new TreeMap<>();
        findings().forEach(one -> kinds.merge(one.what(), 1, Integer::sum));
        kinds.forEach((what, count) -> report.fault(feature + ": " + count + " " + what));
    }
}
