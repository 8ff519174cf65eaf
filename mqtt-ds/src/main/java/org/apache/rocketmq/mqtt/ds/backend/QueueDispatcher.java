// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.DispatchKeys;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers the messages of one batch that light queues lack, and adds them in their order, in {@linkplain DispatchStep
 * steps}. Lives as long as its {@link MergingReader} reads on without a jump. One step runs at a time, and owns the state.
 */
final class QueueDispatcher implements QueueHandler {

    private static final Logger LOG = LoggerFactory.getLogger(QueueDispatcher.class);

    private final LightQueueDispatcher store;
    private final Broker broker;
    private final ShardAssignment assignment;
    private final Router router;
    private final EarlierDispatches earlier;
    private final WaitingCopies waiting = new WaitingCopies();

    /** The batch, in parts that have one block of each consume queue. A reference stays within a part. */
    private final List<List<Dispatch>> parts = new ArrayList<>(0);

    private final Map<Integer, Long> blocksOfLastPart = new HashMap<>();

    /** Decides what a message needs, and {@linkplain #add adds} it for the light queues that lack it. */
    @FunctionalInterface
    interface Router {
        CompletionStage<Void> handle(MessageExt stored, boolean again, QueueDispatcher queue);
    }

    QueueDispatcher(LightQueueDispatcher store, Broker broker, ShardAssignment assignment, Router router) {
        this.store = store;
        this.broker = broker;
        this.assignment = assignment;
        this.router = router;
        this.earlier = new EarlierDispatches(broker, store.references());
    }

    Broker broker() {
        return broker;
    }

    ShardAssignment assignment() {
        return assignment;
    }

    @Override
    public CompletionStage<Void> handle(MessageExt stored, boolean again) {
        long block = Dispatch.blockOf(stored.getQueueOffset());
        if (parts.isEmpty() || blocksOfLastPart.getOrDefault(stored.getQueueId(), block) != block) {
            parts.add(new ArrayList<>());
            blocksOfLastPart.clear();
        }
        blocksOfLastPart.put(stored.getQueueId(), block);
        return router.handle(stored, again, this);
    }

    /**
     * Completes when the queues have the message; fails if the assignment ends before.
     *
     * @param queues may be empty. The message may still be the first of a reference that was stored before
     */
    CompletionStage<Void> add(
            String handler, MessageExt stored, Message message, Set<QueueName> queues, boolean again) {
        if (queues.isEmpty() && !again) {
            return CompletableFuture.completedStage(null);
        }
        long position = broker.positionOf(stored.getCommitLogOffset());
        Dispatch dispatch = new Dispatch(
                stored,
                position,
                key(handler, position, stored),
                message,
                queues,
                again,
                again,
                new CompletableFuture<>());
        parts.get(parts.size() - 1).add(dispatch);
        return dispatch.done();
    }

    /** Names the original message and the handler, but not the queues: they may differ when it is repeated. */
    private String key(String handler, long position, MessageExt stored) {
        if (!store.references().showsLogOffsets(broker, stored.getTopic())) {
            // Messages of other queues have the same position.
            return DispatchKeys.byOffset(handler, stored, broker.name());
        }
        String part = InnerBatches.isPart(stored) ? "." + stored.getQueueOffset() : "";
        return DispatchKeys.byPosition(handler, position, part, broker.name());
    }

    @Override
    public void endOfBatch() {
        List<List<Dispatch>> all = List.copyOf(parts);
        parts.clear();
        inTurn(all, this::dispatch)
                .whenComplete((done, fault) -> all.forEach(part -> part.forEach(each -> finish(each, fault))));
    }

    /** A checkpoint within a reference would hide its first message from the next reader. */
    @Override
    public boolean canResume(boolean again) {
        return waiting.areStored() && (!again || earlier.isSettled());
    }

    private CompletionStage<Void> dispatch(List<Dispatch> part) {
        return needed(part)
                .thenCompose(needed -> inTurn(DispatchStep.plan(needed, broker, store.references()), this::run))
                .thenRun(() -> earlier.pass(part));
    }

    private CompletionStage<List<Dispatch>> needed(List<Dispatch> messages) {
        if (messages.stream().noneMatch(Dispatch::again)) {
            return CompletableFuture.completedStage(messages);
        }
        return store.untilDone(messages.get(0).message(), assignment, () -> earlier.check(messages))
                .thenCompose(checked -> whenKnownToPeers(messages)
                        .thenApply(known -> checked.stream()
                                .filter(each -> !each.queues().isEmpty())
                                .toList()));
    }

    private CompletionStage<Void> run(DispatchStep step) {
        List<Dispatch> messages = step.messages();
        boolean isReferred = step.isReference()
                && messages.stream()
                        .allMatch(each -> waiting.lastOf(each.message().topic()) == null);
        return (isReferred ? refer(messages) : inTurn(messages, this::copy))
                .thenCompose(stored -> whenKnownToPeers(messages));
    }

    /** A subscriber at another gateway would otherwise find a later message in another light queue first. */
    private CompletionStage<Void> whenKnownToPeers(List<Dispatch> messages) {
        return store.references()
                .whenKnownToPeers(messages.stream()
                        .flatMap(each -> each.queues().stream())
                        .distinct()
                        .toList());
    }

    /** If the reference fails, its messages get copies, unless a search finds it. */
    private CompletionStage<Void> refer(List<Dispatch> messages) {
        List<ReferenceStore.Entry> entries = messages.stream()
                .map(each -> new ReferenceStore.Entry(
                        Reference.Target.ofService(each.stored(), each.message().weight()),
                        each.message(),
                        each.queues(),
                        each.key(),
                        each.isRepeated()))
                .toList();
        // The log of a new master can have other bytes at the offsets of the messages.
        long last = messages.get(messages.size() - 1).position();
        BooleanSupplier permit =
                () -> assignment.isActive() && !broker.mayHaveOtherLog() && !broker.isOfEarlierGeneration(last);
        String key = messages.get(0).key();
        return CompletableFuture.completedStage(entries)
                .thenCompose(all -> store.references().store(broker, key, all, permit))
                .exceptionallyCompose(fault -> {
                    LOG.debug("broker={} reference={} may not be stored: {}", broker, key, fault.toString());
                    return needed(messages.stream()
                                    .map(each -> each.withAgain(true))
                                    .toList())
                            .thenCompose(needed -> inTurn(DispatchStep.planCopies(needed), this::run));
                });
    }

    /** A fault that concerns only this message does not stop the others: the reader skips and counts it. */
    private CompletionStage<Void> copy(Dispatch message) {
        StartPoint since = message.isRepeated() ? StartPoint.EARLIEST.with(broker.name(), message.position()) : null;
        CompletableFuture<Void> refused = new CompletableFuture<>();
        Runnable checkQuota = () -> {
            if (broker.hasReachedQuota()) {
                refused.complete(null);
            }
        };
        CompletionStage<Void> before = waiting.lastOf(message.message().topic());
        CompletionStage<Void> stored = (before == null ? CompletableFuture.<Void>completedStage(null) : before)
                .thenCompose(turn -> store.copy(
                        message.message(),
                        message.queues(),
                        message.key(),
                        message.again(),
                        since,
                        assignment,
                        checkQuota));
        if (before != null) {
            refused.complete(null);
        }
        return stored.applyToEither(
                        refused, first -> stored.toCompletableFuture().isDone())
                .thenCompose(isStored -> isStored || !waiting.add(message.message(), stored)
                        ? stored
                        : CompletableFuture.<Void>completedStage(null))
                .exceptionally(fault -> {
                    finish(message, fault);
                    return null;
                });
    }

    private static void finish(Dispatch message, @Nullable Throwable fault) {
        if (fault == null) {
            message.done().complete(null);
        } else {
            message.done().completeExceptionally(fault);
        }
    }

    private static <T> CompletionStage<Void> inTurn(Collection<T> all, Function<T, CompletionStage<Void>> action) {
        CompletionStage<Void> done = CompletableFuture.completedStage(null);
        for (T each : all) {
            done = done.thenCompose(before -> action.apply(each));
        }
        return done;
    }
}
