// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import org.apache.rocketmq.mqtt.bench.load.Report;

/** A figure that is compared, and where the report of a scenario has it. */
enum Figure {
    MEDIAN("median", "latency", "end to end", "p50_us"),
    P99("99th percentile", "latency", "end to end", "p99_us"),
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

    private boolean isTime() {
        return column.endsWith("_us");
    }

    /** How many times as fast as the gateway the other server is. */
    double speed(double other, double gateway) {
        return isTime() ? gateway / other : other / gateway;
    }

    /** The median with the range of the rounds, for example "1.5 ms (0.9–1.6)" or "4,200/s (4,000–4,300)". */
    String text(Spread spread) {
        return number(spread.median()) + (isTime() ? " ms" : "/s") + " (" + number(spread.lowest()) + "–"
                + number(spread.highest()) + ")";
    }

    private String number(double value) {
        return Spread.rounded(isTime() ? value / 1000 : value);
    }
}
