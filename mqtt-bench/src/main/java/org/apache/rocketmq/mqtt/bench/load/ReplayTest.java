// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.DoubleAdder;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;

/** The rate of replays, and what they do to the latency of live messages. */
public final class ReplayTest implements Scenario {

    @Override
    public void run(Options options, Report report) throws Exception {
        // replays have event loops of their own, so that live messages do not wait for them in this program
        try (MqttServers servers = options.servers();
                MqttServers forReplays = options.servers()) {
            for (int topics : List.of(1, options.number("topics"))) {
                // a replay reads a whole RocketMQ topic, so in a new one all messages match
                String first =
                        Options.newPrefix(options.get("first") + "-replay").replace('/', '-');
                try (Batch batch = new Batch(options, servers, first, topics)) {
                    report.row(
                            "stored", "topics", topics, "messages", batch.size(), "stored_per_second", batch.publish());
                    Replays replays = new Replays(forReplays, batch, first, report);
                    for (int round = 1; round <= options.number("rounds") && report.ok(); round++) {
                        report.row(
                                "replays",
                                "topics",
                                topics,
                                "round",
                                round,
                                "qos0_per_second",
                                replays.run(0),
                                "qos1_per_second",
                                replays.run(1));
                    }
                    if (topics > 1 && report.ok()) {
                        measureLive(options, servers, replays, report);
                    }
                    batch.describe(topics + " topics", report);
                }
            }
        }
    }

    /** The two measurements alternate, so that a change in the machine's speed affects both alike. */
    private static void measureLive(Options options, MqttServers servers, Replays replays, Report report) {
        try (LivePairs live = new LivePairs(options, servers, report)) {
            live.warmUp();
            Timings.Phase without = new Timings.Phase();
            Timings.Phase during = new Timings.Phase();
            for (int round = 1; round <= options.number("rounds") && report.ok(); round++) {
                DoubleAdder rate = new DoubleAdder();
                Timings.Phase alone = live.measure(() -> Pacer.sleep(options.number("seconds")));
                Timings.Phase beside = live.measure(() -> rate.add(replays.repeat(options.nanos("seconds"))));
                report.row(
                        "beside live messages",
                        "round",
                        round,
                        "qos1_per_second",
                        rate.sum(),
                        "live_p50_us_without",
                        alone.endToEnd().percentile(50),
                        "live_p50_us_during",
                        beside.endToEnd().percentile(50));
                without.add(alone);
                during.add(beside);
            }
            live.describe("live without replays", without);
            live.describe("live during replays", during);
            live.describe();
        }
    }

    /** @param first the first level of all topics of the batch */
    private record Replays(MqttServers servers, Batch batch, String first, Report report) {

        /** Replays the batch with QoS 1 until the time is over, and returns the messages per second. */
        double repeat(long nanos) {
            long start = System.nanoTime();
            long messages = 0;
            while (System.nanoTime() - start < nanos && report.ok()) {
                var _ = run(1);
                messages += batch.size();
            }
            return messages * 1e9 / (System.nanoTime() - start);
        }

        /** Replays the batch once, and returns the messages per second. */
        double run(int qos) {
            Client events = new Client(batch.addReader(qos));
            SessionClient client = LoadClients.factory(servers, 1).client(0, 0, first, true, events);
            client.subscribe("$s/earliest/" + first + "/#", qos);
            client.connect();
            try {
                int code = events.granted
                        .orTimeout(MqttServers.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .join();
                if (code >= SessionChecker.REFUSED) {
                    throw new IllegalStateException(
                            "the replay was refused with code " + code + " (expected: the rule 'allow replay')");
                }
                long last = events.reader.awaitAll(report);
                events.faults.forEach(report::fault);
                return batch.size() * 1e9 / (last - events.connectedNanos);
            } finally {
                client.disconnect().join();
            }
        }
    }

    /** Told by an event loop. */
    private static final class Client implements SessionClient.Listener {
        final Batch.Reader reader;
        final CompletableFuture<Integer> granted = new CompletableFuture<>();
        final Set<String> faults = ConcurrentHashMap.newKeySet();
        volatile long connectedNanos;

        Client(Batch.Reader reader) {
            this.reader = reader;
        }

        @Override
        public void connected(boolean sessionPresent) {
            connectedNanos = System.nanoTime();
        }

        @Override
        public void disconnected(String reason) {
            faults.add("a replay lost its connection: " + reason);
        }

        @Override
        public void subscribed(String filter, int code) {
            granted.complete(code);
        }

        @Override
        public void received(int packetId, int qos, boolean dup, boolean retained, ByteBuf payload) {
            reader.arrived(payload, qos);
        }

        @Override
        public void violated(String how) {
            faults.add(how);
        }
    }
}
