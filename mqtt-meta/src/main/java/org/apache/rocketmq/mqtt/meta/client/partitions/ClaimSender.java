// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaOperations;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Result;

/** Sends the commands that make claims, with the further ones that moving connections need. Safe for any thread. */
final class ClaimSender {
    private static final Backoff PAUSES = new Backoff(500, 500);

    private final Partitions partitions;
    private final SessionMover mover;
    private final String node;
    private final Scheduler scheduler;
    private final AtomicLong attempts = new AtomicLong();

    /** The last waiting claim of each client. Later ones follow it, so that the newest connection wins. */
    private final Map<ClientId, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();

    ClaimSender(Partitions partitions, SessionMover mover, String node, Scheduler scheduler) {
        this.partitions = partitions;
        this.mover = mover;
        this.node = node;
        this.scheduler = scheduler;
    }

    /** The result is never {@link Result.Moving}. */
    CompletionStage<Outcome> claim(Command.ClaimSession command, BooleanSupplier isWanted) {
        if (waiting.containsKey(command.client())) {
            return afterMove(command, isWanted);
        }
        return withRoutes(() -> mover.claim(command.client(), command, isWanted))
                .thenCompose(outcome -> outcome.result() instanceof Result.Moving
                        ? afterMove(command, isWanted)
                        : CompletableFuture.completedStage(outcome));
    }

    private CompletionStage<Outcome> withRoutes(Supplier<CompletionStage<Outcome>> claim) {
        long since = partitions.root().meta().host().nanos();
        return claim.get().thenApply(outcome -> {
            if (outcome.result() instanceof Result.Claimed claimed && claimed.addsRoutes()) {
                partitions.of(claimed.outcome().claim()).routes().adopt(claimed.routes(), outcome, since);
            }
            return outcome;
        });
    }

    CompletionStage<Outcome> claimForOperator(Command.ClaimSession command) {
        return mover.claim(command.client(), new Command.ClaimForOperator(command), () -> true);
    }

    private CompletionStage<Outcome> afterMove(Command.ClaimSession command, BooleanSupplier isWanted) {
        MoveWait wait = new MoveWait(scheduler, partitions.root().meta().host());
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletionStage<?> before = waiting.put(command.client(), done);
        CompletionStage<?> start = before == null ? wait.pause() : before;
        return start.thenCompose(over -> repeat(command, wait, isWanted)).whenComplete((outcome, fault) -> {
            waiting.remove(command.client(), done);
            done.complete(null);
        });
    }

    private CompletionStage<Outcome> repeat(Command.ClaimSession command, MoveWait wait, BooleanSupplier isWanted) {
        if (!isWanted.getAsBoolean()) {
            return CompletableFuture.failedStage(
                    new GatewayException(Category.RETRY, command.client() + " has given up its claim"));
        }
        Command next = wait.isOver() ? new Command.OvertakeSession(command) : command;
        return withRoutes(() -> mover.claim(command.client(), next, isWanted))
                .thenCompose(outcome -> outcome.result() instanceof Result.Moving
                        ? wait.pause().thenCompose(over -> repeat(command, wait, isWanted))
                        : CompletableFuture.completedStage(outcome));
    }

    /** Completes when all nodes know the client's new route. */
    CompletionStage<Claimed> unpark(Claim parked, Payload seal) {
        long attempt = attempts.incrementAndGet();
        MetaOperations meta = partitions.of(parked).meta();
        CompletionStage<Outcome> done = withRoutes(
                        () -> meta.done(new Command.UnparkSession(node, parked, seal, attempt), Category.RETRY))
                .thenCompose(this::withParts);
        return meta.knownToAll(done)
                .whenComplete((known, fault) -> {
                    if (fault != null) {
                        abandon(meta, new Command.AbandonUnpark(node, parked.client(), attempt));
                    }
                })
                .thenCombine(done, (known, outcome) -> {
                    if (outcome.result() instanceof Result.Claimed claimed) {
                        return claimed.outcome();
                    }
                    throw new GatewayException(Category.REFUSED, parked + " is not parked with this ticket");
                });
    }

    /** Turns {@link Result.ClaimedInParts} into {@link Result.Claimed}. */
    CompletionStage<Outcome> withParts(Outcome outcome) {
        return outcome.result() instanceof Result.ClaimedInParts large
                ? new PartReader(partitions)
                        .complete(large)
                        .thenApply(claimed ->
                                new Outcome(new Result.Claimed(claimed, large.dueWills()), outcome.revision()))
                : CompletableFuture.completedStage(outcome);
    }

    /** Otherwise a claim without a connection could keep its will for as long as this node lives. */
    private void abandon(MetaOperations meta, Command.AbandonUnpark command) {
        CompletionStage<Outcome> _ =
                new Retry(PAUSES, scheduler::after, () -> !meta.isClosed()).run(failures -> meta.send(command));
    }
}
