// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import org.apache.rocketmq.mqtt.bench.load.Report;

/** A figure that is compared, and where the report of a scenario has it. */
enum Figure {
    MEDIAN("median", "latency", "end to end", "p50_us"),
    P99("99th percentile", "latency", "end to end", "p99_us"),
    PROCESSOR_TIME("processor time for a message, without RocketMQ", "server", "", "cpu_per_message_us"),
    CONNACK_MEDIAN("CONNACK, median", "latency", "connack", "p50_us"),
    CONNACK_P99("CONNACK, 99th percentile", "latency", "connack", "p99_us"),
    DELIVERED("delivered", "rate", "", "received_per_second"),
    ACKNOWLEDGED("acknowledged", "rate", "", "acknowledged_per_second"),
    FETCHED("delivered", "phases", "drained", "messages_per_second");

    private final String title;
    private final String table;
    private final String row;
    private final String column;

    Figure(String title, String table, String row, String column) {
        this.title = title;
        this.table = table;
        this.row = row;
        this.column = column;
    }

    String title() {
        return title;
    }

    /** In microseconds, or per second. */
    double in(Report report) {
        return report.number(table, row, column);
    }

    /** Whether a lower value is better. */
    boolean isTime() {
        return column.endsWith("_us");
    }

    /** Whether it means the same for all servers. The gateway's processor time lacks that of its broker. */
    boolean isComparable() {
        return this != PROCESSOR_TIME;
    }

    /** For example "1.5 ms (0.90–1.6)" or "4,200/s (4,000–4,300)". */
    String text(Spread spread) {
        if (this == PROCESSOR_TIME) {
            return spread.text(1, " µs");
        }
        return isTime() ? spread.text(1000, " ms") : spread.text(1, "/s");
    }
}
