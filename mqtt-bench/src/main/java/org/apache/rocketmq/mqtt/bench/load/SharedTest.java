// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Transport;

/**
 * The highest rate at which the members of one group get messages together, and that of one plain subscriber. With a
 * fixed rate, the latency of the group.
 */
public final class SharedTest implements Scenario {
    private static final ServerFigures NO_FIGURES = new ServerFigures(null, Pattern.compile(""), 0);

    @Override
    public void run(Options options, Report report) throws Exception {
        ServerFigures figures = ServerFigures.of(options);
        int members = options.number("members");
        boolean hasRate = options.number("rate") > 0;
        if (hasRate && options.number("backlog") > 0) {
            throw new UsageException("--rate: not with --backlog");
        }
        String ports = options.get(options.get("ports").isEmpty() ? "port" : "ports");
        try (MqttServers servers = options.servers(ports, Transport.TCP)) {
            if (members == 0 || hasRate) {
                measure(options, servers, members, figures, report);
            } else {
                double plain = measure(options, servers, 0, NO_FIGURES, report);
                double group = measure(options, servers, members, figures, report);
                report.put("ratio", "group_to_plain", group / plain);
            }
        }
    }

    /** @return messages per second */
    private static double measure(
            Options options, MqttServers servers, int members, ServerFigures figures, Report report) throws Exception {
        try (SharedLoad load = new SharedLoad(options, servers, members)) {
            load.connectMembers();
            load.publishers().connectPublishers();
            double perSecond;
            if (options.number("rate") > 0) {
                perSecond = new TimedLoad(options, load.publishers(), figures, report).atRate(1);
            } else {
                figures.begin();
                boolean live = options.number("backlog") == 0;
                perSecond = live ? live(options, load, report) : backlog(options, load, report);
                figures.end(report, load.publishers().published());
            }
            load.describe(perSecond, report);
            return perSecond;
        }
    }

    private static double live(Options options, SharedLoad load, Report report) {
        load.publishUntil(System.nanoTime() + options.nanos("warmup"));
        long start = System.nanoTime();
        long before = load.delivered();
        load.publishUntil(start + options.nanos("seconds"));
        double perSecond = (load.delivered() - before) * 1e9 / (System.nanoTime() - start);
        load.publishers().awaitDelivered(options.number("drain"), report);
        return perSecond;
    }

    /** The subscribers are away while the messages are stored. */
    private static double backlog(Options options, SharedLoad load, Report report) {
        int topics = options.number("pubs");
        int each = (options.number("backlog") + topics - 1) / topics;
        long all = (long) each * topics;
        int quiet = options.number("drain");
        LoadClients publishers = load.publishers();
        load.disconnectMembers();
        publishers.publishToEachTopic(each);
        publishers.await(
                quiet,
                () -> publishers.published() == all && publishers.checker().unacknowledged() == 0,
                report);
        long start = System.nanoTime();
        load.connectMembers();
        publishers.await(quiet, () -> load.delivered() >= all, report);
        return load.delivered() * 1e9 / (System.nanoTime() - start);
    }
}
