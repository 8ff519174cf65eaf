// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Lets the tool of Prometheus check the queries. Debian has promtool in the package prometheus. */
@Tag("slow")
final class PromtoolTest {

    private static void run(String... arguments) throws IOException, InterruptedException {
        Outcome outcome = Outcome.of(new ProcessBuilder(Stream.concat(Stream.of("promtool"), Stream.of(arguments))
                        .toList())
                .directory(MonitoringFiles.FOLDER.toFile()));
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }

    @Test
    void alertsFireWhenTheyShould() throws Exception {
        run("test", "rules", "prometheus-rules-test.yml");
    }

    /** It reads queries only as rules. */
    @Test
    void queriesOfTheDashboardAreValid(@TempDir Path folder) throws Exception {
        List<Map<String, String>> rules = MonitoringFiles.queriesOfPanels().stream()
                .map(query -> Map.of("record", "panel", "expr", query.expression()))
                .distinct()
                .toList();
        Path file = folder.resolve("rules.yml");
        Files.writeString(file, new Yaml().dump(Map.of("groups", List.of(Map.of("name", "panels", "rules", rules)))));

        run("check", "rules", file.toAbsolutePath().toString());
    }
}
