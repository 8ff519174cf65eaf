// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/** Pairs of clients whose messages show whether other work slows a server. Belongs to the thread of the scenario. */
public final class LivePairs implements AutoCloseable {
    private static final int IN_FLIGHT = 32;

    private final Options options;
    private final Report report;
    private final LoadClients clients;

    /** Connects them. */
    public LivePairs(Options options, MqttServers servers, Report report) {
        this.options = options;
        this.report = report;
        Topology pairs = Topology.pairs(options.topicPrefix("live"), options.number("pairs"), 1, 1);
        this.clients = LoadClients.open(options, pairs, LoadClients.factory(servers, LoadClients.UNLIMITED));
    }

    /** At the highest rate, at which the JVM compiles soonest, and then at the fixed one. */
    public void warmUp() {
        var _ = throughput(options.nanos("warmup") * 3 / 4);
        long now = System.nanoTime();
        Pacer.run(options.number("rate"), now, now + options.nanos("warmup") / 4, clients::send);
    }

    /** @return messages per second */
    double throughput(long nanos) {
        long start = System.nanoTime();
        Timings.Phase phase = clients.timings().begin(start);
        new DeliveryWindow(clients, options.number("pairs"), 1, IN_FLIGHT).publishUntil(start + nanos);
        Pacer.parkUntil(start + nanos);
        long delivered = phase.endToEnd().count();
        clients.awaitDelivered(options.number("drain"), report);
        return delivered * 1e9 / nanos;
    }

    /** Reports the latency at the fixed rate, for {@code --seconds}. */
    void latency(String name) {
        describe(name, measure(() -> Pacer.sleep(options.number("seconds"))));
    }

    /** The latency at the fixed rate, for as long as some work takes. */
    @SuppressWarnings("try") // the load goes on until it is closed
    Timings.Phase measure(Runnable meanwhile) {
        Timings.Phase phase = clients.timings().begin(System.nanoTime());
        try (Pacer load = new Pacer(options.number("rate"), clients::send)) {
            meanwhile.run();
        }
        clients.awaitDelivered(options.number("drain"), report);
        return phase;
    }

    void describe(String name, Timings.Phase phase) {
        report.latency(name, phase.endToEnd());
        report.latency(name + ", send lag", phase.sendLag());
    }

    /** Adds counts and faults. */
    void describe() {
        clients.describe(report);
    }

    @Override
    public void close() {
        clients.close();
    }
}
