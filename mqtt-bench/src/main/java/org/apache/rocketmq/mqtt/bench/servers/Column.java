// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.util.Comparator;

/**
 * A server together with its broker. Measurements with different brokers are never mixed.
 *
 * @param broker the release of an unmodified RocketMQ, or {@link #EMBEDDED}; empty if the server needs none
 */
record Column(Server server, String broker) {
    static final String EMBEDDED = "embedded";
    static final Comparator<Column> ORDER = Comparator.comparing(Column::server).thenComparing(Column::broker);

    Column(Server server) {
        this(server, "");
    }

    String title() {
        if (broker.isEmpty()) {
            return server.title();
        }
        return server.title() + (broker.equals(EMBEDDED) ? ", embedded broker" : ", broker " + broker);
    }
}
