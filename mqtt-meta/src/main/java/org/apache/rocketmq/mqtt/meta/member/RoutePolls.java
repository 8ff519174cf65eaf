// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Answer.ClusterView;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.Query;

/**
 * Holds the long polls for route changes at this member, and tracks which revision each node has. A node polls for
 * changes after the revision that it has.
 *
 * <p>Safe for any thread. Polls complete on the scheduler's or the caller's thread, never on the one that applies
 * entries. There is at most one poll for each node. After a restart, nodes poll again within a second or two.
 */
final class RoutePolls {

    /** A node without a poll for this time is not connected to this member. */
    private static final long SILENT_NANOS = 3_000_000_000L;

    private final Host host;
    private final Function<Query, Answer> state;
    private final Scheduler scheduler;

    // guarded by this
    private final Map<String, Seen> seen = new HashMap<>();
    private final List<Poll> polls = new ArrayList<>();
    private final List<Barrier> barriers = new ArrayList<>();
    private boolean wakeScheduled;

    /** The last revision that a node reported. */
    private record Seen(long revision, long atNanos) {}

    private record Poll(Query.RouteChanges query, CompletableFuture<RouteDelta> answer) {}

    private record Barrier(long revision, CompletableFuture<Boolean> reached) {}

    RoutePolls(Function<Query, Answer> state, Scheduler scheduler, Host host) {
        this.host = host;
        this.state = state;
        this.scheduler = scheduler;
    }

    /** Returns route changes as soon as there are any, or an answer without changes after {@code waitMillis}. */
    CompletableFuture<RouteDelta> poll(Query.RouteChanges query, int waitMillis) {
        Poll poll = new Poll(query, new CompletableFuture<>());
        synchronized (this) {
            if (query.cursor() == null && query.since() >= 0) {
                seen.put(query.node(), new Seen(query.since(), host.nanos()));
            }
            polls.add(poll);
        }
        serve(poll, delta -> waitMillis <= 0);
        if (!poll.answer().isDone()) {
            scheduler.after(waitMillis, () -> serve(poll, delta -> true));
        }
        checkBarriers();
        return poll.answer();
    }

    /** @return true when all live nodes have the routes up to a revision; false after {@code waitMillis} */
    CompletableFuture<Boolean> barrier(long revision, int waitMillis) {
        Barrier barrier = new Barrier(revision, new CompletableFuture<>());
        synchronized (this) {
            barriers.add(barrier);
        }
        checkBarriers();
        if (!barrier.reached().isDone()) {
            scheduler.after(waitMillis, () -> end(barrier, false));
        }
        return barrier.reached();
    }

    /** Called by the thread that applies entries, so it must be fast. */
    void routesChanged() {
        synchronized (this) {
            if (wakeScheduled || polls.isEmpty()) {
                return;
            }
            wakeScheduled = true;
        }
        scheduler.after(0, this::wake);
    }

    private void wake() {
        List<Poll> all;
        synchronized (this) {
            wakeScheduled = false;
            all = List.copyOf(polls);
        }
        // A new poll does not end for wills: it would not wait at all while the node is publishing them.
        all.forEach(poll -> serve(poll, RouteDelta::hasWills));
    }

    /** @param isDue whether an answer without changes is sent */
    private void serve(Poll poll, Predicate<RouteDelta> isDue) {
        if (poll.answer().isDone()) {
            return;
        }
        try {
            RouteDelta delta = (RouteDelta) state.apply(poll.query());
            if (isDue.test(delta) || hasChanges(poll.query(), delta)) {
                drop(poll);
                poll.answer().complete(delta);
            }
        } catch (RuntimeException e) { // the caller receives the failure
            drop(poll);
            poll.answer().completeExceptionally(e);
        }
    }

    private synchronized void drop(Poll poll) {
        polls.remove(poll);
    }

    private static boolean hasChanges(Query.RouteChanges query, RouteDelta delta) {
        return delta.isSnapshot()
                || !delta.isJoined()
                || delta.latest() > query.since()
                || delta.clusterState() != null;
    }

    private void checkBarriers() {
        List<Barrier> waiting;
        synchronized (this) {
            waiting = List.copyOf(barriers);
        }
        if (waiting.isEmpty()) {
            return;
        }
        try {
            List<Answer.Living> living = ((ClusterView) state.apply(new Query.Cluster())).nodes();
            waiting.stream()
                    .filter(barrier -> haveRevision(living, barrier.revision()))
                    .forEach(barrier -> end(barrier, true));
        } catch (RuntimeException e) { // the caller receives the failure
            waiting.forEach(barrier -> barrier.reached().completeExceptionally(e));
            synchronized (this) {
                barriers.removeAll(waiting);
            }
        }
    }

    private synchronized boolean haveRevision(List<Answer.Living> living, long revision) {
        long now = host.nanos();
        seen.values().removeIf(node -> now - node.atNanos() > SILENT_NANOS);
        return living.stream()
                .map(each -> seen.get(each.node().name()))
                .allMatch(known -> known != null && known.revision() >= revision);
    }

    private void end(Barrier barrier, boolean reached) {
        synchronized (this) {
            barriers.remove(barrier);
        }
        barrier.reached().complete(reached);
    }
}
