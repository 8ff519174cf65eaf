// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.guard.RejectReason;
import org.junit.jupiter.api.Test;

/** Generates docs/reference/metrics.md from the registered metrics and from metrics.properties, which describes each of them. */
final class GeneratedMetricsTest {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path DESCRIPTIONS =
            Path.of("src/main/resources/org/apache/rocketmq/mqtt/launcher/meters/metrics.properties");
    private static final String DISCARD = "mqtt_discard.";
    private static final String DEVELOPERS = "## Metrics for developers";
    private static final String HEAD = "| Metric | Type | Labels | Meaning |\n|---|---|---|---|\n";

    private final List<String> lines = Files.readAllLines(DESCRIPTIONS);
    private final Map<String, ScrapedMetric> metrics = ScrapedMetric.parse(RegisteredMetrics.scrape(ROOT));

    GeneratedMetricsTest() throws IOException {}

    @Test
    void eachMetricHasADescription() {
        Set<String> described = new TreeSet<>();
        names().filter(name -> !name.startsWith(DISCARD))
                .forEach(name ->
                        described.add(find(name).map(ScrapedMetric::name).orElse(name)));

        assertThat(described)
                .as("metrics in %s, compared with those that the code registers", DESCRIPTIONS)
                .containsExactlyInAnyOrderElementsOf(
                        metrics.keySet().stream().filter(ScrapedMetric::isOurs).toList());
    }

    @Test
    void eachReasonOfADiscardHasADescription() throws IOException {
        Set<String> reasons = RegisteredMetrics.discardReasons(ROOT);
        Arrays.stream(RejectReason.values()).map(RejectReason::tag).forEach(reasons::add);

        assertThat(names().filter(name -> name.startsWith(DISCARD)).map(name -> name.substring(DISCARD.length())))
                .as("reasons in %s, compared with those in the code", DESCRIPTIONS)
                .containsExactlyInAnyOrderElementsOf(reasons);
    }

    @Test
    void pageDescribesEachMetric() throws IOException {
        StringBuilder page = new StringBuilder();
        int developers = lines.indexOf(DEVELOPERS);
        for (String line : lines.subList(0, developers)) {
            if (line.startsWith("## ")) {
                page.append(line).append("\n\n");
                page.append(line.contains("mqtt_discard") ? "| Reason | Meaning |\n|---|---|\n" : HEAD);
            } else if (line.isEmpty()) {
                page.append(page.isEmpty() ? "" : "\n");
            } else if (!line.startsWith("#")) {
                page.append(row(line));
            }
        }
        page.append(DEVELOPERS).append("\n\nThese show the inner workings. `/metrics` has a help text for each.\n\n");
        page.append(list(names(lines.subList(developers, lines.size()))
                .flatMap(name -> find(name).stream())
                .map(ScrapedMetric::name)));
        page.append("\n## Java virtual machine and process\n\n");
        page.append(list(metrics.keySet().stream().filter(name -> !ScrapedMetric.isOurs(name))));
        GeneratedFile.checkPage("docs/reference/metrics.md", page.toString());
    }

    private String row(String line) {
        String[] parts = line.split("=", 2);
        return parts[0].startsWith(DISCARD)
                ? "| `" + parts[0].substring(DISCARD.length()) + "` | " + parts[1] + " |\n"
                : find(parts[0]).map(ScrapedMetric::row).orElse("");
    }

    private static String list(Stream<String> names) {
        return names.collect(Collectors.joining("`,\n`", "`", "`\n"));
    }

    private Stream<String> names() {
        return names(lines);
    }

    private static Stream<String> names(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> line.substring(0, line.indexOf('=')));
    }

    /** Counters and timers have a suffix in a scrape. */
    private Optional<ScrapedMetric> find(String name) {
        return List.of("", "_total", "_seconds").stream()
                .map(suffix -> metrics.get(name + suffix))
                .filter(Objects::nonNull)
                .findFirst();
    }
}
