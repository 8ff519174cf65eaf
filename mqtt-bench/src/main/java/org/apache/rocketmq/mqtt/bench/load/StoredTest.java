// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * Messages that the server keeps until clients want them.
 *
 * @param retained retained messages for one wildcard, or else offline messages of persistent sessions
 */
public record StoredTest(boolean retained) implements Scenario {

    @Override
    public void run(Options options, Report report) throws Exception {
        ServerFigures figures = ServerFigures.of(options);
        int topics = options.number(retained ? "topics" : "sessions");
        int publishers = Math.min(topics, options.number("pubs"));
        int qos = options.number("qos");
        String prefix = options.topicPrefix("stored");
        Topology topology = retained
                ? Topology.of(prefix, topics, publishers, 1, true, qos, options.number("qos-sub"))
                : Topology.of(prefix, topics, publishers, topics, false, qos, qos)
                        .persistent();
        LoadClients.Settings settings = new LoadClients.Settings(options.number("size"), true, retained);
        try (MqttServers servers = options.servers();
                LoadClients clients =
                        new LoadClients(topology, settings, LoadClients.factory(servers, options.number("inflight")))) {
            Progress progress = new Progress(options.number("drain"), report);
            clients.observe(progress);
            clients.connectPublishers();
            figures.begin();
            if (retained) {
                progress.phase("set", topics, 0, () -> clients.publishToEachTopic(1));
                progress.phase("delivered", 0, topics, clients::connectSubscribers);
                for (String event : List.of("subscribed", "first", "last")) {
                    report.put("ms_after_connack", event, progress.millisAfterConnack(event));
                }
            } else {
                int each = options.number("messages");
                long all = (long) topics * each;
                clients.connectSubscribers();
                double live = options.on("no-live")
                        ? 0
                        : progress.phase("live", all, all, () -> clients.publishToEachTopic(each));
                clients.disconnectSubscribers();
                progress.phase("published while away", all, 0, () -> clients.publishToEachTopic(each));
                double offline = progress.phase("drained", 0, all, clients::connectSubscribers);
                if (live > 0) {
                    report.put("drain", "offline_to_live", offline / live);
                }
            }
            figures.end(report, clients.published());
            clients.describeAfterFaults(report);
            if (retained && !options.on("keep")) {
                clients.disconnectSubscribers();
                progress.phase("cleared", topics, 0, () -> clear(clients, topology, qos));
            }
        }
    }

    private static void clear(LoadClients clients, Topology topology, int qos) {
        AtomicInteger next = new AtomicInteger();
        clients.publish(publisher -> () -> {
            int flow = next.getAndIncrement();
            Stamp stamp = new Stamp(0, flow, 0, 0);
            return flow < topology.topics().size()
                    ? new Publish(topology.topics().get(flow).name(), qos, true, stamp, 0)
                    : null;
        });
    }

    /** Counts messages, and knows when something happened to a client last. Told by event loops. */
    private static final class Progress implements ClientObserver {
        private final int quietSeconds;
        private final Report report;
        private final Map<String, Long> moments = new ConcurrentHashMap<>();
        private final LongAdder acknowledged = new LongAdder();
        private final LongAdder delivered = new LongAdder();

        Progress(int quietSeconds, Report report) {
            this.quietSeconds = quietSeconds;
            this.report = report;
        }

        /**
         * Runs the action, and waits for so many more acknowledgements and deliveries.
         *
         * @return messages per second
         */
        double phase(String name, long acknowledgements, long deliveries, Runnable action) {
            long start = System.nanoTime();
            long allAcknowledged = acknowledged.sum() + acknowledgements;
            long allDelivered = delivered.sum() + deliveries;
            action.run();
            boolean complete = Pacer.await(
                    quietSeconds,
                    () -> acknowledged.sum() + delivered.sum(),
                    () -> acknowledged.sum() >= allAcknowledged && delivered.sum() >= allDelivered);
            if (!complete) {
                report.fault(name + ": not all messages arrived");
            }
            double seconds = (System.nanoTime() - start) / 1e9;
            double perSecond = Math.max(acknowledgements, deliveries) / seconds;
            report.row("phases", "phase", name, "seconds", seconds, "messages_per_second", perSecond);
            return perSecond;
        }

        double millisAfterConnack(String event) {
            return (moments.getOrDefault(event, 0L) - moments.getOrDefault("connected", 0L)) / 1e6;
        }

        @Override
        public void connection(String client, String event, Object... details) {
            moments.put(event, System.nanoTime());
        }

        @Override
        public void message(String client, String event, Stamp stamp) {
            if (event.equals("acknowledged")) {
                acknowledged.increment();
            } else if (event.equals("delivered")) {
                delivered.increment();
                moments.putIfAbsent("first", System.nanoTime());
                moments.put("last", System.nanoTime());
            }
        }
    }
}
