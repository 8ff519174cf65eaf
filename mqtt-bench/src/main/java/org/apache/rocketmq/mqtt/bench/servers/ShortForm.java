// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.servers.Results.State;

/**
 * Starts each server once, and lets the servers do each work in short turns. The others stay idle meanwhile: a suspended
 * server would begin its turn with expired timers. Belongs to the thread of the scenario; the servers end with it.
 */
final class ShortForm implements AutoCloseable {
    /** Each turn has new topics, and their first messages create queues. */
    private static final int LEAD_SECONDS = 1;

    private static final Duration SAMPLE = Duration.ofMillis(150);
    private static final Duration IDLE_PROCESSOR_TIME = SAMPLE.dividedBy(4);
    private static final int IDLE_WAIT_SECONDS = 20;

    private final Plan plan;
    private final Turns turns;
    private final List<RunningServer> servers = new ArrayList<>();
    private Duration measuring = Duration.ZERO;
    private Duration usedByIdleServers = Duration.ZERO;

    ShortForm(Plan plan, Turns turns) {
        this.plan = plan;
        this.turns = turns;
    }

    void run(Lineup lineup, Path work) throws Exception {
        for (Column column : lineup.columns()) {
            System.err.println("start of " + column.title());
            servers.add(lineup.start(column, work));
        }
        for (RunningServer server : servers) {
            if (server.column().server().needsWarmUp()) {
                warmUp(server);
            }
        }
        for (int i = 1; i <= plan.rounds(); i++) {
            System.err.println("round " + i + " of " + plan.rounds());
            long round = System.currentTimeMillis();
            for (Workload workload : plan.workloads()) {
                for (RunningServer server : servers) {
                    if (workload.suits(server.column().server())) {
                        measure(round, workload, server);
                    }
                }
            }
            turns.results().save();
            Collections.rotate(servers, -1);
        }
        double idlePercent = 100.0 * usedByIdleServers.toNanos() / Math.max(1, measuring.toNanos());
        turns.report().put("idle_servers", "cpu_percent_of_one_core", idlePercent);
    }

    private void warmUp(RunningServer server) throws Exception {
        System.err.println("warm-up of " + server.column().title());
        List<Workload> workloads = plan.workloads().stream()
                .filter(workload -> workload.suits(server.column().server()))
                .toList();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(plan.warmUpSeconds());
        for (int i = 0; !workloads.isEmpty() && System.nanoTime() - end < 0; i++) {
            turns.run(workloads.get(i % workloads.size()), server, LEAD_SECONDS, plan.seconds());
        }
    }

    private void measure(long round, Workload workload, RunningServer server) throws Exception {
        if (!Pacer.await(IDLE_WAIT_SECONDS, this::areAllIdle)) {
            turns.report()
                    .note(workload.id() + ", " + server.column().title() + ": a server was busy before this turn");
        }
        List<RunningServer> idle = new ArrayList<>(servers);
        idle.remove(server);
        Duration before = processorTime(idle);
        long start = System.nanoTime();
        Report found = turns.run(workload, server, LEAD_SECONDS, plan.seconds());
        measuring = measuring.plusNanos(System.nanoTime() - start);
        usedByIdleServers = usedByIdleServers.plus(processorTime(idle).minus(before));
        turns.record(round, workload, server, State.RUNNING, found);
    }

    /** After its turn, a server may still delete queues or compile code. That must not slow the next one. */
    private boolean areAllIdle() {
        Duration before = processorTime(servers);
        Pacer.parkUntil(System.nanoTime() + SAMPLE.toNanos());
        return processorTime(servers).minus(before).compareTo(IDLE_PROCESSOR_TIME) <= 0;
    }

    private static Duration processorTime(List<RunningServer> some) {
        return some.stream().map(server -> server.processes().processorTime()).reduce(Duration.ZERO, Duration::plus);
    }

    @Override
    public void close() throws IOException {
        for (RunningServer server : servers) {
            server.close();
        }
    }
}
