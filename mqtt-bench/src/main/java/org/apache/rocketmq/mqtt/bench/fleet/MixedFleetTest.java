// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Scenario;
import org.apache.rocketmq.mqtt.bench.servers.FleetServers;

/** Slow devices of several types on bad links, with servers that are healthy or are killed in turn. mqtt-bench/fleet.sh runs it. */
public final class MixedFleetTest implements Scenario {

    @Override
    public void run(Options options, Report report) throws Exception {
        if (options.get("out").isEmpty()) {
            throw new UsageException("--out: no value (expected: a folder for the results)");
        }
        Path out = Files.createDirectories(Path.of(options.get("out")).toAbsolutePath());
        int seed = options.seed();
        report.put("fleet", "seed", seed);
        System.err.println("seed " + seed + ", results in " + out);
        try (PrintWriter file = new PrintWriter(Files.newBufferedWriter(out.resolve("history.log")));
                FleetServers servers = FleetServers.start(options, out)) {
            History history = new History(file, System.err::println);
            Checks checks = Checks.of(seed, history, servers.areGateways());
            try (Fleet fleet = new Fleet(options, servers, checks)) {
                fleet.start(seed);
                new FleetRun(options, servers, fleet, checks, out).run(report);
                history.end();
            }
            if (file.checkError()) {
                report.note("history.log could not be written completely");
            }
            Files.writeString(out.resolve("report.txt"), report.text());
        }
    }
}
