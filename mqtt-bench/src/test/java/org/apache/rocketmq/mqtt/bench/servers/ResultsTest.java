// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.apache.rocketmq.mqtt.bench.servers.Results.Measurement;
import org.apache.rocketmq.mqtt.bench.servers.Results.Row;
import org.apache.rocketmq.mqtt.bench.servers.Results.State;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultsTest {
    private static final Row FANOUT = new Row(Workload.FANOUT, Figure.DELIVERED, State.RUNNING);
    private static final Row PAIRS = new Row(Workload.PAIRS, Figure.MEDIAN, State.RUNNING);
    private static final Row PROCESSOR = new Row(Workload.PAIRS, Figure.PROCESSOR_TIME, State.RUNNING);
    private static final Column GATEWAY = new Column(Server.GATEWAY, "5.5.0");
    private static final Column HIVEMQ = new Column(Server.HIVEMQ);
    private static final Column RABBITMQ = new Column(Server.RABBITMQ);
    private static final double FAILED = Measurement.FAILED;

    @TempDir
    private Path folder;

    private Results results;

    @BeforeEach
    void open() throws IOException {
        results = new Results(folder);
    }

    private void measure(Row row, Column column, double... byRound) {
        for (int round = 0; round < byRound.length; round++) {
            results.add(new Measurement(round, column, row, byRound[round]));
        }
    }

    @Test
    void comparesRatesAndTimesOfTheSameRound() {
        measure(FANOUT, GATEWAY, 100, 200, 400, FAILED);
        measure(FANOUT, HIVEMQ, 50, 200, 600, 1, 1);
        measure(PAIRS, GATEWAY, 1_500);
        measure(PAIRS, HIVEMQ, 3_000);
        assertThat(results.speed(FANOUT, HIVEMQ, GATEWAY)).contains(new Spread(0.5, 1, 1.5));
        assertThat(results.speed(PAIRS, HIVEMQ, GATEWAY)).contains(new Spread(0.5, 0.5, 0.5));
        assertThat(results.speed(PAIRS, RABBITMQ, GATEWAY)).isEmpty();
    }

    @Test
    void hasNoRatioToZero() {
        measure(PROCESSOR, GATEWAY, 100, 100);
        measure(PROCESSOR, HIVEMQ, 0, 50);
        assertThat(results.ratio(PROCESSOR, GATEWAY, HIVEMQ)).contains(new Spread(2, 2, 2));
    }

    @Test
    void dividesByTheRivalWithTheHigherRateOrTheLowerTime() {
        measure(FANOUT, new Column(Server.MOSQUITTO), 900_000, 900_000, 900_000);
        measure(FANOUT, GATEWAY, 120_000, 100_000, 150_000);
        measure(FANOUT, HIVEMQ, 40_000, 50_000, 30_000);
        measure(FANOUT, RABBITMQ, 20_000, 90_000, 25_000);
        measure(PAIRS, GATEWAY, 1_000, 1_500, 500);
        measure(PAIRS, HIVEMQ, 2_000, 2_000, 100);
        measure(PAIRS, RABBITMQ, 500, 500, 500);
        assertThat(Table.of(results).lines())
                .containsExactly(
                        "| work | figure | this gateway, broker 5.5.0 | HiveMQ CE | RabbitMQ | mosquitto"
                                + " | this gateway ÷ the better of HiveMQ CE and RabbitMQ |",
                        "|---|---|---|---|---|---|---|",
                        "| 10 pairs of clients, 1,000 messages/s | median | 1.0 ms (0.50–1.5) | 2.0 ms (0.10–2.0)"
                                + " | 0.50 ms (0.50–0.50) | – | 2.0 (1.0–3.0) of RabbitMQ |",
                        "| 1 publisher, 500 subscribers | delivered | 120,000/s (100,000–150,000)"
                                + " | 40,000/s (30,000–50,000) | 25,000/s (20,000–90,000) | 900,000/s (900,000–900,000)"
                                + " | 3.0 (2.0–5.0) of HiveMQ CE |");
    }

    @Test
    void comparesProcessorTimeOnlyWithTheBaselineBesideTheSameBroker() {
        measure(PROCESSOR, GATEWAY, 100);
        measure(PROCESSOR, new Column(Server.BASELINE, "4.9.7"), 400);
        measure(PROCESSOR, new Column(Server.BASELINE, "5.5.0"), 200);
        measure(PROCESSOR, HIVEMQ, 300);
        assertThat(Table.of(results))
                .contains("| baseline, broker 4.9.7 | baseline, broker 5.5.0 |", "| this gateway ÷ baseline |\n")
                .endsWith("| 100 µs (100–100) | 400 µs (400–400) | 200 µs (200–200) | 300 µs (300–300) | –"
                        + " | 0.50 (0.50–0.50) |\n");
    }

    @Test
    void givesReasonsForMissingFigures() {
        measure(PAIRS, new Column(Server.ROCKETMQ, "5.5.0"), 1_000);
        measure(FANOUT, GATEWAY, 300, 300);
        measure(FANOUT, HIVEMQ, FAILED, 100);
        measure(FANOUT, RABBITMQ, FAILED, FAILED);
        assertThat(Table.of(results))
                .endsWith("| 300/s (300–300) | (needs 500 consumer groups) | 100/s (100–100), 1 failed | failed"
                        + " | 3.0 (3.0–3.0) of HiveMQ CE | – |\n");
    }

    @Test
    void comparesAServicesLatencyWithThatOfAConsumerBesideTheSameBroker() {
        Row latency = new Row(Workload.SERVICE_TOPIC, Figure.P99, State.RUNNING);
        measure(latency, GATEWAY, 3_000);
        measure(latency, new Column(Server.ROCKETMQ, "5.5.0"), 2_000);
        measure(latency, new Column(Server.ROCKETMQ, "4.9.7"), 1_000);
        assertThat(Table.of(results))
                .contains("| this gateway ÷ RocketMQ SDK |\n")
                .endsWith("| 1.5 (1.5–1.5) |\n");
    }

    @Test
    void listsTheCostsOfGatewaysInATableOfTheirOwn() {
        Row time = new Row(Workload.TELEMETRY, Figure.PROCESSOR_TIME, State.RUNNING);
        measure(time, HIVEMQ, 500);
        assertThat(CostTable.of(results)).isEmpty();
        measure(time, GATEWAY, 100, 300, 200);
        measure(new Row(Workload.TELEMETRY, Figure.PULLS, State.RUNNING), GATEWAY, 0, 0.05, 0.1);
        assertThat(CostTable.of(results).lines().skip(3))
                .containsExactly(
                        "| telemetry | this gateway, broker 5.5.0 | 200 µs (100–300) | – | – | 0.050 (0–0.10) | – | – | – | – | – | – |");
        assertThat(Table.of(results)).doesNotContain("telemetry");
    }

    @Test
    void doesNotMixMeasurementsOfDifferentSetups() throws Exception {
        results.useSetup("--scale 10");
        measure(PAIRS, GATEWAY, 1_500);
        results.save();
        assertThat(folder.resolve("table.md")).content(StandardCharsets.UTF_8).startsWith("With `--scale 10`:");
        new Results(folder).useSetup("--scale 10");
        assertThatThrownBy(() -> new Results(folder).useSetup(""))
                .hasMessageEndingWith("has measurements with --scale 10 (expected: the same, or a new folder)");
    }

    @Test
    void addsToTheMeasurementsOfEarlierRuns() throws IOException {
        measure(PAIRS, GATEWAY, 1_500, FAILED);
        measure(PAIRS, HIVEMQ, 3_000, 3_000);
        results.save();
        Results later = new Results(folder);
        later.add(new Measurement(4, GATEWAY, PAIRS, 500));
        later.add(new Measurement(4, HIVEMQ, PAIRS, 500));
        assertThat(later.ratio(PAIRS, GATEWAY, HIVEMQ)).contains(new Spread(0.5, 0.75, 1));
        assertThat(later.failures(PAIRS, GATEWAY)).isOne();
    }

    @Test
    void keepsStoredMeasurementsWithAnotherBrokerApart() throws IOException {
        Files.write(
                folder.resolve("measurements.csv"),
                List.of("7,GATEWAY,PAIRS,MEDIAN,WARM,800.0," + Column.EMBEDDED, "7,MOQUETTE,PAIRS,MEDIAN,COLD,900.0,"));
        results = new Results(folder);
        measure(new Row(Workload.PAIRS, Figure.MEDIAN, State.WARM), GATEWAY, 1_000);
        assertThat(Table.of(results).lines())
                .containsExactly(
                        "| work | figure | server | this gateway, broker 5.5.0 | this gateway, embedded broker | Moquette |",
                        "|---|---|---|---|---|---|",
                        "| 10 pairs of clients, 1,000 messages/s | median | cold | – | – | 0.90 ms (0.90–0.90) |",
                        "| 10 pairs of clients, 1,000 messages/s | median | warm | 1.0 ms (1.0–1.0)"
                                + " | 0.80 ms (0.80–0.80) | – |");
    }

    @Test
    void drawsEachSpeedOnALogarithmicScale() throws XMLStreamException {
        measure(FANOUT, GATEWAY, 100);
        measure(FANOUT, HIVEMQ, 10);
        measure(PAIRS, GATEWAY, 100);
        measure(PAIRS, RABBITMQ, 10);
        measure(PROCESSOR, GATEWAY, 100);
        measure(PROCESSOR, HIVEMQ, 100);
        XMLStreamReader chart =
                XMLInputFactory.newInstance().createXMLStreamReader(new StringReader(Chart.of(results)));
        List<String> points = new ArrayList<>();
        while (chart.hasNext()) {
            if (chart.next() == XMLStreamReader.START_ELEMENT
                    && chart.getLocalName().equals("circle")) {
                points.add(chart.getAttributeValue(null, "fill") + " " + chart.getAttributeValue(null, "cx"));
            }
        }
        // The first two explain the colours. The gateway's speed is at 600, and ten times that at 650.
        assertThat(points).containsExactly("#0969da 16", "#bf8700 16", "#bf8700 650", "#0969da 550");
    }
}
