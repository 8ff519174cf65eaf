// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaNodes;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves retained messages and the sessions of absent clients to their homes, after the cluster has got further partitions. After
 * one round the partitions are settled: each knows which sessions it still awaits, and serves all others alone. The first live
 * node does this; a second one would only repeat it. Runs on the scheduler's thread.
 */
public final class PartitionSweep implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionSweep.class);

    private static final long CHECK_MILLIS = 1_000;

    /** The pause after a round, as a multiple of its time. Connected clients may need rounds for weeks. */
    private static final int PAUSE_FACTOR = 10;

    private final Partitions partitions;
    private final PartitionsInUse inUse;
    private final SessionMover sessions;
    private final RetainedOfPartitions retained;
    private final MetaNodes nodes;
    private final Scheduler scheduler;
    private final Host host;
    private final Scheduler.RepeatingTask check;

    private boolean isComplete;
    private boolean isRunning;
    private long dueAtNanos;

    public PartitionSweep(
            Partitions partitions,
            PartitionsInUse inUse,
            SessionMover sessions,
            RetainedOfPartitions retained,
            MetaNodes nodes,
            Scheduler scheduler) {
        this.partitions = partitions;
        this.inUse = inUse;
        this.sessions = sessions;
        this.retained = retained;
        this.nodes = nodes;
        this.scheduler = scheduler;
        this.host = partitions.root().meta().host();
        this.dueAtNanos = host.nanos();
        this.check = scheduler.every(CHECK_MILLIS, this::beginIfDue);
    }

    private void beginIfDue() {
        if (!inUse.isSettled() && nodes.commonPartitions() > 1) {
            var _ = inUse.level(nodes.commonPartitions()); // each node must learn of the end
        }
        int count = inUse.count();
        long begin = host.nanos();
        boolean isFirst =
                nodes.living().stream().limit(1).anyMatch(node -> node.name().equals(nodes.self()));
        if (isRunning || isComplete || count == 1 || begin - dueAtNanos < 0 || !isFirst || !nodes.isLeaseSure()) {
            return;
        }
        isRunning = true;
        AtomicLong stayed = new AtomicLong();
        CompletionStage<?> _ = round(count, stayed)
                .thenCompose(done -> stayed.get() == 0 && count == partitions.size()
                        ? forgetAwaited()
                        : CompletableFuture.completedStage(List.of()))
                .whenComplete((done, fault) -> scheduler.after(0, () -> {
                    isRunning = false;
                    if (fault != null) {
                        LOG.debug("not all metadata was moved, will be retried", fault);
                    } else if (stayed.get() == 0 && count == partitions.size()) {
                        isComplete = true;
                        LOG.info("all sessions and retained messages are in their groups of the metadata");
                    } else {
                        dueAtNanos = host.nanos() + PAUSE_FACTOR * (host.nanos() - begin);
                        LOG.debug("sessions={} stay in their former groups for now", stayed);
                    }
                }));
    }

    /** @param stayed counts the clients that are not at home */
    private CompletionStage<?> round(int count, AtomicLong stayed) {
        Partitions earlier =
                new Partitions(partitions.all().subList(0, count - 1)); // nothing has left the last partition
        if (inUse.isSettled()) {
            return earlier.inTurn(partition -> pages(after -> moveSessions(partition, after, true, stayed)));
        }
        return earlier.inTurn(partition -> pages(after ->
                                retained.move(partition.number(), new Query.ListLeavingRetained(false, after), count))
                        .thenCompose(done -> pages(after ->
                                retained.move(partition.number(), new Query.ListLeavingRetained(true, after), count)))
                        .thenCompose(done -> pages(after -> moveSessions(partition, after, false, stayed))))
                .thenCompose(done -> inUse.settle(count));
    }

    private CompletionStage<Optional<String>> moveSessions(
            PartitionClient partition, @Nullable String after, boolean areAwaited, AtomicLong stayed) {
        Function<Answer.Client, CompletionStage<Void>> move = client -> (areAwaited && client.node() != null
                        ? CompletableFuture.completedStage(false)
                        : sessions.move(client.id()))
                .thenAccept(isMoved -> stayed.addAndGet(isMoved ? 0 : 1));
        return partition
                .meta()
                .ask(new Query.ListLeaving(after))
                .thenApply(Answer.ClientPage.class::cast)
                .thenCompose(
                        page -> Stages.all(page.clients().stream().map(move).toList())
                                .thenApply(moved -> Optional.ofNullable(page.next())));
    }

    /** Homes still await the sessions that have ended in their former partitions. Their epochs must be above those. */
    private CompletionStage<List<Boolean>> forgetAwaited() {
        return inUse.level(partitions.size())
                .thenCompose(epoch -> partitions.inTurn(partition -> pages(after -> partition
                        .meta()
                        .done(new Command.ForgetAwaited(), Category.RETRY)
                        .thenApply(outcome ->
                                outcome.result() instanceof Result.StillEnding ? Optional.of("") : Optional.empty()))));
    }

    private interface Page {
        /** @return where the next page begins */
        CompletionStage<Optional<String>> move(@Nullable String after);
    }

    private CompletionStage<Boolean> pages(Page page) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        from(null, page, done);
        return done;
    }

    private void from(@Nullable String after, Page page, CompletableFuture<Boolean> done) {
        CompletionStage<?> _ = page.move(after).whenComplete((next, fault) -> {
            if (fault == null) {
                next.ifPresentOrElse(
                        name -> scheduler.after(0, () -> from(name, page, done)), () -> done.complete(true));
            } else {
                done.completeExceptionally(fault);
            }
        });
    }

    @Override
    public void close() {
        check.stop();
    }
}
