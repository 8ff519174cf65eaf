// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.jspecify.annotations.Nullable;

/**
 * Connections without messages.
 *
 * @param hold whether they stay open; if not, clients connect again and again
 */
public record ConnectTest(boolean hold) implements Scenario {
    private static final int PATIENCE_SECONDS = 30;
    private static final double MEGA = 1 << 20;

    @Override
    public void run(Options options, Report report) throws Exception {
        ServerFigures figures = ServerFigures.of(options);
        try (MqttServers servers = options.servers()) {
            figures.begin();
            if (hold) {
                new Clients(options, servers, "clean", options.number("n")).hold(figures, report);
                return;
            }
            long connects = 0;
            int parallel = options.number("parallel");
            // a multiple, so that no client id is used twice at a time
            int sessions = Math.max(1, options.number("sessions") / parallel) * parallel;
            String kinds = options.get("session");
            for (String kind : kinds.equals("both") ? List.of("clean", "persistent") : List.of(kinds)) {
                connects += new Clients(options, servers, kind, sessions).connectAgain(parallel, report);
            }
            figures.end(report, connects);
        }
    }

    /** The clients of one kind, clean or persistent, and what event loops count of them. */
    private final class Clients {
        private final Options options;
        private final String kind;
        private final List<Client> all;
        private final Latencies connack = new Latencies();
        private final Map<String, Integer> failures = new ConcurrentHashMap<>();
        private final AtomicInteger connected = new AtomicInteger();
        private final AtomicInteger subscribed = new AtomicInteger();
        private final AtomicInteger disconnected = new AtomicInteger();
        private volatile boolean measuring = hold;

        /** If set, each client disconnects at once, and this connects the next one. */
        private volatile @Nullable Consumer<Client> next;

        Clients(Options options, MqttServers servers, String kind, int count) {
            this.options = options;
            this.kind = kind;
            String prefix = Options.newPrefix("bench").replace('/', '-') + "-" + kind;
            int keepAlive = hold ? options.number("keep-alive") : 0;
            all = IntStream.range(0, count)
                    .mapToObj(i -> new Client(servers, i, prefix + i, keepAlive))
                    .toList();
        }

        private Publish will(int index) {
            String topic = options.get("will").replace("%d", Integer.toString(index));
            return new Publish(topic, options.number("qos"), false, new Stamp(0, index, 0, 0), Stamp.BYTES);
        }

        private boolean await(AtomicInteger counter, int wanted) {
            return Pacer.await(PATIENCE_SECONDS, counter::get, () -> counter.get() >= wanted);
        }

        void hold(ServerFigures figures, Report report) throws IOException {
            double heapBefore = options.on("heap") ? figures.liveHeap() : 0;
            long start = System.nanoTime();
            for (Client client : all) {
                if (!options.get("sub").isEmpty()) {
                    String filter = options.get("sub").replace("%d", Integer.toString(client.index));
                    client.mqtt.subscribe(filter, options.number("qos"));
                }
                Pacer.parkUntil(start + TimeUnit.SECONDS.toNanos(client.index) / options.number("rate"));
                client.connect();
            }
            var _ = await(connected, all.size());
            double seconds = (System.nanoTime() - start) / 1e9;
            int opened = connected.get();
            Pacer.sleep(options.number("hold"));
            figures.end(report, all.size());
            if (options.on("heap")) {
                report.put("heap", "bytes_per_connection", (figures.liveHeap() - heapBefore) * MEGA / all.size());
            }
            int before = subscribed.get();
            all.forEach(client -> client.mqtt.subscribe("bench/alive", 0));
            boolean answered = await(subscribed, before + all.size());
            int alive = subscribed.get() - before;
            report.put("connections", "wanted", all.size());
            report.put("connections", "opened", opened);
            report.put("connections", "opened_per_second", opened / seconds);
            report.put("connections", "lost_while_held", disconnected.get());
            report.put("connections", "alive_at_the_end", alive);
            report.latency("connack", connack);
            report.faultIf(disconnected.get(), "connections lost while held");
            report.faultIf(answered ? 0 : all.size() - alive, "connections do not answer");
            failures.forEach((reason, times) -> report.fault(times + " connections failed: " + reason));
        }

        long connectAgain(int parallel, Report report) {
            int filters = kind.equals("clean") ? 0 : options.number("subs");
            String prefix = options.topicPrefix("connect") + "/" + kind + "/";
            if (filters > 0) {
                all.forEach(client -> {
                    IntStream.range(0, filters).forEach(i -> client.mqtt.subscribe(prefix + client.index + "/" + i, 1));
                    client.connect();
                    Pacer.sleep(0.0005); // 2,000 a second, so that the accept queue of the server does not overflow
                });
                boolean complete = await(subscribed, all.size() * filters);
                all.forEach(client -> client.mqtt.disconnect().join());
                report.faultIf(complete ? 0 : 1, "set-up failed: not all sessions could subscribe");
            }
            next = client -> all.get((client.index + parallel) % all.size()).connect();
            all.subList(0, parallel).forEach(Client::connect);
            Pacer.sleep(options.number("warmup"));
            measuring = true;
            Pacer.sleep(options.number("seconds"));
            measuring = false;
            next = null;
            report.latency(kind, connack);
            report.put("connects_per_second", kind, connack.count() / Math.max(1.0, options.number("seconds")));
            failures.forEach((reason, times) -> report.fault(times + " CONNECTs failed (" + kind + "): " + reason));
            return connack.count();
        }

        private final class Client implements SessionClient.Listener {
            private final int index;
            private final MqttClient mqtt;
            private volatile long begun;

            Client(MqttServers servers, int index, String clientId, int keepAliveSeconds) {
                this.index = index;
                Connect plain = servers.connect(clientId, keepAliveSeconds, kind.equals("clean"));
                Connect connect = hold && !options.get("will").isEmpty() ? plain.withWill(will(index)) : plain;
                this.mqtt = new MqttClient(servers, index, () -> index, () -> connect, 1, this);
            }

            void connect() {
                begun = System.nanoTime();
                mqtt.connect();
            }

            @Override
            public void connected(boolean sessionPresent) {
                connected.incrementAndGet();
                if (measuring) {
                    connack.record(System.nanoTime() - begun);
                }
                if (next != null) {
                    var _ = mqtt.disconnect();
                }
            }

            @Override
            public void disconnected(String reason) {
                disconnected.incrementAndGet();
                Consumer<Client> following = next;
                if (following != null) {
                    following.accept(this);
                }
            }

            @Override
            public void subscribed(String filter, int granted) {
                subscribed.incrementAndGet();
                if (granted >= SessionChecker.REFUSED) {
                    violated("subscription refused");
                }
            }

            @Override
            public void failed(String reason) {
                failures.merge(reason, 1, Integer::sum);
            }

            @Override
            public void violated(String how) {
                failed(how);
            }
        }
    }
}
