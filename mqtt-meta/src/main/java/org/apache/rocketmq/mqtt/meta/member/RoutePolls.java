// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.state.MetaState;
import org.jspecify.annotations.Nullable;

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
    private final Supplier<MetaState> state;
    private final Scheduler scheduler;

    // guarded by this
    private final Map<String, Seen> seen = new HashMap<>();
    private final Set<Poll> polls = new LinkedHashSet<>();
    private final List<Barrier> barriers = new ArrayList<>();
    private boolean wakeScheduled;

    /** The last revision that a node reported. */
    private record Seen(long revision, long atNanos) {}

    private record Poll(Query.RouteChanges query, CompletableFuture<RouteDelta> answer) {}

    private static final class Barrier {
        final long revision;
        final CompletableFuture<Boolean> reached = new CompletableFuture<>();

        /** The living nodes that have not reported the revision. */
        final Set<String> lagging = new HashSet<>();

        /** The nodes from which these were listed; null before that. */
        @Nullable
        List<Node> living;

        Barrier(long revision) {
            this.revision = revision;
        }
    }

    RoutePolls(Supplier<MetaState> state, Scheduler scheduler, Host host) {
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
                for (Barrier each : barriers) {
                    if (each.revision <= query.since()) {
                        each.lagging.remove(query.node());
                    }
                }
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
        Barrier barrier = new Barrier(revision);
        synchronized (this) {
            barriers.add(barrier);
        }
        checkBarriers();
        if (!barrier.reached.isDone()) {
            scheduler.after(waitMillis, () -> end(barrier, false));
        }
        return barrier.reached;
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
            RouteDelta delta = (RouteDelta) state.get().query(poll.query());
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

    /** The state is read without the lock, which the thread that applies entries needs. */
    private void checkBarriers() {
        List<Barrier> waiting;
        synchronized (this) {
            waiting = List.copyOf(barriers);
        }
        if (waiting.isEmpty()) {
            return;
        }
        try {
            List<Node> living = state.get().living(); // after the barriers, so that it is newer than each of them
            waiting.stream().filter(barrier -> isReached(barrier, living)).forEach(barrier -> end(barrier, true));
        } catch (RuntimeException e) { // the caller receives the failure
            waiting.forEach(barrier -> barrier.reached.completeExceptionally(e));
            synchronized (this) {
                barriers.removeAll(waiting);
            }
        }
    }

    /** A barrier looks at all nodes only when it is new, and when a node has joined or ended. */
    private synchronized boolean isReached(Barrier barrier, List<Node> living) {
        if (!living.equals(barrier.living)) {
            long now = host.nanos();
            seen.values().removeIf(node -> now - node.atNanos() > SILENT_NANOS);
            barrier.lagging.clear();
            for (Node node : living) {
                Seen known = seen.get(node.name());
                if (known == null || known.revision() < barrier.revision) {
                    barrier.lagging.add(node.name());
                }
            }
        }
        barrier.living = living; // the same object is compared at once
        return barrier.lagging.isEmpty();
    }

    private void end(Barrier barrier, boolean reached) {
        synchronized (this) {
            barriers.remove(barrier);
        }
        barrier.reached.complete(reached);
    }
}
