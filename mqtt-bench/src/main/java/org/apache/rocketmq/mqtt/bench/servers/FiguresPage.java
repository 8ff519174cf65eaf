// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Scenario;
import org.apache.rocketmq.mqtt.bench.servers.Results.Row;
import org.apache.rocketmq.mqtt.bench.servers.Results.State;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;

/** Writes the tables and the chart of docs/reference/benchmarks.md from the parts that figures.sh has finished. */
public final class FiguresPage implements Scenario {
    private static final Pattern BOLD = Pattern.compile("\\*\\*[^*]+\\*\\*");
    private static final String TWO_COLUMNS = "| work | result |\n|---|---|\n";

    @Override
    public void run(Options options, Report report) throws IOException, UsageException {
        Path folder = options.folder("results");
        List<Comparison.Measured> tables = new ArrayList<>();
        StringBuilder page = new StringBuilder();
        for (Comparison comparison : Comparison.ALL) {
            if (isDone(folder, comparison.part(), report)) {
                Comparison.Measured table = comparison.read(folder.resolve(comparison.part()));
                tables.add(table);
                page.append("### " + comparison.heading() + "\n\n" + table.markdown() + "\n");
            }
        }
        if (isDone(folder, "front", report)) {
            page.append("### Front\n\n" + TWO_COLUMNS + front(json(folder.resolve("front"))) + "\n");
        }
        page.append("### Memory and crashes\n\n" + TWO_COLUMNS);
        if (isDone(folder, "heap", report)) {
            page.append(heap(new Results(folder.resolve("heap"))));
        }
        if (isDone(folder, "kill", report)) {
            page.append(kill(json(folder.resolve("kill"))));
        }
        String bold = BOLD.matcher(page).results().map(found -> found.group()).collect(Collectors.joining(", "));
        Files.writeString(folder.resolve("figures.md"), page + "\nThe README repeats, in this order: " + bold + "\n");
        Files.writeString(folder.resolve("figures.svg"), BarChart.of(tables));
    }

    /** The figures of a part that has failed mean nothing. */
    private static boolean isDone(Path folder, String part, Report report) {
        boolean isDone = Files.exists(folder.resolve(part).resolve("done"));
        if (!isDone) {
            report.note("the part " + part + " is left out: it has not finished");
        }
        return isDone;
    }

    private static String front(Map<?, ?> report) throws IOException {
        List<Map<?, ?>> steps = rows(report, "steps");
        List<String> changes = List.of(
                "longest pause of a client, with two gateways",
                "the same while one of them stops",
                "the same while it starts again, and takes its share");
        if (steps.size() != changes.size()) {
            throw new IOException("steps of the part front: " + steps.size() + " (expected: " + changes.size() + ")");
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < changes.size(); i++) {
            String pause = Spread.rounded(number(steps.get(i), "longest_pause_ms") / 1000) + " s";
            text.append(line(changes.get(i), i == 1 ? "**" + pause + "**" : pause));
        }
        double added = number(section(report, "ratio"), "front_minus_direct_p50_us") / 1000;
        return text + line("median latency that the front adds", String.format(Locale.ROOT, "**%.2f ms**", added));
    }

    private static String heap(Results results) throws IOException {
        Spread bytes = results.measured(
                        new Row(Workload.HEAP, Figure.HEAP, State.RUNNING), results.columnOf(Server.GATEWAY))
                .orElseThrow(() -> new IOException("the part heap has no figure"));
        return line(
                "heap for an idle device with one subscription",
                "**" + Spread.rounded(bytes.median() / 1000) + " kB**");
    }

    /** The part has finished, so its checks have passed. */
    private static String kill(Map<?, ?> report) throws IOException {
        double delivered = 0;
        for (Map<?, ?> row : rows(report, "qos")) {
            delivered += number(row, "delivered");
        }
        return line(
                String.format(
                        Locale.ROOT,
                        "%.0f times `kill -9` of the gateway under load",
                        number(section(report, "run"), "kills")),
                String.format(
                        Locale.ROOT,
                        "**%,.0f** deliveries; none missing, repeated at QoS 2 or out of order",
                        delivered));
    }

    private static String line(String work, String result) {
        return "| " + work + " | " + result + " |\n";
    }

    private static Map<?, ?> json(Path part) throws IOException {
        Path file = part.resolve("output.txt");
        String line = Files.readAllLines(file).stream()
                .filter(one -> one.startsWith("{\""))
                .findFirst()
                .orElseThrow(() -> new IOException(file + " has no report in JSON"));
        return RemotingSerializable.fromJson(line, Map.class);
    }

    private static Map<?, ?> section(Map<?, ?> report, String name) throws IOException {
        if (report.get(name) instanceof Map<?, ?> section) {
            return section;
        }
        throw new IOException("a report lacks the section " + name);
    }

    private static List<Map<?, ?>> rows(Map<?, ?> report, String name) throws IOException {
        if (report.get(name) instanceof List<?> rows) {
            return rows.stream().<Map<?, ?>>map(Map.class::cast).toList();
        }
        throw new IOException("a report lacks the table " + name);
    }

    private static double number(Map<?, ?> values, String name) throws IOException {
        if (values.get(name) instanceof Number number) {
            return number.doubleValue();
        }
        throw new IOException("a report lacks the figure " + name);
    }
}
