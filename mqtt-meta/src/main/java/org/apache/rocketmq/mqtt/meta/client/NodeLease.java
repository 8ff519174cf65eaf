// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.internal.LeaseRenewals;
import org.apache.rocketmq.mqtt.common.internal.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the lease of this node. If it cannot renew in time, the metadata considers the node dead: its claims and
 * duties end, and it joins again as a new run. Safe for any thread. Sends one command at a time. Ends when the node
 * leaves.
 */
final class NodeLease implements AutoCloseable {

    /** No earlier process is known to have stopped. */
    private static final String NONE = "";

    private static final Set<String> FEATURES = namesOf(EnumSet.allOf(Feature.class));

    private static final Logger LOG = LoggerFactory.getLogger(NodeLease.class);

    private static final long JOIN_PAUSE_MILLIS = 200;

    private final Host host;
    private final MetaClient client;
    private final Scheduler scheduler;
    private final String node;
    private final String peerAddress;
    private final Runnable lost;
    private final Runnable joinedAgain;
    private final long leaseNanos;
    private final Scheduler.RepeatingTask renewal;
    private final List<Runnable> renewalListeners = new CopyOnWriteArrayList<>();

    /** Identifies the current run. Differs from earlier runs unless the system clock was set back. */
    private volatile long incarnation;

    /** When the last successful renewal was sent. Only valid while {@link #isHeld}. */
    private volatile long renewedAt;

    /** What this node tells the others that it supports. */
    private volatile Set<String> features = FEATURES;

    /** The last run that the metadata has confirmed. */
    private volatile Run run = new Run(RouteCopy.NO_RUN, Long.MAX_VALUE);

    /** Up to which revision this node has the routes; -1 while it loads a snapshot. */
    private volatile long routeRevision = -1;

    /** When {@link #renew} last ran. A long time since then shows that the process was suspended. */
    private volatile long ranAt;

    /** The end of the last suspension, until a later request has ended; otherwise null. */
    private volatile @Nullable Long resumedAt;

    private volatile boolean isKept;
    private volatile boolean isHeld;
    private volatile boolean joined;
    private volatile boolean hasLeft;
    private volatile boolean closed;

    private boolean isSending; // guarded by this

    /** @param revision later routes are granted only when this run has them, or has ended */
    private record Run(long incarnation, long revision) {}

    /** Any thread calls {@code lost} when the run has ended, and {@code joinedAgain} when a new one has begun. */
    NodeLease(
            MetaClient client,
            String node,
            String peerAddress,
            long leaseMillis,
            Scheduler scheduler,
            Runnable lost,
            Runnable joinedAgain,
            Host host) {
        this.host = host;
        this.incarnation = host.millis();
        this.client = client;
        this.scheduler = scheduler;
        this.node = node;
        this.peerAddress = peerAddress;
        this.lost = lost;
        this.joinedAgain = joinedAgain;
        this.leaseNanos = TimeUnit.MILLISECONDS.toNanos(leaseMillis);
        this.ranAt = host.nanos();
        this.renewal = scheduler.every(Math.max(20, leaseMillis / 3), this::renew);
    }

    /** Joins like a node of an earlier release, unless the cluster already uses other features. */
    void offerOnly(Set<Feature> offered) {
        features = namesOf(offered);
    }

    private static Set<String> namesOf(Set<Feature> features) {
        return features.stream().map(Feature::name).collect(Collectors.toUnmodifiableSet());
    }

    /** Lets the member in this process keep the lease, so that late renewals cannot end it. */
    void keptBy(MetaMember member) {
        member.keepLease(() -> new Command.RenewNode(node, incarnation));
        isKept = true;
    }

    boolean offers(Feature feature) {
        return features.contains(feature.name());
    }

    long incarnation() {
        return incarnation;
    }

    /**
     * Whether this node's lease is certainly valid. The metadata starts a lease when it receives the renewal, which is
     * after it was sent. A quarter of the lease is a margin for clock differences and for work that follows this check.
     */
    boolean isSure() {
        return isKept ? isHeld : isRenewed();
    }

    /** See {@link LeaseRenewals#isLeaseUnchecked}. */
    boolean isUnchecked() {
        return !isSure() && (wasSuspended() || resumedAt != null) && joined && !hasLeft;
    }

    private boolean wasSuspended() {
        return host.nanos() - ranAt > leaseNanos / 2;
    }

    void setRouteRevision(long revision) {
        routeRevision = revision;
    }

    /** See {@link RouteCopy#run}. */
    long runWithRoutes() {
        Run last = run;
        return routeRevision >= last.revision() ? last.incarnation() : RouteCopy.NO_RUN;
    }

    /** Whether the lease is sure, and this node has the routes that were granted while it had none. */
    boolean isSureWithRoutes() {
        return isSure() && runWithRoutes() != RouteCopy.NO_RUN;
    }

    /** Whether the member in this process keeps the lease. Then there is no other node. */
    boolean isKept() {
        return isKept;
    }

    /** Whether a recent renewal has succeeded, which also shows that the metadata stores changes. */
    boolean isRenewed() {
        return isHeld && host.nanos() - renewedAt < leaseNanos / 4 * 3;
    }

    /** Starts a run. A process with the same node name at the address {@code gone} has stopped. */
    CompletionStage<Outcome> join(String gone) {
        return sendJoin(gone).thenCompose(outcome -> {
            if (!features.equals(FEATURES) && outcome.result() instanceof Result.Refused) {
                LOG.warn("compatibleWith has no effect, because the cluster already uses newer formats node={}", node);
                features = FEATURES;
                return sendJoin(gone);
            }
            return CompletableFuture.completedStage(outcome);
        });
    }

    private CompletionStage<Outcome> sendJoin(String gone) {
        long sentAt = host.nanos();
        return client.send(new Command.JoinNode(node, incarnation, peerAddress, gone, features))
                .whenComplete((outcome, fault) -> {
                    if (outcome != null && outcome.result() instanceof Result.Done) {
                        renewed(sentAt, outcome);
                    }
                });
    }

    private void renewed(long sentAt, Outcome outcome) {
        if (run.incarnation() != incarnation) {
            run = new Run(incarnation, outcome.revision());
        }
        renewedAt = sentAt;
        isHeld = !hasLeft;
        joined = true;
        tellListeners();
    }

    private void tellListeners() {
        renewalListeners.forEach(Runnable::run);
    }

    void onRenewal(Runnable listener) {
        renewalListeners.add(listener);
    }

    private void renew() {
        synchronized (this) {
            if (wasSuspended()) {
                resumedAt = host.nanos();
            }
            ranAt = host.nanos();
            if (!joined || isSending || hasLeft) {
                return;
            }
            isSending = true;
        }
        long sentAt = host.nanos();
        CompletionStage<Outcome> unused = client.send(new Command.RenewNode(node, incarnation))
                .whenComplete((outcome, fault) -> answered(sentAt, outcome, fault));
    }

    private void answered(long sentAt, @Nullable Outcome outcome, @Nullable Throwable fault) {
        if (outcome != null && outcome.result() instanceof Result.Refused refused && !hasLeft) {
            LOG.error("this node has lost its lease, its sessions have ended node={} why={}", node, refused.why());
            isHeld = false;
            lost.run();
            joinAgain();
            return;
        }
        if (outcome != null && outcome.result() instanceof Result.Done) {
            boolean isNewRun = run.incarnation() != incarnation; // the answer to its join was lost
            renewed(sentAt, outcome);
            if (isNewRun) {
                joinedAgain.run();
            }
        } else if (fault != null && !closed) {
            LOG.warn("lease not renewed node={}", node, fault);
        }
        done(sentAt);
        if (isHeld && fault == null && host.nanos() - sentAt > leaseNanos / 3) {
            renew(); // the next renewal was due meanwhile, and this one may be too old
        }
    }

    /** Joins again after the lease was lost. Another process that has the name by now is newer, so it keeps it. */
    private void joinAgain() {
        incarnation = Math.max(incarnation + 1, host.millis());
        CompletionStage<Outcome> unused = join(NONE).whenComplete((outcome, fault) -> {
            if (outcome != null && outcome.result() instanceof Result.StillEnding) {
                scheduler.after(JOIN_PAUSE_MILLIS, () -> {
                    if (!hasLeft) {
                        joinAgain();
                    }
                });
                return;
            }
            if (outcome != null && outcome.result() instanceof Result.Done) {
                joinedAgain.run();
            } else if (outcome != null && outcome.result() instanceof Result.NameTaken taken) {
                LOG.error(
                        "another process has this node name, this one waits until it stops node={} address={}",
                        node,
                        taken.peerAddress());
            } else {
                LOG.warn("cannot join, will be retried node={} outcome={}", node, outcome, fault);
            }
            done(host.nanos());
        });
    }

    private void done(long sentAt) {
        synchronized (this) {
            isSending = false;
        }
        if (!requestEnded(sentAt)) {
            renew();
        }
    }

    /**
     * A renewal was answered, or a poll of the {@link RoutePoller} has failed: a renewal waits for as long as the metadata
     * is away.
     *
     * @return false if the request is from before a suspension, and so tells nothing
     */
    boolean requestEnded(long sentAt) {
        synchronized (this) {
            Long resumed = resumedAt;
            if (resumed != null && sentAt - resumed < 0) {
                return false;
            }
            resumedAt = null;
        }
        if (!isSure()) {
            tellListeners();
        }
        return true;
    }

    /** The {@link RoutePoller} has learned that the given run has no lease. */
    void notJoined(long polled) {
        if (polled == incarnation) {
            renew();
        }
    }

    /** Ends the lease, after all commands that were sent before. */
    CompletionStage<Void> leave() {
        hasLeft = true;
        isHeld = false;
        tellListeners();
        return client.send(new Command.LeaveNode(node, incarnation)).thenApply(outcome -> null);
    }

    @Override
    public void close() {
        closed = true;
        renewal.stop();
    }
}
