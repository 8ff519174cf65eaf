// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/**
 * A whole fleet connects at once, as it does after an outage. The report has a row for each phase. Afterwards, a
 * subscriber of the devices' states and their retained messages must both say that all are online.
 */
public record StormTest() implements Scenario {
    private static final List<String> PHASES = List.of("first", "return", "waiting", "command", "restart");

    @Override
    public void run(Options options, Report report) throws Exception {
        List<String> phases = options.list("phases");
        if (!PHASES.containsAll(phases) || phases.lastIndexOf("first") != 0) {
            throw new UsageException("--phases begins with first, and goes on with any of " + PHASES.subList(1, 5));
        }
        if (phases.contains("restart") && options.get("restart-command").isEmpty()) {
            throw new UsageException("the phase restart needs --restart-command");
        }
        try (MqttServers servers = options.servers();
                StormFleet fleet = new StormFleet(servers, options);
                StormBystander bystander = new StormBystander(fleet);
                StormStates dashboard = new StormStates(fleet, "dashboard", false)) {
            Phases run = new Phases(options, report, fleet, bystander, dashboard);
            for (int i = 0; i < phases.size() && report.ok(); i++) {
                run.phase(phases.get(i));
                fleet.faults().forEach(report::fault);
            }
        }
    }

    private record Phases(
            Options options, Report report, StormFleet fleet, StormBystander bystander, StormStates dashboard) {

        void phase(String phase) throws IOException, InterruptedException {
            bystander.takeLongestMillis();
            if (phase.equals("return") || phase.equals("waiting")) {
                fleet.breakLinks();
                Pacer.sleep(options.number("away"));
            }
            if (phase.equals("waiting")) {
                fleet.sendCommands();
                report.faultIf(await(fleet::areCommandsAcknowledged) ? 0 : 1, "times commands were not acknowledged");
                Pacer.sleep(options.number("away"));
            }
            long start = System.nanoTime();
            switch (phase) {
                case "command" -> fleet.sendCommands();
                case "restart" -> Shell.run(options.get("restart-command"));
                default -> connect(start);
            }
            await(() -> fleet.offline() == 0 && fleet.missingCommands() == 0);
            var row = Report.map("phase", phase, "seconds", (System.nanoTime() - start) / 1e9);
            row.put("failed_attempts", fleet.failedAttempts.sumThenReset());
            row.put("repeated_commands", fleet.repeatedCommands.sumThenReset());
            row.put("bystander_longest_ms", bystander.takeLongestMillis());
            report.row("phases", row);
            report.faultIf(fleet.offline(), "devices not online in the phase " + phase);
            report.faultIf(fleet.missingCommands(), "commands missing in the phase " + phase);
            if (report.ok()) {
                checkStates(phase);
            }
        }

        private void connect(long start) {
            int atOnce = options.number("at-once");
            for (int i = 0; i < fleet.size(); i++) {
                Pacer.parkUntil(start + TimeUnit.SECONDS.toNanos(i) / options.number("rate"));
                int later = fleet.size() - i;
                BooleanSupplier hasRoom = () -> atOnce == 0 || fleet.offline() - later < atOnce;
                if (!hasRoom.getAsBoolean() && !await(hasRoom)) {
                    return;
                }
                fleet.connect(i);
            }
        }

        private void checkStates(String phase) {
            int seconds = options.number("patience");
            report.faultIf(dashboard.awaitAllOnline(seconds), "devices last seen as offline after the phase " + phase);
            try (StormStates newcomer = new StormStates(fleet, "newcomer", true)) {
                report.faultIf(newcomer.awaitAllOnline(seconds), "devices retained as offline after " + phase);
            }
        }

        private boolean await(BooleanSupplier done) {
            return Pacer.await(options.number("patience"), fleet::progress, done);
        }
    }
}
