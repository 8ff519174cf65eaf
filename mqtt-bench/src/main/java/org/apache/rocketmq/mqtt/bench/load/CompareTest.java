// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.rocketmq.mqtt.bench.load.Timings.Phase;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Transport;

/**
 * Compares MQTT over TCP or TLS with something else.
 *
 * @param transports with another transport, or else with the RocketMQ SDK
 */
public record CompareTest(boolean transports) implements Scenario {
    /** The beginning of each turn is not measured. */
    private static final long SETTLE_NANOS = 300_000_000;

    @Override
    public void run(Options options, Report report) throws Exception {
        ServerFigures figures = ServerFigures.of(options);
        String over = transports ? options.get("over") : "tcp";
        String against = transports ? options.get("against") : "tcp";
        String otherPort = options.get(transports ? "other-port" : "port");
        try (MqttServers servers = options.servers(options.get("port"), Transport.of(against));
                MqttServers others = options.servers(otherPort, Transport.of(over));
                RocketMqClients rocketMq = new RocketMqClients(options, true);
                LoadClients tcp = open(options, "tcp", servers);
                LoadClients other = transports ? open(options, "other", others) : rocketMq.open()) {
            figures.begin();
            Side one = transports ? new Side(over, other) : new Side("mqtt", tcp);
            Side two = transports ? new Side(against, tcp) : new Side("rocketmq", other);
            byTurns(options, one, two, (name, turn) -> turn.run(), report);
            figures.end(report, tcp.published() + other.published());
            if (transports && options.number("connects") > 0) {
                connect(options, List.of(new ConnectTimes(over, others), new ConnectTimes(against, servers)), report);
            }
        }
    }

    private static void connect(Options options, List<ConnectTimes> sides, Report report) {
        for (int i = 0; i < options.number("connects"); i++) {
            for (ConnectTimes side : sides) {
                side.connect();
                Pacer.sleep(0.025);
            }
        }
        sides.forEach(side -> side.report(report));
    }

    private static LoadClients open(Options options, String name, MqttServers servers) {
        Topology topology = Topology.pairs(
                options.topicPrefix(name), options.number("pairs"), options.number("qos"), options.subscribeQos());
        return LoadClients.open(options, topology, LoadClients.factory(servers, LoadClients.UNLIMITED));
    }

    /** One of two loads that are compared. */
    public static final class Side {
        private final String name;
        private final LoadClients clients;
        private Phase last = new Phase();
        private Phase all = new Phase();

        public Side(String name, LoadClients clients) {
            this.name = name;
            this.clients = clients;
        }

        /** Of all measured turns. */
        public long medianMicros() {
            return all.endToEnd().percentile(50);
        }

        private void turn(Options options, long nanos, Report report) {
            long start = System.nanoTime();
            last = clients.timings().begin(start + SETTLE_NANOS);
            Pacer.run(options.number("rate"), start, start + nanos, clients::send);
            clients.awaitDelivered(options.number("drain"), report);
            all.add(last);
        }

        private Map<String, Object> row(String round, Phase phase, double ratio) {
            Map<String, Object> row = Report.map("round", round);
            row.putAll(phase.endToEnd().row("side", name));
            row.put("p50_ratio", ratio);
            return row;
        }
    }

    /**
     * Both sides take turns of a few seconds, so that a slow minute of the machine hits both, and neither waits for the
     * other. Adds a row for each turn, and two for all of them.
     *
     * @param measured runs each measured turn of the named side, and may read counters before and after it
     */
    public static void byTurns(
            Options options, Side one, Side other, BiConsumer<String, Runnable> measured, Report report) {
        for (Side side : new Side[] {one, other}) {
            side.turn(options, options.nanos("warmup"), report);
            side.all = new Phase();
        }
        for (int round = 1; round <= options.number("rounds"); round++) {
            Side first = round % 2 == 1 ? one : other;
            Side second = round % 2 == 1 ? other : one;
            measured.accept(first.name, () -> first.turn(options, options.nanos("slice"), report));
            measured.accept(second.name, () -> second.turn(options, options.nanos("slice"), report));
            rows(report, Integer.toString(round), one, one.last, other, other.last);
        }
        double ratio = rows(report, "all", one, one.all, other, other.all);
        report.put("ratio", one.name + "_to_" + other.name + "_p50", ratio);
        for (Side side : new Side[] {one, other}) {
            report.put("send_lag_us", side.name + "_p50", side.all.sendLag().percentile(50));
            side.clients.describe(report);
        }
    }

    /** @return the median of the first side divided by that of the other */
    private static double rows(Report report, String round, Side one, Phase ofOne, Side other, Phase ofOther) {
        double ratio = ofOne.endToEnd().percentile(50)
                / (double) Math.max(1, ofOther.endToEnd().percentile(50));
        report.row("rounds", one.row(round, ofOne, ratio));
        report.row("rounds", other.row(round, ofOther, 1));
        return ratio;
    }
}
