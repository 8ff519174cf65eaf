// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.ListenSettings;
import org.apache.rocketmq.mqtt.launcher.config.NodeList;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.NodeSearch;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.member.PartitionSurvey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a process with {@code clusterNodes} has around its gateway: the member, if this host is listed, and the pages
 * while it waits. The member starts first and stops last, and keeps its vote while the gateway cannot start. The gateway
 * reaches all members over the network, this one too.
 *
 * <p>The thread of the start waits. The thread {@code mqtt-node} says for what, and later looks for this host in the
 * list and watches the majority during a stop.
 */
final class ClusterNode implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);

    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
    private static final long REPORT_MILLIS = 1_000;
    private static final long SEARCH_MILLIS = 5_000;

    /** Longer than an election. After this time, the start script reports the nodes that do not answer. */
    private static final Duration OTHERS_PATIENCE = Duration.ofSeconds(4);

    /** The same for any other reason. It is well below the time after which the script ends the process. */
    private static final Duration START_PATIENCE = Duration.ofSeconds(25);

    private final Settings settings;
    private final NodeList nodes;
    private final Host host;
    private final TlsFiles tls;
    private final NodeSearch search;
    private final PartitionSurvey survey;
    private final WaitingPages pages;
    private final ThreadScheduler thread;
    private final long begin;

    private volatile @Nullable LocalMember member;
    private volatile NodeSearch.Role role = new NodeSearch.Unknown("the names of clusterNodes are looked up");
    private volatile Meters meters;

    /** Why the gateway has not started although the metadata answers; null while the start waits for the members. */
    private volatile @Nullable Hindrance hindrance;

    /** Since when the other members can reach this one, by {@link Host#nanos}. */
    private volatile long reachableAt;

    private boolean isClosed; // guarded by this

    private record Hindrance(String text, boolean isLong) {}

    /** Starts nothing yet. @throws StartException if the files for TLS cannot be written */
    ClusterNode(Settings settings, NodeList nodes, Host host) {
        this.settings = settings;
        this.nodes = nodes;
        this.host = host;
        this.tls = tlsOf(settings, nodes);
        this.search = new NodeSearch(nodes);
        this.survey = new PartitionSurvey(nodes.addresses(), tls, host);
        this.pages = new WaitingPages(settings, () -> Optional.ofNullable(member), host::nanos);
        this.meters = pages.meters();
        this.thread = host.newScheduler("mqtt-node");
        this.begin = host.nanos();
        this.reachableAt = begin;
    }

    private static TlsFiles tlsOf(Settings settings, NodeList nodes) {
        Path folder = settings.metadata().nodeDirectory().resolve("meta-tls");
        try {
            return nodes.tls(folder, settings.metadata().tls());
        } catch (IOException e) {
            throw StartException.folder(folder + ": cannot be written to: " + e, e);
        }
    }

    /**
     * Starts the member, and then the gateway. Waits without a time limit for names, other nodes and RocketMQ.
     *
     * @throws StartException if waiting would not help; the caller then closes this node
     */
    <G> G start(Supplier<G> gateway) {
        pages.open();
        Scheduler.RepeatingTask reports = thread.every(REPORT_MILLIS, this::report);
        while (true) {
            try {
                awaitMembers();
                G started = gateway.get();
                reports.stop();
                pages.close();
                if (member == null && nodes.self().isEmpty()) {
                    thread.every(SEARCH_MILLIS, this::searchAgain);
                }
                return started;
            } catch (StartException e) {
                if (!e.isUnreachable() || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                pages.open();
                measure(pages.meters());
                hindrance = new Hindrance(String.valueOf(e.getMessage()), true);
                Launch.pause(host, RETRY_PAUSE);
            }
        }
    }

    /** Returns when the own member votes and has caught up, and the gateway can join. */
    private void awaitMembers() {
        while (true) {
            LocalMember own = findMember();
            if (own == null
                    ? role instanceof NodeSearch.PlainGateway
                    : own.member().isReady()) {
                PartitionSurvey.Result found = survey.run();
                if (found.byPartition().size() > 1) {
                    throw StartException.unreachable(differentPartitions(found), null);
                }
                if (found.hasLeader()) {
                    hindrance = Objects.requireNonNullElse(hindrance, new Hindrance("the gateway starts", false));
                    return;
                }
            }
            hindrance = null;
            Launch.pause(host, PAUSE);
        }
    }

    /** Starts the member as soon as this host is found in the list. */
    private synchronized @Nullable LocalMember findMember() {
        if (member != null || isClosed) {
            return member;
        }
        NodeSearch.Role found = search.run();
        if (!found.equals(role)) {
            LOG.info(found.text());
        }
        role = found;
        if (found instanceof NodeSearch.Node node) {
            MetaSettings own = new MetaSettings(
                    node.self(),
                    nodes.addresses(),
                    nodes.directory(),
                    settings.metadata().own().timing(),
                    tls,
                    node.listenHost(),
                    true);
            LocalMember started =
                    LocalMember.start(own, ListenSettings.ofNode(LocalMember.addressOf(own), nodes), host);
            started.member().measure(meters);
            reachableAt = host.nanos();
            member = started;
        }
        return member;
    }

    /** The name of this host may lead here only after the gateway has started. */
    private void searchAgain() {
        try {
            findMember();
        } catch (ConfigurationException | StartException e) {
            LOG.error("the member of this node cannot start: {}", e.getMessage());
        }
    }

    private void report() {
        Hindrance known = hindrance;
        Hindrance now = known == null ? ofMembers() : known;
        pages.show(now.text, now.isLong || hasPassed(START_PATIENCE, begin));
    }

    private Hindrance ofMembers() {
        LocalMember own = member;
        NodeSearch.Role found = role;
        boolean isLate = hasPassed(OTHERS_PATIENCE, reachableAt);
        if (own == null && !(found instanceof NodeSearch.PlainGateway)) {
            return found instanceof NodeSearch.Node
                    ? new Hindrance("the member opens " + nodes.directory(), false)
                    : new Hindrance(found.text(), isLate);
        }
        String state = own == null ? found.text() : own.member().obstacle().orElse("the gateway starts");
        if (own != null && own.member().knowsLeader()) { // it catches up, and questions would slow all nodes
            return new Hindrance(state, false);
        }
        if (!isLate || (own != null && !own.member().hasGroup())) { // such a member names the silent ones itself
            return new Hindrance(state, isLate);
        }
        PartitionSurvey.Result others = survey.run();
        if (others.byPartition().size() > 1) {
            return new Hindrance(differentPartitions(others), true);
        }
        return others.silent().isEmpty() || others.hasLeader()
                ? new Hindrance(state, false)
                : new Hindrance(PartitionSurvey.noAnswerFrom(others.silent()) + "; " + state, true);
    }

    private static String differentPartitions(PartitionSurvey.Result found) {
        return "the nodes " + found.byPartition() + " have different metadata, which cannot be merged "
                + "(expected: stop those whose metadata you give up, and move their data/meta away)";
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return host.nanos() - sinceNanos > time.toNanos();
    }

    /** For the connections to the members. */
    TlsFiles tls() {
        return tls;
    }

    /** The own entry in the list, in the syntax of {@code nodeName}, with its port only if that tells nodes apart. */
    Optional<String> name() {
        if (!(role instanceof NodeSearch.Node node)) {
            return Optional.empty();
        }
        String own = MetaSettings.host(node.self());
        boolean isShared = nodes.addresses().stream()
                        .map(MetaSettings::host)
                        .filter(own::equals)
                        .count()
                > 1;
        return Optional.of((isShared ? node.self() : own)
                        .replaceAll("[\\[\\]]", "")
                        .replaceAll("[^\\w.-]", "-"))
                .filter(name -> name.length() <= 100);
    }

    /** For operators. */
    String role() {
        return role.text();
    }

    /** Gives the metadata of a gateway that is about to join what this node knows, and moves the member's metrics. */
    void prepare(Metadata metadata, Meters ofGateway) {
        metadata.reportOn(() -> Optional.ofNullable(member).map(LocalMember::member));
        measure(ofGateway);
    }

    private void measure(Meters target) {
        meters = target;
        Optional.ofNullable(member).ifPresent(own -> own.member().measure(target));
    }

    /** Frees the monitoring port for the gateway. */
    void releasePages() {
        pages.release();
    }

    /** Runs the task once, as soon as the metadata can store nothing because too few members run. */
    void whenMajorityIsGone(Runnable task) {
        thread.after(0, () -> {
            PartitionSurvey.Result found = survey.run();
            if (Thread.currentThread().isInterrupted()) {
                return; // the stop has ended first, and cut the survey short
            }
            if (found.lacksMajority()) {
                task.run();
            } else {
                thread.after(PAUSE.toMillis(), () -> whenMajorityIsGone(task));
            }
        });
    }

    /** Any thread may call it, also while the start waits. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        thread.close();
        Optional.ofNullable(member).ifPresent(LocalMember::close);
        pages.close();
    }
}
