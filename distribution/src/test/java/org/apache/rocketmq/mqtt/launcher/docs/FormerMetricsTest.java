// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.docs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.junit.jupiter.api.Test;

/**
 * Alarms and dashboards for earlier builds keep working. This test only finds the metrics in the source code;
 * {@code FormerMonitoringTest} checks that a running gateway serves them.
 */
final class FormerMetricsTest {

    @Test
    void metricsAreKept() throws IOException {
        List<String> offered = new ArrayList<>(offered());
        offered().forEach(metric -> offered.add(metric.replaceFirst("\\{.*", ""))); // queries need not name labels
        FormerList.assertKept("metrics.txt", offered);
    }

    /** Metrics with their labels, without those of the garbage collector, which depend on the JVM. */
    static List<String> offered() throws IOException {
        return RegisteredMetrics.scrape(Path.of(".."))
                .lines()
                .filter(line -> !line.startsWith("#") && !line.startsWith("jvm_gc_"))
                .map(line -> line.substring(0, line.lastIndexOf(' ')).replaceAll("=\"[^\"]*\"", ""))
                .distinct()
                .sorted()
                .toList();
    }
}
