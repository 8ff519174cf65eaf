// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.mqtt.ClientFleet;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.Connection;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/**
 * Many devices with wills lose their connections to the first node at once. A subscriber at another node waits for the
 * wills, and new clients measure how long the other nodes take for a CONNACK meanwhile.
 */
public record WillsTest() implements Scenario {
    private static final int PROBES_PER_SECOND = 20;

    @Override
    public void run(Options options, Report report) throws Exception {
        String kill = options.get("kill-command");
        if (!kill.isEmpty() && Options.ports(options.get("port")).size() < 2) {
            throw new UsageException("--kill-command needs a second --port, of a node that is not killed");
        }
        Devices devices = new Devices(options.topicPrefix("wills"), options.number("n"), true, false, 64);
        int wait = options.number("wait");
        try (MqttServers servers = options.servers()) {
            WillArrivals wills = subscribe(servers, devices, wait);
            Connections fleet = new Connections(servers);
            connect(fleet, devices, options);
            fleet.awaitAnswers(wait, "devices", report);
            if (!report.ok()) {
                return;
            }
            Connections probes = new Connections(servers);
            Pacer probing = new Pacer(PROBES_PER_SECOND, (index, due) -> probe(probes, devices, (int) index));
            try (probing) {
                wills.becomeDue();
                if (kill.isEmpty()) {
                    fleet.accepted.forEach(Connection::drop);
                } else {
                    Shell.run(kill);
                }
                boolean _ = Pacer.await(wait, wills::count, () -> wills.count() == devices.count());
                Pacer.sleep(options.number("linger") / 1e3);
            }
            probes.awaitAnswers(wait, "new clients", report);
            wills.describe(report);
        }
    }

    private static WillArrivals subscribe(MqttServers servers, Devices devices, int seconds) {
        WillArrivals wills = new WillArrivals(devices.run(), devices.count());
        Connect connect = servers.connect(devices.clientId("s"), LoadClients.KEEP_ALIVE_SECONDS, true);
        wills.use(new MqttClient(servers, 0, () -> otherNode(servers, 0), () -> connect, 1, wills));
        wills.subscribe(devices.prefix() + "/#", 1);
        ClientFleet.connect(List.of(wills), 1, seconds);
        return wills;
    }

    private static void connect(Connections fleet, Devices devices, Options options) {
        boolean clean = options.get("session").equals("clean");
        long start = System.nanoTime();
        for (int i = 0; i < devices.count(); i++) {
            Pacer.parkUntil(start + TimeUnit.SECONDS.toNanos(i) / options.number("rate"));
            String clientId = devices.clientId(Integer.toString(i));
            Connect connect = fleet.servers.connect(clientId, LoadClients.KEEP_ALIVE_SECONDS, clean);
            fleet.open(i, 0, connect.withWill(devices.message(i)));
        }
    }

    private static void probe(Connections probes, Devices devices, int index) {
        Connect connect = probes.servers.connect(devices.clientId("new" + index), 0, true);
        probes.open(index, otherNode(probes.servers, index), connect);
    }

    /** The nodes after the first take turns. A single node stands for them. */
    private static int otherNode(MqttServers servers, int index) {
        return 1 + index % Math.max(1, servers.size() - 1);
    }

    /** Clients that connect once and stay connected. Told by event loops. */
    private static final class Connections {
        private final MqttServers servers;
        private final Queue<Connection> accepted = new ConcurrentLinkedQueue<>();
        private final Latencies connack = new Latencies();
        private final Map<String, Integer> failures = new ConcurrentHashMap<>();
        private final AtomicInteger unanswered = new AtomicInteger();

        Connections(MqttServers servers) {
            this.servers = servers;
        }

        void open(int index, int node, Connect connect) {
            long begun = System.nanoTime();
            unanswered.incrementAndGet();
            Connection.open(servers, index, node, connect, new Connection.Listener() {
                private boolean wasAccepted;

                @Override
                public void accepted(Connection connection, boolean sessionPresent) {
                    wasAccepted = true;
                    connack.record(System.nanoTime() - begun);
                    accepted.add(connection);
                    unanswered.decrementAndGet();
                }

                @Override
                public void ended(boolean byServer, String reason) {
                    failures.merge(reason, 1, Integer::sum);
                    if (!wasAccepted) {
                        unanswered.decrementAndGet();
                    }
                }
            });
        }

        void awaitAnswers(int seconds, String name, Report report) {
            boolean _ = Pacer.await(seconds, unanswered::get, () -> unanswered.get() == 0);
            report.latency("connack of " + name, connack);
            report.faultIf(unanswered.get(), name + " have no CONNACK");
            failures.forEach((reason, times) -> report.faultIf(times, name + " have no connection: " + reason));
        }
    }
}
