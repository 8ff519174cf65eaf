// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FiguresPageTest {
    private final Report report = new Report("figures");

    @TempDir
    private Path folder;

    private void finished(String part, String file, String text) throws IOException {
        Path own = Files.createDirectory(folder.resolve(part));
        Files.writeString(own.resolve(file), text);
        Files.createFile(own.resolve("done"));
    }

    private String page() throws Exception {
        new FiguresPage().run(Options.of("figures").parse(List.of("--results", folder.toString())), report);
        return Files.readString(folder.resolve("figures.md"));
    }

    @Test
    void showsMediansWithRangesAndFailedTurns() throws Exception {
        finished("fleet", "measurements.csv", """
                1,GATEWAY,QOS2_STORED,MEDIAN,RUNNING,6300,5.5.0
                2,GATEWAY,QOS2_STORED,MEDIAN,RUNNING,27000,5.5.0
                3,GATEWAY,QOS2_STORED,MEDIAN,RUNNING,8000,5.5.0
                1,HIVEMQ,QOS2_STORED,MEDIAN,RUNNING,800,
                2,HIVEMQ,QOS2_STORED,MEDIAN,RUNNING,NaN,
                1,HIVEMQ,FANOUT,DELIVERED,RUNNING,NaN,
                """);

        assertThat(page())
                .contains("| median latency in ms | **8.0** (6.3–27) | **0.80** (0.80–0.80), 1 failed |")
                .contains("| 1 publisher to 500 subscribers | deliveries/s | – | failed |")
                .endsWith("in this order: **8.0**, **0.80**\n");
        Path chart = folder.resolve("figures.svg");
        assertThat(DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(chart.toFile())
                        .getDocumentElement()
                        .getTextContent())
                .contains("Messages of devices", "lower is better", "8.0", "0.80", "failed");
        assertThat(chart).content().contains("width='285'", "width='29'");
    }

    @Test
    void showsTheTimesOfAStormInSeconds() throws Exception {
        Report storm = new Report("storm");
        storm.row("phases", "phase", "waiting", "seconds", 7.5, "bystander_longest_ms", 320L);
        finished(
                "storm",
                "measurements.csv",
                "1,GATEWAY,STORM,RETURN_TO_COMMANDS,RUNNING," + Figure.RETURN_TO_COMMANDS.in(storm) + ",5.5.0\n"
                        + "1,GATEWAY,STORM,BYSTANDER,RUNNING," + Figure.BYSTANDER.in(storm) + ",5.5.0\n");

        assertThat(page()).contains("| seconds until all are online | **7.5** ", " client in ms | 320 ");
    }

    @Test
    void readsTheReportsOfSingleRuns() throws Exception {
        Report kill = new Report("kill");
        kill.row("qos", "delivered", 1_000L);
        kill.row("qos", "delivered", 234L);
        kill.put("run", "kills", 20);
        finished("kill", "output.txt", kill.json());
        Report front = new Report("front");
        List.of(210, 560, 420).forEach(millis -> front.row("steps", "longest_pause_ms", millis));
        front.put("ratio", "front_minus_direct_p50_us", 71.5);
        finished("front", "output.txt", front.json());
        finished("heap", "measurements.csv", "1,GATEWAY,HEAP,HEAP,RUNNING,6123,5.5.0\n");

        assertThat(page())
                .contains("| 20 times `kill -9`")
                .endsWith("**0.56 s**, **0.07 ms**, **6.1 kB**, **1,234**\n");
    }

    @Test
    void leavesOutAPartThatHasFailed() throws Exception {
        finished("heap", "measurements.csv", "1,GATEWAY,HEAP,HEAP,RUNNING,6123,5.5.0\n");
        Files.delete(folder.resolve("heap/done"));

        assertThat(page()).doesNotContain("kB");
        assertThat(report.text()).contains("the part heap is left out");
    }

    @Test
    void thePageHasTheRowsThatAreMeasured() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/benchmarks.md"));
        String script = Files.readString(Path.of("figures.sh"));
        for (Comparison comparison : Comparison.ALL) {
            String command = script.lines()
                    .filter(line -> line.strip().startsWith(comparison.part() + ") "))
                    .findFirst()
                    .orElseThrow();
            List<String> words = List.of(command.split("[ ,]", -1));
            assertThat(page).contains("### " + comparison.heading());
            comparison.servers().forEach(server -> assertThat(words).contains(server.id()));
            for (Comparison.Line line : comparison.lines()) {
                assertThat(page).contains("| " + line.work() + " |", "| " + line.unit() + " |");
                assertThat(words).contains(line.workload().id());
            }
        }
    }
}
