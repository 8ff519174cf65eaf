// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaOperations;
import org.apache.rocketmq.mqtt.meta.command.Answer.LateEnd;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.command.SessionParts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores claims and sessions in the metadata. Safe for any thread. */
public final class SessionsOfPartitions implements SessionStore {

    private static final Logger LOG = LoggerFactory.getLogger(SessionsOfPartitions.class);

    private final Partitions partitions;
    private final ClaimSender claims;
    private final String node;
    private final TakenMessages taken;
    private final List<Runnable> losses = new CopyOnWriteArrayList<>();

    public SessionsOfPartitions(Partitions partitions, SessionMover mover, String node, Scheduler scheduler) {
        this.partitions = partitions;
        this.node = node;
        this.claims = new ClaimSender(partitions, mover, node, scheduler);
        this.taken = new TakenMessages(partitions.root().meta(), this::writeTaken, scheduler);
    }

    private MetaOperations metaOf(Claim claim) {
        return partitions.of(claim).meta();
    }

    @Override
    public CompletionStage<Claimed> claim(ClaimRequest request) {
        return claimed(request.client(), claims.claim(commandOf(request), () -> true));
    }

    @Override
    public CompletionStage<Answer> claim(
            ClaimRequest request, Person holder, long approvedEpoch, BooleanSupplier isWanted) {
        CompletionStage<Outcome> sent = claims.claim(commandOf(request).by(holder, approvedEpoch), isWanted);
        return sent.thenCompose(outcome -> outcome.result() instanceof Result.Occupied other
                ? new PartReader(partitions)
                        .complete(other.session().state(), other.parts())
                        .<Answer>thenApply(other.session()::with)
                : claimed(request.client(), sent)
                        .<Answer>thenApply(claimed -> new Granted(claimed, dueWillsIn(outcome.result()))));
    }

    private static List<Long> dueWillsIn(Result claim) {
        return claim instanceof Result.ClaimedInParts large ? large.dueWills() : ((Result.Claimed) claim).dueWills();
    }

    @Override
    public CompletionStage<Claimed> claimForOperator(ClaimRequest request) {
        return claimed(request.client(), claims.claimForOperator(commandOf(request)));
    }

    private Command.ClaimSession commandOf(ClaimRequest request) {
        return new Command.ClaimSession(
                request.client(),
                node,
                request.cleanStart(),
                request.will(),
                Ordered.copyOf(request.positions()),
                request.expirySeconds());
    }

    private CompletionStage<Claimed> claimed(ClientId client, CompletionStage<Outcome> sent) {
        return sent.thenCompose(outcome -> {
            if (outcome.result() instanceof Result.ClaimedInParts large) {
                return claimed(
                        client,
                        claims.withParts(outcome).exceptionallyCompose(fault -> giveUp(large.outcome(), fault)));
            }
            if (outcome.result() instanceof Result.Claimed claimed) {
                return metaOf(claimed.outcome().claim())
                        .known(outcome)
                        .exceptionallyCompose(fault -> giveUp(claimed.outcome(), fault))
                        .thenCompose(here -> withTaken(claimed.outcome()));
            }
            partitions.root().meta().checkLimits(outcome.result());
            if (outcome.result() instanceof Result.Moving) {
                return CompletableFuture.failedStage(
                        new GatewayException(Category.RETRY, client + " is moving to another gateway; try again"));
            }
            // the node has lost its lease and will join again, so the client can retry
            return CompletableFuture.failedStage(
                    new GatewayException(Category.RETRY, "claim of " + client + ": " + outcome.result()));
        });
    }

    private CompletionStage<Claimed> withTaken(Claimed claimed) {
        return taken.complete(claimed)
                .exceptionallyCompose(fault -> giveUp(
                        claimed,
                        new GatewayException(
                                Category.RETRY,
                                "messages of shared groups: " + GatewayException.plainText(fault),
                                fault)));
    }

    /** Releases a claim that exists, but that the caller does not get. This node publishes the will that came with it. */
    private <T> CompletionStage<T> giveUp(Claimed claimed, Throwable fault) {
        var _ = release(claimed.claim(), List.of());
        if (claimed.overtaken() != null) {
            partitions.of(claimed.claim()).wills().report(claimed.overtaken());
        }
        return CompletableFuture.failedStage(fault);
    }

    @Override
    public CompletionStage<Void> write(Claim claim, List<SessionChange> changes) {
        return writeTaken(claim, changes).thenApply(notTaken -> null);
    }

    @Override
    public CompletionStage<Set<Integer>> writeTaken(Claim claim, List<SessionChange> changes) {
        if (TakenMessages.areIn(claim, changes)) {
            return taken.write(claim, changes);
        }
        Set<Integer> notTaken = new HashSet<>(0);
        return ChangeSteps.send(
                changes,
                (step, isFirst, isLast) -> writeStep(claim, step).thenApply(ofStep -> {
                    notTaken.addAll(ofStep);
                    return notTaken;
                }));
    }

    @Override
    public Pack newPack() {
        ProgressPack[] packs = new ProgressPack[partitions.size()];
        return new Pack() {
            @Override
            public CompletionStage<Set<Integer>> write(Claim claim, List<SessionChange> changes) {
                PartitionClient partition = partitions.of(claim);
                if (packs[partition.number()] == null) {
                    packs[partition.number()] = new ProgressPack(partition.meta(), SessionsOfPartitions.this);
                }
                return packs[partition.number()].write(claim, changes);
            }

            @Override
            public void send() {
                for (ProgressPack pack : packs) {
                    if (pack != null) {
                        pack.send();
                    }
                }
            }
        };
    }

    private CompletionStage<Set<Integer>> writeStep(Claim claim, List<SessionChange> all) {
        MetaOperations meta = metaOf(claim);
        if (all.stream().noneMatch(SessionChange.Subscribed.class::isInstance)) {
            return meta.done(new Command.WriteSession(claim, all)).thenApply(SessionsOfPartitions::notTaken);
        }
        return partitions
                .of(claim)
                .routes()
                .addWith(
                        routesOf(all),
                        filters -> meta.done(
                                        filters.isEmpty()
                                                ? new Command.WriteSession(claim, all)
                                                : new Command.Subscribe(claim, all, filters))
                                .thenCompose(outcome -> meta.known(outcome).thenApply(here -> notTaken(outcome))));
    }

    /**
     * The filters for which this node will need a route. That of a shared subscription belongs to its group, and that of
     * a queue's pseudo filter must end with the filter.
     */
    private List<TopicFilter> routesOf(List<SessionChange> changes) {
        List<TopicFilter> filters = new ArrayList<>(1);
        for (SessionChange change : changes) {
            if (change instanceof SessionChange.Subscribed subscribed
                    && !subscribed.filter().isShared()
                    && !QueueDefinition.isPseudoFilter(subscribed.filter())) {
                filters.add(subscribed.filter());
            }
        }
        return filters;
    }

    private static Set<Integer> notTaken(Outcome outcome) {
        return outcome.result() instanceof Result.NotTaken not ? Ordered.copyOf(not.packetIds()) : Set.of();
    }

    @Override
    public CompletionStage<Void> release(Claim claim, List<SessionChange> last) {
        return endWith(claim, last, step -> new Command.ReleaseSession(claim, step))
                .thenApply(outcome -> null);
    }

    @Override
    public CompletionStage<Optional<DueWill>> end(Claim claim, List<SessionChange> last) {
        return endWith(claim, last, step -> new Command.EndSession(node, claim, step))
                .thenApply(outcome -> Optional.ofNullable(((Result.Ended) outcome.result()).due()));
    }

    private CompletionStage<Outcome> endWith(
            Claim claim, List<SessionChange> last, Function<List<SessionChange>, Command> end) {
        return taken.afterWrite(
                claim,
                () -> ChangeSteps.send(
                        last,
                        (step, isFirst, isLast) ->
                                isLast ? metaOf(claim).done(end.apply(step)) : writeBeforeEnd(claim, step, end)));
    }

    /** A claim that has ended with the lease of its node refuses a write, but its release may still store changes. */
    private CompletionStage<Outcome> writeBeforeEnd(
            Claim claim, List<SessionChange> step, Function<List<SessionChange>, Command> end) {
        MetaOperations meta = metaOf(claim);
        return meta.send(new Command.WriteSession(claim, step))
                .thenCompose(outcome -> outcome.result() instanceof Result.Refused
                        ? meta.done(end.apply(step))
                        : CompletableFuture.completedStage(outcome));
    }

    @Override
    public CompletionStage<Optional<List<SessionChange>>> findLateEnd(Claim fenced) {
        return metaOf(fenced)
                .ask(new Query.FindLateEnd(fenced.epoch()))
                .thenApply(answer -> Optional.ofNullable(((LateEnd) answer).last()));
    }

    @Override
    public boolean keepsRoutes(Collection<TopicFilter> filters) {
        return SessionParts.areNeededFor(filters);
    }

    @Override
    public CompletionStage<Void> park(Claim claim, List<SessionChange> last, Payload seal, Duration patience) {
        ChangeSteps.Sender<Outcome> sender = (step, isFirst, isLast) -> {
            Command.ParkSession park = new Command.ParkSession(claim, step, seal, patience.toMillis());
            return metaOf(claim).done(isFirst && isLast ? park : new Command.ParkStep(park, isFirst, isLast));
        };
        return taken.afterWrite(claim, () -> ChangeSteps.send(last, sender)).thenApply(outcome -> null);
    }

    @Override
    public CompletionStage<Claimed> unpark(Claim parked, Payload seal) {
        return claims.unpark(parked, seal);
    }

    @Override
    public CompletionStage<Void> delayWill(Claim claim, Duration delay) {
        return metaOf(claim)
                .done(new Command.DelayWill(claim, delay.toMillis()))
                .thenApply(outcome -> null);
    }

    @Override
    public void onLoss(Runnable listener) {
        losses.add(listener);
    }

    /** Calls the listeners after all claims of this node have ended. */
    public void lost() {
        for (Runnable listener : losses) {
            try {
                listener.run();
            } catch (RuntimeException e) { // the other listeners and the lease must continue
                LOG.error("listener failed after the loss of all claims", e);
            }
        }
    }

    @Override
    public CompletionStage<Void> claimsKnownToAll() {
        return Stages.all(partitions.all().stream()
                .map(partition -> partition.meta().knownToAll())
                .toList());
    }
}
