// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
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
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.access.LateChecks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes wills. The metadata makes a will <em>due</em> to one node, which stores the will at a broker and then
 * reports that. If the node loses its lease before the report, the will becomes due to another node. Each will is
 * stored under its own key, and an attempt that may not be the first searches for that key. So a will is published
 * once, however many nodes try.
 *
 * <p>A will comes here in one of three ways: its connection has ended here ({@link #publishEnded}), a claim of this
 * node has ended its connection ({@link #publishOvertaken}), or the metadata reports it, after a delay or the death of
 * a node ({@link #publishDue}). The {@link WillFence} decides whether this node may still store the will. Safe for any
 * thread.
 */
public final class WillPublisher {

    private static final Logger LOG = LoggerFactory.getLogger(WillPublisher.class);
    private static final Backoff PAUSES = new Backoff(200, 1_000);

    final WillFence fence;

    private final Host host;
    private final PublishStore store;
    private final LateChecks rights;
    private final WillStore due;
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
        this.due = ports.wills();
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
        BooleanSupplier lease = fence.presentLease();
        return publish(will, () -> storeEnded(will, origin, lease, loop), loop);
    }

    /**
     * Publishes the will of a connection that is taken over. The claim has made the will due, but the old connection
     * may still read a DISCONNECT [MQTT-3.14.4-3]. So nothing is decided before that connection is closed.
     * See {@code DiscardedWillTest#aDisconnectBehindTheLastAcksDiscardsTheWillIfTheNextConnectionHasEnded}.
     *
     * <p>The old gateway may have told only the metadata of a DISCONNECT, so the metadata is asked then.
     * See {@code FencedWillTest#takeoverPublishesNoWillThatAnotherGatewayHasDiscarded}.
     *
     * @param closed completes when the connection is closed; until then it may discard the will. Never fails
     * @return completes when the will is on its way to the store, or is not published here
     */
    CompletionStage<Void> publishOvertaken(DueWill will, CompletionStage<Void> closed, EventExecutor loop) {
        BooleanSupplier lease = fence.presentLease();
        CompletionStage<Boolean> isDue = closed.thenCompose(
                done -> Retry.on(loop, PAUSES).run(failures -> fence.isDueAfterTakeover(will.claim())));
        CompletionStage<Void> _ = publish(
                will,
                () -> isDue.thenCompose(
                        here -> here ? storeAfterHeld(will, lease, loop) : CompletableFuture.completedStage(false)),
                loop);
        return isDue.thenApply(here -> null);
    }

    /**
     * The will's connection may still hold messages that wait for an even earlier will. The store does not know these
     * messages, and the takeover waits for them only briefly. Without this wait, subscribers would get them after the
     * will, and take the device for online.
     * See {@code WillOrderTest#theWillOfAReplacedConnectionFollowsMessagesThatAreHeldLongerThanTheTakeover}.
     */
    private CompletionStage<Boolean> storeAfterHeld(DueWill will, BooleanSupplier lease, EventExecutor loop) {
        ClientId client = will.claim().client();
        List<CompletionStage<Void>> holds =
                registry.holdsBefore(new Claim(client, will.claim().epoch() + 1));
        return holds.isEmpty()
                ? storeEnded(will, originOf(will), lease, loop)
                : Stages.all(holds).thenComposeAsync(released -> storeEnded(will, originOf(will), lease, loop), loop);
    }

    private static Origin originOf(DueWill will) {
        return new Origin.OfWill(will.claim(), will.heldSinceMillis(), will.heldSinceMillis() != 0);
    }

    /** @param lease whether this node is sure of the lease that it had when it got the will */
    private CompletionStage<Boolean> storeEnded(
            DueWill will, Origin origin, BooleanSupplier lease, EventExecutor loop) {
        // With a sure lease, no other node can have got the will, so the first attempt needs no search. Otherwise the
        // metadata may have given the will to another node, which has stored it.
        // (WillPublisherTest#searchesForTheWillOfItsOwnClientOnlyWithoutASureLease)
        // A will can wait for seconds before it comes here, so the node may have a new lease by now.
        // (WillPublisherTest#searchesForAWillThatHasWaitedAfterATakeoverUntilTheNextLease)
        boolean mayBeStored = !lease.getAsBoolean();
        // A burst has no order, so a will that must follow messages goes alone.
        // (WillPublisherTest#aWillJoinsABurstOnlyIfItFollowsNoUnfinishedMessage)
        boolean mayJoinBurst = !mayBeStored
                && registry.lastMessagesOf(will.claim().client())
                        .toCompletableFuture()
                        .isDone();
        return store(
                will,
                origin,
                // A failed attempt may have stored the will nevertheless, so each later attempt searches.
                // (WillPublisherTest#aWillIsStoredOnceIfTheAnswerOfTheBrokerIsLost)
                failures ->
                        mayJoinBurst && failures == 0 ? firstAttempt(will) : attempt(will, mayBeStored || failures > 0),
                loop);
    }

    /**
     * Publishes a will that the metadata reports. Another node may have stored the will before it died, so the attempt
     * searches first. A dead node leaves thousands of wills, so the search is skipped if the metadata knows that no
     * node has tried. See {@code WillOrderTest#searchesForTheWillOfADeadNodeOnlyIfAnotherMayHaveStoredIt}.
     */
    void publishDue(DueWill will, EventExecutor loop) {
        boolean isFirst = due.takeFirstAttempt(will);
        CompletionStage<Void> _ = publish(
                will,
                () -> store(
                        will,
                        originOf(will),
                        failures -> isFirst && failures == 0 ? firstAttempt(will) : attempt(will, true),
                        loop),
                loop);
    }

    /**
     * Completes when the will is stored, or can never be, and that is reported. A will can come here twice, because it
     * stays due until the report. Two attempts at the same time could both find nothing and both store the will, so
     * concurrent calls share one attempt.
     * See {@code WillPublisherTest#aWillThatIsReportedWhileItIsBeingStoredGetsNoSecondAttempt}.
     */
    private CompletionStage<Void> publish(
            DueWill will, Supplier<CompletionStage<Boolean>> storing, EventExecutor loop) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Publishing own = new Publishing(new CompletableFuture<>(), done);
        // The messages of the client's next connection wait for this entry: see stored.
        // (WillOrderTest#messagesWaitForTheWillOfTheLastConnectionHoweverLongItTakes)
        // It comes first, so that a thread which finds the will in the map below finds the entry too.
        addUnstored(will.claim().client(), own.isOwn.thenAccept(any -> {}));
        Publishing other = publishing.putIfAbsent(will.claim(), own);
        if (other != null) {
            CompletionStage<Boolean> _ = other.isOwn.thenApply(own.isOwn::complete);
            return other.done;
        }
        CompletionStage<Void> _ = pendingWrites
                .add(
                        "will of " + will.claim().client(),
                        () -> Stages.invoke(storing)
                                .whenComplete((isOwn, fault) -> own.isOwn.complete(fault == null && isOwn))
                                // Without the report, the will would stay due, and pass to another node after the death
                                // of this node. (SessionHandlerTest#retriesUntilTheWillIsReported)
                                // But a report would also delete a will that another node has yet to store.
                                // (WillPublisherTest#aWillThatHasFailedIsOfferedToTheClientsGatewayAndStaysDueThere)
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
        CompletionStage<Void> _ = all.whenComplete((done, fault) -> unstored.remove(client, all));
    }

    /**
     * Completes, on any thread, when no will of the client is being stored here, and the given wills are stored or
     * discarded by any node. Never fails.
     *
     * <p>A will may be due to another node, or pass to one while this node tries. The client's new messages would
     * overtake that will, so we wait until the metadata has its report.
     * See {@code WillPublisherTest#messagesWaitForAWillThatAnotherGatewayStores}.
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

    /**
     * An attempt without a search, which may wait for a burst. Meanwhile the node can lose its lease and get a new
     * lease, and another node can store the will. So the attempt is bound to the present lease.
     * See {@code WillOrderTest#searchesForTheWillOfADeadNodeIfTheLeaseWasLostWhileTheFirstAttemptWaited}.
     */
    private Attempt firstAttempt(DueWill will) {
        return new FirstWillAttempt(will.key(), pauses.now(), fence.presentLease());
    }

    private Attempt attempt(DueWill will, boolean mayBeStored) {
        return new LeasedAttempt(will.key(), mayBeStored, pauses.now(), fence.presentLease());
    }

    /**
     * @param attempts gets the number of failed attempts
     * @return false if the will is not due to this node any longer
     */
    private CompletionStage<Boolean> store(
            DueWill will, Origin origin, IntFunction<Attempt> attempts, EventExecutor loop) {
        // The client has sent DISCONNECT, but its next claim has reached the metadata first, and made the will due. The
        // will is only reported, so that no other node publishes it [MQTT-3.14.4-3].
        // (DiscardedWillTest#aDisconnectThatIsReadAfterTheNextClaimDiscardsTheWill)
        if (fence.isDiscarded(will.claim())) {
            return CompletableFuture.completedStage(true);
        }
        Message message = will.will()
                .message(will.claim().client(), host.millis())
                .withUser(will.author() == null ? null : will.author().user());
        return Retry.on(loop, PAUSES)
                .run(failures -> failures == 0
                        ? storeIfDue(will, origin, message, attempts.apply(0))
                        : repeats.run(
                                firstLevelOf(message.topic()),
                                loop,
                                // The client may have left this node because it cannot reach a broker. Its messages at
                                // the next node wait for the will, so that node gets the will.
                                // (WillPublisherTest#aWillThatHasFailedIsOfferedToTheClientsGatewayAndStaysDueThere)
                                () -> due.offerToClientsNode(will.claim())
                                        .thenCompose(offered ->
                                                storeIfDue(will, origin, message, attempts.apply(failures)))))
                .exceptionallyCompose(fault -> {
                    if (GatewayException.of(fault).category() == Category.RETRY) {
                        return CompletableFuture.failedStage(fault); // this node stops, and another one publishes it
                    }
                    // No attempt can succeed. The will is reported as stored, or it would stay due for ever.
                    // (WillPublisherTest#aWillThatTheBrokerRefusesIsGivenUp)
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

    private CompletionStage<Boolean> storeIfDue(DueWill will, Origin origin, Message message, Attempt attempt) {
        // Since the last attempt, the will may have been discarded, or have passed to another node. Two nodes could
        // both find nothing and both store it. (FencedWillTest#doesNotRepeatAWillThatHasPassedToAnotherGateway)
        CompletionStage<Boolean> isDue =
                attempt.mayBeStored() ? due.isDueHere(will.claim()) : CompletableFuture.completedStage(true);
        return isDue.thenCompose(
                        here -> here ? isAllowed(will.author(), message) : CompletableFuture.completedStage(false))
                .thenCompose(isAllowed -> isAllowed
                        ? store.store(message, origin, attempt, null, will.author())
                        : CompletableFuture.<Void>completedStage(null))
                .exceptionallyCompose(WillPublisher::retryIfUnwanted)
                .thenCompose(done -> isDue);
    }

    /**
     * The rules or the user may have changed since the CONNECT, when the will was checked.
     * See {@code PermissionTest#dropsAWillThatIsNoLongerAllowed}.
     */
    private CompletionStage<Boolean> isAllowed(@Nullable Person author, Message message) {
        return author == null ? CompletableFuture.completedStage(true) : rights.mayPublishWill(author, message);
    }

    /**
     * The lease has come into doubt during an attempt, so the store has not sent the will. That is no refusal, which
     * would give the will up. The next attempt asks whether the will is still due here, and searches for it.
     * See {@code WillOrderTest#searchesForTheWillOfADeadNodeIfTheLeaseIsInDoubtDuringTheFirstAttempt}.
     */
    private static CompletionStage<Void> retryIfUnwanted(Throwable fault) {
        return CompletableFuture.failedStage(
                GatewayException.of(fault).category() == Category.UNWANTED
                        ? new GatewayException(Category.RETRY, "the lease is in doubt", fault)
                        : fault);
    }
}
