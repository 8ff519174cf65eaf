// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.client.lease.NodeLease;
import org.apache.rocketmq.mqtt.meta.client.lease.NodeNameClaim;
import org.apache.rocketmq.mqtt.meta.client.lease.Transport;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the replica of the routes and the live nodes up to date with long polls. Owns the thread
 * {@code mqtt-meta-watch}, which applies the answers. Any thread can wait for a revision.
 */
public final class RoutePoller implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RoutePoller.class);

    private static final int ROWS = 2_000;
    private static final int WAIT_MILLIS = 1_000;
    static final long RETRY_MILLIS = 200;
    private static final long EXPIRY_CHECK_MILLIS = 500;
    private static final long FRESH_MILLIS = 5_000;

    /** The time without a page of a snapshot after which waiting for a revision fails. */
    private static final long PATIENCE_MILLIS = 10_000;

    private final Host host;
    private final Transport transport;
    private final RouteReplica replica;
    private final NodeLease.InPartition lease;
    private final Consumer<ClusterState> nodes;
    private final Runnable hasWills;
    private final Consumer<Throwable> failure;
    private final Scheduler scheduler;
    private final Scheduler.RepeatingTask expiryCheck;
    private final ExecutorService thread;

    // guarded by waiting
    private final PriorityQueue<Waiter> waiting = new PriorityQueue<>(Comparator.comparingLong(Waiter::revision));
    private long reached = -1;

    /** Null unless the next poll waits for the {@link PollPace}. A new waiter completes it early. */
    private @Nullable CompletableFuture<Void> pause;

    // used by the thread mqtt-meta-watch only

    private final PollPace pace;
    private long since = -1;
    private long clusterStateSince = -1;
    private RouteRow.@Nullable Cursor cursor;
    /** Whether many changes wait. They come before the next page of a snapshot, which may take longer than they are kept. */
    private boolean isBehind;
    /** Completes with the first snapshot; null after {@link #start}. */
    private @Nullable CompletableFuture<Void> loadBeforeJoin;

    private volatile boolean closed;
    private volatile long freshAt;
    private volatile boolean isFresh;
    /** When the last page of a snapshot was applied. */
    private volatile long loadedAt;

    private record Waiter(long revision, long untilNanos, CompletableFuture<Void> there) {}

    /**
     * @param hasWills called when there are wills that this node must publish
     * @param failure receives answers that this process cannot decode, after which it must stop
     */
    public RoutePoller(
            Transport transport,
            RouteReplica replica,
            NodeLease.InPartition lease,
            Consumer<ClusterState> nodes,
            Runnable hasWills,
            Consumer<Throwable> failure,
            Scheduler scheduler,
            Host host) {
        this.host = host;
        this.pace = new PollPace(host.nanos());
        this.thread = host.newPool("mqtt-meta-watch", 1, Integer.MAX_VALUE);
        this.loadedAt = host.nanos() - PATIENCE_MILLIS * 1_000_000;
        this.transport = transport;
        this.replica = replica;
        this.lease = lease;
        this.nodes = nodes;
        this.hasWills = hasWills;
        this.failure = failure;
        this.scheduler = scheduler;
        this.expiryCheck = scheduler.every(EXPIRY_CHECK_MILLIS, this::expire);
    }

    /**
     * Loads all routes before this node joins, because the subscriptions at other nodes wait for the routes of each node
     * that has joined.
     *
     * @param patience maximum time without a page
     */
    public void load(Duration patience) throws InterruptedException {
        CompletableFuture<Void> loaded = new CompletableFuture<>();
        onThread(() -> {
            loadBeforeJoin = loaded;
            ask(0);
        });
        await(loaded, patience);
    }

    /** Starts polling after {@link #load}, and waits for the revision at which this node has joined. */
    public void start(long revision, Duration patience) throws InterruptedException {
        onThread(() -> {
            loadBeforeJoin = null;
            ask(0);
        });
        await(reached(revision).toCompletableFuture(), patience);
    }

    private void await(CompletableFuture<Void> done, Duration patience) throws InterruptedException {
        while (true) {
            long before = loadedAt;
            try {
                NodeNameClaim.await(done, patience, host);
                return;
            } catch (GatewayException e) {
                if (done.isCompletedExceptionally() || loadedAt == before) {
                    throw e;
                }
            }
        }
    }

    /** Completes when the replica has the routes up to a revision. Fails with category RETRY if that takes too long. */
    public CompletionStage<Void> reached(long revision) {
        Waiter waiter;
        CompletableFuture<Void> running;
        synchronized (waiting) {
            if (reached >= revision) {
                return CompletableFuture.completedStage(null);
            }
            waiter = new Waiter(revision, host.nanos() + PATIENCE_MILLIS * 1_000_000, new CompletableFuture<>());
            waiting.add(waiter);
            running = pause;
            pause = null;
        }
        if (running != null) {
            running.complete(null);
        }
        return waiter.there();
    }

    public long revision() {
        synchronized (waiting) {
            return reached;
        }
    }

    /** Whether there was an answer in the last few seconds. */
    public boolean isFresh() {
        return isFresh && host.nanos() - freshAt < FRESH_MILLIS * 1_000_000;
    }

    private void onThread(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed", e);
        }
    }

    private void ask(int waitMillis) {
        Query.RouteChanges query = new Query.RouteChanges(
                lease.node(), lease.incarnation(), since, ROWS, isBehind ? null : cursor, clusterStateSince, true);

        // Polling must continue even if the transport throws.
        CompletionStage<RouteDelta> answer = Stages.invoke(() -> transport.poll(query, waitMillis));
        CompletionStage<RouteDelta> _ =
                answer.whenComplete((delta, fault) -> onThread(() -> answered(query, delta, fault)));
    }

    private void answered(Query.RouteChanges query, @Nullable RouteDelta delta, @Nullable Throwable fault) {
        if (closed) {
            return;
        }
        if (fault != null && GatewayException.of(fault).category() == Category.FATAL) {
            LOG.error("the routes cannot be decoded, this gateway cannot continue since={}", since, fault);
            failure.accept(fault); // this node would not find new subscribers of the messages that it publishes
        }
        if (delta == null) {
            LOG.debug("no answer about routes, retrying since={}", since, fault);
            retry();
            return;
        }
        try {
            apply(query, delta);
        } catch (RuntimeException e) { // polling must continue even if an answer cannot be handled
            LOG.error("an answer cannot be handled, all routes are loaded again since={}", since, e);
            since = -1;
            clusterStateSince = -1;
            cursor = null;
            retry();
        }
    }

    private void retry() {
        scheduler.after(RETRY_MILLIS, () -> onThread(() -> ask(0)));
    }

    private void apply(Query.RouteChanges query, RouteDelta delta) {
        CompletableFuture<Void> loaded = loadBeforeJoin;
        if (loaded == null) {
            follow(query, delta);
            return;
        }
        applyRoutes(query, delta);
        if (cursor == null) {
            loaded.complete(null);
        } else {
            ask(0);
        }
    }

    private void applyRoutes(Query.RouteChanges query, RouteDelta delta) {
        replica.apply(delta, query.cursor() == null);
        if (query.cursor() == null) {
            since = delta.revision();
        }
        if (delta.isSnapshot()) {
            cursor = delta.next();
            loadedAt = host.nanos();
        }
        isBehind = delta.latest() - since >= ROWS;
        // Between the pages of a snapshot, polls for changes tell the leader more than this node has.
        lease.setRouteRevision(cursor == null ? since : -1);
    }

    private void follow(Query.RouteChanges query, RouteDelta delta) {
        ClusterState clusterState = delta.clusterState();
        if (clusterState != null) { // before the routes, which contain the names of nodes
            nodes.accept(clusterState);
            clusterStateSince = clusterState.revision();
        }
        applyRoutes(query, delta);
        if (cursor == null) {
            freshAt = host.nanos();
            isFresh = true;
            release(since);
        }
        if (delta.hasWills()) {
            hasWills.run();
        }
        if (!delta.isJoined()) { // the metadata answers a node without a lease immediately, so it needs a pause
            lease.notJoined(query.incarnation());
            retry();
        } else if (cursor != null || delta.latest() > since) {
            ask(0);
        } else {
            askAtPace();
        }
    }

    private void askAtPace() {
        CompletableFuture<Void> next = new CompletableFuture<>();
        long millis;
        synchronized (waiting) {
            millis = waiting.isEmpty() ? pace.pauseMillis(host.nanos()) : 0;
            pause = millis == 0 ? null : next;
        }
        if (millis == 0) {
            ask(WAIT_MILLIS);
        } else {
            CompletionStage<Void> _ = next.thenRun(() -> onThread(() -> ask(WAIT_MILLIS)));
            scheduler.after(millis, () -> next.complete(null));
        }
    }

    private void release(long revision) {
        List<Waiter> there = new ArrayList<>();
        synchronized (waiting) {
            reached = revision;
            for (Waiter first = waiting.peek(); first != null && first.revision() <= revision; first = waiting.peek()) {
                there.add(waiting.remove());
            }
        }
        there.forEach(waiter -> waiter.there().complete(null));
    }

    private void expire() {
        long now = host.nanos();
        if (now - loadedAt < PATIENCE_MILLIS * 1_000_000) {
            return;
        }
        List<Waiter> late;
        synchronized (waiting) {
            late = waiting.stream()
                    .filter(waiter -> waiter.untilNanos() - now < 0)
                    .toList();
            waiting.removeAll(late);
        }
        fail(late, "the routes are not up to date after " + PATIENCE_MILLIS + " ms");
    }

    private static void fail(List<Waiter> all, String why) {
        all.forEach(waiter -> waiter.there().completeExceptionally(new GatewayException(Category.RETRY, why)));
    }

    @Override
    public void close() {
        closed = true;
        expiryCheck.stop();
        thread.shutdown();
        List<Waiter> left;
        synchronized (waiting) {
            left = List.copyOf(waiting);
            waiting.clear();
        }
        fail(left, "closed");
    }
}
