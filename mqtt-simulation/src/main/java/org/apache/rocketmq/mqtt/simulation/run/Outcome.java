// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import org.apache.rocketmq.mqtt.simulation.checks.Finding;

/**
 * The result of a run.
 *
 * @param counts what the checks have judged, and the counters of the gateways
 */
public record Outcome(List<Finding> findings, SortedMap<String, Long> counts, Duration simulated, long traceHash) {
    public boolean has(String kind) {
        return findings.stream().anyMatch(finding -> finding.kind().equals(kind));
    }
}
