// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.HostName;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.clock.ClockComparison;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a partition of the metadata: a Raft server with its state on disk. Owns its directory, the threads of the Raft
 * library and the threads {@code mqtt-meta-member} and {@code mqtt-meta-names}. An acknowledged entry is on the disks of a majority of the members.
 */
public final class MetaMember implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MetaMember.class);

    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(15);

    /** The time for another member to answer about its partition. */
    private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(10);

    private final Host host;
    private final MetaSettings settings;
    private final ThreadScheduler scheduler;
    private final ThreadScheduler names;
    private final Replica replica;
    private final CommitReports commitReports = new CommitReports();
    private final SystemTimes times;
    private final MetaStateMachine machine;
    private final RaftPeerId id;
    private final RaftServer server;
    private final @Nullable TlsIdentity identity;
    private final DiskRoom disk;
    private final MemberAudit audit;
    private final PartitionAdminClient partitionAdmin;
    private final SickHostWatch hosts;
    private final MemberHealth health;
    private final LeaderExpiry expiry;
    private final MemberClocks otherClocks;
    private final ClockComparison clocks;

    /** Null if the folder had the metadata at the start. */
    private final @Nullable PartitionJoin join;

    /** Null until the partition is found. */
    private volatile @Nullable RaftGroupId partition;

    private volatile Consumer<Throwable> failureListener = fault -> LOG.debug("no listener for the failure", fault);

    /** Identifies the requests of this process to the Raft library. */
    private final ClientId callerId = ClientId.randomId();

    private final AtomicLong calls = new AtomicLong();
    private final AtomicBoolean hasBegun = new AtomicBoolean();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** Creates the directory, but opens no port. Fails with category FATAL if the settings do not match the data. */
    public MetaMember(MetaSettings settings, Host host) throws IOException {
        this(settings, host, DiskRoom.of(settings.directory()), new ScratchFile(settings.directory()));
    }

    MetaMember(MetaSettings settings, Host host, DiskRoom disk, DiskTimer.Disk scratch) throws IOException {
        disk.check();
        if (disk.isExhausted()) { // tables that cannot be opened would count as damaged
            throw new IOException(disk.problem().orElse("the disk is full"));
        }
        this.disk = disk;
        this.host = host;
        this.scheduler = host.newScheduler("mqtt-meta-member");
        this.names = host.newScheduler("mqtt-meta-names");
        this.settings = settings;

        this.times = new SystemTimes(settings.directory(), this::millis);
        this.machine = new MetaStateMachine(
                settings.directory(),
                settings.timing().snapshotEvery(),
                scheduler,
                times,
                fault -> failureListener.accept(fault),
                host);
        this.replica = machine.replica;
        this.id = RaftMembers.peerId(RaftMembers.self(settings));
        this.identity = settings.tls() == null ? null : TlsIdentity.of(settings.tls());
        this.partitionAdmin = new PartitionAdminClient(RaftSetup.tls(identity), ANSWER_PATIENCE, host);
        this.audit = new MemberAudit(settings, machine.checksums, disk, partitionAdmin, host);
        this.hosts = new SickHostWatch(settings, disk, scratch, machine.proof, () -> isReady() && !isUnfit(), host);
        machine.heed(disk, hosts);
        this.health = new MemberHealth(settings, machine, audit.comparisons, hosts);
        this.otherClocks = new MemberClocks(partitionAdmin, host);
        this.clocks = replica.compareClocks(RaftMembers.self(settings), otherClocks);
        this.expiry = new LeaderExpiry(replica, this::submit, settings.timing(), scheduler, host);
        PartitionFinder finder = new PartitionFinder(settings, partitionAdmin, host);
        Optional<PartitionFile> record = finder.findInFolder();
        Files.createDirectories(settings.directory().resolve("raft"));
        this.join = record.isPresent()
                ? null
                : new PartitionJoin(
                        settings, finder, partitionAdmin, this::open, fault -> failureListener.accept(fault), host);
        RaftProperties properties = RaftSetup.of(settings);
        if (!settings.listenHost().isEmpty()) {
            GrpcConfigKeys.Server.setHost(properties, settings.listenHost());
        }
        Parameters parameters = RaftSetup.tls(identity);
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (grpc, services) ->
                        RaftSetup.withKeepAlive(grpc).intercept(commitReports).intercept(new FullDiskGuard(disk)));
        RaftServer.Builder builder = RaftServer.newBuilder()
                .setServerId(id)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(properties)
                .setParameters(parameters)
                .setStateMachine(machine);
        if (record.isPresent()) {
            this.partition = record.get().id();
            builder.setGroup(RaftMembers.of(record.get()));
        }
        this.server = builder.build();
    }

    /** Registers a listener before the start for failures that need a restart. Any thread calls it, once or more. */
    public void onFailure(Consumer<Throwable> listener) {
        failureListener = listener;
    }

    /** Never lets a lease expire while this member runs. For the gateway in the same process, however slow it is. */
    public void keepLease(Supplier<Command.RenewNode> renewal) {
        expiry.keepLease(renewal);
    }

    /** Registers the metrics of this member. */
    public void measure(Meters meters) {
        meters.gauge("mqtt_meta_member_ready", () -> isReady() ? 1 : 0);
        meters.gauge(
                "mqtt_meta_members_differing",
                () -> audit.comparisons.differing().size());
        meters.gauge("mqtt_meta_damages", () -> audit.damages().size());
        meters.gauge("mqtt_meta_disk_free_bytes", disk::room);
        meters.gauge("mqtt_meta_disk_low", () -> disk.level() == DiskRoom.Level.AMPLE ? 0 : 1);
        meters.gauge("mqtt_meta_disk_full", () -> disk.level().isFull() ? 1 : 0);
        hosts.measure(meters);
        clocks.measure(meters);
        expiry.measure(meters);
    }

    /** Starts the member and waits for a leader. Without one in time, fails with RETRY and continues to run. */
    public void start(Duration patience) throws IOException, InterruptedException {
        begin();
        awaitLeader(patience);
    }

    /** Starts the member without waiting for a leader. Later calls do nothing. */
    public void begin() throws IOException {
        if (hasBegun.getAndSet(true)) {
            return;
        }
        if (join == null) {
            watch(division());
        }
        server.start();
        clocks.start();
        if (join != null) {
            ExecutorService thread = host.newPool("mqtt-meta-group-search", 1, 1);
            thread.execute(join);
            thread.shutdown();
        }
        scheduler.every(expiry.pauseMillis(), this::handOverIfUnfit);
        audit.watchDisk(machine::state);
        scheduler.every(expiry.pauseMillis(), this::requestChecksums);
        expiry.start();
        scheduler.every(expiry.pauseMillis(), this::observeTime);
        if (identity != null) {
            scheduler.every(identity.refreshMillis(), identity::refresh);
        }
    }

    private long millis() {
        return replica.millis();
    }

    private void observeTime() {
        if (!isReady()) {
            times.pause();
        } else if (replica.leadsForMillis() >= 0) {
            times.observe(replica.clockMillis());
        } else {
            // First, so that the time is not that of an earlier entry.
            boolean hasCaughtUp = running().filter(MemberHealth::hasCaughtUp).isPresent();
            machine.stateMillis().ifPresentOrElse(millis -> times.follow(millis, hasCaughtUp), times::pause);
        }
    }

    private RaftServer.Division open(PartitionFile record) throws IOException {
        record.save(settings.directory());
        RaftClientReply reply = server.groupManagement(
                GroupManagementRequest.newAdd(callerId, id, calls.incrementAndGet(), RaftMembers.of(record)));
        if (!reply.isSuccess()) {
            throw new IOException("the group " + record.id() + " cannot be joined", reply.getException());
        }
        partition = record.id();
        RaftServer.Division division = division();
        JoinFile.load(settings.directory())
                .ifPresent(joining -> scheduler.after(
                        0,
                        new ElectionHold(
                                division,
                                () -> joining.isAddedBy(division.getRaftConf(), settings.self()),
                                scheduler)));
        watch(division);
        return division;
    }

    private void watch(RaftServer.Division division) {
        commitReports.begin(division);
        otherClocks.begin(division);
        clocks.compareSoon();
        machine.describeMembers(() -> health.members(division));
        audit.begin(division);
        scheduler.every(expiry.pauseMillis(), new UnreadyLeader(division));
        if (!settings.isAlone()) {
            hosts.begin(division, partitionAdmin);
            new MemberWatch(new RaftConnections(division, settings.self()), HostName.Resolver.SYSTEM).start(names);
        }
    }

    private void requestChecksums() {
        boolean hasFollowers = running()
                .filter(division -> !new LeaderTransfer(division).followers().isEmpty())
                .isPresent();
        if (hasFollowers && replica.leadsForMillis() >= 0 && machine.claimChecksums()) {
            CompletionStage<Reply> _ = submit(MetaCodec.ENTRY.encode(StateChecksums.REQUEST))
                    .whenComplete((reply, fault) -> LOG.debug("checksums requested", fault));
        }
    }

    /** @throws GatewayException of category RETRY if there is no leader in time */
    public void awaitLeader(Duration patience) throws InterruptedException {
        try {
            host.await(replica.leadership.known(), patience);
        } catch (TimeoutException e) {
            throw new GatewayException(
                    Category.RETRY, "no leader of the metadata members " + settings.members() + " in " + patience, e);
        } catch (ExecutionException e) {
            throw GatewayException.of(e);
        }
    }

    /** Whether this member votes in its partition, knows a leader, and has caught up with the same state as the others. */
    public boolean isReady() {
        return obstacle().isEmpty();
    }

    /** The reason why this member is not ready, for operators; empty if it is ready. */
    public Optional<String> obstacle() {
        if (disk.level() == DiskRoom.Level.EXHAUSTED) {
            return Optional.of("its disk is full");
        }
        Optional<String> joining = join == null ? Optional.empty() : join.obstacle();
        try {
            return joining.isPresent() ? joining : health.obstacle(division());
        } catch (IOException e) {
            return Optional.of("not running: " + e.getMessage());
        }
    }

    /** What an operator must deal with, even if this member is ready. Each text has the cause and the remedy. */
    public List<String> problems() {
        return Stream.of(
                        audit.comparisons.problem().stream(),
                        disk.problem().stream(),
                        hosts.problems().stream(),
                        clocks.problemOfHost().stream(),
                        audit.damages().stream(),
                        missingNodes().stream())
                .flatMap(texts -> texts)
                .toList();
    }

    /** A cluster that is growing works, but does not survive the loss of a node yet. */
    private Optional<String> missingNodes() {
        if (!settings.isOfNode() || !isReady()) {
            return Optional.empty();
        }
        List<String> voters = running()
                .map(division -> RaftMembers.everyName(division.getRaftConf()))
                .orElse(settings.members());
        List<String> missing = settings.members().stream()
                .filter(node -> !voters.contains(node))
                .toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("clusterNodes lists " + String.join(",", missing) + " without a vote in the metadata: "
                        + "start each with an empty data/meta, or correct the list");
    }

    /** False while a member without data looks for its partition. */
    public boolean hasGroup() {
        return partition != null;
    }

    /** For a member without TLS; see {@link SecretProof}. */
    public void proveSecrets(List<String> secrets) {
        replica.proof = new SecretProof(settings.self(), List.copyOf(secrets));
    }

    public boolean knowsLeader() {
        return running().map(division -> division.getInfo().getLeaderId()).isPresent();
    }

    public boolean isLeader() {
        return running().filter(division -> division.getInfo().isLeader()).isPresent();
    }

    /** A status line for operators. */
    public String status() {
        try {
            DivisionInfo info = division().getInfo();
            return "member=" + id + " role=" + info.getCurrentRole() + " leader=" + info.getLeaderId() + " term="
                    + info.getCurrentTerm() + " applied=" + info.getLastAppliedIndex() + " state="
                    + info.getLifeCycleState() + checksum();
        } catch (IOException e) {
            return "member=" + id + " state=" + server.getLifeCycleState() + " fault=" + e;
        }
    }

    private String checksum() {
        Map.Entry<Long, Long> last = machine.checksums.latest().lastEntry();
        return last == null
                ? ""
                : " checksum=" + StateChecksums.hex(last.getValue()) + " checksumIndex=" + last.getKey();
    }

    private RaftServer.Division division() throws IOException {
        RaftGroupId known = partition;
        if (known == null) {
            throw new IOException("no group yet");
        }
        return server.getDivision(known);
    }

    /** Returns the division, or nothing while this member has no group or does not run. */
    private Optional<RaftServer.Division> running() {
        try {
            return Optional.of(division());
        } catch (IOException e) {
            LOG.debug("no division", e);
            return Optional.empty();
        }
    }

    /** Appends an entry to the log if this member leads. Fails with category RETRY if the result is unknown. */
    public CompletionStage<Reply> submit(byte[] entry) {
        if (disk.isExhausted()) {
            return Stages.failed(Category.RETRY, Result.DISK_FULL.why());
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(callerId)
                .setServerId(id)
                .setGroupId(Objects.requireNonNull(partition, "only a member that is alone is used in its process"))
                .setCallId(calls.incrementAndGet())
                .setMessage(RaftMembers.message(entry))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            // The server itself would wait here for another thread to make the same call.
            RaftClientAsynchronousProtocol target =
                    division() instanceof RaftClientAsynchronousProtocol own ? own : server;
            return target.submitClientRequestAsync(request).thenApply(reply -> MetaCodec.REPLY.decode(content(reply)));
        } catch (IOException | RuntimeException e) { // the server is closed or closing
            return CompletableFuture.failedStage(new GatewayException(Category.RETRY, "not submitted: " + e, e));
        }
    }

    private static ByteBuffer content(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new CompletionException(
                    new GatewayException(Category.RETRY, "refused by the member: " + reply, reply.getException()));
        }
        return reply.getMessage().getContent().asReadOnlyByteBuffer();
    }

    /** Answers from the applied entries, in the calling thread. A single member has applied all acknowledged ones. */
    public Answer ask(Query query) {
        return replica.answer(query);
    }

    /** Like {@link #ask}, on another thread. */
    public CompletionStage<Answer> askAsync(Query query) {
        return replica.answerAsync(query);
    }

    /** Returns route changes as soon as there are any, at the latest after {@code waitMillis}. */
    public CompletionStage<RouteDelta> poll(Query.RouteChanges query, int waitMillis) {
        return replica.routePolls.poll(query, waitMillis);
    }

    /** @return true when all live nodes have the routes up to a revision; false after {@code waitMillis} */
    public CompletionStage<Boolean> barrier(long revision, int waitMillis) {
        return replica.routePolls.barrier(revision, waitMillis);
    }

    RoutePolls routePolls() {
        return replica.routePolls;
    }

    private boolean isUnfit() {
        return audit.comparisons.isOutvoted() || disk.level() == DiskRoom.Level.EXHAUSTED;
    }

    /** A member with a full disk, or other tables than the majority, can win an election at any time, because only its log counts. */
    private void handOverIfUnfit() {
        if (isUnfit()) {
            running().ifPresent(this::handOver);
        }
    }

    /** Lets another member lead, if this one does. Members on sick hosts are asked last. */
    private void handOver(RaftServer.Division division) {
        LeaderTransfer transfer = new LeaderTransfer(division);
        List<String> followers = new ArrayList<>(transfer.followers());
        Set<String> sick = followers.stream()
                .filter(member -> !hosts.sicknessOf(member).isEmpty())
                .collect(Collectors.toSet());
        followers.sort(Comparator.comparing(sick::contains));
        for (String next : followers) {
            if (transfer.to(RaftMembers.peerId(next), machine.proof)) {
                break;
            }
        }
    }

    /** Stops the member. A leader first transfers its leadership, because an election takes a second or more. */
    @Override
    public void close() throws IOException {
        if (isClosed.getAndSet(true)) {
            return;
        }
        if (join != null) {
            join.close();
        }
        audit.close();
        hosts.close();
        clocks.close();
        otherClocks.close();
        running().ifPresent(this::handOver);
        scheduler.close();
        names.close();
        LimitedClose.close(this::closeServer, CLOSE_PATIENCE, host);
    }

    /** Ratis would close its log first, and can hang if an entry arrives meanwhile. */
    private void closeServer() throws IOException {
        try {
            server.getServerRpc().close();
        } finally {
            server.close();
        }
    }
}
