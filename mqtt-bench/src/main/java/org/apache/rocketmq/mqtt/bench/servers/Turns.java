// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Scenario;
import org.apache.rocketmq.mqtt.bench.servers.Results.Measurement;
import org.apache.rocketmq.mqtt.bench.servers.Results.Row;
import org.apache.rocketmq.mqtt.bench.servers.Results.State;

/**
 * Lets the clients do one work on one server, and records what they measure.
 *
 * @param scenarios what the clients do, by name
 * @param report of the whole comparison; only faults of this gateway and RocketMQ fail it
 * @param scalePercent of the usual numbers of clients and rates
 */
record Turns(Map<String, Scenario> scenarios, Results results, Report report, int scalePercent) {

    /**
     * Does the work. The times apply unless its length is a number of messages or clients.
     *
     * @param leadSeconds of load before the measured seconds
     */
    Report run(Workload workload, RunningServer server, int leadSeconds, int seconds) throws Exception {
        Column column = server.column();
        List<String> arguments =
                new ArrayList<>(workload.arguments(column.server(), leadSeconds, seconds, scalePercent));
        String scenario = arguments.remove(0);
        Options options = Options.of(scenario);
        server.arguments().forEach((name, value) -> {
            if (options.has(name)) {
                arguments.addAll(List.of("--" + name, value));
            }
        });
        Report found = new Report(scenario);
        long start = System.nanoTime();
        try {
            Objects.requireNonNull(scenarios.get(scenario)).run(options.parse(arguments), found);
        } catch (IllegalStateException | IOException e) {
            found.fault(e.toString()); // for example, clients cannot connect, or the server has ended
        }
        String turn = workload.id() + ", " + column.title();
        System.err.printf(
                Locale.ROOT,
                "  %s: %s in %.1f s%n",
                turn,
                found.ok() ? "done" : "failed",
                (System.nanoTime() - start) / 1e9);
        for (String fault : found.faults()) {
            if (column.server().isOwn()) {
                report.fault(turn + ": " + fault);
            } else {
                report.note("figures left out: " + turn + ": " + fault);
            }
        }
        if (column.server() == Server.GATEWAY && Figure.OUT_OF_ORDER.isIn(found)) {
            // Other servers do not promise this order, so it is no fault of the turn, which keeps its figures.
            report.faultIf((long) Figure.OUT_OF_ORDER.in(found), "commands out of order: " + turn);
        }
        return found;
    }

    /** @param found by {@link #run}; after a fault, its figures mean nothing */
    void record(long round, Workload workload, RunningServer server, State state, Report found) {
        Set<Figure> figures = EnumSet.copyOf(workload.figures());
        if (!server.endpoint().speaksMqtt()) {
            figures.remove(Figure.PROCESSOR_TIME);
        }
        Figure.COSTS.stream().filter(figure -> found.ok() && figure.isIn(found)).forEach(figures::add);
        for (Figure figure : figures) {
            double value = found.ok() ? figure.in(found) : Measurement.FAILED;
            results.add(new Measurement(round, server.column(), new Row(workload, figure, state), value));
        }
    }
}
