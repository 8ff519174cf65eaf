// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.servers.FleetServers;

/** The phases of one run: connect, work with a roll-out and kills, and drain. Belongs to the thread of the scenario. */
final class FleetRun {
    private static final String WORK = "work";
    private static final int SAMPLE_SECONDS = 10;

    /** The least time of work after a node is back. */
    private static final int SECONDS_AFTER_RETURN = 15;

    /** In a shorter run, the roll-out and the first messages of many devices are in the second half. */
    private static final int MINUTES_TO_JUDGE_HEAP = 15;

    private final Options options;
    private final FleetServers servers;
    private final Fleet fleet;
    private final Checks checks;
    private final Path out;
    private final Timeline timeline;
    private double nextSample;

    FleetRun(Options options, FleetServers servers, Fleet fleet, Checks checks, Path out) {
        this.options = options;
        this.servers = servers;
        this.fleet = fleet;
        this.checks = checks;
        this.out = out;
        timeline = new Timeline(servers, checks.times());
    }

    void run(Report report) throws InterruptedException {
        boolean drained = false;
        try {
            if (!awaitZero("connect", fleet::unsubscribed)) {
                throw new IOException(fleet.unsubscribed() + " devices could not subscribe");
            }
            work(report);
            drain(report);
            drained = true;
            saveMetrics();
        } catch (IOException e) {
            report.fault("the run ended early: " + e.getMessage());
        }
        checks.describe(report, drained);
    }

    private void work(Report report) throws IOException, InterruptedException {
        double begin = timeline.seconds();
        double length = options.number("minutes") * 60.0;
        Duration ofServers = servers.processorTime();
        Duration own = ownProcessorTime();
        runUntil(WORK, begin + length / 6);
        fleet.rollOut();
        if (options.on("kill")) {
            checks.times().allowAnyTime();
            killInTurn(begin, length, report);
            runUntil(WORK, begin + length);
            return;
        }
        runUntil(WORK, begin + length);
        report.put(
                "cpu_percent_of_one_core",
                "servers",
                servers.processorTime().minus(ofServers).toMillis() / length / 10);
        report.put(
                "cpu_percent_of_one_core",
                "load_program",
                ownProcessorTime().minus(own).toMillis() / length / 10);
        if (servers.areGateways() && servers.haveFigures() && options.number("minutes") >= MINUTES_TO_JUDGE_HEAP) {
            timeline.judgeHeap(begin + length / 2, begin + length, report);
        } else {
            report.note("the heap is judged only for gateways that the run starts, in runs of " + MINUTES_TO_JUDGE_HEAP
                    + " minutes or more");
        }
    }

    /** The kills divide the work into equal parts. */
    private void killInTurn(double begin, double length, Report report) throws IOException, InterruptedException {
        int count = servers.nodes().size();
        for (int node = 0; node < count; node++) {
            runUntil(WORK, begin + length * (node + 1) / (count + 1));
            String name = servers.nodes().get(node).name();
            double killed = timeline.seconds();
            announce(name, "is killed");
            checks.crashes().killBegins(node, System.nanoTime());
            int index = node;
            runDuring("kill", () -> {
                servers.kill(index);
                checks.crashes().died(index);
            });
            runUntil("down", timeline.seconds() + options.number("down"));
            runDuring("start", () -> {
                servers.restart(index);
                checks.crashes().returned(index);
            });
            announce(name, "is back");
            report.row(
                    "kills",
                    "killed",
                    name,
                    "at_s",
                    Math.round(killed),
                    "away_s",
                    Math.round(timeline.seconds() - killed));
            runUntil("return", timeline.seconds() + SECONDS_AFTER_RETURN);
        }
    }

    private void announce(String node, String what) {
        checks.history().event(node, what);
        System.err.println(Math.round(timeline.seconds()) + " s " + node + " " + what);
    }

    private static Duration ownProcessorTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private void drain(Report report) throws IOException {
        fleet.finish();
        if (awaitZero(
                "drain",
                () -> fleet.away()
                        + checks.messages().outstanding()
                        + checks.connections().dueWills())) {
            runUntil("drain", timeline.seconds() + 5); // repeats may follow the last connection
        }
        report.faultIf(fleet.away(), "devices could not connect at the end");
        report.faultIf(checks.connections().dueWills(), "wills still due at the end");
    }

    private void saveMetrics() throws IOException {
        if (servers.areGateways() && servers.haveFigures()) {
            for (FleetServers.Node node : servers.nodes()) {
                List<String> lines = new ArrayList<>();
                node.figures().page().values().forEach((name, value) -> lines.add(name + " " + value));
                Files.write(out.resolve(node.name() + ".metrics"), lines);
            }
        }
    }

    private void runUntil(String phase, double seconds) throws IOException {
        while (timeline.seconds() < seconds) {
            step(phase);
        }
    }

    /** The task has the servers meanwhile, so their processes are not checked. */
    private void runDuring(String phase, Background.Task task) throws IOException, InterruptedException {
        Background.run(task, () -> observe(phase));
    }

    /** @return false if the number has not fallen for the time of --quiet */
    private boolean awaitZero(String phase, LongSupplier remaining) throws IOException {
        long least = Long.MAX_VALUE;
        double progress = timeline.seconds();
        for (long left = remaining.getAsLong(); left > 0; left = remaining.getAsLong()) {
            if (left < least) {
                least = left;
                progress = timeline.seconds();
            } else if (timeline.seconds() - progress > options.number("quiet")) {
                return false;
            }
            step(phase + " left=" + left);
        }
        return true;
    }

    private void step(String phase) throws IOException {
        observe(phase);
        Pacer.sleep(1);
        servers.requireAlive();
    }

    private void observe(String phase) throws IOException {
        checks.connections().checkDeadlines(System.nanoTime());
        double now = timeline.seconds();
        if (now >= nextSample) {
            nextSample = now + SAMPLE_SECONDS;
            int findings = checks.history().findings().values().stream().reduce(0, Integer::sum);
            System.err.println(Math.round(now) + " s " + phase + " " + fleet.status() + " findings=" + findings
                    + timeline.sample(phase.equals(WORK) && !options.on("kill")));
            Files.writeString(out.resolve("fleet.svg"), timeline.svg());
        }
    }
}
