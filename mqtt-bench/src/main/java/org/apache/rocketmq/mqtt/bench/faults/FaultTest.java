// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.bench.faults.Fault.Kind;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker;
import org.apache.rocketmq.mqtt.bench.load.MetricsPage;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Scenario;
import org.apache.rocketmq.mqtt.bench.load.Timings.Phase;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.common.rules.WillRules;

/** A cluster under load, and faults by a schedule. */
public final class FaultTest implements Scenario {
    private static final int CLIENT_TIMEOUT_MILLIS = 3_000;
    private static final long SPARE_DISK_BYTES = 128 << 20;
    private static final int STORED_MESSAGE_BYTES = 2_000;
    private static final Pattern COUNTERS = Pattern.compile(
            "^mqtt_(discard|sweep|peer_events|peer_failed|store_shared_bursts|pull_confirmed|moves|front|link)");

    @Override
    public void run(Options options, Report report) throws Exception {
        int seed = options.seed();
        Setup setup = setup(options, kinds(options));
        List<Fault> schedule = schedule(options, setup, seed);
        schedule.forEach(fault ->
                System.err.printf("plan: %d s: %s for %d ms%n", fault.atMillis() / 1_000, fault, fault.lastsMillis()));
        report.put("run", "seed", seed);
        if (options.on("plan")) {
            return;
        }
        if (setup.replication() == Replication.CONTROLLER
                && options.givenFolder("rocketmq").isEmpty()) {
            throw new Options.UsageException(
                    "--rocketmq: no value (expected: lib/ of RocketMQ 5, because the distribution has no controller)");
        }
        try (Cluster cluster = Cluster.start(options, setup);
                EventLog log = new EventLog(Path.of(options.get("work"), "history.jsonl"));
                MqttServers servers = cluster.servers(options, CLIENT_TIMEOUT_MILLIS);
                FaultRun run = new FaultRun(options, servers, log, seed);
                Features features = new Features(run, cluster, options)) {
            System.err.println("the cluster runs");
            run(options, cluster, run, features, schedule, report);
        }
        if (!report.ok()) {
            String given = options.given().replaceAll(" --(seed|work|distribution) \\S+", "");
            report.note("to repeat: mqtt-bench/faults.sh --seed " + seed + given);
        }
    }

    static List<Fault> schedule(Options options, Setup setup, int seed) throws Options.UsageException {
        int millis = options.number("minutes") * 60_000;
        int gap = options.number("gap") * 1_000;
        FaultSchedule schedule =
                new FaultSchedule(setup.gateways(), setup.brokers(), setup.replication(), options.on("front"));
        List<Fault> faults = schedule.make(seed, millis, gap, kinds(options));
        List<String> planned = options.choices("planned", FaultSchedule.PLANNED);
        if (options.on("front")) {
            return schedule.withPlanned(faults, seed, millis, gap, planned.isEmpty() ? FaultSchedule.PLANNED : planned);
        }
        if (!planned.isEmpty()) {
            throw new Options.UsageException("--planned: needs --front");
        }
        return faults;
    }

    static Set<Kind> kinds(Options options) throws Options.UsageException {
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        for (String name : options.get("faults").split(",", -1)) {
            switch (name) {
                case "kill" -> kinds.add(Kind.KILL);
                case "pause" -> kinds.add(Kind.PAUSE);
                case "cut" -> kinds.addAll(List.of(Kind.CUT, Kind.SILENCE));
                case "slow" -> kinds.add(Kind.SLOW);
                case "stop" -> kinds.add(Kind.STOP);
                case "failover" -> kinds.add(Kind.FAILOVER);
                case "read-only" -> kinds.add(Kind.READ_ONLY);
                case "full-disk" -> kinds.add(Kind.FULL_DISK);
                case "starve" -> kinds.add(Kind.STARVE);
                case "empty-disk" -> kinds.add(Kind.EMPTY_DISK);
                case "all" ->
                    kinds.addAll(
                            EnumSet.complementOf(EnumSet.of(Kind.UPGRADE, Kind.GO_BACK, Kind.RESTART, Kind.DRAIN)));
                case "none" -> {}
                default ->
                    throw new Options.UsageException("--faults: " + name + " (expected: all, none, or some of "
                            + "kill,pause,cut,slow,stop,failover,read-only,full-disk,starve,empty-disk)");
            }
        }
        if (!options.get("upgrade-from").isEmpty()) {
            kinds.add(Kind.UPGRADE);
        }
        if (options.on("go-back")) {
            if (!kinds.contains(Kind.UPGRADE)) {
                throw new Options.UsageException("--go-back: needs --upgrade-from");
            }
            kinds.add(Kind.GO_BACK);
        }
        return kinds;
    }

    static Setup setup(Options options, Set<Kind> kinds) throws Options.UsageException {
        Replication fixed = options.on("slaves") ? Replication.SLAVE : Replication.NONE;
        return new Setup(
                options.number("gateways"),
                options.number("brokers"),
                options.number("meta-groups"),
                kinds.contains(Kind.FAILOVER) ? Replication.CONTROLLER : fixed,
                options.on("front") ? Wiring.FRONT : Wiring.PROXIED,
                kinds.contains(Kind.FULL_DISK) ? diskBytes(options) : 0,
                options.givenFolder("upgrade-from"));
    }

    /** Room for all messages of the run, so that only the fault fills a disk. */
    private static long diskBytes(Options options) {
        long perSecond = options.number("rate") * 2L + options.number("group-rate"); // with bursts
        perSecond += options.number("feature-rate") * Features.STORED_FOR_EACH;
        perSecond += options.on("front") ? PlannedFaults.MESSAGES_PER_SECOND : 0;
        long seconds = options.number("minutes") * 60L + options.number("warmup") * 2L;
        return SPARE_DISK_BYTES + perSecond * seconds * STORED_MESSAGE_BYTES;
    }

    @SuppressWarnings("try") // the load goes on until it is closed
    private static void run(
            Options options, Cluster cluster, FaultRun run, Features features, List<Fault> schedule, Report report)
            throws IOException {
        run.start(options);
        features.start();
        Phase phase = run.clients.timings().begin(System.nanoTime());
        FaultInjector injector = new FaultInjector(cluster, run);
        long warm;
        try (Pacer load = new Pacer(options.number("rate"), run.clients::send);
                Pacer bursts = run.bursts(options.number("rate"));
                Pacer toGroups = run.groups.load();
                Pacer ofFeatures = features.load()) {
            Pacer.sleep(options.number("warmup"));
            warm = System.nanoTime();
            injector.run(schedule, Duration.ofMinutes(options.number("minutes")));
            Pacer.sleep(options.number("warmup"));
        }
        run.scene.stop();
        System.err.println("waiting for the last messages ...");
        DeliveryChecker checker = run.clients.checker();
        run.clients.await(
                options.number("quiet"),
                () -> checker.unacknowledged() + checker.undelivered(1) == run.wills.living(),
                report);
        run.clients.reconnectSubscribers(report);
        run.groups.finish(options.number("quiet"), report);
        features.finish(options.number("quiet"), report);
        injector.describe(report);
        Duration silence = WillRules.silence(Scene.KEEP_ALIVE_SECONDS);
        WillChecker.Times times =
                new WillChecker.Times(Scene.LEASE, silence, Duration.ofSeconds(options.number("will-margin")), warm);
        run.wills.describe(
                new WillChecker.Circumstances(run.scene.faults, run.stays, options.number("gateways"), times), report);
        run.clients.describeAfterFaults(report);
        run.redeliveries.describe(report);
        run.groups.describe(report);
        features.describe(report);
        run.takeovers.faults().forEach(report::fault);
        run.scene.violations.forEach(report::fault);
        run.scene.failures.forEach(report::fault);
        report.latency("send lag", phase.sendLag());
        if (phase.sendLag().percentile(99) > TimeUnit.MILLISECONDS.toMicros(100)) {
            report.note("the machine was too busy, so that times mean nothing: see send lag");
        }
        report.put("run", "connections", run.clients.connections());
        report.put("run", "new_clients_accepted", run.probesAccepted.get());
        report.put("run", "takeovers", run.takeovers.takeovers());
        report.put("run", "takeovers_with_overlap", run.takeovers.overlaps());
        for (DeliveryChecker.Violation violation : checker.violations()) {
            long published = run.scene.log.millis(violation.publishedNanos());
            run.scene.log.event("violation", "what", violation.toString(), "published_ms", published);
        }
        for (RedeliveryChecker.Violation one : run.redeliveries.violations()) {
            long sent = run.scene.log.millis(one.sinceNanos());
            run.scene.log.event("violation", "what", one.toString(), "since_ms", sent);
        }
        cluster.layout().groups().forEach(group -> MemberChecksums.check(cluster, group, report));
        describeUpgrade(run, report);
        List<Layout.Node> dead = cluster.dead();
        dead.forEach(node -> report.fault(node + " ended by itself"));
        if (run.scene.hasFront && !dead.contains(Layout.FRONT)) {
            describeCounters("front", cluster.page(Layout.FRONT, "/metrics"), report);
        }
        for (Layout.Node gateway : cluster.layout().nodes(Layout.Role.GATEWAY)) {
            if (!dead.contains(gateway)) {
                describeCounters(gateway.toString(), cluster.page(gateway, "/metrics"), report);
            }
        }
    }

    /** Tells the reader whether a finding may be one of the former release. */
    private static void describeUpgrade(FaultRun run, Report report) {
        OptionalLong end = run.scene.faults.stream()
                .filter(one -> one.fault.kind() == Kind.UPGRADE)
                .mapToLong(one -> run.scene.log.millis(one.healed))
                .max();
        if (end.isPresent() && !report.ok()) {
            report.note("the upgrade ended at " + end.getAsLong() + " ms of history.jsonl");
        }
    }

    /** A gateway that does not answer must not hide what the run has found. */
    static void describeCounters(String gateway, URI page, Report report) {
        try {
            MetricsPage.read(page)
                    .grownSince(MetricsPage.EMPTY, COUNTERS)
                    .forEach((name, value) -> report.put(gateway, name, value));
        } catch (IOException e) {
            report.fault(gateway + " does not show its metrics: " + e.getMessage());
        }
    }
}
