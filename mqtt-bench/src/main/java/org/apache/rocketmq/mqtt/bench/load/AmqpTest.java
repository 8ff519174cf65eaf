// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.concurrent.atomic.LongAdder;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/** The highest rate from MQTT publishers to the AMQP consumers of durable queues, each of which gets all messages. */
public final class AmqpTest implements Scenario {
    private static final int QOS = 1;

    @Override
    public void run(Options options, Report report) throws Exception {
        ServerFigures figures = ServerFigures.of(options);
        String prefix = options.topicPrefix("amqp");
        int topics = options.number("pubs");
        int count = options.number("queues");
        boolean competing = options.number("consumers") > 1;
        try (MqttServers servers = options.servers();
                AmqpQueues queues = new AmqpQueues(options, servers);
                LoadClients publishers = new LoadClients(
                        Topology.of(prefix, topics, topics, 0, true, QOS, QOS),
                        new LoadClients.Settings(options.number("size"), true, false),
                        LoadClients.factory(servers, options.number("inflight")),
                        new DeliveryChecker((qos, from, to) -> competing, true))) {
            DeliveryWindow window = new DeliveryWindow(publishers, topics, count, options.number("inflight"));
            Arrivals arrivals =
                    new Arrivals(publishers.checker(), window, topics, options.number("size"), new LongAdder());
            for (int i = 0; i < count; i++) {
                String queue = publishers.clientId("queue-" + i);
                queues.add(queue, prefix.replace('/', '.') + ".*", arrivals.of(queue));
            }
            publishers.connectPublishers();
            figures.begin();
            double perSecond = measure(options, arrivals);
            publishers.awaitDelivered(options.number("drain"), report);
            report.put("rate", "received_per_second", perSecond);
            report.put("rate", "of_each_queue", perSecond / count);
            publishers.describe(report);
            report.faultIf(publishers.checker().repeats(), "messages repeated without a fault");
            queues.faults().forEach(report::fault);
            figures.end(report, publishers.published());
        }
    }

    /** @return deliveries per second */
    private static double measure(Options options, Arrivals arrivals) {
        long from = System.nanoTime() + options.nanos("warmup");
        long end = from + options.nanos("seconds");
        arrivals.window.publishUntil(end);
        Pacer.parkUntil(from);
        long before = arrivals.delivered.sum();
        Pacer.parkUntil(end);
        return (arrivals.delivered.sum() - before) * 1e9 / (end - from);
    }

    private record Arrivals(DeliveryChecker checker, DeliveryWindow window, int topics, int size, LongAdder delivered) {
        QueueConsumer.Listener of(String queue) {
            DeliveryChecker.Receiver receiver = checker.addReceiver(queue, false);
            for (int flow = 0; flow < topics; flow++) {
                receiver.expectAll(flow, QOS);
            }
            return (stamp, bytes, redelivered) -> {
                if (bytes != size) {
                    checker.foreign();
                } else if (receiver.arrived(stamp.flow(), stamp.sequence(), QOS, redelivered)) {
                    delivered.increment();
                    window.message(queue, "delivered", stamp);
                }
            };
        }
    }
}
