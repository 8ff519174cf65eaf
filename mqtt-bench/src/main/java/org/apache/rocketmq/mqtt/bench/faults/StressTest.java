// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.bench.load.HealthyClients;
import org.apache.rocketmq.mqtt.bench.load.LoadClients;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Scenario;
import org.apache.rocketmq.mqtt.bench.load.ServerFigures;
import org.apache.rocketmq.mqtt.bench.load.Topology;
import org.apache.rocketmq.mqtt.bench.mqtt.Connection;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/**
 * Subscribers that never read, a flood of messages for them, a reconnect storm and a long backlog, one on top of the
 * other.
 */
public final class StressTest implements Scenario {
    private static final int PUBLISHERS = 4;
    private static final int WINDOW = 200;
    private static final int CONNECTING_AT_A_TIME = 100;
    private static final int PATIENCE_SECONDS = 60;

    @Override
    @SuppressWarnings("try") // the flood goes on until it is closed
    public void run(Options options, Report report) throws Exception {
        int seconds = options.number("seconds");
        int count = options.number("deaf");
        String prefix = Options.newPrefix("stress");
        Topology topology =
                Topology.of(prefix, PUBLISHERS, PUBLISHERS, 1, true, 1, 1).persistent();
        Layout.Node gateway = new Layout.Node(Layout.Role.GATEWAY, 1);
        try (Cluster cluster = Cluster.start(options, 1, 1);
                MqttServers servers = cluster.servers(options, MqttServers.TIMEOUT_MILLIS);
                LoadClients flood = LoadClients.open(options, topology, LoadClients.factory(servers, WINDOW))) {
            flood.disconnectSubscribers();
            ServerFigures figures = new ServerFigures(
                    cluster.page(gateway, "/metrics"),
                    Pattern.compile(""),
                    cluster.process(gateway).pid());
            HealthyClients healthy = new HealthyClients(servers, figures, options.number("rate"), report);
            Deaf deaf = new Deaf(servers, prefix + "/+");
            healthy.phase("before", seconds, () -> {});
            healthy.phase("deaf subscribers", seconds, () -> deaf.connect(count, CONNECTING_AT_A_TIME));
            report.faultIf(count - deaf.subscribed.get(), "subscribers that read nothing could not subscribe");
            healthy.phase("and a flood", seconds, () -> {
                try (Pacer load = new Pacer(options.number("flood"), flood::send)) {
                    Pacer.sleep(seconds);
                }
            });
            healthy.phase("and a storm", seconds, () -> {
                deaf.drop();
                long begin = System.nanoTime();
                deaf.connect(count, count);
                report.put("storm", "subscribed", deaf.subscribed.get());
                report.put("storm", "ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
            });
            healthy.phase("and a backlog", seconds, flood::connectSubscribers);
            deaf.drop();
            flood.awaitDelivered(PATIENCE_SECONDS, report);
            flood.disconnectSubscribers();
            healthy.phase("afterwards", seconds, () -> {});
            healthy.finish(options.number("allowed-mb"));
            flood.describeAfterFaults(report);
            cluster.dead().forEach(dead -> report.fault(dead + " ended by itself"));
        }
    }

    /** Subscribers that read nothing after their SUBACK, half of them at QoS 0 and half at QoS 1. */
    private static final class Deaf implements Connection.Listener {
        private final MqttServers servers;
        private final String filter;
        private final List<Connection> connections = new ArrayList<>();
        private final AtomicInteger accepted = new AtomicInteger();
        private final AtomicInteger subscribed = new AtomicInteger();

        Deaf(MqttServers servers, String filter) {
            this.servers = servers;
            this.filter = filter;
        }

        void connect(int count, int atATime) {
            for (int i = 0; i < count; i++) {
                connections.add(Connection.openSmall(servers, i, servers.connect("deaf-" + i, 0, true), this));
                int wanted = i + 1;
                if (wanted % atATime == 0 || wanted == count) {
                    boolean _ = Pacer.await(PATIENCE_SECONDS / 4, subscribed::get, () -> subscribed.get() >= wanted);
                }
            }
        }

        void drop() {
            connections.forEach(Connection::drop);
            connections.clear();
            subscribed.set(0);
        }

        @Override
        public void accepted(Connection connection, boolean sessionPresent) {
            connection.subscribe(1, filter, accepted.incrementAndGet() % 2);
        }

        @Override
        public void packet(Connection connection, int type, int flags, ByteBuf body) {
            if (type == Connection.SUBACK) {
                connection.stopReading();
                subscribed.incrementAndGet();
            }
        }
    }
}
