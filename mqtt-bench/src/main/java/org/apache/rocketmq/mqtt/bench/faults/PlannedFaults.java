// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.StayingDevices;

/**
 * Judges restarts, upgrades and drains of gateways behind a front. No client of the run may lose its connection, and each fault has new
 * {@link StayingDevices}, for which no earlier fault is an excuse. Belongs to the thread of the scenario.
 */
final class PlannedFaults {

    static final int MESSAGES_PER_SECOND = 20;

    private static final int DEVICES = 24;
    private static final int QUIET_SECONDS = 15;

    /** Of load before and after a fault; connections move back in this time. */
    private static final int MARGIN_SECONDS = 3;

    private static final String MOVES = "mqtt_front_moves_total";

    private final Cluster cluster;
    private final Scene scene;
    private final LostConnections losses;
    private final List<Map<String, Object>> rows = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private long moves;

    PlannedFaults(Cluster cluster, Scene scene) {
        this.cluster = cluster;
        this.scene = scene;
        this.losses = new LostConnections(scene.gateways, scene.log);
    }

    /** @param injection returns when the fault is healed */
    void judge(Fault fault, Effects.Step injection) {
        String name = "fault " + fault.number() + " (" + fault + ")";
        List<String> found;
        try (StayingDevices devices = new StayingDevices(scene.gateways, DEVICES, Scene.KEEP_ALIVE_SECONDS)) {
            cluster.awaitLinks();
            devices.connect();
            found = observe(fault, injection, devices);
        } catch (IOException | IllegalStateException e) {
            found = List.of("could not be judged: " + e.getMessage());
        }
        for (String one : found) {
            faults.add(name + ": " + one);
            scene.log.event("violation", "number", fault.number(), "what", one);
            System.err.println(name + ": " + one);
        }
    }

    @SuppressWarnings("try") // the load goes on until it is closed
    private List<String> observe(Fault fault, Effects.Step injection, StayingDevices devices) throws IOException {
        long before;
        StayingDevices.Step step;
        try (Pacer load = new Pacer(MESSAGES_PER_SECOND, devices::send)) {
            Pacer.sleep(MARGIN_SECONDS);
            before = cluster.metric(Layout.FRONT, MOVES);
            step = devices.beginStep();
            losses.begin();
            injection.run();
            Pacer.sleep(MARGIN_SECONDS);
        }
        devices.finish(QUIET_SECONDS);
        List<String> found = new ArrayList<>(losses.end());
        found.addAll(devices.faults());
        long moved = cluster.metric(Layout.FRONT, MOVES) - before;
        if (moved == 0) {
            found.add("nothing was checked, since no connection has moved");
        }
        moves += moved;
        Map<String, Object> row = Report.map("planned", fault.number(), "what", fault.toString(), "moves", moved);
        row.putAll(devices.counts());
        row.put("pause_ms", step.ofBusy().longestMillis());
        rows.add(row);
        return found;
    }

    void describe(Report report) {
        rows.forEach(row -> report.row("planned", row));
        report.put("front", "planned_faults_judged", rows.size());
        report.put("front", "moves_in_planned_faults", moves);
        faults.forEach(report::fault);
        if (rows.isEmpty()) {
            report.fault("no planned fault was judged");
        }
    }
}
