// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.checks.Finding;
import org.junit.jupiter.api.Test;

final class SummaryTest {
    private final Summary summary = new Summary();
    private final StringWriter output = new StringWriter();

    @Test
    void reportsTheSpeedOfEachMinute() {
        add(600, 30, List.of());
        add(600, 60, List.of());
        add(3000, 90, List.of(new Finding("lost", "m1 is lost")));
        add(3000, 120, List.of());

        assertThat(output.toString().lines())
                .containsExactly(
                        "so far 2 seeds, 0 with findings; now 20 simulated seconds a second",
                        "so far 4 seeds, 1 with findings; now 100 simulated seconds a second");
    }

    private void add(long simulatedSeconds, long elapsedSeconds, List<Finding> findings) {
        summary.add(1, new Outcome(findings, new TreeMap<>(), Duration.ofSeconds(simulatedSeconds), 0), findings);
        summary.printProgress(new PrintWriter(output), Duration.ofSeconds(elapsedSeconds));
    }
}
