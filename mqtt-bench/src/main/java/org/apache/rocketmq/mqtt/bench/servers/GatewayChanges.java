// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.bench.faults.Wait;
import org.apache.rocketmq.mqtt.bench.load.LoadClients;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.StayingDevices;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/** Stops and starts gateways behind a front under load, and judges the devices. Belongs to the thread of the scenario. */
record GatewayChanges(FrontCluster cluster, MqttServers front, Options options, Report report) {

    /** Gateways are balanced if none is further than this part from an equal share. */
    private static final double TOLERANCE = 0.15;

    private static final int CATCH_UP_SECONDS = 30;

    /** Frequent requests for the metrics would be a notable part of a gateway's work. */
    private static final int SCRAPE_SECONDS = 1;

    interface Action {
        void run() throws IOException;
    }

    record Change(String name, Action action) {}

    /** @param gateways that run at the beginning */
    @SuppressWarnings("try") // the load goes on until it is closed
    void run(String part, int gateways, Change... changes) throws IOException {
        cluster.scaleTo(gateways);
        List<Integer> levels = options.get("qos").isEmpty() ? StayingDevices.EACH_QOS : List.of(options.number("qos"));
        try (StayingDevices devices =
                new StayingDevices(front, options.number("n"), LoadClients.KEEP_ALIVE_SECONDS, levels)) {
            devices.connect();
            devices.limitReceivers(options.number("receivers"));
            devices.createQueues();
            try (Pacer load =
                    new Pacer(options.number("rate"), options.on("even") ? devices::sendEvenly : devices::send)) {
                Pacer.sleep(options.number("warmup"));
                devices.awaitCaughtUp(CATCH_UP_SECONDS);
                measure(part, new Change("no change", () -> {}), devices);
                for (Change change : changes) {
                    measure(part, change, devices);
                }
            } catch (IOException e) {
                report.fault(part + ": " + e.getMessage());
            }
            devices.finish(options.number("drain"));
            row("parts", Report.map("part", part), devices.counts());
            devices.faults().forEach(fault -> report.fault(part + ": " + fault));
        }
    }

    private void measure(String part, Change change, StayingDevices devices) throws IOException {
        String name = part + ": " + change.name;

        long moves = cluster.moves();
        long slowMoves = cluster.slowMoves();
        StayingDevices.Step step = devices.beginStep();
        long begun = System.nanoTime();
        change.action.run();
        long done = System.nanoTime();
        Wait.within(
                FrontCluster.STOP_SECONDS,
                "the gateways have equal shares",
                SCRAPE_SECONDS,
                () -> isBalanced(cluster.shares(), devices.connections()));
        long balanced = System.nanoTime();
        Pacer.sleep(options.number("hold"));
        devices.awaitCaughtUp(CATCH_UP_SECONDS);
        Map<String, Object> row = Report.map("step", name, "took_ms", TimeUnit.NANOSECONDS.toMillis(done - begun));
        row.put("then_balanced_ms", TimeUnit.NANOSECONDS.toMillis(balanced - done));
        row.put("moves", cluster.moves() - moves);
        row.put("of_1_s_or_more", cluster.slowMoves() - slowMoves);
        row.put("shares", cluster.shares().stream().map(String::valueOf).collect(Collectors.joining("/")));
        row.put("disconnects_so_far", devices.disconnects());
        row.put("repeats_so_far", devices.repeats());
        row.put("longest_pause_ms", step.longestMillis());
        report.row("steps", row);
        System.err.println(row);
        row(
                "pauses",
                Report.map("pauses", name, "of", "busy devices"),
                step.ofBusy().columns());
        row(
                "pauses",
                Report.map("pauses", name, "of", "other devices"),
                step.ofOthers().columns());
        row(
                "pauses",
                Report.map("pauses", name, "of", "members of groups"),
                step.ofMembers().columns());
    }

    private void row(String table, Map<String, Object> row, Map<String, Object> more) {
        row.putAll(more);
        report.row(table, row);
    }

    /** Also, no connection may be between two gateways. */
    static boolean isBalanced(List<Long> shares, int connections) {
        double equal = (double) connections / shares.size();
        return shares.stream().mapToLong(Long::longValue).sum() >= connections
                && shares.stream().allMatch(share -> Math.abs(share - equal) <= equal * TOLERANCE);
    }
}
