// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.function.ObjDoubleConsumer;

/** The requests of gateways to brokers and to the metadata between two readings of their metrics. */
record RequestCounts(MetricsPage before, MetricsPage after) {
    private static final String BROKER_REQUESTS = "mqtt_broker_requests_total";
    private static final String COMMANDS = "mqtt_meta_commands_total";

    /** Adds the figures that the server has metrics for. */
    void describe(Report report, long messages) {
        ObjDoubleConsumer<String> put =
                (name, count) -> report.put("requests_per_message", name, count / Math.max(1, messages));
        if (after.has(BROKER_REQUESTS)) {
            put.accept("sends", growth(BROKER_REQUESTS, "send"));
            put.accept("pulls", growth(BROKER_REQUESTS, "pull"));
            put.accept("other_requests", growth(BROKER_REQUESTS, "other"));
        }
        if (after.has(COMMANDS)) {
            double sessionWrites = growth(COMMANDS, "WriteSession") + growth(COMMANDS, "WriteProgress");
            put.accept("session_writes", sessionWrites);
            put.accept("other_metadata_changes", growth(COMMANDS) - sessionWrites);
            put.accept("metadata_entries", growth("mqtt_meta_entries_total"));
        }
    }

    private double growth(String name) {
        return after.sum(name, "") - before.sum(name, "");
    }

    private double growth(String name, String kind) {
        String label = "kind=\"" + kind + '"';
        return after.sum(name, label) - before.sum(name, label);
    }
}
