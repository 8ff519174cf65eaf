// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.AbsentSessions;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaClient;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaDuties;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaNodes;
import org.apache.rocketmq.mqtt.meta.client.lease.NodeLease;
import org.apache.rocketmq.mqtt.meta.client.lease.NodeNameClaim;
import org.apache.rocketmq.mqtt.meta.client.lease.RunEnds;
import org.apache.rocketmq.mqtt.meta.client.lease.Transport;
import org.apache.rocketmq.mqtt.meta.client.lease.UpgradeEnd;
import org.apache.rocketmq.mqtt.meta.client.lease.UpgradeGuard;
import org.apache.rocketmq.mqtt.meta.client.partitions.ConnectionsOfPartitions;
import org.apache.rocketmq.mqtt.meta.client.partitions.MetaAbsentSessions;
import org.apache.rocketmq.mqtt.meta.client.partitions.MetaClientDirectory;
import org.apache.rocketmq.mqtt.meta.client.partitions.PartitionCheck;
import org.apache.rocketmq.mqtt.meta.client.partitions.PartitionClient;
import org.apache.rocketmq.mqtt.meta.client.partitions.PartitionRepair;
import org.apache.rocketmq.mqtt.meta.client.partitions.PartitionSweep;
import org.apache.rocketmq.mqtt.meta.client.partitions.Partitions;
import org.apache.rocketmq.mqtt.meta.client.partitions.PartitionsInUse;
import org.apache.rocketmq.mqtt.meta.client.partitions.RetainedOfPartitions;
import org.apache.rocketmq.mqtt.meta.client.partitions.RoutesOfPartitions;
import org.apache.rocketmq.mqtt.meta.client.partitions.SessionMover;
import org.apache.rocketmq.mqtt.meta.client.partitions.SessionsOfPartitions;
import org.apache.rocketmq.mqtt.meta.client.partitions.TenantSweep;
import org.apache.rocketmq.mqtt.meta.client.partitions.WillsOfPartitions;
import org.apache.rocketmq.mqtt.meta.client.routes.RouteBarrier;
import org.apache.rocketmq.mqtt.meta.client.routes.RoutePoller;
import org.apache.rocketmq.mqtt.meta.client.routes.RouteReplica;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaAccessStore;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaBookmarks;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaOperations;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaQuotas;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaRetainedStore;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaRouteTable;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaTimetable;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaWillStore;
import org.apache.rocketmq.mqtt.meta.client.stores.RetainedLookups;
import org.apache.rocketmq.mqtt.meta.client.stores.SharedRetainedReads;
import org.apache.rocketmq.mqtt.meta.clock.ClockComparison;
import org.apache.rocketmq.mqtt.meta.clock.ClusterClock;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Answer.ClusterView;
import org.apache.rocketmq.mqtt.meta.command.Answer.StatusCounts;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;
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
    private final Partitions partitions;
    private final NodeLease lease;
    private final long leaseMillis;
    private final NodeNameClaim nodeName;
    private final UpgradeEnd upgradeEnd;

    /** Of the root. */
    private final MetaOperations meta;

    private final PartitionsInUse inUse;
    private final RetainedOfPartitions divided;
    private final @Nullable PartitionSweep sweep;
    private final SessionsOfPartitions sessions;
    private final WillStore wills;
    private final RetainedStore retained;
    private final ClientDirectory clients;
    private final AbsentSessions absentSessions;
    private final Bookmarks bookmarks;
    private final AccessStore access;
    private final RouteTable routes;
    private final MetaDuties duties;
    private final MetaNodes nodes;
    private final Scheduler scheduler;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile boolean keepsWayBack;
    private volatile @Nullable ClockComparison clocks;
    private volatile @Nullable Runnable ifEarlierInstallation;
    private volatile Consumer<Throwable> failure = fault -> {};
    private volatile Supplier<Optional<MetaMember>> memberOfNode = Optional::empty;

    Metadata(
            @Nullable MetaMember member,
            Transport transport,
            String node,
            String peerAddress,
            MetaSettings.Timing timing,
            Meters meters,
            Scheduler scheduler,
            Host host) {
        this(member, List.of(transport), node, peerAddress, timing, meters, scheduler, host);
    }

    /**
     * @param member member that this object starts and closes; null if there is none
     * @param transports by the number of their partition
     */
    Metadata(
            @Nullable MetaMember member,
            List<Transport> transports,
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

        this.scheduler = scheduler;
        Consumer<Throwable> report = fault -> failure.accept(fault);
        String sender = node + "-" + host.newUuid();
        List<MetaClient> senders = transports.stream()
                .map(transport ->
                        new MetaClient(transport, sender, MetaClient.PATIENCE, report, meters, scheduler, host))
                .toList();
        this.leaseMillis = timing.nodeLease().toMillis();
        this.lease = new NodeLease(
                senders, node, peerAddress, leaseMillis, scheduler, this::leaseLost, this::joinedAgain, host);
        this.nodeName = new NodeNameClaim(lease, node, peerAddress, leaseMillis, host);
        this.duties = new MetaDuties(senders, lease, node, scheduler);
        this.nodes = new MetaNodes(node, lease, duties);
        this.upgradeEnd = new UpgradeEnd(transports, lease, scheduler);
        RunEnds runEnds = new RunEnds(senders, node, scheduler, this::isOpen);
        IntFunction<PartitionClient> connect = number -> {
            Transport transport = transports.get(number);
            RouteReplica replica = new RouteReplica(node, meters, host);
            Consumer<ClusterState> ends = state -> runEnds.changed(number, state);
            RoutePoller poller = new RoutePoller(
                    transport,
                    replica,
                    lease.inPartition(number),
                    number == Homes.ROOT ? ends.andThen(nodes::changed) : ends,
                    () -> hasWills(number),
                    report,
                    scheduler,
                    host);
            MetaOperations operations = new MetaOperations(
                    senders.get(number),
                    poller,
                    new RouteBarrier(transport, leaseMillis, meters, scheduler),
                    meters,
                    host);
            return new PartitionClient(
                    number,
                    transport,
                    replica,
                    poller,
                    operations,
                    new MetaRouteTable(
                            operations,
                            replica,
                            lease,
                            nodes,
                            timing.routeGrace().toMillis(),
                            scheduler),
                    new MetaWillStore(operations, node, lease::incarnation, scheduler),
                    new MetaRetainedStore(operations, node, new RetainedLookups(operations::ask)));
        };
        this.partitions = new Partitions(
                IntStream.range(0, transports.size()).mapToObj(connect).toList());
        this.meta = partitions.root().meta();
        boolean isDivided = partitions.size() > 1;
        this.inUse = new PartitionsInUse(partitions);
        SessionMover mover = new SessionMover(partitions, inUse, lease, meters);
        this.divided = new RetainedOfPartitions(partitions, inUse, meters);
        this.sweep = isDivided ? new PartitionSweep(partitions, inUse, mover, divided, nodes, scheduler) : null;
        this.wills = isDivided
                ? new WillsOfPartitions(partitions)
                : partitions.root().wills();
        this.routes = isDivided
                ? new RoutesOfPartitions(partitions)
                : partitions.root().routes();
        this.sessions = new SessionsOfPartitions(partitions, mover, node, scheduler);
        this.retained =
                new SharedRetainedReads(isDivided ? divided : partitions.root().retained(), scheduler::after);
        this.clients =
                new MetaClientDirectory(partitions, timing.sessionExpiry().toMillis(), scheduler);
        this.absentSessions = new MetaAbsentSessions(partitions);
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
        return embedded(new MetaMember(settings, host), settings.timing(), node, peerAddress, meters, scheduler, host);
    }

    /** The same with a given member, which may have begun. */
    public static Metadata embedded(
            MetaMember member,
            MetaSettings.Timing timing,
            String node,
            String peerAddress,
            Meters meters,
            Scheduler scheduler,
            Host host) {
        member.measure(meters);
        Metadata metadata =
                new Metadata(member, new LocalTransport(member), node, peerAddress, timing, meters, scheduler, host);
        metadata.keepLeaseBy(member::keepLease);
        return metadata;
    }

    /** For the only member, which runs as long as this node. To be called before the start. */
    public void keepLeaseBy(Consumer<Supplier<Command.RenewNode>> member) {
        lease.keptBy(member);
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
        return remote(partition -> network, List.of(members), node, peerAddress, timing, meters, scheduler, host);
    }

    /**
     * The same with several partitions.
     *
     * @param networks gives a new one for the members of each partition
     * @param partitions the members of the root, and then of each further partition
     */
    public static Metadata remote(
            Function<List<String>, MemberNetwork> networks,
            List<List<String>> partitions,
            String node,
            String peerAddress,
            MetaSettings.Timing timing,
            Meters meters,
            Scheduler scheduler,
            Host host) {
        if (partitions.isEmpty()
                || partitions.size() > Homes.MOST_PARTITIONS
                || partitions.stream().anyMatch(List::isEmpty)) {
            throw new IllegalArgumentException("members: " + partitions
                    + " (expected: at least one address for each of 1.." + Homes.MOST_PARTITIONS + " groups)");
        }
        partitions.forEach(MetaSettings::checkMembers);
        List<Transport> transports = partitions.stream()
                .<Transport>map(members -> new RemoteTransport(networks.apply(members), members, node, scheduler, host))
                .toList();
        return new Metadata(null, transports, node, peerAddress, timing, meters, scheduler, host);
    }

    private void leaseLost() {
        partitions.all().forEach(partition -> partition.routes().lost());
        duties.lost();
        sessions.lost(); // at once, because another process may already have the node name and the clients
    }

    private void joinedAgain() {
        sessions.lost();
        for (PartitionClient partition : partitions.all()) {
            partition.routes().addAllAgain();
            partition.wills().reportAllAgain();
        }
    }

    private void hasWills(int partition) {
        partitions.get(partition).wills().onDue();
    }

    private boolean isOpen() {
        return !meta.isClosed();
    }

    /**
     * Keeps the cluster at format 6, which release 2.2.0 reads. Call this before the start. It has no effect if the
     * cluster already uses format 7.
     */
    public void keepWayBack() {
        keepsWayBack = true;
    }

    /**
     * Lets {@link #start} run a check if the installation began with a format before 7. An exception of the check ends
     * the start before anything is written. Call this before the start.
     */
    public void beforeJoiningEarlierInstallation(Runnable check) {
        ifEarlierInstallation = check;
    }

    /** Sets a clock by the members of the root, from the start on. Call this before the start. */
    public void keepTime(ClusterClock clock, Meters meters) {
        partitions.root().transport().clocks().ifPresent(members -> {
            ClockComparison comparison = new ClockComparison(clock, members, scheduler);
            comparison.measure(meters);
            clocks = comparison;
        });
    }

    /** Adds a member of the partition that runs in this process to {@link #status} and {@link #problems}. */
    public void reportOn(Supplier<Optional<MetaMember>> own) {
        memberOfNode = own;
    }

    /** For tests: how many routes of a partition this node holds before it asks for a summary. Call this before the start. */
    public void limitRoutes(int most) {
        partitions.all().forEach(partition -> partition.replica().limit(most));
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
     *     answer in time, FATAL if another process uses the node name, the members belong to different partitions, or restored partitions do not fit together
     * @throws UpgradeGuard.TooOldException if a member or a gateway is too old for a rolling upgrade
     */
    public void start(Duration patience) throws IOException, InterruptedException {
        if (member != null) {
            member.start(patience);
        }
        partitions.all().forEach(partition -> partition.transport().check());
        List<UpgradeGuard> guards = partitions.all().stream()
                .map(partition ->
                        new UpgradeGuard(partition.transport(), nodes.self(), leaseMillis, patience, meta.host()))
                .toList();
        int format = keepsWayBack ? DataFormat.WITH_FORMAT_6 : DataFormat.NEWEST;
        for (UpgradeGuard guard : guards) {
            format = Math.min(format, guard.await());
        }
        Runnable check = ifEarlierInstallation;
        if (check != null && guards.get(Homes.ROOT).beganWithEarlierFormat()) {
            check.run();
        }
        awaitTime(patience);
        lease.offer(format);
        if (partitions.size() > 1) {
            PartitionCheck.Found found = new PartitionCheck(partitions, patience, meta.host()).run();
            new PartitionRepair(partitions, found, inUse, divided, patience).run();
            lease.joinOnly(found.bookmarks(), fault -> failure.accept(fault));
        }
        for (PartitionClient partition : partitions.all()) {
            partition.poller().load(patience);
        }
        nodeName.join(patience);
        for (UpgradeGuard guard : guards) {
            guard.confirm();
        }
        for (PartitionClient partition : partitions.all()) {
            partition.poller().start(lease.inPartition(partition.number()).joinedAt(), patience);
        }
        if (format < DataFormat.NEWEST && !keepsWayBack) {
            upgradeEnd.start();
        }
    }

    /** After the guards, which have found all members and opened the connections to them. */
    private void awaitTime(Duration patience) throws InterruptedException {
        ClockComparison comparison = clocks;
        if (comparison == null) {
            return;
        }
        comparison.start();
        try {
            meta.host().await(comparison.known(), patience);
        } catch (ExecutionException | TimeoutException e) {
            throw new GatewayException(Category.RETRY, "the members have not told the time in " + patience, e);
        }
    }

    /** Whether the metadata answered in the last few seconds, and this node has a valid lease. */
    public boolean isReady() {
        return (member == null || member.isReady())
                && partitions.all().stream()
                        .allMatch(partition -> partition.poller().isFresh())
                && lease.isRenewed();
    }

    /** A status line for operators. */
    public String status() {
        List<String> awaited = upgradeEnd.awaited();
        return "metadata " + (isReady() ? "ready " : "not ready ")
                + (member == null
                        ? partitions.all().stream()
                                .map(partition -> prefixOf(partition)
                                        + partition.transport().status())
                                .collect(Collectors.joining("; "))
                        : "embedded " + member.status())
                + memberOfNode.get().map(own -> "; own " + own.status()).orElse("")
                + (awaited.isEmpty() ? "" : "; the upgrade waits for the members " + awaited);
    }

    /** What is wrong with the members, for operators. Each text has the cause and the remedy. */
    public List<String> problems() {
        if (member != null) {
            return member.problems();
        }
        return Stream.concat(problemsOfMembers().stream(), problemsOfClocks())
                .distinct() // the member of a node reports the same clock
                .toList();
    }

    private Stream<String> problemsOfClocks() {
        return Stream.ofNullable(clocks)
                .flatMap(known -> Stream.concat(known.problemOfHost().stream(), known.problemsOfMembers().stream()));
    }

    private List<String> problemsOfMembers() {
        return Stream.concat(
                        partitions.all().stream()
                                .flatMap(partition ->
                                        problemsOf(partition).stream().map(text -> prefixOf(partition) + text)),
                        memberOfNode.get().stream()
                                .flatMap(own -> Stream.concat(
                                        own.obstacle().map(why -> "the member of this node: " + why).stream(),
                                        own.problems().stream())))
                .toList();
    }

    private List<String> problemsOf(PartitionClient partition) {
        List<Answer.Member> members = partition.transport().members();
        return members.isEmpty() && !isReady() ? List.of(MemberProblems.NO_LEADER) : MemberProblems.of(members);
    }

    private static String prefixOf(PartitionClient partition) {
        return partition.number() == Homes.ROOT ? "" : "group " + partition.number() + ": ";
    }

    /** Counts the sessions, messages, routes and nodes of the cluster. */
    public CompletionStage<StatusCounts> counts() {
        return partitions
                .inEach(partition -> partition.meta().ask(new Query.Status()).thenApply(StatusCounts.class::cast))
                .thenApply(all -> all.stream().reduce(StatusCounts::plus).orElseThrow());
    }

    /** The members of the root, and the live nodes and duty holders of the cluster. */
    public CompletionStage<ClusterView> cluster() {
        return meta.ask(new Query.Cluster()).thenApply(ClusterView.class::cast);
    }

    public Nodes nodes() {
        return nodes;
    }

    public Duties duties() {
        return duties;
    }

    /** See {@link MetaDuties#rest}. */
    public CompletionStage<Void> releaseDuties() {
        return duties.rest();
    }

    public void takeDuties() {
        duties.resume();
    }

    /** See {@link NodeLease#startNewRun}. */
    public void startNewRun() {
        lease.startNewRun();
    }

    /** See {@link MetaNodes#isEmptyRun}. */
    public void setEmptyRun(boolean isEmpty) {
        nodes.setEmptyRun(isEmpty);
    }

    public SessionStore sessions() {
        return sessions;
    }

    public WillStore wills() {
        return wills;
    }

    public OpenConnections connections() {
        return new ConnectionsOfPartitions(partitions);
    }

    public RetainedStore retained() {
        return retained;
    }

    /** Sets the maximum ages of retained messages for the whole cluster. Repeats that until the metadata has them. */
    public void limitRetained(FilterLimits maxAge) {
        CompletionStage<?> _ = partitions
                .inEach(partition -> partition.meta().done(new Command.LimitRetained(maxAge)))
                .whenComplete((outcomes, fault) -> {
                    if (fault != null) {
                        LOG.debug("retainedMaxAge is not stored yet: {}", fault.toString());
                        scheduler.after(RETRY_MILLIS, () -> limitRetained(maxAge));
                    } else if (outcomes.get(Homes.ROOT).result().equals(new Result.Compared(false))) {
                        LOG.info(
                                "rules={} retainedMaxAge of this gateway now applies to the cluster",
                                maxAge.rules().size());
                    }
                });
    }

    public AbsentSessions absentSessions() {
        return absentSessions;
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

    /**
     * Joins the duty that removes the data of deleted tenants, and then the tenants. Call this once.
     *
     * @param prepare deletes the queues of a tenant, which gateways may hold without a client; may be repeated
     */
    public void removeDeleted(Tenants tenants, Function<Tenant, CompletionStage<Void>> prepare) {
        TenantSweep removal = new TenantSweep(partitions, nodes.self(), tenants, prepare, scheduler);
        tenants.listen(removal::changed);
        duties.join(TenantSweep.DUTY, removal);
    }

    public Bookmarks bookmarks() {
        return bookmarks;
    }

    public RouteTable routes() {
        return routes;
    }

    /** Completes when {@link #close} is called. */
    public CompletionStage<Void> whenClosed() {
        return closed;
    }

    /** Stops without a change of the state, and fails all open calls, which may have taken effect. Any thread. */
    @Override
    public void close() throws IOException {
        if (!closed.complete(null)) {
            return;
        }
        Optional.ofNullable(clocks).ifPresent(ClockComparison::close);
        upgradeEnd.close();
        duties.close();
        lease.close();
        if (sweep != null) {
            sweep.close();
        }
        for (PartitionClient partition : partitions.all()) {
            partition.meta().close();
            partition.transport().close();
        }
        if (member != null) {
            member.close();
        }
    }
}
