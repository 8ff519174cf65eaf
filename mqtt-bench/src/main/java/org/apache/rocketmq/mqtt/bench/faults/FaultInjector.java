// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;
import org.apache.rocketmq.mqtt.bench.faults.Proxy.Condition;
import org.apache.rocketmq.mqtt.bench.faults.Proxy.Mode;
import org.apache.rocketmq.mqtt.bench.faults.RecoveryTimes.Recovery;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.jspecify.annotations.Nullable;

/**
 * Injects the faults of a schedule and heals them. Belongs to the thread of the scenario; faults are healed on other
 * threads.
 */
final class FaultInjector {
    private static final int LEADER_SECONDS = 10;

    private final Cluster cluster;
    private final FaultRun run;
    private final Map<InjectedFault, Recovery> recoveries = new LinkedHashMap<>();

    FaultInjector(Cluster cluster, FaultRun run) {
        this.cluster = cluster;
        this.run = run;
    }

    /** Returns when the last fault is healed. A fault waits while two others, or one of its family, still last. */
    void run(List<Fault> schedule) throws IOException {
        long begin = System.nanoTime();
        for (Fault fault : schedule) {
            Pacer.parkUntil(begin + TimeUnit.MILLISECONDS.toNanos(fault.atMillis()));
            while (lasting().size() >= 2
                    || lasting().stream().anyMatch(other -> other.fault.family().equals(fault.family()))) {
                Pacer.sleep(0.02);
            }
            inject(fault);
        }
        while (!lasting().isEmpty()) {
            Pacer.sleep(0.02);
        }
    }

    private List<InjectedFault> lasting() {
        return run.scene.faults.stream().filter(one -> one.healed == 0).toList();
    }

    private void inject(Fault fault) throws IOException {
        boolean process = fault.kind().hitsProcess();
        Node node = process ? node(fault.target()) : null;
        List<Layout.Link> links = process ? List.of() : links(fault.target());
        if (node == null && links.isEmpty()) {
            run.scene.log.event("skipped", "fault", fault.toString());
            System.err.println("skipped, since no metadata member leads: " + fault);
            return;
        }
        InjectedFault now =
                new InjectedFault(fault, node == null ? fault.target() : node.toString(), System.nanoTime());
        recoveries.put(now, run.recoveries.begin(now.begun));
        run.scene.faults.add(now);
        run.scene.log.event("fault", "number", fault.number(), "what", fault.toString(), "target", now.target);
        System.err.printf("fault %d: %s (%s) for %d ms%n", fault.number(), fault, now.target, fault.lastsMillis());
        if (node != null) {
            hit(fault.kind(), cluster.process(node));
        } else {
            cluster.become(links, condition(fault));
        }
        Runnable heal = () -> {
            try {
                if (node == null) {
                    cluster.become(links, Condition.of(Mode.FORWARD));
                } else if (fault.kind() == Fault.Kind.PAUSE) {
                    cluster.process(node).signal("CONT");
                } else {
                    cluster.process(node).start();
                    cluster.process(node).awaitReady();
                }
            } catch (IOException | RuntimeException e) {
                run.scene.failures.add("fault " + fault.number() + " was not healed: " + e.getMessage());
            }
            now.healed = System.nanoTime();
            run.scene.log.event("healed", "number", fault.number());
            System.err.printf("fault %d: healed%n", fault.number());
        };
        CompletableFuture.delayedExecutor(
                        fault.lastsMillis(), TimeUnit.MILLISECONDS, task -> new Thread(task, "bench-heal").start())
                .execute(heal);
    }

    private static void hit(Fault.Kind kind, ClusterProcess process) throws IOException {
        switch (kind) {
            case KILL -> process.kill();
            case PAUSE -> process.signal("STOP");
            default -> process.stop();
        }
    }

    private static Condition condition(Fault fault) {
        return switch (fault.kind()) {
            case CUT -> Condition.of(Mode.CUT);
            case SILENCE -> Condition.of(Mode.SILENT);
            default -> new Condition(Mode.SLOW, fault.delayMillis(), fault.bytesPerSecond());
        };
    }

    /** @return null if the leader or a follower was meant, and there was no leader for some time */
    private @Nullable Node node(String name) {
        if (!name.startsWith("meta-leader") && !name.startsWith("meta-follower")) {
            return Node.named(name);
        }
        boolean unused = Pacer.await(LEADER_SECONDS, () -> cluster.leader().isPresent());
        Optional<Node> leader = cluster.leader();
        if (leader.isEmpty() || name.equals("meta-leader")) {
            return leader.orElse(null);
        }
        return cluster.layout().nodes(Layout.Role.META).stream()
                .filter(member -> !member.equals(leader.get()))
                .findFirst()
                .orElse(null);
    }

    /** The links of "from>to", between processes of one kind in both directions. "To" may be a kind of process. */
    private List<Layout.Link> links(String target) {
        String begin = target.substring(0, target.indexOf('>'));
        String to = target.substring(target.indexOf('>') + 1);
        Node member = begin.startsWith("meta") ? node(begin) : null;
        String from = member == null ? begin : member.toString();
        return cluster.layout().links().stream()
                .filter(link -> (link.from().equals(from) && isMeant(link.to().toString(), to))
                        || (link.to().toString().equals(from) && isMeant(link.from(), to)))
                .toList();
    }

    private static boolean isMeant(String name, String to) {
        return name.equals(to) || name.startsWith(to + "-");
    }

    /** Adds a row for each fault, and one for each type of fault. */
    void describe(Report report) {
        Map<String, List<Recovery>> types = new TreeMap<>();
        recoveries.forEach((one, recovery) -> {
            Map<String, Object> row = Report.map("fault", one.fault.number(), "what", one.fault.toString());
            row.put("target", one.target);
            row.put("lasted_ms", TimeUnit.NANOSECONDS.toMillis(one.healed - one.begun));
            row.put("connect_ms", recovery.connectMillis());
            row.put("half_ms", recovery.halfMillis());
            row.put("all_ms", recovery.allMillis());
            row.put("not_again", recovery.missing().size());
            row.put("slowest", recovery.slowest());
            report.row("faults", row);
            boolean slave = cluster.layout().slaves() && one.target.equals("broker-1");
            types.computeIfAbsent(one.fault.type() + (slave ? " with slave" : ""), type -> new ArrayList<>())
                    .add(recovery);
        });
        types.forEach((type, all) -> {
            Map<String, Object> row = Report.map("sort_of_fault", type, "count", all.size());
            spread(row, "connect", all, Recovery::connectMillis);
            spread(row, "half", all, Recovery::halfMillis);
            spread(row, "all", all, Recovery::allMillis);
            report.row("recoveries", row);
        });
    }

    private static void spread(
            Map<String, Object> row, String column, List<Recovery> all, Function<Recovery, Long> millis) {
        RecoveryTimes.Spread spread =
                RecoveryTimes.Spread.of(all.stream().map(millis).toList());
        row.put(column + "_median_ms", spread.median());
        row.put(column + "_worst_ms", spread.worst());
    }
}
