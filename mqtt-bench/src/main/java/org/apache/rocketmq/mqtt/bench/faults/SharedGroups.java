// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.ClientObserver;
import org.apache.rocketmq.mqtt.bench.load.LoadClients;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Topology;
import org.apache.rocketmq.mqtt.bench.load.Topology.Topic;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * The groups with shared subscriptions of one run, and the clients that publish to them. Belongs to the thread of the
 * scenario.
 */
final class SharedGroups implements ClientObserver, AutoCloseable {
    /** Of each group; each has a publisher, which publishes to all groups. */
    private static final int TOPICS = 4;

    /** Messages of a topic that are published at once, for a group to share or to keep in order. */
    private static final int BURST = 5;

    private static final int SETUP_SECONDS = 60;
    private static final int QUIET_SECONDS = 3;

    /** Consequences of a fault last a little longer than the fault. */
    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long after the kill of its gateway a group may stand still. */
    private static final long TAKEOVER_NANOS = Scene.LEASE.plusSeconds(1).toNanos();

    final List<SharedGroup> groups = new ArrayList<>();
    private final List<Topic> topics = new ArrayList<>();
    private final Scene scene;
    private final int members;
    private final double rate;
    private final LoadClients publishers;

    SharedGroups(Scene scene, LoadClients clients, LoadClients.Factory factory, Options options, int seed) {
        this.scene = scene;
        this.members = options.number("group-members");
        this.rate = options.number("group-rate");
        String prefix = Options.newPrefix("shared");
        Versions versions = new Versions(seed);
        if (members > 0) {
            for (SharedGroup.Kind kind : List.of(
                    new SharedGroup.Kind("qos1", prefix + "/qos1/+", 1, false),
                    new SharedGroup.Kind("qos2", prefix + "/qos2/+", 2, false),
                    new SharedGroup.Kind("ordered", prefix + "/ordered/+", 1, true))) {
                for (int i = 0; i < TOPICS; i++) {
                    topics.add(new Topic(prefix + "/" + kind.name() + "/" + i, i, Math.max(kind.qos(), 1 + i % 2)));
                }
                SharedGroupChecker checker = new SharedGroupChecker(
                        kind.qos(),
                        kind.ordered(),
                        (from, to) -> scene.hadUnplannedFault(from - CALM_NANOS, to),
                        scene::mayBeReordered);
                groups.add(new SharedGroup(scene, clients, kind, checker, versions));
            }
        }
        this.publishers =
                new LoadClients(new Topology(topics, List.of()), new LoadClients.Settings(64, false, false), factory);
        publishers.observe(this);
    }

    /** Returns when each group has a member, from which on it must get all messages. */
    void start() {
        groups.forEach(group -> scene.later(0, () -> group.start(members)));
        boolean _ = Pacer.await(
                SETUP_SECONDS,
                () -> groups.stream().allMatch(SharedGroup::isReady)
                        || groups.stream().anyMatch(SharedGroup::isRefused));
        groups.stream().filter(group -> !group.isReady()).findFirst().ifPresent(group -> {
            throw new IllegalStateException("no client could subscribe to " + group.kind.subscription());
        });
        publishers.connectPublishers();
    }

    /** Publishes until it is closed. */
    Pacer load() {
        return new Pacer(rate / BURST, (index, due) -> {
            for (int i = 0; i < BURST && !groups.isEmpty(); i++) {
                publishers.send(topicOf(index, groups.size()), due);
            }
        });
    }

    /** The groups take turns, so that none is without messages for as long as a takeover may last. */
    static int topicOf(long burst, int groups) {
        return (int) (burst % groups * TOPICS + burst / groups % TOPICS);
    }

    /** Waits until all messages are finished. Only when the thread of the run has ended. */
    void finish(int quietSeconds, Report report) {
        groups.forEach(SharedGroup::finish);
        boolean complete = Pacer.await(
                quietSeconds,
                this::progress,
                () -> publishers.checker().unacknowledged() == 0
                        && groups.stream().allMatch(group -> group.checker.unfinished() == 0));
        if (!complete) {
            report.note("gave up waiting for groups: nothing has arrived for " + quietSeconds + " s");
        }
        boolean _ = Pacer.await(QUIET_SECONDS, this::progress, () -> false);
    }

    private long progress() {
        return publishers.checker().progress()
                + groups.stream().mapToLong(group -> group.checker.deliveries()).sum();
    }

    @Override
    public void message(String client, String event, Stamp stamp) {
        SharedGroupChecker checker = groups.get(stamp.flow() / TOPICS).checker;
        if (event.equals("published")) {
            checker.published(stamp.flow(), stamp.sequence(), System.nanoTime());
        } else if (event.equals("acknowledged")) {
            checker.acknowledged(stamp.flow(), stamp.sequence());
        }
    }

    @Override
    public void connection(String client, String event, Object... details) {
        scene.log.event(
                event,
                "client",
                publishers.clientId(client),
                "details",
                List.of(details).toString());
        for (int flow = 0; flow < topics.size() && event.equals("disconnected"); flow++) {
            Topic topic = topics.get(flow);
            if (topic.qos() == 1 && client.equals("p" + topic.publisher())) {
                groups.get(flow / TOPICS).checker.publishesAgain(flow);
            }
        }
    }

    /** To be called after the last message has arrived. */
    void describe(Report report) {
        for (SharedGroup group : groups) {
            Map<String, Object> row = Report.map("group", group.kind.name());
            row.putAll(group.checker.counts());
            describeKills(group, row, report);
            report.row("groups", row);
            group.checker.faults().forEach(fault -> report.fault("group " + group.kind.name() + ": " + fault));
            group.sessionFaults().forEach(report::fault);
            group.checker
                    .violations()
                    .forEach(violation -> scene.log.event(
                            "violation",
                            "group",
                            group.kind.name(),
                            "what",
                            violation.toString(),
                            "published_ms",
                            scene.log.millis(violation.publishedNanos())));
        }
        publishers.describeAfterFaults(report);
    }

    /** Another gateway must serve a group when the lease of the killed one is over. Other faults excuse a delay. */
    private void describeKills(SharedGroup group, Map<String, Object> row, Report report) {
        List<Long> times = new ArrayList<>();
        int late = 0;
        for (InjectedFault kill : scene.faults) {
            long from = kill.begun - CALM_NANOS;
            long due = kill.begun + TAKEOVER_NANOS;
            boolean excused = group.wasAbandoned(from, due)
                    || !group.checker.wasPublishedBetween(kill.begun, kill.begun + Scene.LEASE.toNanos())
                    || scene.faults.stream().anyMatch(other -> !other.equals(kill) && other.touches(from, due));
            if (kill.fault.kind() == Fault.Kind.KILL && kill.isOfGateways() && !excused) {
                Long first = group.checker.firstArrivalOfNewerThan(kill.begun);
                times.add(first == null ? RecoveryTimes.NEVER : TimeUnit.NANOSECONDS.toMillis(first - kill.begun));
                late += first == null || first - due > 0 ? 1 : 0;
            }
        }
        RecoveryTimes.Spread spread = RecoveryTimes.Spread.of(times);
        row.put("kills_judged", spread.count());
        row.put("worst_ms", spread.worst());
        report.faultIf(late, "kills of a gateway after which group " + group.kind.name() + " got nothing for too long");
    }

    @Override
    public void close() {
        groups.forEach(SharedGroup::leaveAll);
        publishers.close();
    }
}
