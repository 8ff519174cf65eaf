// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.bench.load.Latencies;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.ServerFigures;
import org.apache.rocketmq.mqtt.bench.servers.FleetServers;

/** Samples the memory of the servers and the times of commands. Belongs to the thread of the scenario. */
final class Timeline {
    private static final String LIVE = " live heap";
    private static final int COLLECTION_SECONDS = 45;

    private final FleetServers servers;
    private final CommandTimes times;
    private final long beginNanos = System.nanoTime();
    private final Map<String, Series> memory = new TreeMap<>();
    private final Map<String, Series> latency = new TreeMap<>();
    private final List<Double> rollout = new ArrayList<>();
    private double nextCollection;
    private int missedSamples;

    Timeline(FleetServers servers, CommandTimes times) {
        this.servers = servers;
        this.times = times;
    }

    double seconds() {
        return (System.nanoTime() - beginNanos) / 1e9;
    }

    /**
     * @param steady false while all devices connect, when the pause of a full collection could overload a gateway
     * @return the new values, for people
     */
    String sample(boolean steady) {
        boolean rollingOut = times.isDuringRollout(System.nanoTime());
        if (rollingOut) {
            rollout.add(seconds());
        }
        // A full collection stops the gateway, which would count as latency of the roll-out.
        boolean collect = steady && !rollingOut && seconds() >= nextCollection;
        if (collect) {
            nextCollection = seconds() + COLLECTION_SECONDS;
        }
        StringBuilder line = new StringBuilder();
        Latencies interval = times.takeInterval();
        if (interval.count() > 0) {
            line.append(" p50_ms=").append(add(latency, "p50", interval.percentile(50) / 1e3));
            line.append(" p99_ms=").append(add(latency, "p99", interval.percentile(99) / 1e3));
        }
        for (FleetServers.Node node : servers.haveFigures() ? servers.nodes() : List.<FleetServers.Node>of()) {
            try {
                line.append(sample(node, collect));
            } catch (IOException e) {
                missedSamples++;
                line.append(" (").append(node.name()).append(" has no metrics)");
            }
        }
        return line.toString();
    }

    private String sample(FleetServers.Node node, boolean collect) throws IOException {
        ServerFigures.Memory used = node.figures().memory();
        if (!servers.areGateways()) {
            return " resident_mb=" + add(memory, node.name() + " resident", used.resident());
        }
        String line = " heap_mb=" + add(memory, node.name() + " used heap", used.heap()) + " direct_mb="
                + add(memory, node.name() + " direct", used.direct());
        return collect
                ? line + " live_mb="
                        + add(memory, node.name() + LIVE, node.figures().liveHeap())
                : line;
    }

    private long add(Map<String, Series> panel, String name, double value) {
        panel.computeIfAbsent(name, Series::new).add(seconds(), value);
        return Math.round(value);
    }

    void judgeHeap(double fromSeconds, double toSeconds, Report report) {
        for (FleetServers.Node node : servers.nodes()) {
            Series live = memory.computeIfAbsent(node.name() + LIVE, Series::new);
            HeapGrowth.describe(live.name(), live.between(fromSeconds, toSeconds), report);
        }
        if (missedSamples > 0) {
            report.note(missedSamples + " requests for metrics failed");
        }
    }

    String svg() {
        return new Plot(seconds(), rollout)
                .linear("Memory, MB", memory.values())
                .logarithmic("Commands to devices on fast links, ms", latency.values())
                .svg();
    }
}
