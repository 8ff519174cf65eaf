// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.bench.faults.Effects.Effect;
import org.apache.rocketmq.mqtt.bench.faults.RecoveryTimes.Recovery;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.Report;

/**
 * Injects the faults of a schedule and heals them. Belongs to the thread of the scenario; faults are healed on other
 * threads.
 */
final class FaultInjector {
    /** A lease, and the time between two messages of a path at a low rate. */
    private static final Duration LONGEST_RECOVERY = Scene.LEASE.plusSeconds(10);

    private final Cluster cluster;
    private final FaultRun run;
    private final PlannedFaults planned;
    private final Map<InjectedFault, Recovery> recoveries = new LinkedHashMap<>();

    FaultInjector(Cluster cluster, FaultRun run) {
        this.cluster = cluster;
        this.run = run;
        this.planned = new PlannedFaults(cluster, run.scene);
    }

    /**
     * Returns when the last fault is healed; without faults, after the duration.
     *
     * @param duration no fault begins later, except for the steps of an upgrade. Faults are late if healing takes long
     */
    void run(List<Fault> schedule, Duration duration) throws IOException {
        long begin = System.nanoTime();
        if (schedule.isEmpty()) {
            Pacer.parkUntil(begin + duration.toNanos());
        }
        long postponed = 0;
        for (Fault fault : schedule) {
            long due = begin + TimeUnit.MILLISECONDS.toNanos(fault.atMillis());
            Pacer.parkUntil(due + postponed);
            while (fault.waitsFor(lasting())) {
                Pacer.sleep(0.02);
            }
            if (!fault.kind().changesRelease() && System.nanoTime() - begin > duration.toNanos()) {
                System.err.printf("the time is over before fault %d of %d%n", fault.number(), schedule.size());
                break;
            }
            if (fault.isPlanned(run.scene.hasFront)) {
                Pacer.parkUntil(run.scene.calmNanos(System.nanoTime()));
                planned.judge(fault, () -> {
                    inject(fault);
                    awaitHealed();
                });
                postponed = System.nanoTime() - due;
            } else {
                inject(fault);
            }
        }
        awaitHealed();
    }

    private void awaitHealed() {
        while (!lasting().isEmpty()) {
            Pacer.sleep(0.02);
        }
    }

    private List<Fault> lasting() {
        return run.scene.faults.stream()
                .filter(one -> one.healed == 0)
                .map(one -> one.fault)
                .toList();
    }

    private void inject(Fault fault) throws IOException {
        Optional<Effect> prepared = prepare(fault);
        if (prepared.isEmpty()) {
            run.scene.log.event("skipped", "fault", fault.toString());
            System.err.println("skipped, since the cluster is not in the state for it: " + fault);
            return;
        }
        Effect effect = prepared.get();
        InjectedFault now = new InjectedFault(fault, effect.target(), System.nanoTime(), run.scene.hasFront);
        recoveries.put(now, run.recoveries.begin(now.begun));
        run.scene.faults.add(now);
        run.scene.log.event("fault", "number", fault.number(), "what", fault.toString(), "target", now.target);
        System.err.printf("fault %d: %s (%s) for %d ms%n", fault.number(), fault, now.target, fault.lastsMillis());
        effect.begin().run();
        Runnable rest = () -> {
            attempt(effect.last(), "fault " + fault.number() + " did not take effect: ");
            attempt(effect.heal(), "fault " + fault.number() + " was not healed: ");
            now.healed = System.nanoTime();
            run.scene.log.event("healed", "number", fault.number());
            System.err.printf("fault %d: healed%n", fault.number());
        };
        new Thread(rest, "bench-heal").start();
    }

    private Optional<Effect> prepare(Fault fault) {
        try {
            return new Effects(cluster).prepare(fault);
        } catch (IOException e) {
            run.scene.failures.add("fault " + fault.number() + " could not begin: " + e.getMessage());
            return Optional.empty();
        }
    }

    private void attempt(Effects.Step step, String failure) {
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            run.scene.failures.add(failure + e.getMessage());
        }
    }

    /** Adds a row for each fault, and one for each type of fault. */
    void describe(Report report) {
        if (run.scene.hasFront) {
            planned.describe(report);
        }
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
            long unexplained = recovery.unexplainedMillis(run.scene.faults);
            if (unexplained > LONGEST_RECOVERY.toMillis()) {
                report.fault("after fault " + one.fault.number() + ", path " + recovery.slowest() + " got nothing for "
                        + unexplained + " ms that no fault explains");
            }
            boolean slave = cluster.layout().replication() != Replication.NONE
                    && one.fault.target().equals("broker-1");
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
