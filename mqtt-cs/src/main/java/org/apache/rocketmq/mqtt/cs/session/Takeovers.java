// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.PeerService;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.persist.LastChanges;
import org.apache.rocketmq.mqtt.cs.persist.UnwrittenChanges;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the old connection of a client, group, queue or forward that this node claims [MQTT-3.1.4-2]; see ADR 014. The
 * new connection also gets the changes of the session that the old connection has not written.
 *
 * <p>The class has both sides. The new gateway asks in {@link #disconnectElsewhere}, and the old gateway answers in
 * {@link #answer}. The new gateway goes on without an answer only if the process or the lease of the old gateway has
 * ended, or the metadata has told the old gateway of the claim. Safe for any thread.
 */
public final class Takeovers implements RouteListener {

    private static final Backoff PAUSES = new Backoff(200, 1_000);

    /** Fits into a frame between gateways. */
    private static final int MAX_ANSWER_BYTES = 1_000_000;

    private static final long MAX_KEPT_BYTES = 32 << 20;

    /** In place of an epoch: the lease of the called node has ended. */
    private static final long LEASE_ENDED = -1;

    /** For the changes of a node that has no right to the client any longer, or knows of the new claim. */
    private static final Duration LONGEST_WAIT_FOR_CHANGES = Duration.ofSeconds(3);
    /** After this time, the metadata is asked too. */
    private static final Duration SLOW_ANSWER = Duration.ofSeconds(1);

    private static final PeerService<SessionEnd, Boolean> SESSION_END = new PeerService<>(
            Service.SESSION_END,
            Codec.record(
                    SessionEnd.class,
                    Codec.record(Claim.class, Codec.TEXT.as(ClientId::new, ClientId::value), Codec.I64),
                    Codec.I64),
            Codec.FLAG);

    private static final Logger LOG = LoggerFactory.getLogger(Takeovers.class);

    final UnwrittenChanges unwritten;
    final EarlierSends sends;
    public final LaterConnections later;
    private final Host host;
    private final Duration patience;
    private final SessionStore sessions;
    private final MessageStore store;
    private final Peers peers;
    private final Nodes nodes;
    private final ConnectionRegistry registry;
    private final WillPublisher wills;
    private final Counter requested;
    private final Counter unanswered;
    private final Counter changesLost;

    /** The claims that wait for the answer of another node; one for each connection at most. */
    private final Map<Claim, Waiting> waiting = new ConcurrentHashMap<>();

    /**
     * Tells the connection with the claim {@code later} that a DISCONNECT has ended its session.
     *
     * @param epoch as in {@link LastChanges}
     */
    private record SessionEnd(Claim later, long epoch) {}

    /**
     * A claim that waits for the answer to its takeover.
     *
     * @param withoutAnswer counts if the answer is lost
     */
    private record Waiting(Claimed claimed, CompletableFuture<LastChanges> withoutAnswer) {}

    Takeovers(Host host, Ports ports, ConnectionRegistry registry, WillPublisher wills, Duration patience) {
        this.host = host;
        this.sends = new EarlierSends(ports, registry);
        this.later = new LaterConnections(host, ports, registry);
        this.patience = patience;
        this.sessions = ports.sessions();
        this.store = ports.store();
        this.peers = ports.peers();
        this.nodes = ports.nodes();
        this.registry = registry;
        this.wills = wills;
        Meters meters = ports.meters();
        this.requested = meters.counter("mqtt_takeovers");
        this.unanswered = meters.counter("mqtt_takeovers_unanswered");
        this.changesLost = meters.discard("takeover_changes");
        this.unwritten = new UnwrittenChanges(
                Math.min(MAX_KEPT_BYTES, Runtime.getRuntime().maxMemory() / 32));
        peers.serve(Service.TAKEOVER, (node, request) -> answer(decode(request), node));
        SESSION_END.serve(peers, (node, end) -> CompletableFuture.completedStage(acceptEnd(end)));
    }

    /**
     * The old gateway's side: closes the connections before the asked claim, waits until their last messages are
     * stored, and answers with their unwritten changes. If it answered earlier, the messages of the new connection
     * could overtake those of the old connection.
     * See {@code TakeoverTest#leavesUnsentQos2MessagesToTheOtherNode_MQTT_4_3_3_2}.
     */
    private CompletionStage<Payload> answer(Claim asked, String node) {
        // The other gateway believes that our lease has ended, and has not sent its claim yet, so it asks for all
        // connections of the client. If we have a new lease by now, its request is outdated and must close nothing.
        // (TakeoverTest#keepsItsClientsIfAnotherNodeDoesNotKnowOfItsNewLease)
        boolean endsAll = asked.epoch() == LEASE_ENDED && !nodes.isLeaseSure();
        Claim claim = endsAll ? new Claim(asked.client(), Long.MAX_VALUE) : asked;
        // An older connection may be moving to this gateway, with a DISCONNECT among its unread packets. Closing it
        // before its arrival would publish its will. (MoveTest#aTakeoverThatIsFasterThanTheArrivalSeesTheDisconnect)
        CompletionStage<Void> closed =
                registry.afterArrival(claim.client()).thenCompose(arrived -> registry.disconnectOlder(claim, node));
        // Without a lease, our own pending claims for the client may get no answer, so we do not wait for them.
        // (TakeoversTest#aGatewayWithoutALeaseAnswersWhileItsOwnClaimHasNoAnswer)
        CompletionStage<LastChanges> kept = endsAll ? unwritten.knownBefore(claim) : unwritten.before(claim);
        return awaitBriefly(closed, asked)
                .thenCompose(isHeld -> isHeld
                        ? CompletableFuture.completedStage(true)
                        : closed.thenCompose(done -> awaitBriefly(registry.lastMessagesOf(claim.client()), asked)))
                .thenCompose(isHeld -> isHeld
                        ? CompletableFuture.completedStage(LastChanges.ASK_AGAIN)
                        : kept.thenApply(last -> encodeAnswer(last, claim)));
    }

    /**
     * Waits for a step of the old connection, but only for {@code takeoverTimeoutMs}: a slow broker must not keep the
     * client out. See {@code TakeoverTest#aSlowSendHoldsUpItsRepetitionButNotTheConnack_MQTT_4_3_3_2}.
     *
     * <p>While the brokers in use change, the store holds all messages on purpose. The old connection's messages would
     * then leave after those of the new connection. So if the store has held messages at the start or at the end of the
     * wait, the other gateway is told to ask again.
     * See {@code TakeoverTest#waitsForHeldMessagesUntilTheyAreStoredOrHaveFailed}.
     *
     * <p>That makes no sense if our lease has ended or may have ended, because the other gateway does not wait for us
     * then. See {@code TakeoverTest#asksForANewQuestionOnlyAfterAHoldAndWithASureLease}.
     *
     * @return whether the step is unfinished after a time in which messages were held. The other node then asks again,
     *     unless it no longer waits for this one's lease
     */
    private CompletionStage<Boolean> awaitBriefly(CompletionStage<Void> step, Claim asked) {
        boolean wasHolding = store.isHolding();
        return host.within(patience, step)
                .handle((done, late) -> late != null
                        && (wasHolding || store.isHolding())
                        && asked.epoch() != LEASE_ENDED
                        && nodes.isLeaseSure());
    }

    private Payload encodeAnswer(LastChanges last, Claim claim) {
        long disconnected = wills.fence.discardedEpoch(claim.client());
        Payload answer = new LastChanges(last.epoch(), last.changes(), disconnected).encode();
        if (answer.size() <= MAX_ANSWER_BYTES) {
            return answer;
        }
        changesLost.increment();
        // The answer is too large for a frame. The client has no SUBACK or UNSUBACK for unwritten changes of
        // subscriptions, so these are left out first. If the rest is too large as well, the client gets messages again.
        // (TakeoversTest#anAnswerThatIsTooLargeKeepsTheProgress)
        // (TakeoversTest#anAnswerWhoseProgressIsTooLargeHasNoChanges)
        List<SessionChange> progress = last.changes().stream()
                .filter(each ->
                        !(each instanceof SessionChange.Subscribed || each instanceof SessionChange.Unsubscribed))
                .toList();
        answer = new LastChanges(last.epoch(), progress, disconnected).encode();
        return answer.size() <= MAX_ANSWER_BYTES ? answer : new LastChanges(0, List.of(), disconnected).encode();
    }

    /**
     * Ends the claim of a closed connection that still has messages or a will to store. While the brokers in use
     * change, the store holds these. If the claim ended now, the client's next gateway would find no connection to wait
     * for, and its messages could be stored first. So the claim lasts until the held messages are stored.
     * See {@code TakeoverTest#theClaimOfAClosedConnectionLastsWhileItsMessageOrWillIsHeld}.
     *
     * @param end is called on the event loop
     */
    CompletionStage<Void> afterBrokerChange(
            ConnectionSlot slot, EventExecutor loop, Supplier<CompletionStage<Void>> end) {
        return store.isHolding()
                ? store.afterHold()
                        .thenCompose(released -> slot.permit.lastMessages())
                        .thenComposeAsync(stored -> end.get(), loop)
                : end.get();
    }

    /**
     * Tells the client's next connection that a DISCONNECT has ended the session. The answer to its takeover says so
     * too, but may be lost, and {@code PublishFlow} must be sure before it stores an unrecorded message of QoS 2.
     * See {@code UnrecordedMessageTest#theSessionEndsAlsoIfTheAnswerToTheTakeoverIsLost}.
     *
     * @return whether that connection has confirmed that it does not resume the session; never fails
     */
    CompletionStage<Boolean> tellEnd(ConnectionSlot slot) {
        return host.within(patience, slot.asked)
                .thenCompose(next -> {
                    // The next connection is at this gateway, and gets the end from UnwrittenChanges.
                    // (PacketOrderTest#messagesBeforeADisconnectThatEndsTheSessionAreStoredIfTheClientReturnsAtOnce)
                    if (next.node().isEmpty()) {
                        return CompletableFuture.completedStage(true);
                    }
                    return SESSION_END.ask(
                            peers,
                            next.node(),
                            new SessionEnd(next.claim(), slot.claim().epoch()));
                })
                .exceptionally(unconfirmed -> false);
    }

    /**
     * The new gateway's side of {@link #tellEnd}. Returns true only if the connection will certainly not resume the
     * session: it still waits for its takeover, and has not gone on without an answer.
     *
     * <p>The end must also be that of the claim which this claim has fenced, or the session is a later session. That
     * does not matter if the claim has found no session.
     * See {@code UnrecordedMessageTest#itIsStoredIfTheNextConnectionLearnsOfTheEnd}.
     */
    private boolean acceptEnd(SessionEnd end) {
        Waiting next = waiting.get(end.later);
        return next != null
                && (!next.claimed.isPresent() || end.epoch == next.claimed.fencedEpoch())
                && next.withoutAnswer.complete(endOf(end.epoch));
    }

    private static LastChanges endOf(long epoch) {
        return new LastChanges(epoch, List.of(LastChanges.SESSION_ENDS));
    }

    static Payload encode(Claim claim) {
        byte[] client = claim.client().value().getBytes(StandardCharsets.UTF_8);
        return Payload.of(ByteBuffer.allocate(Long.BYTES + client.length)
                .putLong(claim.epoch())
                .put(client)
                .array());
    }

    /** @throws IllegalArgumentException if the request is invalid */
    static Claim decode(Payload request) {
        if (request.size() < Long.BYTES) {
            throw new IllegalArgumentException("takeover of " + request.size() + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(request.bytes());
        long epoch = in.getLong();
        return new Claim(new ClientId(StandardCharsets.UTF_8.decode(in).toString()), epoch);
    }

    /**
     * Requests a claim. A gateway that is cut off from the metadata loses its lease, but keeps its clients. The answer
     * to our claim names such a gateway only for a stored session, so the client could be
     * connected twice. Therefore each linked gateway without a lease closes the client's connection first, and we write
     * its last changes for it. See {@code TakeoverTest#takesTheConnectionAndTheProgressFromANodeWithoutALease}.
     *
     * @param claim is called on the event loop
     */
    <T> CompletionStage<T> afterRelease(ClientId client, EventExecutor loop, Supplier<CompletionStage<T>> claim) {
        List<String> cutOff = peers.withoutLease();
        return cutOff.isEmpty()
                ? claim.get()
                : Stages.all(cutOff.stream()
                                .map(node -> releaseFor(node, client))
                                .toList())
                        .thenComposeAsync(released -> claim.get(), loop);
    }

    /**
     * Writes the last changes of a gateway without a lease. The store ignores them if the client has had a later claim.
     * See {@code TakeoversTest#writesTheChangesOfAGatewayWithoutALeaseBeforeItsOwnClaim}.
     */
    private CompletionStage<Void> releaseFor(String node, ClientId client) {
        return host.within(LONGEST_WAIT_FOR_CHANGES, askToRelease(node, new Claim(client, LEASE_ENDED)))
                .handle((answer, fault) -> readAnswer(answer))
                .thenCompose(last -> last.changes().isEmpty()
                        ? CompletableFuture.completedStage(null)
                        : sessions.release(new Claim(client, last.epoch()), last.changes()));
    }

    /**
     * Asks the client's previous node to close the connection there. A node without a lease is asked while it is
     * connected, because it still has the last changes.
     *
     * @param loop event loop of the new connection
     * @return completes when the connection is closed, or the node has no right to it; never fails
     */
    CompletionStage<LastChanges> disconnectElsewhere(Claimed claimed, EventExecutor loop) {
        String node = claimed.previousNode();
        // A gateway with neither a lease nor a link has no right to the client, and cannot answer.
        // (TakeoverTest#doesNotAskANodeThatHasNeitherALeaseNorALink)
        if (node == null || (nodes.find(node).isEmpty() && !isConnected(node))) {
            return CompletableFuture.completedStage(LastChanges.NONE);
        }
        requested.increment();
        CompletableFuture<LastChanges> withoutAnswer = new CompletableFuture<>();
        waiting.put(claimed.claim(), new Waiting(claimed, withoutAnswer));
        return awaitRelease(node, claimed, loop).thenCompose(answer -> {
            LastChanges told = readAnswer(answer);
            CompletionStage<LastChanges> found = answer == null
                    ? host.within(patience, findLateEnd(claimed)).exceptionally(unknown -> told)
                    : CompletableFuture.completedStage(told);
            return found.thenCompose(last -> {
                waiting.remove(claimed.claim());
                withoutAnswer.complete(last);
                // If acceptEnd has completed withoutAnswer first, we have promised not to resume the session, and must
                // keep that promise although the answer is lost.
                // (UnrecordedMessageTest#theSessionEndsAlsoIfTheAnswerToTheTakeoverIsLost)
                return answer == null ? withoutAnswer : found;
            });
        });
    }

    /** Asks the old gateway until it answers. Completes with the answer, or with null if we go on without it. */
    private CompletionStage<@Nullable Payload> awaitRelease(String node, Claimed claimed, EventExecutor loop) {
        Optional<Node> run = nodes.find(node);
        CompletableFuture<@Nullable Payload> done = new CompletableFuture<>();
        // While the old gateway has the lease that it had at our claim, we ask until its process has ended. After that
        // lease, we ask only while it is still linked. A gateway that has restarted under the same name has nothing to
        // release. (TakeoverTest#waitsForTheEndOfTheLeaseOfANodeThatCannotBeTold)
        // (TakeoverTest#doesNotRepeatTheRequestToADeadNode)
        Retry retry = Retry.on(loop, PAUSES)
                .asLongAs(() -> !done.isDone()
                        && ((run.isPresent() && nodes.find(node).equals(run))
                                ? !peers.hasStopped(node)
                                : peers.withoutLease().contains(node)));
        Runnable giveUpChanges = () -> done.complete(null);
        // On a silent link, the request neither fails nor is answered before the client gives up. So after a second we
        // also wait until the metadata has told each gateway of our claim; the old gateway closes its connection then.
        // It gets a last moment for its answer, because it may only have hung.
        // (TakeoverTest#sendsConnackIfTheMetadataHasToldANodeWhoseLinkIsSilent)
        unlessDone(
                done,
                loop,
                SLOW_ANSWER,
                () -> whenClaimIsKnown(retry, () -> unlessDone(done, loop, LONGEST_WAIT_FOR_CHANGES, giveUpChanges)));
        CompletionStage<Payload> _ = retry.run(failures -> askToRelease(node, claimed.claim())
                        .whenComplete((answer, fault) -> {
                            // The first failure may be a broken connection, which the next attempt mends.
                            // (TakeoverTest#asksAgainAfterABrokenConnection)
                            // After the second failure, we wait until the old gateway knows of our claim from the
                            // metadata, and has left its changes there.
                            // (TakeoverTest#sendsConnackIfTheMetadataHasToldAnUnreachableNode)
                            if (fault != null && failures == 1) {
                                whenClaimIsKnown(retry, () -> {
                                    CompletionStage<Void> unusedWait = retry.run(again -> findLateEnd(claimed))
                                            .thenRun(giveUpChanges);
                                });
                            }
                        }))
                .whenComplete((answer, fault) -> done.complete(answer));
        return done.thenCompose(answer -> LastChanges.asksAgain(answer) ? awaitRelease(node, claimed, loop) : done);
    }

    /**
     * The changes that the previous node has left in the store. Two gateways may reach the metadata, but not each
     * other. Without these changes, the client would get acknowledged messages again. Fails with RETRY while they may
     * still come. See {@code TakeoversTest#waitsForTheChangesThatAnUnreachableGatewayLeavesInTheMetadata}.
     */
    private CompletionStage<LastChanges> findLateEnd(Claimed claimed) {
        if (!claimed.isPresent()) {
            return CompletableFuture.completedStage(LastChanges.NONE);
        }
        Claim fenced = new Claim(claimed.claim().client(), claimed.fencedEpoch());
        return sessions.findLateEnd(fenced)
                .thenApply(found -> LastChanges.ofEnd(
                        fenced.epoch(),
                        found.orElseThrow(() -> new GatewayException(Category.RETRY, fenced + " has not ended"))));
    }

    /**
     * Whether a gateway that has lost its lease can still be asked. The links follow the list of nodes a moment later,
     * so the gateway may not be listed as without a lease yet.
     * See {@code HandoverTest#aGatewayWithoutALeasePassesTheProgressToOneWithAnOutdatedList}.
     */
    private boolean isConnected(String node) {
        return peers.isLinked(node) || peers.withoutLease().contains(node);
    }

    /** Runs the task when each gateway with a lease knows our claim. */
    private void whenClaimIsKnown(Retry retry, Runnable task) {
        CompletionStage<Void> _ =
                retry.run(again -> sessions.claimsKnownToAll()).thenRun(task);
    }

    private static void unlessDone(CompletionStage<?> done, EventExecutor loop, Duration delay, Runnable task) {
        if (!loop.isShuttingDown()) {
            Future<?> timer = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            CompletionStage<?> _ = done.whenComplete((answer, fault) -> timer.cancel(false));
        }
    }

    private CompletionStage<Payload> askToRelease(String node, Claim claim) {
        return Stages.invoke(() -> peers.ask(node, Service.TAKEOVER, encode(claim)));
    }

    /**
     * An answer that cannot be read still shows that the old connection is closed, so the client gets in without the
     * changes. See {@code TakeoversTest#anAnswerThatCannotBeReadDoesNotKeepTheClientOut}.
     */
    private LastChanges readAnswer(@Nullable Payload answer) {
        if (answer == null) {
            unanswered.increment();
            return LastChanges.NONE;
        }
        try {
            return LastChanges.decode(answer);
        } catch (IllegalArgumentException e) {
            changesLost.increment();
            LOG.warn("answer to a takeover cannot be read, the client may get messages again", e);
            return LastChanges.NONE;
        }
    }

    /**
     * The changes after the state of a claim that the claim before it has not written. To be called before the
     * connection is registered. The caller must close an older connection on this node.
     *
     * @param elsewhere result of {@link #disconnectElsewhere}
     * @return completes on any thread; never fails
     */
    CompletionStage<List<SessionChange>> inherited(Claimed claimed, CompletionStage<LastChanges> elsewhere) {
        // A new session inherits nothing, or it would get the subscriptions and messages of the session that it
        // replaces. (TakeoversTest#aNewSessionInheritsNothingFromTheClaimThatItHasFenced)
        // A claim that has ended before ours has written all its changes. Changes that this gateway still keeps are
        // older then, and not worth a wait. (TakeoversTest#aClaimThatHasFencedNoneDoesNotWaitForChanges)
        if (!claimed.isPresent() || claimed.fencedEpoch() == 0) {
            return CompletableFuture.completedStage(List.of());
        }
        long fenced = claimed.fencedEpoch();
        if (claimed.previousNode() != null) {
            return elsewhere.thenApply(last -> last.of(fenced));
        }
        return unwritten.before(claimed.claim()).thenApply(last -> last.of(fenced));
    }

    @Override
    public void added(TopicFilter filter) {}

    @Override
    public void removed(TopicFilter filter) {}

    /**
     * The metadata reports the client at another gateway. That gateway may be unable to reach this one, so we close the
     * connection without waiting for its request.
     * See {@code TakeoverTest#closesAClientThatTheMetadataReportsElsewhere}.
     */
    @Override
    public void joined(ClientId client, String node) {
        registry.disconnect(client, node);
    }
}
