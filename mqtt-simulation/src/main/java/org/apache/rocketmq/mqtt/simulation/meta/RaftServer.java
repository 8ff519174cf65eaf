// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.jspecify.annotations.Nullable;

/** Raft as the library runs it, with its time-outs, pre-votes and reads. Lives as long as the process of a member. */
final class RaftServer {

    static final long MIN_TIMEOUT_MILLIS = 600;
    static final long MAX_TIMEOUT_MILLIS = 1_100;

    private static final long STEP_DOWN_MILLIS = 2_000;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    /** The other members. A message runs in the process of its receiver, late or never. */
    interface Peers {
        int size();

        void send(int from, int to, Consumer<RaftServer> message);
    }

    /** Receives the committed entries in their order. */
    interface StateMachine {
        Reply apply(int index, RaftDisk.Slot slot);

        void leaderChanged(boolean isSelf);

        void leaderReady();
    }

    /** @param sentAt by the clock of the leader */
    record Append(
            int leader,
            long term,
            int previous,
            long previousTerm,
            List<RaftDisk.Slot> slots,
            int commit,
            long sentAt) {}

    private record Ballot(int candidate, long term, boolean isPreVote, int last, long lastTerm) {}

    final int self;
    final RaftDisk disk;
    final Host host;
    final Peers peers;

    private final StateMachine machine;
    private final List<Runnable> afterFlush = new ArrayList<>();
    private final NavigableMap<Integer, CompletableFuture<Void>> reads = new TreeMap<>();

    private int commit;
    private int applied;
    private int leader = RaftDisk.NO_MEMBER;
    private long heardAt;
    private long restsUntil;
    private long diskHangsUntil;
    private boolean isFlushing;
    private @Nullable RaftLeader leading;
    private int election;
    private int votes;

    RaftServer(int self, RaftDisk disk, int applied, Host host, Peers peers, StateMachine machine) {
        this.self = self;
        this.disk = disk;
        this.applied = applied;
        this.commit = applied;
        this.host = host;
        this.peers = peers;
        this.machine = machine;
        // A real restart outlasts the lease of a leader.
        this.heardAt = host.nanos() - (disk.term == 0 ? TimeUnit.MINUTES.toNanos(1) : 0);
        this.restsUntil = host.nanos();
        this.diskHangsUntil = host.nanos();
        awaitLeader(host.random().nextLong(200, 800));
    }

    void after(long millis, Runnable task) {
        var _ = host.after(Duration.ofMillis(millis), task);
    }

    long millisSince(long nanos) {
        return (host.nanos() - nanos) / 1_000_000;
    }

    void send(int to, Consumer<RaftServer> message) {
        peers.send(self, to, message);
    }

    int commit() {
        return commit;
    }

    @Nullable
    RaftLeader leading() {
        return leading;
    }

    /** @throws GatewayException of category RETRY unless this member leads and has applied all earlier entries */
    RaftLeader readyLeader() {
        if (leading == null || applied < leading.first) {
            throw notLeader();
        }
        return leading;
    }

    static GatewayException notLeader() {
        return new GatewayException(Category.RETRY, "this member does not lead");
    }

    private void awaitLeader(long timeout) {
        after(timeout, () -> {
            if (leading == null && millisSince(heardAt) >= timeout && millisSince(restsUntil) >= 0) {
                leader = RaftDisk.NO_MEMBER;
                askForVotes(true);
            }
            awaitLeader(host.random().nextLong(MIN_TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS));
        });
    }

    private void askForVotes(boolean isPreVote) {
        if (!isPreVote) {
            disk.term++;
            disk.vote = self;
        }
        Ballot ballot = new Ballot(self, disk.term, isPreVote, disk.last(), disk.termAt(disk.last()));
        int number = ++election;
        votes = 0;
        IntStream.range(0, peers.size())
                .filter(other -> other != self)
                .forEach(other -> send(other, voter -> {
                    boolean isGranted = voter.grants(ballot);
                    long term = voter.disk.term;
                    voter.send(self, candidate -> {
                        candidate.learn(term);
                        if (isGranted && candidate.equals(this) && number == election) {
                            count(ballot);
                        }
                    });
                }));
        count(ballot);
    }

    private boolean grants(Ballot ballot) {
        // the lease of a leader rests on this refusal
        if (leading != null || millisSince(heardAt) < MIN_TIMEOUT_MILLIS || ballot.term < disk.term) {
            return false;
        }
        long lastTerm = disk.termAt(disk.last());
        boolean hasAll = ballot.lastTerm > lastTerm || (ballot.lastTerm == lastTerm && ballot.last >= disk.last());
        if (ballot.isPreVote) {
            return hasAll;
        }
        learn(ballot.term);
        if (hasAll && disk.vote == RaftDisk.NO_MEMBER) {
            disk.vote = ballot.candidate;
            heardAt = host.nanos();
        }
        return disk.vote == ballot.candidate;
    }

    private void count(Ballot ballot) {
        if (++votes != peers.size() / 2 + 1) {
            return;
        }
        if (ballot.isPreVote) {
            askForVotes(false);
        } else {
            leader = self;
            machine.leaderChanged(true);
            leading = new RaftLeader(this);
            leading.begin();
        }
    }

    private void learn(long term) {
        if (term > disk.term) {
            disk.term = term;
            disk.vote = RaftDisk.NO_MEMBER;
            follow();
        }
    }

    /** Gives up the leadership, and leaves the next election to the others. */
    void stepDown() {
        restsUntil = host.nanos() + TimeUnit.MILLISECONDS.toNanos(STEP_DOWN_MILLIS);
        follow();
    }

    void giveWay(Duration rest) {
        if (leading != null) {
            follow();
        }
        restsUntil = host.nanos() + rest.toNanos();
    }

    void hangDisk(Duration time) {
        diskHangsUntil = host.nanos() + time.toNanos();
    }

    private void follow() {
        election++;
        leader = RaftDisk.NO_MEMBER;
        RaftLeader former = leading;
        leading = null;
        if (former != null) {
            former.end();
        }
    }

    void onAppend(Append append) {
        learn(append.term);
        if (append.term < disk.term) {
            answer(append, false, -1);
            return;
        }
        heardAt = host.nanos();
        election++;
        if (leader != append.leader) {
            leader = append.leader;
            machine.leaderChanged(false);
        }
        if (!disk.has(append.previous, append.previousTerm)) {
            answer(append, false, commit);
            return;
        }
        int last = store(append);
        commitUpTo(Math.min(append.commit, last));
        if (append.slots.isEmpty()) {
            answer(append, true, Math.min(last, disk.flushed));
        } else {
            flush(() -> answer(append, true, Math.min(last, disk.flushed)));
        }
    }

    private int store(Append append) {
        int index = append.previous;
        for (RaftDisk.Slot slot : append.slots) {
            if (!disk.has(++index, slot.term())) {
                if (index <= commit) {
                    throw new IllegalStateException("the committed entry " + index + " is replaced");
                }
                disk.cutAfter(index - 1);
                disk.log.add(slot);
            }
        }
        return index;
    }

    private void answer(Append append, boolean fits, int stored) {
        long term = disk.term;
        send(append.leader, sender -> {
            sender.learn(term);
            if (sender.leading != null && sender.disk.term == append.term) {
                sender.leading.onAnswer(self, append, fits, stored);
            }
        });
    }

    /** Runs a task when the present entries are durable, or were replaced. */
    void flush(Runnable done) {
        afterFlush.add(done);
        if (!isFlushing) {
            flushNext();
        }
    }

    private void flushNext() {
        isFlushing = !afterFlush.isEmpty();
        if (!isFlushing) {
            return;
        }
        List<Runnable> waiting = List.copyOf(afterFlush);
        afterFlush.clear();
        int last = disk.last();
        long term = disk.termAt(last);
        Duration delay = disk.delay.plusNanos(Math.max(0, diskHangsUntil - host.nanos()));
        Future<?> _ = host.after(delay.plusNanos(host.random().nextLong(200_000, 3_000_000)), () -> {
            if (disk.has(last, term)) {
                disk.flushed = Math.max(disk.flushed, last);
            }
            waiting.forEach(Runnable::run);
            commitUpTo(commit);
            flushNext();
        });
    }

    void commitUpTo(int index) {
        commit = Math.max(commit, index);
        while (applied < Math.min(commit, disk.flushed)) {
            applied++;
            Reply reply = machine.apply(applied, disk.log.get(applied));
            if (leading != null && applied == leading.first) {
                machine.leaderReady();
            } else if (leading != null) {
                leading.applied(applied, reply);
            }
        }
        while (!reads.isEmpty() && reads.firstKey() <= applied) {
            reads.pollFirstEntry().getValue().complete(null);
        }
    }

    /** Completes when this member has applied all entries that were committed before the call. */
    CompletionStage<Void> caughtUp() {
        return host.within(
                READ_TIMEOUT,
                readIndex()
                        .thenCompose(index -> index <= applied
                                ? CompletableFuture.<Void>completedFuture(null)
                                : reads.computeIfAbsent(index, absent -> new CompletableFuture<>())));
    }

    private CompletionStage<Integer> readIndex() {
        if (leading != null || leader == RaftDisk.NO_MEMBER) {
            return ownReadIndex();
        }
        CompletableFuture<Integer> result = new CompletableFuture<>();
        send(
                leader,
                asked -> asked.ownReadIndex()
                        .whenComplete((index, fault) -> asked.send(self, receiver -> {
                            if (receiver.equals(this)) {
                                var _ = fault == null ? result.complete(index) : result.completeExceptionally(fault);
                            }
                        })));
        return result;
    }

    private CompletionStage<Integer> ownReadIndex() {
        return leading == null ? CompletableFuture.failedStage(notLeader()) : leading.readIndex();
    }
}
