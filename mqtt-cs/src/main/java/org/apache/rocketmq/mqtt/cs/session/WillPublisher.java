// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.compat.PluginWills;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.Wills;
import org.apache.rocketmq.mqtt.common.internal.store.FirstWillAttempt;
import org.apache.rocketmq.mqtt.common.internal.store.LeasedAttempt;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore.Attempt;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.access.LateChecks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes wills: of connections that end here without DISCONNECT, and of dead nodes. Each will is stored under its
 * own key, so it is published once, however many nodes try. It stays due to a node until the node has reported that it
 * is stored. Safe for any thread.
 */
public final class WillPublisher {

    private static final Logger LOG = LoggerFactory.getLogger(WillPublisher.class);
    private static final Backoff PAUSES = new Backoff(200, 1_000);

    final WillFence fence;

    private final Host host;
    private final PublishStore store;
    private final LateChecks rights;
    private final Wills due;
    private final Nodes nodes;
    private final PauseDetector pauses;
    private final ConnectionRegistry registry;
    private final PendingWrites pendingWrites;
    private final Counter refused;
    private final WillRepeats repeats = new WillRepeats(Duration.ofMillis(PAUSES.longestMillis()));

    /** Wills that are being published. */
    private final Map<Claim, Publishing> publishing = new ConcurrentHashMap<>();

    /** Completes for each client when none of its wills is being stored. */
    private final Map<ClientId, CompletableFuture<Void>> unstored = new ConcurrentHashMap<>();

    /**
     * @param isOwn completes at the end of the attempts: false if another node has to store the will
     * @param done completes when that is reported
     */
    private record Publishing(CompletableFuture<Boolean> isOwn, CompletableFuture<Void> done) {}

    WillPublisher(
            Host host,
            PublishStore store,
            LateChecks rights,
            Ports ports,
            ConnectionRegistry registry,
            PendingWrites pendingWrites,
            Counter refused) {
        this.host = host;
        this.store = store;
        this.rights = rights;
        this.due = PluginWills.complete(ports.wills());
        this.nodes = ports.nodes();
        this.pauses = ports.pauses();
        this.registry = registry;
        this.pendingWrites = pendingWrites;
        this.refused = refused;
        this.fence = new WillFence(ports, PAUSES);
    }

    /** Publishes, from now on, the wills of dead nodes that become due to this node. */
    public void listen(EventExecutor loop) {
        due.listen(new DueWillQueue(loop, will -> publishDue(will, loop))::add);
    }

    /** Publishes the will of a connection that has just ended here [MQTT-3.1.2-8]. */
    CompletionStage<Void> publishEnded(DueWill will, long endedAtMillis, EventExecutor loop) {
        Origin origin = new Origin.OfWill(will.claim(), endedAtMillis, false);
        return publish(will, () -> storeEnded(will, origin, loop), loop);
    }

    /**
     * Publishes the will of a connection that is taken over.
     *
     * @param closed completes when the connection is closed; until then it may discard the will. Never fails
     * @return completes when the will is on its way to the store, or is not published here
     */
    CompletionStage<Void> publishOvertaken(DueWill will, CompletionStage<Void> closed, EventExecutor loop) {
        CompletionStage<Boolean> isDue = closed.thenCompose(
                done -> Retry.on(loop, PAUSES).run(failures -> fence.isDueAfterTakeover(will.claim())));
        CompletionStage<Void> unused = publish(
                will,
                () -> isDue.thenCompose(
                        here -> here ? storeAfterHeld(will, loop) : CompletableFuture.completedStage(false)),
                loop);
        return isDue.thenApply(here -> null);
    }

    /** The store does not know the messages that the will's connection still holds. */
    private CompletionStage<Boolean> storeAfterHeld(DueWill will, EventExecutor loop) {
        ClientId client = will.claim().client();
        List<CompletionStage<Void>> holds =
                registry.holdsBefore(new Claim(client, will.claim().epoch() + 1));
        return holds.isEmpty()
                ? storeEnded(will, originOf(will), loop)
                : Stages.all(holds).thenComposeAsync(released -> storeEnded(will, originOf(will), loop), loop);
    }

    private static Origin originOf(DueWill will) {
        return new Origin.OfWill(will.claim(), will.heldSinceMillis(), will.heldSinceMillis() != 0);
    }

    private CompletionStage<Boolean> storeEnded(DueWill will, Origin origin, EventExecutor loop) {
        boolean mayBeStored = !nodes.isLeaseSure(); // with a valid lease, no other node can have published it
        // A burst has no order, so a will that must follow messages goes alone.
        boolean mayJoinBurst = !mayBeStored
                && registry.lastMessagesOf(will.claim().client())
                        .toCompletableFuture()
                        .isDone();
        return store(
                will,
                origin,
                failures ->
                        mayJoinBurst && failures == 0 ? firstAttempt(will) : attempt(will, mayBeStored || failures > 0),
                loop);
    }

    /** Publishes a will that another node may have published, unless the metadata knows better. */
    void publishDue(DueWill will, EventExecutor loop) {
        boolean isFirst = due.takeFirstAttempt(will);
        CompletionStage<Void> unused = publish(
                will,
                () -> store(
                        will,
                        originOf(will),
                        failures -> isFirst && failures == 0 ? firstAttempt(will) : attempt(will, true),
                        loop),
                loop);
    }

    /** Completes when the will is stored, or can never be, and that is reported. Concurrent calls share one attempt. */
    private CompletionStage<Void> publish(
            DueWill will, Supplier<CompletionStage<Boolean>> storing, EventExecutor loop) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Publishing own = new Publishing(new CompletableFuture<>(), done);
        // before other threads see the will in the next map
        addUnstored(will.claim().client(), own.isOwn.thenAccept(any -> {}));
        Publishing other = publishing.putIfAbsent(will.claim(), own);
        if (other != null) {
            CompletionStage<Boolean> unused = other.isOwn.thenApply(own.isOwn::complete);
            return other.done;
        }
        CompletionStage<Void> unused = pendingWrites
                .add(
                        "will of " + will.claim().client(),
                        () -> Stages.invoke(storing)
                                .whenComplete((isOwn, fault) -> own.isOwn.complete(fault == null && isOwn))
                                // otherwise it would be published again after the death of this node
                                .thenCompose(isOwn -> isOwn
                                        ? Retry.on(loop, PAUSES).run(failures -> due.published(will))
                                        : CompletableFuture.completedStage(null)))
                .whenComplete((nothing, fault) -> {
                    publishing.remove(will.claim(), own);
                    Stages.complete(done, fault);
                });
        return done;
    }

    private void addUnstored(ClientId client, CompletableFuture<Void> stored) {
        CompletableFuture<Void> all =
                unstored.merge(client, stored, (earlier, later) -> CompletableFuture.allOf(earlier, later));
        CompletionStage<Void> unused = all.whenComplete((done, fault) -> unstored.remove(client, all));
    }

    /**
     * Completes, on any thread, when no will of the client is being stored here, and the given ones are stored or discarded
     * by any node. Never fails.
     *
     * @param epochs of the claims whose wills were due at the client's latest claim
     */
    CompletionStage<Void> stored(ClientId client, List<Long> epochs) {
        CompletableFuture<Void> here = unstored.get(client);
        CompletionStage<Void> all = here == null ? CompletableFuture.completedStage(null) : here;
        for (long epoch : epochs) {
            Claim earlier = new Claim(client, epoch);
            Publishing own = publishing.get(earlier);
            CompletionStage<Void> stored = own == null
                    ? due.whenNotDue(earlier)
                    : own.isOwn.thenCompose(
                            isOwn -> isOwn ? CompletableFuture.completedStage(null) : due.whenNotDue(earlier));
            all = all.thenCompose(done -> stored);
        }
        return all;
    }

    /** A will that waits for a burst is not asked for its permission, so the node may have a new lease by then. */
    private Attempt firstAttempt(DueWill will) {
        return new FirstWillAttempt(will.key(), pauses.now(), fence.presentLease());
    }

    private Attempt attempt(DueWill will, boolean mayBeStored) {
        return new LeasedAttempt(will.key(), mayBeStored, pauses.now(), fence.permit());
    }

    /**
     * @param attempts gets the number of failed attempts
     * @return false if the will is not due to this node any longer
     */
    private CompletionStage<Boolean> store(
            DueWill will, Origin origin, IntFunction<Attempt> attempts, EventExecutor loop) {
        if (fence.isDiscarded(will.claim())) {
            return CompletableFuture.completedStage(true);
        }
        Message message = will.will().message(will.claim().client(), host.millis());
        Supplier<CompletionStage<Boolean>> staysDue = fence.staysDue(will.claim());
        return Retry.on(loop, PAUSES)
                .run(failures -> failures == 0
                        ? storeIfDue(will, origin, message, attempts.apply(0), staysDue)
                        : repeats.run(
                                firstLevelOf(message.topic()),
                                loop,
                                // A client may have left this node because it cannot reach a broker.
                                () -> due.offerToClientsNode(will.claim())
                                        .thenCompose(offered ->
                                                storeIfDue(will, origin, message, attempts.apply(failures), staysDue))))
                .exceptionallyCompose(fault -> {
                    if (GatewayException.of(fault).category() == Category.RETRY) {
                        return CompletableFuture.failedStage(fault); // this node stops, and another one publishes it
                    }
                    refused.increment();
                    LOG.warn(
                            "will={} topic={} cannot be stored",
                            will.key(),
                            will.will().topic(),
                            fault);
                    return CompletableFuture.completedStage(true);
                });
    }

    private static String firstLevelOf(TopicName topic) {
        return Tenant.of(topic).qualify(Tenant.local(topic).firstLevel());
    }

    private CompletionStage<Boolean> storeIfDue(
            DueWill will,
            Origin origin,
            Message message,
            Attempt attempt,
            Supplier<CompletionStage<Boolean>> staysDue) {
        CompletionStage<Boolean> isDue =
                attempt.mayBeStored() ? staysDue.get() : CompletableFuture.completedStage(true);
        return isDue.thenCompose(
                        here -> here ? isAllowed(will.author(), message) : CompletableFuture.completedStage(false))
                .thenCompose(isAllowed -> isAllowed
                        ? store.store(message, origin, attempt, null, will.author())
                        : CompletableFuture.<Void>completedStage(null))
                .exceptionallyCompose(WillPublisher::retryIfUnwanted)
                .thenCompose(done -> isDue);
    }

    private CompletionStage<Boolean> isAllowed(@Nullable Person author, Message message) {
        return author == null ? CompletableFuture.completedStage(true) : rights.mayPublishWill(author, message);
    }

    /** An attempt has lost its permission. The next one searches for the will. */
    private static CompletionStage<Void> retryIfUnwanted(Throwable fault) {
        return CompletableFuture.failedStage(
                GatewayException.of(fault).category() == Category.UNWANTED
                        ? new GatewayException(Category.RETRY, "the lease is in doubt", fault)
                        : fault);
    }
}
