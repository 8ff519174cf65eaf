// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.servers.Results.State;

/** Starts each server anew for each work and round, and measures it cold and warm. Only one server runs at a time. */
record LongForm(Plan plan, Lineup lineup, Turns turns, Path work) {

    void run() throws Exception {
        for (Workload workload : plan.workloads()) {
            compare(workload);
        }
    }

    private void compare(Workload workload) throws Exception {
        List<Column> order = new ArrayList<>(lineup.columns());
        order.removeIf(column -> !workload.suits(column.server()));
        System.err.println(workload.title() + ": warm-up of the clients");
        for (Column column : order) {
            if (column.server().isOwn()) {
                try (RunningServer server = lineup.start(column, work)) {
                    turns.run(workload, server, 0, plan.seconds());
                }
            }
        }
        for (int i = 1; i <= plan.rounds(); i++) {
            System.err.println(workload.title() + ": round " + i + " of " + plan.rounds());
            long round = System.currentTimeMillis();
            for (Column column : order) {
                try (RunningServer server = lineup.start(column, work)) {
                    turns.record(round, workload, server, State.COLD, turns.run(workload, server, 0, plan.seconds()));
                    if (plan.warmUpSeconds() > 0) {
                        turns.run(workload, server, 0, plan.warmUpSeconds());
                    }
                    turns.record(round, workload, server, State.WARM, turns.run(workload, server, 0, plan.seconds()));
                }
            }
            turns.results().save();
            Collections.reverse(order);
        }
    }
}
