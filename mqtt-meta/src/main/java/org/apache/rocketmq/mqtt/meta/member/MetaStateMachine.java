// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.MetaState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine that the Raft library calls. One thread applies committed entries in order and takes snapshots. The
 * state on disk knows its last entry, so entries that the library repeats after a restart are skipped.
 *
 * <p>Owns the state and the snapshots. An exception while applying an entry stops the server, because the members would
 * differ otherwise.
 */
final class MetaStateMachine extends BaseStateMachine implements Replica.Member {

    private static final Logger LOG = LoggerFactory.getLogger(MetaStateMachine.class);

    private final Host host;
    private final SnapshotStorage snapshots;
    final Replica replica;
    final StateChecksums checksums;
    private final LiveState live;
    final LeaderProof proof;

    private final SystemTimes times;

    private final Consumer<Throwable> failure;

    private volatile @Nullable DiskRoom disk;
    private volatile @Nullable SickHostWatch hosts;
    private volatile long backupTerm;

    private volatile boolean removed;

    /** Whether the latest configuration is the first of the two that remove a member. */
    private volatile boolean isShrinking;

    private volatile Supplier<List<Answer.Member>> members = List::of;

    /** This member in the partition; null before the start. */
    private volatile RaftServer.@Nullable Division division;

    /**
     * @param directory folder of the member
     * @param failure called by any thread, once or more, when this member cannot continue
     */
    MetaStateMachine(
            Path directory,
            long snapshotEvery,
            Scheduler scheduler,
            SystemTimes times,
            Consumer<Throwable> failure,
            Host host) {
        this.host = host;
        this.proof = new LeaderProof(host);
        this.snapshots = new SnapshotStorage(snapshotEvery, host);
        this.checksums = new StateChecksums(host);
        this.replica = new Replica(this, scheduler, host);
        this.live = new LiveState(directory, replica::routesChanged);
        this.times = times;
        this.failure = failure;
    }

    /** To be called before the start. */
    void heed(DiskRoom own, SickHostWatch watch) {
        disk = own;
        hosts = watch;
    }

    @Override
    public boolean lacksRoom() {
        SickHostWatch watch = hosts;
        return watch != null && watch.lacksRoom();
    }

    @Override
    public Optional<Answer> answerAtOnce(Query query) {
        SickHostWatch watch = hosts;
        return watch == null ? Optional.empty() : Probe.in(query).map(watch::answer);
    }

    /** Sets the source of the members in answers about the cluster. */
    void describeMembers(Supplier<List<Answer.Member>> known) {
        members = known;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId partition, RaftStorage storage) throws IOException {
        getLifeCycle().startAndTransition(() -> {
            super.initialize(server, partition, storage);
            division = server.getDivision(partition);
            backupTerm =
                    RaftLogFolder.backupTermIn(storage.getStorageDir().getRoot().toPath());
            snapshots.init(storage);
            open();
        });
    }

    void open() throws IOException {
        live.open(snapshots);
        MetaState state = live.state();
        setLastAppliedTermIndex(TermIndex.valueOf(state.appliedTerm(), state.appliedIndex()));
        LOG.info("metadata open appliedIndex={}", state.appliedIndex());
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    /** Adds the time to a new entry on the leader. Refuses invalid entries, which would stop every member. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        TransactionContext.Builder transaction =
                TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
        try {
            byte[] stamped = replica.stamped(request.getMessage().getContent().asReadOnlyByteBuffer());
            return transaction
                    .setLogData(UnsafeByteOperations.unsafeWrap(stamped))
                    .build()
                    .setStateMachineContext(MetaCodec.ENTRY.decode(stamped));
        } catch (IllegalArgumentException e) {
            LOG.warn("an entry cannot be read, it is refused client={}", request.getClientId(), e);
            return transaction.build().setException(e);
        }
    }

    @Override
    public long backupTerm() {
        return backupTerm;
    }

    /** See {@link LiveState#clockMillis}. */
    OptionalLong stateMillis() {
        return live.clockMillis();
    }

    /** See {@link StateChecksums#claimDue}. The clients and wills of dead nodes go first. */
    boolean claimChecksums() {
        return checksums.claimDue(host.nanos(), live.state().hasRemainsOfNodes());
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        MetaState state = live.state();
        if (isApplied(state, entry.getTerm(), entry.getIndex())) {
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
        try {
            snapshots.applied(entry.getStateMachineLogEntry().getLogData().size());
            Entry content = read(transaction);
            Message answer = state.apply(entry.getTerm(), entry.getIndex(), content, (reply, encoded) -> {
                logRefusedGateways(content, reply);
                return RaftMembers.message(encoded);
            });
            if (StateChecksums.isRequest(content)) {
                checksums.take(state);
            }
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(answer);
        } catch (IllegalArgumentException e) {
            throw failed(
                    "an entry cannot be read, it is of a newer version: upgrade this member index=" + entry.getIndex()
                            + " why=" + e.getMessage(),
                    e);
        } catch (RuntimeException e) {
            throw failed("an entry cannot be applied, index=" + entry.getIndex(), e);
        }
    }

    /** Stops the member if the tables have another entry at this index, because the log was cut and written again. */
    private boolean isApplied(MetaState state, long term, long index) {
        if (index > state.appliedIndex()) {
            return false;
        }
        if (index == state.appliedIndex() ? term != state.appliedTerm() : term > state.appliedTerm()) {
            String why = "the log has entry " + index + " of term " + term + ", but the tables end with entry "
                    + state.appliedIndex() + " of term " + state.appliedTerm() + "; the next start rebuilds them";
            throw failed(why, new GatewayException(Category.FATAL, why));
        }
        return true;
    }

    private static void logRefusedGateways(Entry entry, Reply reply) {
        for (int i = 0; i < reply.results().size(); i++) {
            Command command = i < entry.commands().size() ? entry.commands().get(i) : null;
            if (reply.results().get(i) instanceof Result.Refused refused
                    && (command instanceof Command.JoinGroup checked ? checked.join() : command)
                            instanceof Command.JoinNode join) {
                LOG.error("gateway refused node={} address={}: {}", join.node(), join.peerAddress(), refused.why());
            }
        }
    }

    /** Returns the entry that this member decoded as the leader, or decodes it from the log. */
    private static Entry read(TransactionContext transaction) {
        return transaction.getStateMachineContext() instanceof Entry known
                ? known
                : RaftMembers.content(transaction.getLogEntry());
    }

    /** @return the exception, which makes the library stop the member */
    private RuntimeException failed(String what, RuntimeException fault) {
        LOG.error("this member of the metadata stops: {}", what, fault);
        if (fault instanceof GatewayException tables && tables.category() == Category.FATAL) {
            live.markDamaged();
        }
        failure.accept(fault);
        return fault;
    }

    /** The log cannot be written, because the disk is full or broken. */
    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
        LOG.error("this member of the metadata stops: its log cannot be written", cause);
        failure.accept(cause);
    }

    /** The library has stopped this member, because the partition has removed it or the server is closing. */
    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        if (!allServer) {
            removed = true;
            LOG.error("this member of the metadata stops: the other members have removed it from the group");
        }
    }

    /** Whether the partition has removed this member. */
    boolean isRemoved() {
        return removed;
    }

    /** Skips an internal entry of the library. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        MetaState state = live.state();
        if (!isApplied(state, term, index)) {
            try {
                state.advance(term, index);
            } catch (RuntimeException e) {
                throw failed("an entry cannot be skipped, index=" + index, e);
            }
            updateLastAppliedTermIndex(term, index);
        }
    }

    /** A member that has lost its disk leaves the partition just before it joins again. */
    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        if (isShrinking) {
            snapshots.expectReceiver(index);
        }
        isShrinking = configuration.getOldPeersCount() > configuration.getPeersCount();
    }

    /** @return the index up to which the log can be deleted; -1 if no snapshot was taken */
    @Override
    public long takeSnapshot() throws IOException {
        MetaState state = live.state();
        DiskRoom room = disk;
        boolean isDue = (room != null && room.level().isFull())
                ? snapshots.freesRoom(state.clockMillis())
                : snapshots.isDue(state.appliedIndex(), state.clockMillis());
        if (!isDue || (room != null && room.isExhausted())) {
            return -1;
        }
        try {
            snapshots.take(state);
        } catch (RuntimeException e) { // otherwise the library would exit the process
            throw failed("no snapshot can be taken", e);
        }
        return snapshots.deletableIndex();
    }

    /** Stops applying entries before the library installs a snapshot of the leader. */
    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().startAndTransition(() -> {
            snapshots.reload();
            live.close();
            open();
        });
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        RaftServer.Division known = division;
        return known == null || !known.getInfo().isLeader()
                ? answer(request)
                : proof.await(otherVoters(known), LeaderProof.LEASE).thenCompose(leads -> answer(request));
    }

    private static List<RaftPeerId> otherVoters(RaftServer.Division division) {
        return division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(division.getId()))
                .toList();
    }

    /** Probes and clocks need no leader, and ask for no index. */
    @Override
    public CompletableFuture<Message> queryStale(Message request, long minIndex) {
        return answer(request);
    }

    private CompletableFuture<Message> answer(Message request) {
        return replica.read(request.getContent().asReadOnlyByteBuffer()).thenApply(RaftMembers::message);
    }

    @Override
    public @Nullable MetaState state() {
        return live.ifOpen();
    }

    @Override
    public long leadingTerm() {
        RaftServer.Division known = division;
        return known != null && known.getInfo().isLeader() ? known.getInfo().getCurrentTerm() : -1;
    }

    @Override
    public Answer complete(Query query, Answer ofState) {
        if (query.equals(StateChecksums.QUERY)) {
            return checksums.answer();
        }
        return ofState instanceof Answer.ClusterView view
                ? new Answer.ClusterView(members.get(), view.nodes(), view.duties())
                : times.in(ofState);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        replica.leaderChanged(member.getPeerId().equals(leader));
    }

    @Override
    public void notifyLeaderReady() {
        replica.leaderReady();
    }

    @Override
    public void close() {
        replica.close();
        checksums.close();
        getLifeCycle().checkStateAndClose(live::close);
    }
}
