// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/**
 * Clients at a fixed rate, or at the rate that a fixed number of messages in flight reaches.
 *
 * @param name latency, fanout, fanin, throughput, or raw, which is latency or throughput with the RocketMQ SDK
 */
public record LoadTest(String name) implements Scenario {

    @Override
    public void run(Options options, Report report) throws Exception {
        ServerFigures figures = ServerFigures.of(options);
        if (name.equals("raw")) {
            try (RocketMqClients rocketMq = new RocketMqClients(options, options.number("subs") > 0);
                    LoadClients clients = rocketMq.open()) {
                run(options, clients, figures, report);
            }
        } else {
            int window = name.equals("throughput") ? options.number("inflight") : LoadClients.UNLIMITED;
            try (MqttServers servers = options.servers();
                    LoadClients clients =
                            LoadClients.open(options, topology(options), LoadClients.factory(servers, window))) {
                run(options, clients, figures, report);
            }
        }
    }

    private Topology topology(Options options) {
        String prefix = options.topicPrefix(name);
        int qos = options.number("qos");
        if (name.equals("fanout")) {
            int subscribers = options.number("subs");
            return Topology.of(prefix, 1, 1, subscribers, options.on("wildcard"), qos, options.subscribeQos());
        }
        if (name.equals("throughput")) {
            int pairs = options.number("pairs");
            if (options.number("topics") > 1) {
                return Topology.ofSeveralTopics(
                        prefix,
                        pairs,
                        options.number("topics"),
                        options.number("subs"),
                        options.on("wildcard"),
                        qos,
                        options.subscribeQos());
            }
            int subscribers = pairs * options.number("subs");
            return Topology.of(prefix, pairs, pairs, subscribers, false, qos, options.subscribeQos());
        }
        if (name.equals("fanin")) {
            int publishers = options.number("pubs");
            int subscribers = options.number("subs");
            return Topology.of(prefix, publishers, publishers, subscribers, true, qos, options.subscribeQos());
        }
        return Topology.pairs(prefix, options.number("pairs"), qos, options.subscribeQos());
    }

    private record Counts(long sent, long acknowledged, long received) {

        static Counts of(Timings.Phase... phases) {
            return new Counts(
                    sum(phases, Timings.Phase::sendLag),
                    sum(phases, Timings.Phase::acknowledged),
                    sum(phases, Timings.Phase::endToEnd));
        }

        private static long sum(Timings.Phase[] phases, Function<Timings.Phase, Latencies> kind) {
            return Stream.of(phases).map(kind).mapToLong(Latencies::count).sum();
        }

        Counts minus(Counts earlier) {
            return new Counts(sent - earlier.sent, acknowledged - earlier.acknowledged, received - earlier.received);
        }
    }

    private boolean isClosedLoop(Options options) {
        return name.equals("throughput") || (name.equals("raw") && options.number("inflight") > 0);
    }

    private void run(Options options, LoadClients clients, ServerFigures figures, Report report) throws Exception {
        figures.begin();
        long start = System.nanoTime();
        long from = start + options.nanos("warmup");
        long end = from + options.nanos("seconds");
        Timings.Phase before = clients.timings().begin(start);
        Timings.Phase phase = clients.timings().begin(from);
        Counts counts;
        if (isClosedLoop(options)) {
            DeliveryWindow.of(options, clients, name.equals("throughput") ? options.number("topics") : 1)
                    .publishUntil(end);
            // By their time, not by that of the message: at a slow server, one window of messages outlasts the test.
            Pacer.parkUntil(from);
            Counts atFirst = Counts.of(before, phase);
            Pacer.parkUntil(end);
            counts = Counts.of(before, phase).minus(atFirst);
            clients.awaitDelivered(options.number("drain"), report);
        } else {
            Pacer.run(options.number("rate"), start, end, clients::send);
            clients.awaitDelivered(options.number("drain"), report);
            counts = Counts.of(phase);
        }
        double seconds = (end - from) / 1e9;
        report.put("rate", "sent_per_second", counts.sent() / seconds);
        report.put("rate", "acknowledged_per_second", counts.acknowledged() / seconds);
        report.put("rate", "received_per_second", counts.received() / seconds);
        phase.describe(report);
        clients.describe(report);
        figures.end(report, clients.published());
    }
}
