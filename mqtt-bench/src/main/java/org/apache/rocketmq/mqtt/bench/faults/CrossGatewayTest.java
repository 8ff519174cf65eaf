// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;
import org.apache.rocketmq.mqtt.bench.load.CompareTest;
import org.apache.rocketmq.mqtt.bench.load.LoadClients;
import org.apache.rocketmq.mqtt.bench.load.MetricsPage;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Scenario;
import org.apache.rocketmq.mqtt.bench.load.Topology;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/** Latency between clients of two gateways and between clients of one. A third gateway has only idle subscribers. */
public final class CrossGatewayTest implements Scenario {
    private static final Pattern PEER_COUNTERS = Pattern.compile("^mqtt_peer_");

    @Override
    public void run(Options options, Report report) throws Exception {
        int pairs = options.number("pairs");
        List<Topology.Subscriber> idle = IntStream.range(0, options.number("idle"))
                .mapToObj(i ->
                        new Topology.Subscriber(true, List.of(new Topology.Filter("cross/idle/" + i, 1, List.of()))))
                .toList();
        try (Cluster cluster = Cluster.start(options, 3, options.number("brokers"));
                MqttServers servers = cluster.servers(options, MqttServers.TIMEOUT_MILLIS)) {
            LoadClients.Factory clients = LoadClients.factory(servers, LoadClients.UNLIMITED);
            LoadClients.Factory third = (index, node, id, clean, events) -> clients.client(index, 2, id, clean, events);
            LoadClients.Factory sameNode =
                    (index, node, id, clean, events) -> clients.client(index, index % 2, id, clean, events);
            LoadClients.Factory crossNode =
                    (index, node, id, clean, events) -> clients.client(index, node % 2, id, clean, events);
            try (LoadClients idlers = LoadClients.open(options, new Topology(List.of(), idle), third);
                    LoadClients same = LoadClients.open(options, Topology.pairs("cross/same", pairs, 1, 1), sameNode);
                    LoadClients cross =
                            LoadClients.open(options, Topology.pairs("cross/other", pairs, 1, 1), crossNode)) {
                Map<String, Double> told = new TreeMap<>();
                CompareTest.byTurns(
                        options,
                        new CompareTest.Side("cross_node", cross),
                        new CompareTest.Side("same_node", same),
                        (side, turn) -> measure(cluster, side, turn, told),
                        report);
                told.forEach((counter, by) -> report.row("peers", "peers", counter, "grown_by", by));
                boolean toThird = told.keySet().stream().anyMatch(name -> name.contains("gateway-3 mqtt_peer_served"));
                report.put("told", "idle_subscribers", idlers.connections());
                report.put("told", "gateways_told_without_subscriber", toThird ? 1 : 0);
            }
            cluster.dead().forEach(dead -> report.fault(dead + " ended by itself"));
        }
    }

    /** Adds what gateways told each other during a turn, by side, gateway and counter. */
    private static void measure(Cluster cluster, String side, Runnable turn, Map<String, Double> told) {
        List<Node> gateways = cluster.layout().nodes(Layout.Role.GATEWAY);
        List<MetricsPage> before =
                gateways.stream().map(gateway -> page(cluster, gateway)).toList();
        turn.run();
        for (Node gateway : gateways) {
            page(cluster, gateway)
                    .grownSince(before.get(gateway.number() - 1), PEER_COUNTERS)
                    .forEach((name, by) -> told.merge(side + " " + gateway + " " + name, by, Double::sum));
        }
    }

    private static MetricsPage page(Cluster cluster, Node gateway) {
        try {
            return MetricsPage.read(cluster.page(gateway, "/metrics"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
