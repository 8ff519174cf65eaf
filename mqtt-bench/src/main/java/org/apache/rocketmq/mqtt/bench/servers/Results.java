// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;

/** All measurements of one folder. Its file has a line for each, and grows with each run. */
final class Results {
    private static final String FILE = "measurements.csv";

    /** Whether a server has just started or has worked for a while. */
    enum State {
        COLD,
        WARM
    }

    /** A figure of a workload. */
    record Row(Workload workload, Figure figure) {}

    /** @param round measurements of the same round are compared */
    record Measurement(long round, Server server, Row row, State state, double value) {
        private static Measurement parse(String line) {
            String[] words = line.split(",", -1);
            Row row = new Row(Workload.valueOf(words[2]), Figure.valueOf(words[3]));
            return new Measurement(
                    Long.parseLong(words[0]),
                    Server.valueOf(words[1]),
                    row,
                    State.valueOf(words[4]),
                    Double.parseDouble(words[5]));
        }

        private String line() {
            return round + "," + server + "," + row.workload + "," + row.figure + "," + state + "," + value;
        }
    }

    private final Path folder;
    private final List<Measurement> all = new ArrayList<>();

    /** Reads the measurements of earlier runs. */
    Results(Path folder) throws IOException {
        this.folder = folder;
        Path file = folder.resolve(FILE);
        if (Files.exists(file)) {
            Files.readAllLines(file).forEach(line -> all.add(Measurement.parse(line)));
        }
    }

    void add(Measurement measurement) {
        all.add(measurement);
    }

    /** Writes the measurements, the table and the chart. */
    void save() throws IOException {
        String lines = all.stream().map(one -> one.line() + "\n").collect(Collectors.joining());
        AtomicFile.write(folder.resolve(FILE), lines.getBytes(StandardCharsets.UTF_8)); // contains all earlier runs
        Files.writeString(folder.resolve("table.md"), Table.of(this));
        Files.writeString(folder.resolve("chart.svg"), Chart.of(this));
    }

    /** What was measured, in the order of the workloads. */
    List<Row> rows() {
        return Stream.of(Workload.values())
                .flatMap(workload -> workload.figures().stream().map(figure -> new Row(workload, figure)))
                .filter(row -> all.stream().anyMatch(one -> one.row.equals(row)))
                .toList();
    }

    private Map<Long, Double> valuesByRound(Row row, State state, Server server) {
        Map<Long, Double> values = new TreeMap<>();
        all.stream()
                .filter(one -> one.row.equals(row) && one.state == state && one.server == server)
                .forEach(one -> values.put(one.round, one.value));
        return values;
    }

    Optional<Spread> measured(Row row, State state, Server server) {
        return Spread.of(valuesByRound(row, state, server).values());
    }

    /** How many times as fast as this gateway the other server was in the same round. */
    Optional<Spread> speed(Row row, State state, Server other) {
        Map<Long, Double> gateway = valuesByRound(row, state, Server.GATEWAY);
        Map<Long, Double> speeds = valuesByRound(row, state, other);
        speeds.keySet().retainAll(gateway.keySet());
        speeds.replaceAll((round, value) -> row.figure.speed(value, Objects.requireNonNull(gateway.get(round))));
        return Spread.of(speeds.values());
    }
}
