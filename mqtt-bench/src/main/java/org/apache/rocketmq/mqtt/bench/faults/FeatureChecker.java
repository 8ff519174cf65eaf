// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.bench.load.Report;

/** Judges the history of one feature. Safe for any thread. */
interface FeatureChecker {
    /** Changes with each acknowledgement and each arrival. */
    long progress();

    /** Whether all messages are acknowledged, and all has arrived that must arrive. */
    boolean isComplete();

    /** Only when no more messages are on their way. */
    List<Finding> findings();

    /** For the report. */
    Map<String, Long> counts();

    /** Names of the counts that must not be 0, or else the run proves nothing. */
    List<String> needed();

    /** Adds the counts and all faults, under the conditions of {@link #findings()}. */
    default void describe(String feature, Report report) {
        Map<String, Long> counts = counts();
        counts.forEach((name, count) -> report.put(feature, name, count));
        needed().stream()
                .filter(name -> counts.getOrDefault(name, 0L) == 0)
                .forEach(name -> report.fault(feature + ": nothing was checked, since " + name + " is 0"));
        Map<String, Integer> kinds = new TreeMap<>();
        findings().forEach(one -> kinds.merge(one.what(), 1, Integer::sum));
        kinds.forEach((what, count) -> report.fault(feature + ": " + count + " " + what));
    }
}
