// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.jspecify.annotations.Nullable;

/** Owns the progress of the followers and the open requests, for one term of a leader. */
final class RaftLeader {

    private static final long HEARTBEAT_MILLIS = RaftServer.MIN_TIMEOUT_MILLIS / 2;
    private static final long LEASE_MILLIS = RaftServer.MIN_TIMEOUT_MILLIS * 7 / 10;

    private static final class Follower {
        int sent;
        int stored = -1;
        long sentAt;
        long answeredAt;

        /** When the latest request that it has answered was sent. */
        long confirmedAt;
    }

    private record Read(long atNanos, CompletableFuture<Integer> index) {}

    /** The index of the first entry of the term. */
    final int first;

    private final RaftServer server;
    private final RaftDisk disk;
    private final Map<Integer, Follower> followers = new TreeMap<>();
    private final Map<Integer, CompletableFuture<Reply>> writes = new TreeMap<>();
    private final Queue<Read> reads = new ArrayDeque<>();

    private boolean hasEnded;

    RaftLeader(RaftServer server) {
        this.server = server;
        this.disk = server.disk;
        this.first = disk.last() + 1;
        for (int other = 0; other < server.peers.size(); other++) {
            if (other != server.self) {
                Follower follower = new Follower();
                follower.sent = disk.last();
                follower.answeredAt = server.host.nanos();
                follower.confirmedAt = follower.answeredAt - TimeUnit.MINUTES.toNanos(1);
                followers.put(other, follower);
            }
        }
    }

    void begin() {
        append(null);
        beat();
    }

    /** Fails if the leadership ends first. The next leader may still commit the entry. */
    CompletionStage<Reply> write(Entry entry) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        writes.put(disk.last() + 1, reply);
        append(entry);
        return reply;
    }

    private void append(@Nullable Entry entry) {
        disk.log.add(new RaftDisk.Slot(disk.term, entry));
        server.flush(this::commit);
        followers.forEach(this::send);
    }

    private void beat() {
        if (hasEnded) {
            return;
        }
        if (!hasMajority(follower -> server.millisSince(follower.answeredAt) < RaftServer.MAX_TIMEOUT_MILLIS)) {
            server.stepDown();
            return;
        }
        long idle = followers.values().stream()
                .mapToLong(follower -> server.millisSince(follower.sentAt))
                .max()
                .orElse(0);
        if (idle >= HEARTBEAT_MILLIS) {
            followers.forEach(this::send);
            idle = 0;
        }
        server.after(HEARTBEAT_MILLIS - idle, this::beat);
    }

    private void send(int to, Follower follower) {
        follower.sentAt = server.host.nanos();
        RaftServer.Append append = new RaftServer.Append(
                server.self,
                disk.term,
                follower.sent,
                disk.termAt(follower.sent),
                List.copyOf(disk.log.subList(follower.sent + 1, disk.log.size())),
                server.commit(),
                follower.sentAt);
        follower.sent = disk.last();
        server.send(to, receiver -> receiver.onAppend(append));
    }

    void onAnswer(int from, RaftServer.Append append, boolean fits, int stored) {
        Follower follower = Objects.requireNonNull(followers.get(from));
        follower.answeredAt = server.host.nanos();
        if (append.sentAt() - follower.confirmedAt > 0) {
            follower.confirmedAt = append.sentAt();
        }
        if (fits) {
            follower.stored = Math.max(follower.stored, stored);
            commit();
        } else {
            follower.sent = Math.max(stored, follower.stored);
            send(from, follower);
        }
        while (!reads.isEmpty() && hasMajority(each -> each.confirmedAt - reads.element().atNanos >= 0)) {
            reads.remove().index.complete(Math.max(first, server.commit()));
        }
    }

    private void commit() {
        for (int index = disk.flushed; !hasEnded && index >= first && index > server.commit(); index--) {
            int candidate = index;
            if (hasMajority(follower -> follower.stored >= candidate)) {
                server.commitUpTo(candidate);
            }
        }
    }

    private boolean hasMajority(Predicate<Follower> agrees) {
        int count = 1;
        for (Follower follower : followers.values()) {
            count += agrees.test(follower) ? 1 : 0;
        }
        return count > server.peers.size() / 2;
    }

    void applied(int index, Reply reply) {
        CompletableFuture<Reply> write = writes.remove(index);
        if (write != null) {
            write.complete(reply);
        }
    }

    /** The entry that a read must include. Without a lease, the leader first asks its followers. */
    CompletionStage<Integer> readIndex() {
        if (hasMajority(follower -> server.millisSince(follower.confirmedAt) < LEASE_MILLIS)) {
            return CompletableFuture.completedFuture(Math.max(first, server.commit()));
        }
        Read read = new Read(server.host.nanos(), new CompletableFuture<>());
        reads.add(read);
        followers.forEach(this::send);
        return read.index;
    }

    void end() {
        hasEnded = true;
        writes.values().forEach(write -> write.completeExceptionally(RaftServer.notLeader()));
        reads.forEach(read -> read.index.completeExceptionally(RaftServer.notLeader()));
    }
}
