// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.PartitionBookmarks;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the lease of this node in each partition of the metadata. If it cannot renew one in time, the node counts as dead: its
 * claims and duties end, and it joins all partitions again as a new run. Safe for any thread. Sends one command at a time to
 * each partition. Ends when the node leaves.
 */
public final class NodeLease implements AutoCloseable {

    /** No earlier process is known to have stopped. */
    private static final String NONE = "";

    private static final Logger LOG = LoggerFactory.getLogger(NodeLease.class);

    private static final long JOIN_PAUSE_MILLIS = 200;

    private final Host host;
    private final InPartition[] partitions;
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

    /** This node offers the features of this {@link DataFormat}. */
    private volatile int format = DataFormat.NEWEST;

    /** When {@link #renew} last ran. A long time since then shows that the process was suspended. */
    private volatile long ranAt;

    /** By the number of the partition; empty if there is only one. */
    private volatile List<PartitionBookmarks> checked = List.of();

    private volatile Consumer<Throwable> replaced = fault -> {};

    /** Whether the lease has not been sure since the process was suspended. */
    private volatile boolean isUnsureSinceSuspension;

    private volatile boolean isKept;
    private volatile boolean isHeld;
    private volatile boolean joined;
    private volatile boolean hasLeft;
    private volatile boolean closed;

    private boolean isJoining; // guarded by this

    /** @param revision later routes are granted only when this run has them, or has ended */
    private record GrantedLease(long incarnation, long revision) {}

    /** The lease in one partition. */
    public final class InPartition {
        private final MetaClient client;

        /** When the last successful renewal was sent. Only valid while {@link #isHeld}. */
        private volatile long renewedAt;

        /** The last run that the partition has confirmed. */
        private volatile GrantedLease run = new GrantedLease(RouteCopy.NO_RUN, Long.MAX_VALUE);

        /** Up to which revision this node has the routes; -1 while it loads a snapshot. */
        private volatile long routeRevision = -1;

        private boolean isSending; // guarded by the NodeLease

        private InPartition(MetaClient client) {
            this.client = client;
        }

        public String node() {
            return node;
        }

        public long incarnation() {
            return incarnation;
        }

        /** The revision of the routes at which this run has joined. */
        public long joinedAt() {
            return run.revision();
        }

        public void setRouteRevision(long revision) {
            routeRevision = revision;
        }

        /** The {@code RoutePoller} has learned that the given run has no lease. */
        public void notJoined(long polled) {
            if (polled == incarnation) {
                renew(this);
            }
        }
    }

    /**
     * Any thread calls {@code lost} when the run has ended, and {@code joinedAgain} when a new one has begun.
     *
     * @param clients by the number of their partition
     */
    public NodeLease(
            List<MetaClient> clients,
            String node,
            String peerAddress,
            long leaseMillis,
            Scheduler scheduler,
            Runnable lost,
            Runnable joinedAgain,
            Host host) {
        this.host = host;
        this.incarnation = host.millis();
        this.partitions = clients.stream().map(InPartition::new).toArray(InPartition[]::new);
        this.scheduler = scheduler;
        this.node = node;
        this.peerAddress = peerAddress;
        this.lost = lost;
        this.joinedAgain = joinedAgain;
        this.leaseNanos = TimeUnit.MILLISECONDS.toNanos(leaseMillis);
        this.ranAt = host.nanos();
        this.renewal = scheduler.every(
                Math.max(20, leaseMillis / 3), () -> Arrays.stream(partitions).forEach(this::renew));
    }

    public int partitions() {
        return partitions.length;
    }

    public InPartition inPartition(int number) {
        return partitions[number];
    }

    /** To be called before the join. It has no effect if the cluster already uses a newer format. */
    public void offer(int format) {
        this.format = format;
    }

    /** Returns false if the present run has not joined, or has ended. */
    CompletionStage<Boolean> offerNewestFormat() {
        format = DataFormat.NEWEST; // first, so that a later run joins with it
        Command add = new Command.AddFeatures(node, incarnation, Feature.namesIn(DataFormat.NEWEST));
        CompletionStage<Boolean> all = CompletableFuture.completedStage(true);
        for (InPartition partition : partitions) {
            all = all.thenCombine(partition.client.send(add), (before, outcome) -> before && isDone(outcome));
        }
        return all;
    }

    /** Joins only partitions that still have these bookmarks, and otherwise tells the listener. */
    public void joinOnly(List<PartitionBookmarks> bookmarks, Consumer<Throwable> listener) {
        checked = bookmarks;
        replaced = listener;
    }

    /** Lets the member in this process keep the lease, so that late renewals cannot end it. */
    public void keptBy(Consumer<Supplier<Command.RenewNode>> member) {
        member.accept(() -> new Command.RenewNode(node, incarnation));
        isKept = true;
    }

    public long incarnation() {
        return incarnation;
    }

    /**
     * Whether this node's lease is certainly valid. The metadata starts a lease when it receives the renewal, which is
     * after it was sent. A quarter of the lease is a margin for clock differences and for work that follows this check.
     */
    public boolean isSure() {
        return isKept ? isHeld : isRenewed();
    }

    /** See {@link Nodes#isLeaseUnchecked}. */
    boolean isUnchecked() {
        return !isSure() && (wasSuspended() || isUnsureSinceSuspension) && joined && !hasLeft;
    }

    private boolean wasSuspended() {
        return host.nanos() - ranAt > leaseNanos / 2;
    }

    /** See {@link RouteCopy#run}. */
    public long runWithRoutes() {
        long ofRoot = partitions[Homes.ROOT].run.incarnation();
        for (InPartition partition : partitions) {
            GrantedLease last = partition.run;
            if (last.incarnation() != ofRoot || partition.routeRevision < last.revision()) {
                return RouteCopy.NO_RUN;
            }
        }
        return ofRoot;
    }

    /** Whether all partitions have confirmed the present run, and none is known to have ended it. */
    public boolean isHeld() {
        return isHeld;
    }

    /** Whether the lease is sure, and this node has the routes that were granted while it had none. */
    public boolean isSureWithRoutes() {
        return isSure() && runWithRoutes() != RouteCopy.NO_RUN;
    }

    /** Whether the member in this process keeps the lease. Then there is no other node. */
    public boolean isKept() {
        return isKept;
    }

    /** Whether a recent renewal has succeeded, which also shows that the metadata stores changes. */
    public boolean isRenewed() {
        boolean isRenewed = isHeld;
        long now = host.nanos();
        for (InPartition partition : partitions) {
            isRenewed &= now - partition.renewedAt < leaseNanos / 4 * 3;
        }
        return isRenewed;
    }

    /** Starts a run. A process with the same node name at the address {@code gone} has stopped. */
    public CompletionStage<Outcome> join(String gone) {
        return sendJoin(gone).thenCompose(outcome -> {
            if (format < DataFormat.NEWEST && lacksFormat(outcome.result())) {
                LOG.warn("the way back has ended, because the cluster already uses a newer format node={}", node);
                format = DataFormat.NEWEST;
                return join(gone);
            }
            renewIfOld();
            return CompletableFuture.completedStage(outcome);
        });
    }

    /** The others can finish the upgrade while this node has no lease. */
    private static boolean lacksFormat(Result join) {
        return join instanceof Result.Refused refused && DataFormat.isNewestMissingIn(refused.why());
    }

    /** The root comes last, so a node that it lists has joined all its partitions. */
    private CompletionStage<Outcome> sendJoin(String gone) {
        long run = incarnation;
        Set<String> features = Feature.namesIn(format);
        Set<String> ofRoot = new HashSet<>(features);
        CompletionStage<Outcome> others = CompletableFuture.completedStage(new Outcome(Result.DONE, 0));
        for (int number = 1; number < partitions.length; number++) {
            InPartition partition = partitions[number];
            ofRoot.add(Homes.feature(number));
            others = others.thenCombine(
                    partition.run.incarnation() == run
                            ? keepWhileJoining(partition, run)
                            : send(partition, run, joining(number, run, gone, features)),
                    (before, outcome) -> isDone(before) ? outcome : before);
        }
        return others.thenCompose(outcome -> isDone(outcome)
                ? send(partitions[Homes.ROOT], run, joining(Homes.ROOT, run, gone, ofRoot))
                : CompletableFuture.completedStage(outcome));
    }

    private Command joining(int partition, long run, String gone, Set<String> offered) {
        Command.JoinNode join = new Command.JoinNode(node, run, peerAddress, gone, offered);
        if (checked.isEmpty()) {
            return join;
        }
        PartitionBookmarks bookmarks = checked.get(partition);
        return new Command.JoinGroup(
                join, bookmarks.get(PartitionBookmarks.ID), bookmarks.get(PartitionBookmarks.RESTORED_AT));
    }

    /** A run that has ended never joins again, because other nodes pass its end on. */
    private CompletionStage<Outcome> keepWhileJoining(InPartition partition, long run) {
        return send(partition, run, new Command.RenewNode(node, run)).thenApply(outcome -> {
            if (isDone(outcome)) {
                return outcome;
            }
            nextRun();
            return new Outcome(new Result.StillEnding(), outcome.revision());
        });
    }

    private synchronized void nextRun() {
        isHeld = false;
        incarnation = Math.max(incarnation + 1, host.millis());
    }

    private static boolean isDone(@Nullable Outcome outcome) {
        return outcome != null && outcome.result() instanceof Result.Done;
    }

    private CompletionStage<Outcome> send(InPartition partition, long run, Command command) {
        long sentAt = host.nanos();
        return partition.client.send(command).whenComplete((outcome, fault) -> {
            if (isDone(outcome)) {
                renewed(partition, new GrantedLease(run, outcome.revision()), sentAt);
            }
        });
    }

    private void renewed(InPartition partition, GrantedLease run, long sentAt) {
        synchronized (this) {
            if (run.incarnation() != incarnation) {
                return;
            }
            if (partition.run.incarnation() != incarnation) {
                partition.run = run;
            }
            partition.renewedAt = sentAt;
            if (Arrays.stream(partitions).allMatch(each -> each.run.incarnation() == incarnation)) {
                isHeld = !hasLeft;
                joined = true;
            }
            isUnsureSinceSuspension &= !isSure();
        }
        tellListeners();
    }

    private void tellListeners() {
        renewalListeners.forEach(Runnable::run);
    }

    void onRenewal(Runnable listener) {
        renewalListeners.add(listener);
    }

    private void renew(InPartition partition) {
        long run;
        synchronized (this) {
            isUnsureSinceSuspension |= wasSuspended() && !isSure();
            ranAt = host.nanos();
            if (!joined || isJoining || partition.isSending || hasLeft) {
                return;
            }
            partition.isSending = true;
            run = incarnation;
        }
        long sentAt = host.nanos();
        boolean wasHeld = isHeld;
        CompletionStage<Outcome> _ = send(partition, run, new Command.RenewNode(node, run))
                .whenComplete((outcome, fault) -> {
                    if (outcome != null && outcome.result() instanceof Result.Refused refused && ends(partition, run)) {
                        LOG.error(
                                "this node has lost its lease, its sessions have ended node={} why={}",
                                node,
                                refused.why());
                        // Before the sessions close, so that their wills are due in all partitions.
                        Arrays.stream(partitions)
                                .filter(other -> !other.equals(partition))
                                .forEach(other -> leave(other, run));
                        lost.run();
                        joinAgain();
                        return;
                    }
                    if (isDone(outcome)
                            && !wasHeld
                            && isHeld
                            && run == incarnation) { // the answer to its join was lost
                        joinedAgain.run();
                    } else if (fault != null && !closed) {
                        LOG.warn("lease not renewed node={}", node, fault);
                    }
                    synchronized (this) {
                        partition.isSending = false;
                    }
                    if (isHeld && fault == null && host.nanos() - sentAt > leaseNanos / 3) {
                        renew(partition); // the next renewal was due meanwhile, and this one may be too old
                    }
                });
    }

    /** Ends this run as a stop would, and joins again. Has no effect while the node joins, because it then has no run. */
    public void startNewRun() {
        long run;
        synchronized (this) {
            if (!joined || isJoining || hasLeft) {
                return;
            }
            run = incarnation;
            isJoining = true;
            nextRun();
        }
        LOG.info("this node gives up its lease and joins again, so others have its groups and wills node={}", node);
        Arrays.stream(partitions).forEach(partition -> leave(partition, run));
        lost.run();
        joinAgain();
    }

    /** False if another partition has reported the end of the run before. */
    private synchronized boolean ends(InPartition partition, long run) {
        if (hasLeft || run != incarnation) {
            return false;
        }
        partition.isSending = false;
        isJoining = true;
        nextRun();
        return true;
    }

    /** Joins again after the lease was lost. Another process that has the name by now is newer, so it keeps it. */
    private void joinAgain() {
        CompletionStage<Outcome> _ = join(NONE).whenComplete((outcome, fault) -> {
            if (outcome != null && outcome.result() instanceof Result.StillEnding) {
                scheduler.after(JOIN_PAUSE_MILLIS, () -> {
                    if (!hasLeft) {
                        joinAgain();
                    }
                });
                return;
            }
            if (isDone(outcome)) {
                joinedAgain.run();
            } else if (outcome != null && outcome.result() instanceof Result.NameTaken taken) {
                LOG.error(
                        "another process has this node name, this one waits until it stops node={} address={}",
                        node,
                        taken.peerAddress());
            } else if (outcome != null && outcome.result().equals(PartitionBookmarks.REPLACED)) {
                replaced.accept(new GatewayException(Category.FATAL, PartitionBookmarks.REPLACED.why()));
                return; // what this node knows of routes and moves is wrong for good
            } else {
                LOG.warn("cannot join, will be retried node={} outcome={}", node, outcome, fault);
            }
            synchronized (this) {
                isJoining = false;
            }
            renewIfOld();
        });
    }

    /**
     * A lease counts from the time at which its request was sent. A request to join can wait for the metadata for longer
     * than a lease. The new lease would then be in doubt until the next periodic renewal, and clients would be refused.
     */
    private void renewIfOld() {
        for (InPartition partition : partitions) {
            if (isHeld && host.nanos() - partition.renewedAt > leaseNanos / 3) {
                renew(partition);
            }
        }
    }

    /** Ends the lease, after all commands that were sent before. */
    CompletionStage<Void> leave() {
        synchronized (this) {
            hasLeft = true;
            isHeld = false;
        }
        tellListeners();
        return Stages.all(Arrays.stream(partitions)
                .map(partition -> partition.client.send(new Command.LeaveNode(node, incarnation)))
                .toList());
    }

    private void leave(InPartition partition, long run) {
        var _ = partition.client.send(new Command.LeaveNode(node, run));
    }

    @Override
    public void close() {
        closed = true;
        renewal.stop();
    }
}
