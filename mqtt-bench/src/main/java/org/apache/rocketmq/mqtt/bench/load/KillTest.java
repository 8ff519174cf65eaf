// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.PahoClient;

/** Kills one server under load, again and again, and checks that no acknowledged message is lost. */
public final class KillTest implements Scenario {
    private static final int LISTED_VIOLATIONS = 50;

    @Override
    @SuppressWarnings("try") // the load goes on until it is closed
    public void run(Options options, Report report) throws Exception {
        if (options.get("kill-command").isEmpty()
                || options.get("start-command").isEmpty()) {
            throw new UsageException("--kill-command and --start-command are missing (mqtt-bench/kill.sh gives them)");
        }
        if (options.number("max-up") < options.number("min-up")) {
            throw new UsageException("--max-up: " + options.get("max-up") + " (expected: at least --min-up)");
        }
        ServerFigures figures = ServerFigures.of(options);
        int seed = options.seed();
        int publishers = options.number("publishers");
        int subscribers = options.number("subscribers");
        Topology topology = Topology.mixed(options.topicPrefix("kill"), List.of(1, 2), publishers, subscribers, 0);
        LoadClients.Settings settings = new LoadClients.Settings(options.number("size"), false, false);
        try (MqttServers servers = options.servers();
                LoadClients clients = new LoadClients(topology, settings, factory(options, servers)).open()) {
            figures.begin();
            try (Pacer load = new Pacer(options.number("rate"), clients::send)) {
                Random random = new Random(seed);
                for (int round = 1; round <= options.number("rounds"); round++) {
                    report.row("rounds", round(options, clients, round, random));
                }
                Pacer.sleep(options.number("max-up") / 1000.0); // load after the last start, too
            }
            clients.awaitDelivered(options.number("drain"), report);
            clients.reconnectSubscribers(report);
            clients.describeAfterFaults(report);
            listViolations(clients.checker(), topology, report);
            report.put("run", "seed", seed);
            report.put("run", "kills", options.number("rounds"));
            report.put("run", "connections", clients.connections());
            figures.end(report, clients.published());
        }
    }

    /** With these times, the messages can be found in the logs of the server. */
    private static void listViolations(DeliveryChecker checker, Topology topology, Report report) {
        Instant now = Instant.now();
        long nowNanos = System.nanoTime();
        checker.violations().stream().limit(LISTED_VIOLATIONS).forEach(one -> {
            Map<String, Object> row = Report.map("violation", one.what(), "receiver", one.receiver());
            row.put("topic", topology.topics().get(one.flow()).name());
            row.put("message", one.sequence());
            row.put("published", now.minusNanos(nowNanos - one.publishedNanos()).toString());
            report.row("violations", row);
        });
    }

    private static LoadClients.Factory factory(Options options, MqttServers servers) {
        int window = options.number("inflight");
        if (options.get("client").equals("own")) {
            return LoadClients.factory(servers, window);
        }
        return (index, node, id, clean, events) -> new PahoClient(
                servers.node(node), servers.connect(id, LoadClients.KEEP_ALIVE_SECONDS, clean), window, events);
    }

    private static Map<String, Object> round(Options options, LoadClients clients, int number, Random random)
            throws IOException, InterruptedException {
        int minUp = options.number("min-up");
        int up = minUp + random.nextInt(options.number("max-up") - minUp + 1);
        DeliveryChecker checker = clients.checker();
        long progress = checker.progress();
        Pacer.sleep(up / 1000.0);
        long unacknowledged = checker.unacknowledged();
        long killed = System.nanoTime();
        Shell.run(options.get("kill-command"));
        Shell.run(options.get("start-command"));
        Map<String, Object> row = Report.map("round", number, "up_ms", up);
        row.put("acknowledged_and_delivered", checker.progress() - progress);
        row.put("unacknowledged_at_kill", unacknowledged);
        row.put("down_ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed));
        System.err.println(row);
        return row;
    }
}
