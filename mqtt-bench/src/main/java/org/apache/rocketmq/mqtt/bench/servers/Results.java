// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;

/** All measurements of one folder. Its file has a line for each, and grows with each run. */
final class Results {
    private static final String FILE = "measurements.csv";
    private static final String SETUP_FILE = "setup.txt";

    /** How long a server has worked before a measurement. */
    enum State {
        /** It has just started. */
        COLD,
        /** It has done this work for a while. */
        WARM,
        /** It has done all kinds of work, and is not restarted between the rounds. */
        RUNNING;

        String title() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A figure of a workload. */
    record Row(Workload workload, Figure figure, State state) {
        private static final Comparator<Row> ORDER =
                Comparator.comparing(Row::workload).thenComparing(Row::figure).thenComparing(Row::state);
    }

    /** @param round measurements of the same round are compared */
    record Measurement(long round, Column column, Row row, double value) {
        /** The value of a turn with a fault. */
        static final double FAILED = Double.NaN;

        private static Measurement parse(String line) {
            String[] words = line.split(",", -1);
            return new Measurement(
                    Long.parseLong(words[0]),
                    new Column(Server.valueOf(words[1]), words[6]),
                    new Row(Workload.valueOf(words[2]), Figure.valueOf(words[3]), State.valueOf(words[4])),
                    Double.parseDouble(words[5]));
        }

        private String line() {
            return round + "," + column.server() + "," + row.workload + "," + row.figure + "," + row.state + "," + value
                    + "," + column.broker();
        }

        private boolean hasFailed() {
            return Double.isNaN(value);
        }
    }

    private final Path folder;
    private final List<Measurement> all = new ArrayList<>();
    private String setup;

    /** Reads the measurements of earlier runs. */
    Results(Path folder) throws IOException {
        this.folder = folder;
        Path file = folder.resolve(FILE);
        if (Files.exists(file)) {
            Files.readAllLines(file).forEach(line -> all.add(Measurement.parse(line)));
        }
        Path ofSetup = folder.resolve(SETUP_FILE);
        setup = Files.exists(ofSetup) ? Files.readString(ofSetup).strip() : "";
    }

    /**
     * @param options those that change the work or the gateways of all measurements
     * @throws UsageException if the folder has measurements with others
     */
    void useSetup(String options) throws UsageException {
        if (!all.isEmpty() && !options.equals(setup)) {
            throw new UsageException(
                    folder + " has measurements with " + (setup.isEmpty() ? "the default scale and gateways" : setup)
                            + " (expected: the same, or a new folder)");
        }
        setup = options;
    }

    void add(Measurement measurement) {
        all.add(measurement);
    }

    /** Writes the measurements, the table and the chart. */
    void save() throws IOException {
        String lines = all.stream().map(one -> one.line() + "\n").collect(Collectors.joining());
        AtomicFile.write(folder.resolve(FILE), lines.getBytes(StandardCharsets.UTF_8)); // contains all earlier runs
        Files.writeString(folder.resolve(SETUP_FILE), setup + "\n");
        String heading = setup.isEmpty() ? "" : "With `" + setup + "`:\n\n";
        Files.writeString(folder.resolve("table.md"), heading + Table.of(this) + CostTable.of(this));
        Files.writeString(folder.resolve("chart.svg"), Chart.of(this));
    }

    /** What was measured, in the order of the workloads. */
    List<Row> rows() {
        return all.stream().map(Measurement::row).distinct().sorted(Row.ORDER).toList();
    }

    List<State> states() {
        return rows().stream().map(Row::state).distinct().sorted().toList();
    }

    /** The servers that were measured, this gateway first. */
    List<Column> columns() {
        return all.stream()
                .map(Measurement::column)
                .distinct()
                .sorted(Column.ORDER)
                .toList();
    }

    /** The first column of this server; one without measurements if it has none. */
    Column columnOf(Server server) {
        return columns().stream()
                .filter(column -> column.server() == server)
                .findFirst()
                .orElse(new Column(server));
    }

    private Stream<Measurement> of(Row row, Column column) {
        return all.stream().filter(one -> one.row.equals(row) && one.column.equals(column));
    }

    private Map<Long, Double> valuesByRound(Row row, Column column) {
        Map<Long, Double> values = new TreeMap<>();
        of(row, column).filter(one -> !one.hasFailed()).forEach(one -> values.put(one.round, one.value));
        return values;
    }

    Optional<Spread> measured(Row row, Column column) {
        return Spread.of(valuesByRound(row, column).values());
    }

    long failures(Row row, Column column) {
        return of(row, column).filter(Measurement::hasFailed).count();
    }

    /** The values of one server divided by those of another in the same rounds. */
    Optional<Spread> ratio(Row row, Column dividend, Column divisor) {
        Map<Long, Double> divisors = valuesByRound(row, divisor);
        divisors.values().removeIf(value -> value == 0);
        Map<Long, Double> ratios = valuesByRound(row, dividend);
        ratios.keySet().retainAll(divisors.keySet());
        ratios.replaceAll((round, value) -> value / Objects.requireNonNull(divisors.get(round)));
        return Spread.of(ratios.values());
    }

    /** How many times as fast as the reference a server was. */
    Optional<Spread> speed(Row row, Column column, Column reference) {
        return row.figure.isTime() ? ratio(row, reference, column) : ratio(row, column, reference);
    }

    /** The server with the best median; empty if none of them has a figure. */
    Optional<Column> best(Row row, List<Column> candidates) {
        Comparator<Column> byMedian = Comparator.comparingDouble(
                column -> measured(row, column).orElseThrow().median());
        return candidates.stream()
                .filter(column -> measured(row, column).isPresent())
                .min(row.figure.isTime() ? byMedian : byMedian.reversed());
    }
}
