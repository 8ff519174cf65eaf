// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.topic.GroupIds;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionChange.Taken;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaOperations;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Result;

/**
 * Moves messages of QoS 2 from shared groups, which the root has, to sessions in other partitions. The root holds a message
 * from when it leaves the shared group until the session has it. If the gateway fails in between, the client's next claim
 * finds it there. Safe for any thread.
 */
final class TakenMessages {

    private static final Backoff PAUSES = new Backoff(200, 1_000);

    private final MetaOperations root;
    private final BiFunction<Claim, List<SessionChange>, CompletionStage<?>> sessions;
    private final Retry retry;

    private final InOrder<Claim> writes = new InOrder<>();

    /** @param sessions writes changes without {@link SessionChange.Taken} */
    TakenMessages(
            MetaOperations root,
            BiFunction<Claim, List<SessionChange>, CompletionStage<?>> sessions,
            Scheduler scheduler) {
        this.root = root;
        this.sessions = sessions;
        this.retry = new Retry(PAUSES, scheduler::after, () -> !root.isClosed());
    }

    static boolean areIn(Claim claim, List<SessionChange> changes) {
        return Homes.ofEpoch(claim.epoch()) != Homes.ROOT && changes.stream().anyMatch(Taken.class::isInstance);
    }

    /** See {@link SessionStore#writeTaken}. Repeats each step itself, so that no other write comes between them. */
    CompletionStage<Set<Integer>> write(Claim claim, List<SessionChange> changes) {
        List<SessionChange> taken =
                changes.stream().filter(Taken.class::isInstance).toList();
        return writes.run(
                claim,
                () -> store(claim, preparationOf(changes))
                        .thenCompose(prepared -> retry.run(failures -> hold(claim, taken)))
                        .thenCompose(held ->
                                finish(claim, asSent(changes, held)).thenApply(stored -> notHeld(taken, held))));
    }

    /** What {@link #complete} relies on: the session has its shared subscriptions, and the packet ids are free. */
    private static List<SessionChange> preparationOf(List<SessionChange> changes) {
        List<SessionChange> first = new ArrayList<>();
        for (SessionChange change : changes) {
            if (change instanceof Taken taken) {
                first.add(new SessionChange.Completed(taken.delivery().packetId()));
            } else if (change instanceof SessionChange.Subscribed subscribed
                    && subscribed.filter().isShared()) {
                first.add(change);
            }
        }
        return first;
    }

    private static List<SessionChange> asSent(List<SessionChange> changes, List<SessionChange> held) {
        return changes.stream()
                .filter(change -> !(change instanceof Taken) || held.contains(change))
                .map(change -> change instanceof Taken taken ? new SessionChange.Sent(taken.delivery()) : change)
                .toList();
    }

    private static Set<Integer> notHeld(List<SessionChange> taken, List<SessionChange> held) {
        return Ordered.copyOf(taken.stream()
                .filter(change -> !held.contains(change))
                .map(change -> ((Taken) change).delivery().packetId())
                .toList());
    }

    /** Runs the last write of a claim after the steps of the one before. */
    <T> CompletionStage<T> afterWrite(Claim claim, Supplier<CompletionStage<T>> last) {
        return writes.afterOthers(claim, last);
    }

    /** Adds the messages that the root holds for a resumed session. */
    CompletionStage<Claimed> complete(Claimed claimed) {
        Claim claim = claimed.claim();
        SessionState state = claimed.state();
        if (Homes.ofEpoch(claim.epoch()) == Homes.ROOT
                || state.subscriptions().entrySet().stream()
                        .noneMatch(each -> each.getKey().isShared() && each.getValue() == Qos.EXACTLY_ONCE)) {
            return CompletableFuture.completedStage(claimed);
        }
        return hold(claim, List.of()).thenCompose(held -> {
            List<SessionChange> missing = asSent(
                    held,
                    held.stream().filter(change -> lacks(state, (Taken) change)).toList());
            Claimed whole = new Claimed(
                    claim,
                    claimed.isPresent(),
                    state.after(missing),
                    claimed.overtaken(),
                    claimed.previousNode(),
                    claimed.fencedEpoch());
            return held.isEmpty()
                    ? CompletableFuture.completedStage(claimed)
                    : finish(claim, missing).thenApply(stored -> whole);
        });
    }

    private static boolean lacks(SessionState state, Taken taken) {
        return state.inflight().stream()
                        .noneMatch(each -> each.packetId() == taken.delivery().packetId())
                && state.subscriptions().keySet().stream()
                        .anyMatch(filter -> taken.group().equals(GroupIds.of(filter)));
    }

    private CompletionStage<List<SessionChange>> hold(Claim claim, List<SessionChange> taken) {
        return root.done(new Command.HoldTaken(claim, taken))
                .thenApply(outcome -> ((Result.Held) outcome.result()).taken());
    }

    /** The client must get no message that the root still holds, or its next claim could add it again. */
    private CompletionStage<?> finish(Claim claim, List<SessionChange> changes) {
        return store(claim, changes)
                .thenCompose(stored -> retry.run(failures -> root.done(new Command.ForgetTaken(claim))));
    }

    private CompletionStage<?> store(Claim claim, List<SessionChange> changes) {
        return changes.isEmpty()
                ? CompletableFuture.completedStage(true)
                : retry.run(failures -> sessions.apply(claim, changes).thenApply(stored -> true));
    }
}
