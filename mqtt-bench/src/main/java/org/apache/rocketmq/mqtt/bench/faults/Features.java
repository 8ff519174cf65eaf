// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.Report;

/** Replays, receipts, delayed messages and AMQP clients of one run. Belongs to the thread of the scenario. */
final class Features implements AutoCloseable {
    /** How many messages brokers store, at most, for one of {@code --feature-rate}. */
    static final long STORED_FOR_EACH = 11;

    private static final int QUIET_SECONDS = 3;

    private final Scene scene;
    private final int rate;
    private final RovingClients clients;
    private final Map<String, FeatureLoad> loads = new LinkedHashMap<>();

    Features(FaultRun run, Cluster cluster, Options options) {
        this.scene = run.scene;
        this.rate = options.number("feature-rate");
        this.clients = new RovingClients(scene);
        if (rate > 0) {
            loads.put("replay", new ReplayLoad(scene, clients, run));
            loads.put("receipts", new ReceiptLoad(scene, clients));
            loads.put("delayed", new DelayedLoad(scene, clients, cluster.apis()));
            loads.put("amqp", new AmqpLoad(scene, clients, cluster.amqpListeners()));
        }
    }

    void start() {
        loads.values().forEach(FeatureLoad::start);
    }

    /** Publishes until it is closed. */
    Pacer load() {
        return new Pacer(
                Math.max(1, rate),
                (index, due) -> loads.values().forEach(load -> scene.later(0, () -> load.send(index))));
    }

    /** Waits until all has arrived. Only when the thread of the scene has ended. */
    void finish(int quietSeconds, Report report) {
        if (loads.isEmpty()) {
            return;
        }
        clients.reconnect();
        int seconds = quietSeconds + DelayedLoad.LONGEST_SECONDS;
        if (!Pacer.await(
                seconds,
                this::progress,
                () -> loads.values().stream().allMatch(load -> load.checker().isComplete()))) {
            report.note("gave up waiting for " + String.join(", ", loads.keySet()) + ": nothing has arrived for "
                    + seconds + " s");
        }
        boolean _ = Pacer.await(QUIET_SECONDS, this::progress, () -> false);
    }

    private long progress() {
        return loads.values().stream()
                .mapToLong(load -> load.checker().progress())
                .sum();
    }

    /** To be called after the last message has arrived. */
    void describe(Report report) {
        loads.forEach((feature, load) -> {
            load.checker().describe(feature, report);
            load.describe(report);
            for (Finding one : load.checker().findings()) {
                long sent = scene.log.millis(one.sentNanos());
                scene.log.event("violation", "what", one.what(), "about", one.about(), "published_ms", sent);
            }
        });
        clients.faults().forEach(report::fault);
    }

    @Override
    public void close() {
        loads.values().forEach(FeatureLoad::close);
        clients.leave();
    }
}
