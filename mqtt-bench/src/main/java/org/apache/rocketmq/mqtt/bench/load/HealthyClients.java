// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.bench.load.ServerFigures.Memory;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/**
 * A publisher and a subscriber of QoS 1 beside hostile clients. They and the gateway are measured in phases. Belongs to
 * the thread of the scenario.
 */
public final class HealthyClients {
    private static final int PATIENCE_SECONDS = 60;
    private static final Pattern COUNTERS =
            Pattern.compile("^mqtt_(discard|connects|disconnects|protocol_errors|denied)");

    /** Gauges that hostile clients must not leave higher than they were. */
    private static final List<String> LEVELS =
            List.of("mqtt_connections", "mqtt_connections_open", "mqtt_subscriptions");

    private final ServerFigures gateway;
    private final Report report;
    private final LoadClients clients;
    private final Pacer load;
    private final MetricsPage pageBefore;
    private final Map<String, Timings.Phase> phases = new LinkedHashMap<>();
    private Memory memory;

    /** After the first phase, in which there are no hostile clients. */
    private Memory memoryBefore;

    /** Connects them, and begins to send. */
    public HealthyClients(MqttServers servers, ServerFigures gateway, double rate, Report report) throws IOException {
        this.gateway = gateway;
        this.report = report;
        LoadClients.Settings settings = new LoadClients.Settings(64, true, false);
        LoadClients.Factory factory = LoadClients.factory(servers, LoadClients.UNLIMITED);
        clients = new LoadClients(Topology.pairs(Options.newPrefix("healthy"), 1, 1, 1), settings, factory).open();
        pageBefore = gateway.page();
        memory = gateway.collectedMemory();
        memoryBefore = memory;
        load = new Pacer(rate, clients::send);
    }

    /** Runs hostile load for so many seconds, or longer if it takes longer. */
    public void phase(String name, int seconds, Runnable hostileLoad) throws IOException {
        System.err.println(name + " ...");
        phases.put(name, beginPhase());
        MetricsPage begun = gateway.page();
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        Memory most = memory;
        CompletableFuture<Void> running = CompletableFuture.runAsync(hostileLoad, Thread::startVirtualThread);
        while (System.nanoTime() - end < 0 || !running.isDone()) {
            most = most.most(gateway.memory());
            Pacer.sleep(0.5);
        }
        running.join();
        beginPhase(); // the garbage collection is not measured
        Memory after = gateway.collectedMemory();
        Map<String, Object> row = Report.map("phase", name);
        row.put("heap_mb_before", memory.heap());
        row.put("heap_mb_most", most.heap());
        row.put("heap_mb_after", after.heap());
        row.put("direct_mb_before", memory.direct());
        row.put("direct_mb_most", most.direct());
        row.put("direct_mb_after", after.direct());
        row.put("resident_mb_most", most.resident());
        report.row("memory", row);
        gateway.page()
                .grownSince(begun, COUNTERS)
                .forEach((counter, by) -> report.row("counters", "counters", name, "name", counter, "grown_by", by));
        memory = after;
        if (phases.size() == 1) {
            memoryBefore = after;
        }
    }

    /** Begins a little later, so that no message of the phase is sent before it is known. */
    private Timings.Phase beginPhase() {
        return clients.timings().begin(System.nanoTime() + 10_000_000);
    }

    /**
     * Ends the load and checks that the healthy clients missed nothing and that the gateway is as it was before.
     *
     * @param allowedMb heap, and direct memory, that may be left
     */
    public void finish(int allowedMb) throws IOException {
        load.close();
        clients.awaitDelivered(PATIENCE_SECONDS, report);
        phases.forEach((name, phase) -> {
            Map<String, Object> row = phase.endToEnd().row("healthy", name);
            row.put("missing", phase.sendLag().count() - phase.endToEnd().count());
            report.row("healthy", row);
        });
        if (!gateway.canCollect()) {
            report.note("memory is without a garbage collection: there is no --pid, or no jcmd beside this java");
        }
        MetricsPage page = gateway.page();
        for (int i = 0; i < PATIENCE_SECONDS && !left(page).isEmpty(); i++) {
            Pacer.sleep(1);
            page = gateway.page();
        }
        left(page).forEach((name, count) -> report.fault(name + ": " + count + " left of hostile clients"));
        report.faultIf(failures(page) - failures(pageBefore), "connections made the gateway fail (internal_error)");
        checkMemory("heap", memoryBefore.heap(), memory.heap(), allowedMb);
        checkMemory("direct memory", memoryBefore.direct(), memory.direct(), allowedMb);
        clients.describe(report);
        clients.close();
    }

    private static long failures(MetricsPage page) {
        return Math.round(page.sum("mqtt_connects", "internal_error") + page.sum("mqtt_disconnects", "internal_error"));
    }

    /** How much higher the levels are than before. */
    private Map<String, Long> left(MetricsPage page) {
        Map<String, Long> left = new TreeMap<>();
        for (String name : LEVELS) {
            double more =
                    page.values().getOrDefault(name, 0.0) - pageBefore.values().getOrDefault(name, 0.0);
            if (more > 0) {
                left.put(name, Math.round(more));
            }
        }
        return left;
    }

    private void checkMemory(String what, double before, double after, int allowedMb) {
        String text = String.format("%.1f MB before, %.1f MB after (allowed: %d MB more)", before, after, allowedMb);
        report.put("memory", what, text);
        if (after > before + allowedMb) {
            report.fault(what + ": " + text);
        }
    }
}
