// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.util.List;
import org.apache.rocketmq.mqtt.bench.load.Report;

/** A figure that is compared, and where the report of a scenario has it. */
enum Figure {
    MEDIAN("median", "latency", "end to end", "p50_us"),
    P90("90th percentile", "latency", "end to end", "p90_us"),
    P99("99th percentile", "latency", "end to end", "p99_us"),
    PROCESSOR_TIME("processor time for a message, without RocketMQ", "server", "", "cpu_per_message_us"),
    CONNACK_MEDIAN("CONNACK, median", "latency", "connack", "p50_us"),
    CONNACK_P99("CONNACK, 99th percentile", "latency", "connack", "p99_us"),
    DELIVERED("delivered", "rate", "", "received_per_second"),
    ACKNOWLEDGED("acknowledged", "rate", "", "acknowledged_per_second"),
    FETCHED("delivered", "phases", "drained", "messages_per_second"),
    FIRST_CONNECT("new devices, until all are online", "phases", "first", "seconds"),
    RETURN("their return", "phases", "return", "seconds"),
    RETURN_TO_COMMANDS("their return, each to a command", "phases", "waiting", "seconds"),
    BYSTANDER("longest delay of a connected client meanwhile", "phases", "waiting", "bystander_longest_ms"),
    HEAP("live heap for a device", "heap", "", "bytes_per_connection"),
    OUT_OF_ORDER("out of order", "order", "", "out_of_order"),
    TOTAL_TIME("processor time for a message, with RocketMQ", "server", "", "total_cpu_per_message_us"),
    BROKER_TIME("processor time for a message, of RocketMQ", "server", "", "broker_cpu_per_message_us"),
    SENDS("sends", Figure.REQUESTS, "", "sends"),
    PULLS("pulls", Figure.REQUESTS, "", "pulls"),
    OTHER_REQUESTS("other requests to brokers", Figure.REQUESTS, "", "other_requests"),
    SESSION_WRITES("session writes", Figure.REQUESTS, "", "session_writes"),
    OTHER_CHANGES("other changes of the metadata", Figure.REQUESTS, "", "other_metadata_changes"),
    LOG_ENTRIES("entries of its log", Figure.REQUESTS, "", "metadata_entries"),
    WAKE_UPS("wake-ups of threads", Figure.GATEWAY, "", "wake_ups"),
    ALLOCATED("allocated", Figure.GATEWAY, "", "allocated_bytes");

    /** What a message costs. All work has these figures, as far as its server gives them. */
    static final List<Figure> COSTS = List.of(
            PROCESSOR_TIME,
            BROKER_TIME,
            SENDS,
            PULLS,
            OTHER_REQUESTS,
            SESSION_WRITES,
            OTHER_CHANGES,
            LOG_ENTRIES,
            WAKE_UPS,
            ALLOCATED);

    private static final String REQUESTS = "requests_per_message";
    private static final String GATEWAY = "gateway_per_message";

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

    /** In microseconds, per second, per message, in bytes, or a count. */
    double in(Report report) {
        return report.number(table, row, column) * (isTime() ? microsOfUnit() : 1);
    }

    boolean isIn(Report report) {
        return report.find(table, row, column).isPresent();
    }

    /** Whether a lower value is better. */
    boolean isTime() {
        return column.endsWith("_us") || column.endsWith("_ms") || column.equals("seconds");
    }

    /** How many microseconds the unit of its column has. */
    long microsOfUnit() {
        return column.equals("seconds") ? 1_000_000 : column.endsWith("_ms") ? 1000 : 1;
    }

    /** Whether it tells the speed of all servers alike. The gateway's processor time lacks that of its broker. */
    boolean isComparable() {
        return this != OUT_OF_ORDER && this != HEAP && !COSTS.contains(this);
    }

    /** For example "1.5 ms (0.90–1.6)" or "4,200/s (4,000–4,300)". */
    String text(Spread spread) {
        if (table.equals("server")) {
            return spread.text(1, " µs");
        }
        if (this == HEAP || this == ALLOCATED) {
            return spread.text(1000, " kB");
        }
        if (COSTS.contains(this) || this == OUT_OF_ORDER) {
            return spread.text(1, "");
        }
        return isTime() ? spread.text(1000, " ms") : spread.text(1, "/s");
    }
}
