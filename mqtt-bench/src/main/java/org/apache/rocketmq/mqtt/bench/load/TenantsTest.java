// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Transport;

/** What tenants cost each other: one that floods, and many that are idle. Creates them through the API, and deletes them. */
public final class TenantsTest implements Scenario {
    private static final int OFFERED_PER_ALLOWED = 10;

    /** A rate allows a burst of one second, and gateways need a round to find their shares. */
    private static final int LEAD_SECONDS = 2;

    /** Exist in the gateway until they are closed. */
    private record Created(AdminApi api, String prefix, List<String> names) implements AutoCloseable {
        String add(String name) {
            call("PUT", "/tenants/" + prefix + name, Map.of());
            names.add(prefix + name);
            return prefix + name;
        }

        MqttServers loginOf(String tenant, Options options) throws UsageException {
            String password = UUID.randomUUID().toString();
            call("PUT", "/users/bench?tenant=" + tenant, Map.of("password", password));
            List<InetSocketAddress> nodes = Options.ports(options.get("port")).stream()
                    .map(port -> new InetSocketAddress(options.get("host"), port))
                    .toList();
            return new MqttServers(
                    nodes,
                    new MqttServers.Login(tenant + ":bench", password, ""),
                    Transport.TCP,
                    MqttServers.TIMEOUT_MILLIS,
                    1,
                    false);
        }

        void call(String method, String path, Map<String, Object> body) {
            byte[] json = body.isEmpty() ? new byte[0] : Report.json(body).getBytes(StandardCharsets.UTF_8);
            HttpResponse<String> answer = api.send(method, path, json, "Content-Type", "application/json")
                    .join();
            if (answer.statusCode() >= 300) {
                throw new IllegalStateException(method + " " + path + ": " + answer.statusCode() + " " + answer.body());
            }
        }

        @Override
        public void close() {
            names.forEach(name -> call("DELETE", "/tenants/" + name, Map.of()));
        }
    }

    @Override
    public void run(Options options, Report report) throws Exception {
        AdminApi api = new AdminApi(URI.create(options.get("api")), Path.of(options.get("token-file")));
        String prefix = "bench-" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX) + "-";
        try (Created tenants = new Created(api, prefix, new ArrayList<>())) {
            if (options.get("part").equals("flood")) {
                flood(tenants, options, report);
            } else {
                idle(tenants, options, report);
            }
        }
    }

    @SuppressWarnings("try") // the flood goes on until it is closed
    private static void flood(Created tenants, Options options, Report report) throws UsageException {
        String loud = tenants.add("loud");
        int quota = options.number("quota");
        tenants.call("PUT", "/tenants/" + loud + "/quotas/message_rate", Map.of("limit", quota));
        Topology pairs = Topology.pairs(options.topicPrefix("flood"), options.number("pairs"), 1, 1);
        Timings.Phase alone = new Timings.Phase();
        Timings.Phase beside = new Timings.Phase();
        long flooded = 0;
        long floodNanos = 0;
        try (MqttServers ofQuiet = tenants.loginOf(tenants.add("quiet"), options);
                MqttServers ofLoud = tenants.loginOf(loud, options);
                LivePairs quiet = new LivePairs(options, ofQuiet, report);
                LoadClients flood =
                        LoadClients.open(options, pairs, LoadClients.factory(ofLoud, options.number("inflight")))) {
            flood.createQueues(1);
            // A timer for each offered message would take a tenth of a core from the servers.
            int publishers = options.number("pairs");
            Pacer.Tick offer = (index, due) -> flood.sendBurst((int) (index % publishers), 1, OFFERED_PER_ALLOWED);
            try (Pacer load = new Pacer(quota, offer)) {
                quiet.warmUp(); // or Java would compile the code for the flood while it is measured
            }
            flood.awaitDelivered(options.number("drain"), report);
            Runnable slice = () -> Pacer.sleep(options.number("slice"));
            for (int round = 0; round < options.number("rounds"); round++) {
                alone.add(quiet.measure(slice));
                try (Pacer load = new Pacer(quota, offer)) {
                    Pacer.sleep(LEAD_SECONDS);
                    flooded -= flood.published();
                    floodNanos -= System.nanoTime();
                    beside.add(quiet.measure(slice));
                    flooded += flood.published();
                    floodNanos += System.nanoTime();
                }
                flood.awaitDelivered(options.number("drain"), report);
            }
            quiet.describe("alone", alone);
            quiet.describe("beside the flood", beside);
            quiet.describe();
            Report ofFlood = new Report("flood");
            flood.describeAfterFaults(ofFlood);
            ofFlood.faults().forEach(fault -> report.fault("flood: " + fault));
        }
        report.put("flood", "quota_per_second", quota);
        report.put("flood", "offered_per_second", (long) quota * OFFERED_PER_ALLOWED);
        report.put("flood", "reached_per_second", flooded * 1e9 / floodNanos);
        report.put(
                "flood",
                "p99_beside_per_alone",
                (double) beside.endToEnd().percentile(99)
                        / Math.max(1, alone.endToEnd().percentile(99)));
    }

    private static void idle(Created tenants, Options options, Report report) throws IOException, UsageException {
        ServerFigures figures = ServerFigures.of(options);
        if (!figures.canCollect()) {
            throw new UsageException("--pid: none (expected: that of the gateway, and a JDK with jcmd)");
        }
        Pacer.sleep(options.number("warmup"));
        describeIdle(0, figures, options, report);
        for (int i = 0; i < options.number("n"); i++) {
            var _ = tenants.add(Integer.toString(i));
        }
        describeIdle(options.number("n"), figures, options, report);
    }

    private static void describeIdle(int tenants, ServerFigures figures, Options options, Report report)
            throws IOException {
        MetricsPage before = figures.page();
        Pacer.sleep(options.number("seconds"));
        MetricsPage after = figures.page();
        Function<String, Long> grown = name -> Math.round(after.sum(name, "") - before.sum(name, ""));
        report.row(
                "idle",
                "new_tenants",
                tenants,
                "live_heap_mb",
                figures.liveHeap(),
                "broker_requests",
                grown.apply("mqtt_broker_requests_total"),
                "metadata_commands",
                grown.apply("mqtt_meta_commands_total"),
                "metadata_queries",
                grown.apply("mqtt_meta_queries_total"));
    }
}
