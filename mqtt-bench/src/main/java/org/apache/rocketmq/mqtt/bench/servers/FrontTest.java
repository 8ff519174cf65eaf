// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.bench.faults.Wait;
import org.apache.rocketmq.mqtt.bench.load.CompareTest;
import org.apache.rocketmq.mqtt.bench.load.CompareTest.Side;
import org.apache.rocketmq.mqtt.bench.load.LivePairs;
import org.apache.rocketmq.mqtt.bench.load.LoadClients;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Scenario;
import org.apache.rocketmq.mqtt.bench.load.ServerFigures;
import org.apache.rocketmq.mqtt.bench.load.StayingDevices;
import org.apache.rocketmq.mqtt.bench.load.Topology;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Transport;
import org.apache.rocketmq.mqtt.bench.servers.GatewayChanges.Change;

/** What a front costs, and what its clients notice when gateways come and go. */
public final class FrontTest implements Scenario {

    /** The heap is first, since tables of the front keep their size when connections end. */
    private static final List<String> PARTS = List.of("heap", "latency", "second", "scale", "restart");

    private static final int FEW_DEVICES = 24;
    private static final double MEGA = 1 << 20;

    @Override
    public void run(Options options, Report report) throws Exception {
        List<String> chosen = options.choices("parts", PARTS);
        List<String> brokerSettings = List.of(options.get("broker").split(",", -1));
        try (FrontCluster cluster = FrontCluster.start(options, brokerSettings, false);
                MqttServers front = servers(cluster.front(), options)) {
            cluster.scaleTo(1);
            for (String part : PARTS) {
                if (chosen.isEmpty() || chosen.contains(part)) {
                    System.err.println(part + " ...");
                    try {
                        runPart(part, cluster, front, options, report);
                        Wait.until(
                                "all clients have left",
                                () -> cluster.shares().stream().allMatch(share -> share == 0));
                    } catch (IOException | IllegalStateException e) {
                        report.fault(part + ": " + e.getMessage()); // the report keeps the earlier parts
                        return;
                    }
                }
            }
        }
    }

    private static MqttServers servers(InetSocketAddress address, Options options) {
        return new MqttServers(
                List.of(address),
                MqttServers.Login.ANONYMOUS,
                Transport.TCP,
                MqttServers.TIMEOUT_MILLIS,
                options.number("loops"),
                false);
    }

    private static void runPart(String part, FrontCluster cluster, MqttServers front, Options options, Report report)
            throws IOException {
        GatewayChanges changes = new GatewayChanges(cluster, front, options, report);
        switch (part) {
            case "heap" -> heap(cluster, front, options, report);
            case "latency" -> latency(cluster, front, options, report);
            case "second" ->
                changes.run(
                        part,
                        2,
                        new Change("stop one of two", () -> cluster.scaleTo(1)),
                        new Change("start it again", () -> cluster.scaleTo(2)));
            case "scale" ->
                changes.run(
                        part,
                        1,
                        IntStream.of(2, 3, 2, 1)
                                .mapToObj(count -> new Change("to " + count, () -> cluster.scaleTo(count)))
                                .toArray(Change[]::new));
            case "restart" ->
                changes.run(part, 1, new Change("the only gateway", () -> {
                    cluster.scaleTo(0);
                    cluster.scaleTo(1);
                }));
            default -> throw new IllegalArgumentException(part + " (expected: one of " + PARTS + ")");
        }
    }

    /** A few devices come first, so that classes and pools of the front do not count. */
    private static void heap(FrontCluster cluster, MqttServers front, Options options, Report report)
            throws IOException {
        try (StayingDevices few = new StayingDevices(front, FEW_DEVICES, LoadClients.KEEP_ALIVE_SECONDS);
                StayingDevices many = new StayingDevices(front, options.number("n"), LoadClients.KEEP_ALIVE_SECONDS)) {
            few.connect();
            ServerFigures.Memory before = cluster.memoryOfFront();
            many.connect();
            ServerFigures.Memory after = cluster.memoryOfFront();
            if (after.heap() == 0) {
                throw new IOException("the metrics of the front do not show its heap");
            }
            double bytesEach = MEGA / many.connections();
            report.put("heap", "connections", cluster.connections());
            report.put("heap", "mb_before", before.heap());
            report.put("heap", "mb_after", after.heap());
            report.put("heap", "bytes_per_connection", Math.round((after.heap() - before.heap()) * bytesEach));
            report.put(
                    "heap", "direct_bytes_per_connection", Math.round((after.direct() - before.direct()) * bytesEach));
            many.faults().forEach(fault -> report.fault("heap: " + fault));
        }
    }

    private static void latency(FrontCluster cluster, MqttServers front, Options options, Report report) {
        try (MqttServers gateway = servers(cluster.firstGateway(), options);
                LoadClients direct = warmPairs(gateway, "direct", options, report);
                LoadClients through = warmPairs(front, "front", options, report)) {
            Side one = new Side("front", through);
            Side other = new Side("direct", direct);
            CompareTest.byTurns(options, one, other, (side, turn) -> turn.run(), report);
            report.put("ratio", "front_minus_direct_p50_us", one.medianMicros() - other.medianMicros());
        }
    }

    private static LoadClients warmPairs(MqttServers servers, String name, Options options, Report report) {
        try (LivePairs fastest = new LivePairs(options, servers, report)) {
            fastest.warmUp();
        }
        Topology pairs = Topology.pairs(options.topicPrefix(name), options.number("pairs"), 1, 1);
        return LoadClients.open(options, pairs, LoadClients.factory(servers, LoadClients.UNLIMITED));
    }
}
