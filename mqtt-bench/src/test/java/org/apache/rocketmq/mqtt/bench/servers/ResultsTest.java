// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.servers.Results.Measurement;
import org.apache.rocketmq.mqtt.bench.servers.Results.Row;
import org.apache.rocketmq.mqtt.bench.servers.Results.State;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultsTest {
    private static final Row FANOUT = new Row(Workload.FANOUT, Figure.DELIVERED);
    private static final Row PAIRS = new Row(Workload.PAIRS, Figure.MEDIAN);

    @TempDir
    private Path folder;

    private Results results;

    @BeforeEach
    void measure() throws IOException {
        results = new Results(folder);
        for (int round = 1; round <= 3; round++) {
            results.add(new Measurement(round, Server.GATEWAY, FANOUT, State.WARM, 100_000));
            results.add(new Measurement(round, Server.HIVEMQ, FANOUT, State.WARM, 50_000 * round));
            results.add(new Measurement(round, Server.GATEWAY, PAIRS, State.COLD, 1_500));
            results.add(new Measurement(round, Server.ROCKETMQ, PAIRS, State.COLD, 3_000));
        }
    }

    @Test
    void comparesRatesAndTimesOfTheSameRound() {
        results.add(new Measurement(4, Server.HIVEMQ, FANOUT, State.WARM, 1));
        assertThat(results.speed(FANOUT, State.WARM, Server.HIVEMQ)).contains(new Spread(0.5, 1, 1.5));
        assertThat(results.speed(PAIRS, State.COLD, Server.ROCKETMQ)).contains(new Spread(0.5, 0.5, 0.5));
        assertThat(results.speed(PAIRS, State.WARM, Server.ROCKETMQ)).isEmpty();
    }

    @Test
    void addsToTheMeasurementsOfEarlierRuns() throws IOException {
        results.save();
        Results later = new Results(folder);
        later.add(new Measurement(4, Server.GATEWAY, PAIRS, State.COLD, 500));
        later.add(new Measurement(4, Server.ROCKETMQ, PAIRS, State.COLD, 500));
        assertThat(later.speed(PAIRS, State.COLD, Server.ROCKETMQ)).contains(new Spread(0.5, 0.5, 1));
    }

    @Test
    void writesATableWithReasonsForMissingFigures() {
        assertThat(Table.of(results).lines())
                .containsExactly(
                        "| work | figure | server | this gateway | RocketMQ SDK | HiveMQ CE | Moquette |",
                        "|---|---|---|---|---|---|---|",
                        "| 10 pairs of clients, 1,000 messages/s | median | cold | 1.5 ms (1.5–1.5) | 3.0 ms (3.0–3.0)"
                                + " | failed | failed |",
                        "| 10 pairs of clients, 1,000 messages/s | median | warm | failed | failed | failed | failed |",
                        "| 1 publisher, 500 subscribers | delivered | cold | failed | (needs 500 consumer groups) |"
                                + " failed | failed |",
                        "| 1 publisher, 500 subscribers | delivered | warm | 100,000/s (100,000–100,000)"
                                + " | (needs 500 consumer groups) | 100,000/s (50,000–150,000) | failed |");
    }

    @Test
    void drawsAPointForEachSpeed() throws XMLStreamException {
        XMLStreamReader chart =
                XMLInputFactory.newInstance().createXMLStreamReader(new StringReader(Chart.of(results)));
        List<String> colours = new ArrayList<>();
        while (chart.hasNext()) {
            if (chart.next() == XMLStreamReader.START_ELEMENT
                    && chart.getLocalName().equals("circle")) {
                colours.add(chart.getAttributeValue(null, "fill"));
            }
        }
        assertThat(colours).hasSize(3 + 2).endsWith("#0969da", "#bf8700"); // the first three explain the colours
    }

    @Test
    void everyWorkloadHasAValidCommandAndCanBeChosen() throws UsageException {
        for (Workload workload : Workload.values()) {
            assertThat(Options.of("servers")
                            .parse(List.of("--only", workload.id()))
                            .get("only"))
                    .isEqualTo(workload.id());
            for (Server server : Server.values()) {
                List<String> words = List.of(workload.command(server).split(" ", -1));
                if (workload.suits(server)) {
                    Options.of(words.get(0)).parse(words.subList(1, words.size()));
                }
            }
        }
    }
}
