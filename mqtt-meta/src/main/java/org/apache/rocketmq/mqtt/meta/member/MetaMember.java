// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.rocketmq.mqtt.common.runtime.DaemonThreads;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of the metadata group: a Raft server with its state on disk. Owns its directory, the threads of the Raft
 * library and the thread {@code mqtt-meta-member}. An acknowledged entry is on the disks of a majority of the members.
 */
public final class MetaMember implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MetaMember.class);

    /** The time for another member to catch up and to be elected. */
    private static final long TRANSFER_MILLIS = 1_000;

    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(15);

    /** The time for another member to answer about its group. */
    private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(10);

    private static final long MAX_SEARCH_PAUSE_MILLIS = 500;

    private final MetaSettings settings;
    private final ThreadScheduler scheduler = new ThreadScheduler("mqtt-meta-member");
    private final Leadership leadership = new Leadership();
    private final SystemTimes times;
    private final MetaStateMachine machine;
    private final RaftPeerId id;
    private final RaftServer server;
    private final @Nullable TlsIdentity identity;
    private final GroupFinder groupFinder;

    /** Null until the group is found. */
    private volatile @Nullable RaftGroupId group;

    private volatile boolean closed;

    private volatile Consumer<Throwable> failureListener = fault -> LOG.debug("no listener for the failure", fault);

    /** Identifies the requests of this process to the Raft library. */
    private final ClientId callerId = ClientId.randomId();

    private final AtomicLong calls = new AtomicLong();

    /** Creates the directory, but opens no port. Fails with category FATAL if the settings do not match the data. */
    public MetaMember(MetaSettings settings) throws IOException {
        this.settings = settings;
        Files.createDirectories(settings.directory().resolve("raft"));
        this.times = new SystemTimes(settings.directory(), System::currentTimeMillis);
        this.machine = new MetaStateMachine(
                settings.directory(),
                settings.timing().snapshotEvery(),
                scheduler,
                leadership,
                times,
                fault -> failureListener.accept(fault));
        this.id = RaftMembers.peerId(RaftMembers.self(settings));
        this.identity = settings.tls() == null ? null : TlsIdentity.of(settings.tls());
        this.groupFinder = new GroupFinder(settings, new GroupAdminClient(RaftSetup.tls(identity), ANSWER_PATIENCE));
        Optional<GroupFile> record = groupFinder.findInFolder();
        RaftServer.Builder builder = RaftServer.newBuilder()
                .setServerId(id)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(RaftSetup.of(settings))
                .setParameters(RaftSetup.tls(identity))
                .setStateMachine(machine);
        if (record.isPresent()) {
            record.get().save(settings.directory());
            this.group = record.get().id();
            builder.setGroup(RaftMembers.of(record.get(), RaftMembers.self(settings)));
        }
        this.server = builder.build();
    }

    /** Registers a listener before the start for failures that need a restart. Any thread calls it, once or more. */
    public void onFailure(Consumer<Throwable> listener) {
        failureListener = listener;
    }

    /** Starts the member and waits for a leader. Without one in time, fails with RETRY and continues to run. */
    public void start(Duration patience) throws IOException, InterruptedException {
        begin();
        awaitLeader(patience);
    }

    /** Starts the member without waiting for a leader. */
    public void begin() throws IOException {
        server.start();
        if (group == null) {
            DaemonThreads.named("mqtt-meta-group-search")
                    .newThread(this::searchGroup)
                    .start();
        }
        LeaderExpiry expiry = new LeaderExpiry(this, settings.timing());
        scheduler.every(expiry.pauseMillis(), expiry::runOnce);
        scheduler.every(expiry.pauseMillis(), this::observeTime);
        if (identity != null) {
            scheduler.every(identity.refreshMillis(), identity::refresh);
        }
    }

    private void observeTime() {
        if (!isReady()) {
            times.pause();
        } else if (leadsForMillis() >= 0) {
            times.observe(clockMillis());
        } else {
            boolean hasCaughtUp = hasCaughtUp(); // first, so that the time is not that of an earlier entry
            machine.stateMillis().ifPresentOrElse(millis -> times.follow(millis, hasCaughtUp), times::pause);
        }
    }

    /** Whether this member has applied all that the leader has committed. It knows the leader before that. */
    private boolean hasCaughtUp() {
        try {
            DivisionInfo info = division().getInfo();
            return division().getCommitInfos().stream()
                    .filter(each -> RaftPeerId.valueOf(each.getServer().getId()).equals(info.getLeaderId()))
                    .anyMatch(leader -> leader.getCommitIndex() <= info.getLastAppliedIndex());
        } catch (IOException e) {
            LOG.debug("no leader", e);
            return false;
        }
    }

    private void searchGroup() {
        try {
            for (long pause = 1; !closed; pause = Math.min(2 * pause, MAX_SEARCH_PAUSE_MILLIS)) {
                Optional<GroupFile> found = groupFinder.askOthers();
                if (found.isPresent()) {
                    join(found.get());
                    return;
                }
                TimeUnit.MILLISECONDS.sleep(pause);
            }
        } catch (IOException | RuntimeException e) {
            if (!closed) {
                LOG.error("member={} cannot join its group", id, e);
                failureListener.accept(e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void join(GroupFile record) throws IOException {
        LOG.info("member={} joins group={} first={}", id, record.id(), record.first());
        record.save(settings.directory());
        RaftClientReply reply = server.groupManagement(GroupManagementRequest.newAdd(
                callerId, id, calls.incrementAndGet(), RaftMembers.of(record, settings.self())));
        if (!reply.isSuccess()) {
            throw new IOException("the group " + record.id() + " cannot be joined", reply.getException());
        }
        group = record.id();
    }

    /** @throws GatewayException of category RETRY if there is no leader in time */
    public void awaitLeader(Duration patience) throws InterruptedException {
        try {
            leadership.known().get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new GatewayException(
                    Category.RETRY, "no leader of the metadata members " + settings.members() + " in " + patience, e);
        } catch (ExecutionException e) {
            throw GatewayException.of(e);
        }
    }

    /** Whether this member runs in its group and knows a leader. */
    public boolean isReady() {
        return obstacle().isEmpty();
    }

    /** The reason why this member is not ready, for operators; empty if it is ready. */
    public Optional<String> obstacle() {
        if (group == null) {
            return Optional.of("no group yet: " + groupFinder.obstacle());
        }
        try {
            return Optional.ofNullable(obstacle(division()));
        } catch (IOException e) {
            return Optional.of("not running: " + e.getMessage());
        }
    }

    private @Nullable String obstacle(RaftServer.Division division) {
        List<String> members = RaftMembers.names(division.getRaftConf().getCurrentPeers());
        if (!members.contains(RaftMembers.self(settings))) {
            return members.isEmpty()
                    ? "not a member yet: the leader has not sent anything"
                    : "not a member of the group " + String.join(",", members) + ": run meta.sh members add "
                            + settings.self() + ", or stop this member and delete " + settings.directory();
        }
        if (!server.getLifeCycleState().isRunning() || !division.getInfo().isAlive()) {
            return machine.isRemoved()
                    ? "not a member any more: the others have removed " + settings.self() + "; stop it and delete "
                            + settings.directory()
                    : "stopped by a fault: see the log";
        }
        if (division.getInfo().getLeaderId() == null || (isLeader() && leadership.leadsForMillis() < 0)) {
            return "no leader: too few members run";
        }
        return null;
    }

    public boolean isLeader() {
        try {
            return division().getInfo().isLeader();
        } catch (IOException e) {
            LOG.debug("no leader", e);
            return false;
        }
    }

    /** A status line for operators. */
    public String status() {
        try {
            DivisionInfo info = division().getInfo();
            return "member=" + id + " role=" + info.getCurrentRole() + " leader=" + info.getLeaderId() + " term="
                    + info.getCurrentTerm() + " applied=" + info.getLastAppliedIndex() + " state="
                    + info.getLifeCycleState();
        } catch (IOException e) {
            return "member=" + id + " state=" + server.getLifeCycleState() + " fault=" + e;
        }
    }

    private RaftServer.Division division() throws IOException {
        RaftGroupId known = group;
        if (known == null) {
            throw new IOException("no group yet");
        }
        return server.getDivision(known);
    }

    /** Appends an entry to the log if this member leads. Fails with category RETRY if the result is unknown. */
    public CompletionStage<Reply> submit(byte[] entry) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(callerId)
                .setServerId(id)
                .setGroupId(Objects.requireNonNull(group, "only a member that is alone is used in its process"))
                .setCallId(calls.incrementAndGet())
                .setMessage(RaftMembers.message(entry))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            return server.submitClientRequestAsync(request).thenApply(reply -> MetaCodec.REPLY.decode(content(reply)));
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
        return machine.answer(query);
    }

    /** Like {@link #ask}, on another thread. */
    public CompletionStage<Answer> askAsync(Query query) {
        return machine.answerAsync(query);
    }

    /** Returns route changes as soon as there are any, at the latest after {@code waitMillis}. */
    public CompletionStage<RouteDelta> poll(Query.RouteChanges query, int waitMillis) {
        return machine.routePolls().poll(query, waitMillis);
    }

    /** How long this member has been the leader; negative if it does not lead. */
    long leadsForMillis() {
        return isLeader() ? leadership.leadsForMillis() : -1;
    }

    RoutePolls routePolls() {
        return machine.routePolls();
    }

    /** The time for a new entry. Only for the leader. */
    long clockMillis() {
        return machine.clockMillis();
    }

    /** See {@link org.apache.rocketmq.mqtt.meta.state.MetaState#isAnythingDue}. Only for the leader. */
    boolean isAnythingDue() {
        return machine.isAnythingDue();
    }

    void onScheduler(Runnable task) {
        scheduler.after(0, task);
    }

    /** The followers that have answered recently; empty if this member does not lead. */
    private List<RaftPeerId> followers() {
        try {
            return division().getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                    .filter(follower -> follower.getLastRpcElapsedTimeMs() < TRANSFER_MILLIS)
                    .map(follower -> RaftPeerId.valueOf(follower.getId().getId()))
                    .toList();
        } catch (IOException e) {
            LOG.debug("no followers", e);
            return List.of();
        }
    }

    /** Waits for the follower to catch up, and returns whether it is the new leader. */
    private boolean transferLeadership(RaftPeerId next) {
        RaftGroupId known = Objects.requireNonNull(group, "a leader has a group");
        TransferLeadershipRequest request =
                new TransferLeadershipRequest(callerId, id, known, calls.incrementAndGet(), next, TRANSFER_MILLIS);
        try {
            RaftClientReply reply =
                    server.transferLeadershipAsync(request).get(2 * TRANSFER_MILLIS, TimeUnit.MILLISECONDS);
            LOG.info(
                    "member={} transfers its leadership to {}: {}",
                    id,
                    next,
                    reply.isSuccess() ? "done" : reply.getException());
            return reply.isSuccess();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true; // do not try another follower after an interrupt
        } catch (IOException | ExecutionException | TimeoutException e) {
            LOG.info("member={} cannot transfer its leadership to {}", id, next, e);
            return false;
        }
    }

    /** Stops the member. A leader first transfers its leadership, because an election takes a second or more. */
    @Override
    public void close() throws IOException {
        closed = true;
        for (RaftPeerId next : followers()) {
            if (transferLeadership(next)) {
                break;
            }
        }
        scheduler.close();
        LimitedClose.close(this::closeServer, CLOSE_PATIENCE);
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
