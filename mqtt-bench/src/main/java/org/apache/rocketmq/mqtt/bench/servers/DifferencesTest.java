// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.faults.Cluster;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Scenario;
import org.apache.rocketmq.mqtt.common.compare.Campaign;
import org.apache.rocketmq.mqtt.common.compare.Campaign.Failure;
import org.apache.rocketmq.mqtt.common.compare.Mosquitto;
import org.apache.rocketmq.mqtt.common.compare.Program;
import org.apache.rocketmq.mqtt.common.compare.ProgramGenerator;
import org.apache.rocketmq.mqtt.common.compare.Races;
import org.jspecify.annotations.Nullable;

/** Runs generated programs on gateways and on mosquitto, and reports the differences. */
public final class DifferencesTest implements Scenario {

    @Override
    public void run(Options options, Report report) throws Exception {
        Program given = givenProgram(options);
        if (hasFront(options) && !options.get("port").isEmpty()) {
            throw new UsageException("--port: not with --front or --move, which start their own servers");
        }
        if (given != null && options.on("races")) {
            throw new UsageException("--program: not with --races");
        }
        if (Mosquitto.program().isEmpty()) {
            throw new IOException(Mosquitto.MISSING);
        }
        if (!options.get("port").isEmpty()) {
            compare(runningGateways(options), given, options, report);
        } else if (hasFront(options)) {
            compareThroughFront(given, options, report);
        } else if (options.number("gateways") == 1) {
            Distribution distribution = new Distribution(options.folder("distribution"));
            try (Processes processes = new Processes(options.folder("work"), "gateway")) {
                int port = distribution.startEmbedded(processes).port();
                compare(List.of(onLoopback(port)), given, options, report);
            }
        } else {
            try (Cluster cluster = Cluster.start(options, options.number("gateways"), 1)) {
                compare(cluster.gateways(), given, options, report);
            }
        }
    }

    private static boolean hasFront(Options options) {
        return options.on("front") || options.on("move");
    }

    private static void compareThroughFront(@Nullable Program given, Options options, Report report)
            throws IOException, UsageException {
        try (FrontCluster cluster = FrontCluster.start(options, List.of(), options.on("move"))) {
            cluster.scaleTo(options.number("gateways"));
            compare(Collections.nCopies(options.number("gateways"), cluster.front()), given, options, report);
            long moves = cluster.moves();
            report.put("run", "moves", moves);
            if (options.on("move") && moves == 0) {
                report.fault("no connection has moved");
            }
        }
    }

    private static @Nullable Program givenProgram(Options options) throws UsageException {
        try {
            return options.get("program").isEmpty() ? null : Program.parse(options.get("program"));
        } catch (IllegalArgumentException e) {
            throw new UsageException("--program: " + e.getMessage());
        }
    }

    private static List<InetSocketAddress> runningGateways(Options options) throws UsageException {
        return Options.ports(options.get("port")).stream()
                .map(DifferencesTest::onLoopback)
                .toList();
    }

    private static InetSocketAddress onLoopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static void compareRaces(List<InetSocketAddress> gateways, Options options, Report report)
            throws IOException {
        long seed = options.seed();
        int count = options.number("programs");
        try (Mosquitto mosquitto = Mosquitto.start(Races.MOSQUITTO_SETTING)) {
            report.put("run", "seed", seed);
            report.put("run", "gateways", gateways.size());
            report.put("run", "programs", count);
            Races.compare(new Campaign.Servers(mosquitto.address(), gateways), seed, count, System.err::println)
                    .forEach(report::fault);
        }
    }

    private static void compare(
            List<InetSocketAddress> gateways, @Nullable Program given, Options options, Report report)
            throws IOException {
        if (options.on("races")) {
            compareRaces(gateways, options, report);
            return;
        }
        long seed = options.seed();
        int lanes = options.number("lanes");
        int count = given == null ? options.number("programs") : lanes;
        Duration patience = Duration.ofNanos(options.nanos("patience"));
        try (Mosquitto mosquitto = Mosquitto.start();
                Campaign campaign =
                        new Campaign(new Campaign.Servers(mosquitto.address(), gateways), lanes, patience)) {
            long start = System.nanoTime();
            Campaign.Result result = campaign.compare(
                    count,
                    index -> given == null ? ProgramGenerator.generate(seed + index) : given,
                    options.number("failures"),
                    System.err::println);
            report.put("run", "seed", seed);
            report.put("run", "gateways", gateways.size());
            report.put("run", "programs", result.programs());
            report.put("run", "deliveries", result.deliveries());
            report.put("run", "seconds", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start));
            result.known()
                    .forEach((known, programs) ->
                            report.row("listed", "listed_difference", known.label(), "programs", programs));
            List<Failure> failures = result.failures();
            failures.forEach(failure -> report.row(
                    "failed", "failed_seed", seed + failure.index(), "first_difference", failure.firstDifference()));
            report.faultIf(failures.size(), "programs show differences that are not listed");
            for (Failure small : campaign.shrink(failures, options.number("shrink"))) {
                String origin = given == null ? "seed " + (seed + small.index()) : "the given program";
                String front = options.on("move") ? " --move" : options.on("front") ? " --front" : "";
                report.fault(origin + ", made smaller:\n"
                        + small.describe(gateways.size()).stripTrailing() + front + "\n");
            }
        }
    }
}
