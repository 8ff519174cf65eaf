// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.clock.ClockComparison;
import org.apache.rocketmq.mqtt.meta.clock.ClockReport;
import org.apache.rocketmq.mqtt.meta.clock.ClusterClock;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.state.MetaState;
import org.jspecify.annotations.Nullable;

/**
 * What a member does with its state, apart from the Raft log: it gives entries their time and answers reads. Owns the
 * clock of the leader, the held polls and the threads of queries. Safe for any thread.
 */
public final class Replica implements AutoCloseable {

    /** Gets a {@link Answer.ClusterView} with only the members. No bookmark has this prefix. */
    public static final Query MEMBERS = new Query.LoadBookmarks("\0members");

    /** The member to which a replica belongs. */
    public interface Member {

        /** Null before the start, and while a snapshot replaces the state. */
        @Nullable
        MetaState state();

        /** The term in which the member takes itself for the leader; negative if it does not. */
        long leadingTerm();

        /** Adds what only this member knows, such as the health of the others. */
        Answer complete(Query query, Answer ofState);

        /** The answer to a query that needs neither the state nor a thread, both of which a disk can block. */
        default Optional<Answer> answerAtOnce(Query query) {
            return Optional.empty();
        }

        /** The term of the backup that the member's files are from; 0 if they are from none. */
        default long backupTerm() {
            return 0;
        }

        /** Whether the disks of the partition are too full for new data. */
        default boolean lacksRoom() {
            return false;
        }
    }

    final Leadership leadership;
    final RoutePolls routePolls;

    private final Member owner;
    private final Scheduler scheduler;
    private final ClusterClock clock;
    private final Host host;
    private final QueryThreads readers;

    /** Null until {@link #compareClocks}. */
    private volatile @Nullable Clocks clocks;

    private record Clocks(String self, ClockComparison.Members voters, ClockComparison comparison) {}

    /** Proves nothing unless this is a separate member without TLS. */
    volatile SecretProof proof = SecretProof.NONE;

    public Replica(Member owner, Scheduler scheduler, Host machine) {
        this.owner = owner;
        this.scheduler = scheduler;
        this.clock = new ClusterClock(machine);
        this.host = clock.host();
        this.leadership = new Leadership(host);
        this.readers = new QueryThreads(host);
        this.routePolls = new RoutePolls(this::state, scheduler, host);
    }

    /** Makes this member keep the time of the cluster, and not that of its host. Call this once, before it can lead. */
    public ClockComparison compareClocks(String self, ClockComparison.Members voters) {
        ClockComparison.Members withSelf = new ClockComparison.Members() {
            @Override
            public List<String> addresses() {
                return voters.addresses();
            }

            @Override
            public CompletionStage<Answer> ask(String address, Query query) {
                return address.equals(self)
                        ? CompletableFuture.completedStage(clockReport())
                        : voters.ask(address, query);
            }
        };
        ClockComparison comparison = new ClockComparison(clock, withSelf, scheduler);
        clocks = new Clocks(self, voters, comparison);
        return comparison;
    }

    private Answer clockReport() {
        Clocks own = clocks;
        String self = own == null ? "" : own.self;
        List<String> voters = own == null ? List.of() : own.voters.addresses();
        MetaState open = owner.state();
        long storedMillis = open == null || open.clockMillis() == 0
                ? 0
                : open.clockMillis() + open.clockLag().orElse(0) - Command.SetClockLag.MARGIN_MILLIS;
        return clock.report(self, voters.contains(self) ? voters.size() : 0, storedMillis)
                .answer();
    }

    /**
     * A member with a wrong clock can be elected before it has compared it. Its first entry would delete the retained
     * messages that seem too old. See {@code ClusterTimeTest#aLeaderThatStartsWithAWrongClockStampsNoEntryWithIt}.
     */
    private boolean knowsTime() {
        Clocks own = clocks;
        return own == null || own.comparison.known().isDone();
    }

    /** The time of the cluster. */
    long millis() {
        return host.millis();
    }

    /** @throws GatewayException of category RETRY if the state is closed */
    MetaState state() {
        MetaState open = owner.state();
        if (open == null) {
            throw new GatewayException(Category.RETRY, "the state of this member is not open");
        }
        return open;
    }

    public void leaderChanged(boolean isSelf) {
        leadership.changed(isSelf);
        Clocks own = clocks;
        if (own != null && !knowsTime()) {
            own.comparison.compareSoon(); // most members answer now
        }
    }

    /** This member leads and has applied all committed entries. */
    public void leaderReady() {
        leadership.ready();
    }

    /** See {@link MetaState#onRouteChange}. */
    public void routesChanged() {
        routePolls.routesChanged();
    }

    /** How long this member has been the leader; negative if it does not lead, or does not know the time yet. */
    long leadsForMillis() {
        return owner.leadingTerm() >= 0 && knowsTime() ? leadership.leadsForMillis() : -1;
    }

    /** The time for a new entry. Only for the leader. */
    long clockMillis() {
        return leadership.clockMillis(state().clockMillis());
    }

    /**
     * Adds the time to an entry, before the leader appends it. The first entries after a time without a leader also get
     * the new lag of that clock, because their commands may need it. Entries also tell of a restore, and of full disks.
     *
     * @throws IllegalArgumentException if the entry is invalid
     */
    public byte[] stamped(ByteBuffer entry) {
        byte[] stamped = MetaCodec.stamped(entry, clockMillis());
        List<Command> added = new ArrayList<>(0); // the last one takes effect first
        if (owner.lacksRoom() && state().uses(Feature.FORMAT_5)) {
            added.add(new Command.RefuseGrowth());
        }
        newRestore().ifPresent(added::add);
        newClockLag().ifPresent(added::add);
        if (added.isEmpty()) {
            return stamped;
        }
        Entry decoded = MetaCodec.ENTRY.decode(stamped);
        for (Command command : added) {
            decoded = decoded.with(command);
        }
        return MetaCodec.ENTRY.encode(decoded);
    }

    private Optional<Command> newRestore() {
        long term = owner.backupTerm();
        return term > state().backupTerm() ? Optional.of(new Command.Restored(term)) : Optional.empty();
    }

    Optional<Command> newClockLag() {
        long lag = host.millis() - clockMillis() + Command.SetClockLag.MARGIN_MILLIS;
        return Math.abs(lag - state().clockLag().orElse(lag)) > Command.SetClockLag.MARGIN_MILLIS + 1
                ? Optional.of(new Command.SetClockLag(lag))
                : Optional.empty();
    }

    /** Answers an encoded {@link MemberRequest}. */
    public CompletableFuture<byte[]> read(ByteBuffer encoded) {
        MemberRequest request = MemberRequest.CODEC.decode(encoded);
        if (request instanceof MemberRequest.RunQuery now) {
            if (now.query().equals(ClockReport.QUERY)) {
                return CompletableFuture.completedFuture(MetaCodec.ANSWER.encode(clockReport()));
            }
            return owner.answerAtOnce(now.query())
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(() -> answerAsync(now.query()))
                    .thenApply(MetaCodec.ANSWER::encode);
        }
        if (request instanceof MemberRequest.ProveSecret(byte[] challenge)) {
            return CompletableFuture.completedFuture(proof.answer(challenge));
        }
        long term = owner.leadingTerm();
        // the library also answers on followers, but only the leader knows the progress of all nodes
        if (term < 0) {
            return CompletableFuture.failedFuture(new StateMachineException("this member does not lead"));
        }
        if (request instanceof MemberRequest.ConfirmLeader) {
            return leadsForMillis() < 0
                    ? CompletableFuture.failedFuture(new StateMachineException("this leader is not ready"))
                    : CompletableFuture.completedFuture(Codec.I64.encode(term));
        }
        if (request instanceof MemberRequest.PollRoutes poll) {
            return routePolls.poll(poll.query(), poll.waitMillis()).thenApply(MetaCodec.ANSWER::encode);
        }
        MemberRequest.AwaitRoutes barrier = (MemberRequest.AwaitRoutes) request;
        return routePolls.barrier(barrier.revision(), barrier.waitMillis()).thenApply(Codec.FLAG::encode);
    }

    /** Like {@link #answer}, on another thread, because a query may read much data. */
    CompletableFuture<Answer> answerAsync(Query query) {
        if (query instanceof Query.FindRetained find && find.filter().hasWildcard()) {
            return readers.search(() -> state().search(find));
        }
        // Each SUBSCRIBE asks this. A look at an empty table is cheaper than the change of threads.
        boolean isOfRetained = query instanceof Query.FindRetained || query instanceof Query.FindRetainedTopics;
        MetaState open = owner.state();
        return isOfRetained && open != null && !open.hasRetained()
                ? CompletableFuture.supplyAsync(() -> answer(query), Runnable::run)
                : readers.answer(() -> answer(query));
    }

    /** Answers from the entries that this member has applied. */
    Answer answer(Query query) {
        if (query.equals(MemberFeatures.QUERY)) {
            return MemberFeatures.answer();
        }
        Answer answer =
                query.equals(MEMBERS) ? new Answer.ClusterView(List.of(), List.of(), Map.of()) : state().query(query);
        return owner.complete(
                query, answer instanceof Answer.ClusterView view && owner.leadingTerm() >= 0 ? aged(view) : answer);
    }

    /** Adds the time that has passed since the last entry. */
    private Answer aged(Answer.ClusterView view) {
        long passedMillis = Math.max(0, clockMillis() - state().clockMillis());
        List<Answer.Living> nodes = view.nodes().stream()
                .map(living -> new Answer.Living(living.node(), living.silentMillis() + passedMillis))
                .toList();
        return new Answer.ClusterView(view.members(), nodes, view.duties());
    }

    @Override
    public void close() {
        readers.close();
    }
}
