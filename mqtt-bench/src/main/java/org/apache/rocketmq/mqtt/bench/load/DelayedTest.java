// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/** What many waiting messages do to live messages, and how late delayed messages are published meanwhile. */
public final class DelayedTest implements Scenario {
    private static final int LONGEST_SECONDS = 5;

    /** Gateways count in milliseconds of another clock. */
    private static final long CLOCKS_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    @Override
    public void run(Options options, Report report) throws Exception {
        String waiting = "$delayed/" + options.get("delay") + "/" + options.topicPrefix("waiting");
        try (MqttServers servers = options.servers();
                LivePairs live = new LivePairs(options, servers, report);
                Batch batch = new Batch(options, servers, waiting, options.number("pubs"))) {
            live.warmUp();
            measure("before", live, options, report);
            long start = System.nanoTime();
            report.put("waiting", "messages", batch.size());
            report.put("waiting", "stored_per_second", batch.publish());
            measure("while they wait", live, options, report);
            measureLateness(options, servers, report);
            if (System.nanoTime() - start > options.nanos("delay")) {
                report.fault("the messages did not wait until the end: give a longer --delay");
            }
            batch.describe("waiting messages", report);
            live.describe();
        }
    }

    private static void measure(String name, LivePairs live, Options options, Report report) {
        report.row("live", "live", name, "messages_per_second", live.throughput(options.nanos("seconds")));
        live.latency("live " + name);
    }

    /** Flow n has a delay of n + 1 seconds. */
    private static void measureLateness(Options options, MqttServers servers, Report report) {
        String prefix = options.topicPrefix("due");
        List<Integer> flows = IntStream.range(0, LONGEST_SECONDS).boxed().toList();
        Topology topology = new Topology(
                flows.stream()
                        .map(flow -> new Topology.Topic("$delayed/" + (flow + 1) + "/" + prefix + "/" + flow, flow, 1))
                        .toList(),
                List.of(new Topology.Subscriber(true, List.of(new Topology.Filter(prefix + "/+", 1, flows)))));
        Latencies lateness = new Latencies();
        LongAdder early = new LongAdder();
        try (LoadClients clients =
                LoadClients.open(options, topology, LoadClients.factory(servers, LoadClients.UNLIMITED))) {
            clients.observe(new ClientObserver() {
                @Override
                public void message(String client, String event, Stamp stamp) {
                    if (event.equals("delivered")) {
                        long late = System.nanoTime() - stamp.dueNanos() - TimeUnit.SECONDS.toNanos(stamp.flow() + 1L);
                        lateness.record(late);
                        early.add(late < -CLOCKS_NANOS ? 1 : 0);
                    }
                }
            });
            long start = System.nanoTime();
            Pacer.run(options.number("due-rate"), start, start + options.nanos("seconds"), clients::send);
            clients.awaitDelivered(options.number("drain") + LONGEST_SECONDS, report);
            report.latency("lateness", lateness);
            Report own = new Report("lateness");
            clients.describe(own);
            own.faultIf(early.sum(), "messages published before their time");
            own.faultIf(clients.checker().repeats(), "messages delivered twice");
            own.faults().forEach(fault -> report.fault("delays of 1 to " + LONGEST_SECONDS + " s: " + fault));
        }
    }
}
