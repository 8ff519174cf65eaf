// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.FilterLimits;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.internal.Quotas;
import org.apache.rocketmq.mqtt.common.internal.Timetable;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Answer.ClusterView;
import org.apache.rocketmq.mqtt.meta.command.Answer.StatusCounts;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata for one gateway node: sessions, wills, retained messages, routes and cluster membership. The Raft member
 * runs in this process or elsewhere. Owns an embedded member, the transport and its threads, but not the scheduler.
 */
public final class Metadata implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Metadata.class);
    private static final long RETRY_MILLIS = 1_000;

    private final @Nullable MetaMember member;
    private final Transport transport;
    private final MetaClient client;
    private final NodeLease lease;
    private final NodeNameClaim nodeName;
    private final RouteReplica replica;
    private final RoutePoller routePoller;
    private final MetaOperations meta;
    private final MetaSessionStore sessions;
    private final MetaWillStore wills;
    private final RetainedStore retained;
    private final ClientDirectory clients;
    private final Bookmarks bookmarks;
    private final AccessStore access;
    private final MetaRouteTable routes;
    private final MetaDuties duties;
    private final MetaNodes nodes;
    private final Scheduler scheduler;
    private volatile Consumer<Throwable> failure = fault -> {};

    /** @param member member that this object starts and closes; null if there is none */
    Metadata(
            @Nullable MetaMember member,
            Transport transport,
            String node,
            String peerAddress,
            MetaSettings.Timing timing,
            Meters meters,
            Scheduler scheduler,
            Host host) {

        if (node.isBlank()) {
            throw new IllegalArgumentException("node: \"" + node + "\" (expected: a name)");
        }
        this.member = member;
        this.transport = transport;
        this.scheduler = scheduler;
        Consumer<Throwable> report = fault -> failure.accept(fault);
        String sender = node + "-" + host.newUuid();
        this.client = new MetaClient(transport, sender, MetaClient.PATIENCE, report, meters, scheduler, host);
        long leaseMillis = timing.nodeLease().toMillis();
        this.lease = new NodeLease(
                client, node, peerAddress, leaseMillis, scheduler, this::leaseLost, this::joinedAgain, host);
        this.nodeName = new NodeNameClaim(lease, node, peerAddress, leaseMillis, host);
        this.duties = new MetaDuties(client, lease, node, scheduler);
        this.nodes = new MetaNodes(node, lease, duties);
        this.replica = new RouteReplica(node, meters, host);
        this.routePoller = new RoutePoller(transport, replica, lease, nodes, this::hasWills, report, scheduler, host);
        this.meta = new MetaOperations(
                client, routePoller, new RouteBarrier(transport, leaseMillis, meters, scheduler), meters, host);
        this.wills = new MetaWillStore(meta, nodes, lease::incarnation, scheduler);
        this.routes = new MetaRouteTable(
                meta, replica, lease, nodes, timing.routeGrace().toMillis(), scheduler);
        this.sessions = new MetaSessionStore(meta, nodes, lease, routes, wills::report, scheduler);
        this.retained = new SharedRetainedReads(
                new MetaRetainedStore(meta, nodes, lease, new RetainedLookups(meta::ask)), scheduler::after);
        this.clients = new MetaClientDirectory(meta, timing.sessionExpiry().toMillis(), scheduler);
        this.bookmarks = new MetaBookmarks(meta, node, lease::incarnation);
        this.access = new MetaAccessStore(meta, nodes);
    }

    /** Like {@link #remote}, but with a single member in this process, which opens no port. */
    public static Metadata embedded(
            MetaSettings settings, String node, String peerAddress, Meters meters, Scheduler scheduler)
            throws IOException {
        return embedded(settings, node, peerAddress, meters, scheduler, Host.system());
    }

    /** The same on the given host. */
    public static Metadata embedded(
            MetaSettings settings, String node, String peerAddress, Meters meters, Scheduler scheduler, Host host)
            throws IOException {
        MetaMember member = new MetaMember(settings, host);
        member.measure(meters);
        Metadata metadata = new Metadata(
                member, new LocalTransport(member), node, peerAddress, settings.timing(), meters, scheduler, host);
        metadata.lease.keptBy(member);
        return metadata;
    }

    /**
     * Creates the metadata with members in other processes.
     *
     * @param tls null for connections without TLS
     * @param node unique name of the gateway node, which stays the same after a restart
     * @param peerAddress address for connections from other nodes, {@code host:port}; empty if there are none
     * @param timing must equal the intervals of the members, which decide about leases and sessions
     */
    public static Metadata remote(
            List<String> members,
            @Nullable TlsFiles tls,
            String node,
            String peerAddress,
            MetaSettings.Timing timing,
            Meters meters,
            Scheduler scheduler) {
        Host host = Host.system();
        return remote(
                new RatisNetwork(tls, scheduler, host), members, node, peerAddress, timing, meters, scheduler, host);
    }

    /** The same on the given host and network. Closes the network with itself. */
    public static Metadata remote(
            MemberNetwork network,
            List<String> members,
            String node,
            String peerAddress,
            MetaSettings.Timing timing,
            Meters meters,
            Scheduler scheduler,
            Host host) {
        MetaSettings.checkMembers(members);
        if (members.isEmpty()) {
            throw new IllegalArgumentException("members: [] (expected: at least one address)");
        }
        Transport transport = new RemoteTransport(network, members, scheduler, host);
        return new Metadata(null, transport, node, peerAddress, timing, meters, scheduler, host);
    }

    private void leaseLost() {
        routes.lost();
        duties.lost();
        sessions.lost(); // at once, because another process may already have the node name and the clients
    }

    private void joinedAgain() {
        sessions.lost();
        routes.addAllAgain();
        wills.reportAllAgain();
    }

    private void hasWills() {
        wills.onDue();
    }

    /**
     * Keeps this node and its cluster from using formats that an earlier release cannot read. Call this before the
     * start. It has no effect if the cluster already uses them.
     */
    public void stayCompatibleWith(String release) {
        lease.offerOnly(Feature.compatibleWith(release));
    }

    /** For tests: how many routes of a group this node holds before it asks for a summary. Call this before the start. */
    public void limitRoutes(int most) {
        replica.limit(most);
    }

    /** {@linkplain #stayCompatibleWith Stays compatible with} release d44a9946. */
    public void holdFeatures() {
        stayCompatibleWith("d44a9946");
    }

    /** Registers a listener before the start for failures that need a restart. Any thread calls it, once or more. */
    public void onFailure(Consumer<Throwable> listener) {
        failure = listener;
        if (member != null) {
            member.onFailure(listener);
        }
    }

    /**
     * Starts the member, loads the routes and joins the cluster. If another process may use the same
     * node name, waits until its lease ends. Call this once.
     *
     * @param patience maximum time for the start of the member, and for each answer of the metadata
     * @throws org.apache.rocketmq.mqtt.common.runtime.GatewayException of category RETRY if the metadata does not
     *     answer in time, FATAL if another process uses the node name, or the members belong to different groups
     */
    public void start(Duration patience) throws IOException, InterruptedException {
        if (member != null) {
            member.start(patience);
        }
        transport.check();
        routePoller.load(patience);
        routePoller.start(nodeName.join(patience).revision(), patience);
    }

    /** Whether the metadata answered in the last few seconds, and this node has a valid lease. */
    public boolean isReady() {
        return (member == null || member.isReady()) && routePoller.isFresh() && lease.isRenewed();
    }

    /** A status line for operators. */
    public String status() {
        return "metadata " + (isReady() ? "ready " : "not ready ")
                + (member == null ? transport.status() : "embedded " + member.status());
    }

    /** What is wrong with the members, for operators. Each text has the cause and the remedy. */
    public List<String> problems() {
        if (member != null) {
            return member.problems();
        }
        List<Answer.Member> members = transport.members();
        return members.isEmpty() && !isReady() ? List.of(MemberProblems.NO_LEADER) : MemberProblems.of(members);
    }

    /** Counts the sessions, messages, routes and nodes of the cluster. */
    public CompletionStage<StatusCounts> counts() {
        return meta.ask(new Query.Status()).thenApply(StatusCounts.class::cast);
    }

    /** The members, live nodes and duty holders of the cluster. */
    public CompletionStage<ClusterView> cluster() {
        return meta.ask(new Query.Cluster()).thenApply(ClusterView.class::cast);
    }

    public Nodes nodes() {
        return nodes;
    }

    public Duties duties() {
        return duties;
    }

    public SessionStore sessions() {
        return sessions;
    }

    public WillStore wills() {
        return wills;
    }

    public RetainedStore retained() {
        return retained;
    }

    /** Sets the maximum ages of retained messages for the whole cluster, as soon as its members know the command. */
    public void limitRetained(FilterLimits maxAge) {
        if (!nodes.allSupport(Feature.FLEETS)) {
            scheduler.after(RETRY_MILLIS, () -> limitRetained(maxAge));
            return;
        }
        CompletionStage<?> unused = meta.done(new Command.LimitRetained(maxAge)).whenComplete((outcome, fault) -> {
            if (fault != null) {
                LOG.debug("retainedMaxAge is not stored yet: {}", fault.toString());
                scheduler.after(RETRY_MILLIS, () -> limitRetained(maxAge));
            } else if (outcome.result().equals(new Result.Compared(false))) {
                LOG.info(
                        "rules={} retainedMaxAge of this gateway now applies to the cluster",
                        maxAge.rules().size());
            }
        });
    }

    public ClientDirectory clients() {
        return clients;
    }

    public Timetable timetable(String name) {
        return new MetaTimetable(name, meta, nodes, lease::incarnation);
    }

    public AccessStore access() {
        return access;
    }

    public Quotas quotas() {
        return new MetaQuotas(meta, nodes);
    }

    public Bookmarks bookmarks() {
        return bookmarks;
    }

    public RouteTable routes() {
        return routes;
    }

    /** Stops without a change of the state. Calls that were not acknowledged may have taken effect. */
    @Override
    public void close() throws IOException {
        duties.close();
        lease.close();
        meta.close();
        transport.close();
        if (member != null) {
            member.close();
        }
    }
}
