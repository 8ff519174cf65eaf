// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Scenario;
import org.apache.rocketmq.mqtt.bench.servers.Results.Measurement;
import org.apache.rocketmq.mqtt.bench.servers.Results.Row;
import org.apache.rocketmq.mqtt.bench.servers.Results.State;

/**
 * Lets this gateway, the RocketMQ SDK and other MQTT servers do the same work by turns, and compares their speed.
 *
 * @param scenarios what the clients do, by name
 */
public record ServersTest(Map<String, Scenario> scenarios) implements Scenario {
    /** After each start, the server does the work so many times. It is cold in the first run and warm in the last. */
    private static final int RUNS = 3;

    @Override
    public void run(Options options, Report report) throws Exception {
        Results results = new Results(options.folder("results"));
        for (Workload workload : Workload.values()) {
            if (List.of("all", workload.id()).contains(options.get("only"))) {
                compare(workload, options, results, report);
            }
        }
    }

    private void compare(Workload workload, Options options, Results results, Report report) throws Exception {
        List<Server> order = new ArrayList<>(List.of(Server.values()));
        order.removeIf(server -> !workload.suits(server));
        for (Server server : order) {
            if (server.isOwn()) {
                turn(workload, server, options, 1, report); // the JVM of the clients has to compile their code first
            }
        }
        for (int i = 0; i < options.number("rounds"); i++) {
            long round = System.currentTimeMillis();
            for (Server server : order) {
                List<Report> runs = turn(workload, server, options, RUNS, report);
                for (State state : State.values()) {
                    Report run = runs.get(state == State.COLD ? 0 : RUNS - 1);
                    for (Figure figure : run.ok() ? workload.figures() : List.<Figure>of()) {
                        Row row = new Row(workload, figure);
                        results.add(new Measurement(round, server, row, state, figure.in(run)));
                    }
                }
            }
            results.save();
            Collections.reverse(order);
        }
    }

    /** Starts the server without data and does the work. Only faults of this gateway and RocketMQ fail the comparison. */
    private List<Report> turn(Workload workload, Server server, Options options, int runs, Report report)
            throws Exception {
        List<Report> reports = new ArrayList<>();
        try (ServerProcess process = ServerProcess.start(server, options)) {
            List<String> arguments =
                    new ArrayList<>(List.of(workload.command(server).split(" ", -1)));
            String scenario = arguments.remove(0);
            arguments.addAll(process.clientArguments());
            for (int run = 1; run <= runs; run++) {
                Report found = new Report(scenario);
                System.err.printf("%s, %s, run %d of %d%n", workload.title(), server.title(), run, runs);
                try {
                    boolean isWarmUp = run > 1 && run < runs;
                    Objects.requireNonNull(scenarios.get(scenario))
                            .run(Options.of(scenario).parse(isWarmUp ? longer(arguments, options) : arguments), found);
                } catch (IllegalStateException e) {
                    found.fault(e.toString()); // for example, clients cannot connect
                }
                reports.add(found);
                for (String fault : found.faults()) {
                    String text = workload.id() + ", " + server.title() + ", run " + run + ": " + fault;
                    if (server.isOwn()) {
                        report.fault(text);
                    } else {
                        report.note("figures left out: " + text);
                    }
                }
            }
        }
        return reports;
    }

    /** The same work for the time of the warm-up, unless its length is given as a number of messages or clients. */
    private static List<String> longer(List<String> arguments, Options options) {
        List<String> longer = new ArrayList<>(arguments);
        int seconds = longer.indexOf("--seconds");
        if (seconds >= 0) {
            longer.set(seconds + 1, options.get("warmup"));
        }
        return longer;
    }
}
