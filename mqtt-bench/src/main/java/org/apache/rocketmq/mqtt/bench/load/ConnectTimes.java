// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.bench.mqtt.Connection;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/** The times from the first packet to the CONNACK, over one transport. */
final class ConnectTimes {
    private static final int PATIENCE_SECONDS = 30;

    private final String name;
    private final MqttServers servers;
    private final String prefix = Options.newPrefix("bench").replace('/', '-');
    private final Latencies times = new Latencies();
    private final AtomicInteger ended = new AtomicInteger();
    private int started;

    ConnectTimes(String name, MqttServers servers) {
        this.name = name;
        this.servers = servers;
    }

    /** Starts a connection, which disconnects after its CONNACK. */
    void connect() {
        int index = started++;
        long start = System.nanoTime();
        Connection.open(servers, index, index, servers.connect(prefix + index, 0, true), new Connection.Listener() {
            @Override
            public void accepted(Connection connection, boolean sessionPresent) {
                times.record(System.nanoTime() - start);
                connection.disconnect(1_000);
            }

            @Override
            public void ended(boolean byServer, String reason) {
                ended.incrementAndGet();
            }
        });
    }

    void report(Report report) {
        boolean _ = Pacer.await(PATIENCE_SECONDS, ended::get, () -> ended.get() == started);
        Map<String, Object> row = times.row("side", name);
        row.put("failed", started - times.count());
        report.row("connects", row);
    }
}
