// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Answer;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Granted;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Occupied;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.persist.LastChanges;
import org.apache.rocketmq.mqtt.cs.persist.UnwrittenChanges;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;
import org.apache.rocketmq.mqtt.cs.session.connection.BrokenLinks;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.apache.rocketmq.mqtt.cs.session.connection.Ticket;
import org.apache.rocketmq.mqtt.cs.session.publish.MessageHold;
import org.jspecify.annotations.Nullable;

/**
 * Makes this connection the owner of its client: claims the client in the metadata and closes its older connections.
 * Gives the client up exactly once, even if the claim arrives after the connection was closed.
 *
 * <p>A CONNECT takes these steps: {@link #acquire} requests the claim; {@link #claimed} closes the older connections,
 * takes over the changes that they have not written, and decides about their will; then the session starts. The claim
 * ends with {@link #cancel} before a session has started, with {@link #end} afterwards, or with {@link #park} and
 * {@link #leave} if the connection moves.
 *
 * <p>Event loop only.
 */
public final class SessionOwnership {

    private static final Backoff PAUSES = new Backoff(200, 1_000);
    private static final Backoff OCCUPIED_PAUSES = new Backoff(250, 250);
    private static final CompletionStage<List<SessionChange>> NO_CHANGES = CompletableFuture.completedStage(List.of());

    private final NodeServices node;
    private final UnwrittenChanges unwritten;
    private final BrokenLinks brokenLinks;
    private final EventExecutor loop;
    private final SessionStore sessions;
    private final SessionOwner owner;
    private final ClientId client;
    final boolean cleanStart;
    final long expirySeconds;
    private final @Nullable Will will;
    /** The present login; null for a group. */
    private @Nullable Person holder;

    private @Nullable Claim claim;
    private @Nullable ConnectionSlot slot;
    /** The changes that the claim before this one has not written. */
    private CompletionStage<List<SessionChange>> inherited = NO_CHANGES;

    /** Null unless another gateway has accepted the connection. */
    private Ticket.@Nullable Terms moved;

    /** Null unless the store is being asked for the claim. */
    private @Nullable CompletableFuture<Void> asking;

    private @Nullable DrainedWill drainedWill;
    private boolean isStored;
    /** In Unix milliseconds; 0 while the connection is open. */
    private long closedAtMillis;

    /** Null unless a new connection waits for its claim. */
    private @Nullable Admission admission;

    private static final class Admission {
        final ConnectQueue.Ticket ticket;
        final long requestedAt;
        CompletableFuture<Void> permitted = new CompletableFuture<>();

        /** The claim for a later CONNECT of the client was sent first, so this CONNECT sends no claim. */
        boolean isOvertaken;

        Admission(ConnectQueue.Ticket ticket, long requestedAt) {
            this.ticket = ticket;
            this.requestedAt = requestedAt;
        }
    }
    /**
     * Whether this connection has given the client up. A claim that waits for a moving connection reads it on any
     * thread.
     */
    private volatile boolean ended;

    private boolean isWillDiscarded;

    /** Whether {@link ReservedIds} keeps the client id from the login. */
    private boolean isReserved;

    /** @param expirySeconds as in {@link SessionStore.ClaimRequest} */
    public SessionOwnership(
            EventLoopServices loop,
            SessionOwner owner,
            ClientId client,
            boolean cleanStart,
            long expirySeconds,
            @Nullable Will will) {
        this.node = loop.node();
        this.unwritten = node.takeovers().unwritten;
        this.brokenLinks = loop.brokenLinks();
        this.loop = loop.executor();
        this.sessions = node.sessions();
        this.owner = owner;
        this.client = client;
        this.cleanStart = cleanStart;
        this.expirySeconds = expirySeconds;
        this.will = will;
    }

    /**
     * The session that this connection owns.
     *
     * @param unwritten changes after {@code claimed.state()} that the client's last connection could not write
     */
    public record Owned(Claimed claimed, List<SessionChange> unwritten) {}

    /**
     * To be called once. One callback runs when all older connections of the client are closed, or none if this
     * connection was closed before.
     *
     * @param onDone gets null if the client has a newer connection
     */
    public void acquire(Consumer<@Nullable Owned> onDone, Consumer<Throwable> onFailure) {
        claim(() -> sessions.claim(request(cleanStart)).thenApply(Granted::new), occupied -> {}, onDone, onFailure);
    }

    /**
     * The same for a login.
     *
     * @param ownsId whether the credentials are for this client id alone, which makes its session theirs
     * @param onForeign called instead if the session stays with another user
     */
    public void acquire(
            Person person,
            boolean ownsId,
            Runnable onForeign,
            Consumer<@Nullable Owned> onDone,
            Consumer<Throwable> onFailure) {
        holder = person;

        // Credentials for this client id, or without restrictions, may have whatever session is stored under the id.
        // For other logins, the metadata answers with Occupied if the session has another user, and Succession decides.
        boolean mayReplaceAll = ownsId || node.permissions().isUnrestricted(person);
        acquire(
                new Login(person, onForeign, onDone, onFailure),
                mayReplaceAll ? SessionStore.ANY_EPOCH : withoutApproval(),
                cleanStart);
    }

    /** {@link ReservedIds} keeps the client id from the login, which can at most continue a session. Call this first. */
    public void markReserved() {
        isReserved = true;
    }

    /** Members of release 2.2.0 would grant an unused id. They must apply each log entry as the other members do. */
    private long withoutApproval() {
        return isReserved && node.ports().nodes().allSupport(Feature.FORMAT_7)
                ? SessionStore.OWN_SESSION
                : SessionStore.NO_EPOCH;
    }

    private record Login(
            Person person, Runnable onForeign, Consumer<@Nullable Owned> onDone, Consumer<Throwable> onFailure) {}

    private void acquire(Login login, long approvedEpoch, boolean isFresh) {
        // The connection may have ended while Succession decided, or during the pause before a repetition.
        if (!ended) {
            claim(
                    () -> sessions.claim(request(isFresh), login.person, approvedEpoch, () -> !ended),
                    occupied -> decideSuccession(login, occupied),
                    login.onDone,
                    login.onFailure);
        }
    }

    /**
     * The metadata has not granted the claim, because the session belongs to another user. If {@link Succession} lets
     * this login have the session, the claim is sent again with the epoch of the session that was judged. If a third
     * login has claimed the client in between, the epoch differs, and the metadata answers with Occupied again.
     * See {@code EveryWayTest#cleanSessionOfAnotherUser}.
     */
    private void decideSuccession(Login login, Occupied occupied) {
        PortCall.call(
                owner,
                () -> isReserved
                        ? node.reservedIds().decide(login.person, occupied, node.succession(), owner)
                        : node.succession().decide(login.person, occupied, owner),
                outcome -> {
                    if (outcome != Succession.Outcome.REFUSED) {
                        acquire(login, occupied.claim().epoch(), cleanStart || outcome == Succession.Outcome.FRESH);
                    } else if (!ended) {
                        login.onForeign.run();
                    }
                },
                // The other user's gateway cannot tell the subscriptions of its session. Claim again without an
                // approved epoch, until that gateway answers, or its claim or lease ends.
                fault -> Retry.on(loop, OCCUPIED_PAUSES)
                        .after(
                                fault,
                                0,
                                () -> PortCall.run(() -> acquire(login, withoutApproval(), cleanStart), owner),
                                () -> failed(fault, login.onFailure)));
    }

    private ClaimRequest request(boolean isFresh) {
        LightQueues queues = node.ports().queues();
        return new ClaimRequest(
                client,
                isFresh,
                expirySeconds,
                will,
                // A new stored session gets the start of its direct queue with the claim, which saves a write before
                // the CONNACK.
                expirySeconds == 0 ? Map.of() : Map.of(queues.peerQueueOf(client), queues.recentPoint()));
    }

    /**
     * Lets the claim wait for a permit of the {@link ConnectQueue}. The permit is returned when the metadata has
     * answered, and not at the CONNACK: the takeover may wait for another gateway for seconds, and must not keep other
     * clients out.
     *
     * @param requestedAt when the CONNECT came, on the monotonic clock
     */
    public void admitBy(ConnectQueue.Ticket ticket, long requestedAt) {
        admission = new Admission(ticket, requestedAt);
    }

    /** The connection has moved here, or has renewed its credentials. */
    void continueAs(Person person) {
        holder = person;
    }

    /** Like {@link #acquire}, for a connection that moves here. */
    void unpark(Ticket ticket, Payload seal, Consumer<@Nullable Owned> onDone, Consumer<Throwable> onFailure) {
        moved = ticket.terms();
        claim(() -> sessions.unpark(ticket.claim(), seal).thenApply(Granted::new), occupied -> {}, onDone, onFailure);
    }

    /** Runs a task as soon as no request for the claim is under way, also after {@link #cancel}. */
    public void afterAnswer(Runnable task) {
        if (asking == null) {
            task.run();
        } else {
            CompletableFuture<Void> _ = asking.thenRun(() -> PortCall.execute(loop, task));
        }
    }

    private void claim(
            Supplier<CompletionStage<Answer>> request,
            Consumer<Occupied> onOccupied,
            Consumer<@Nullable Owned> onDone,
            Consumer<Throwable> onFailure) {
        node.registry().claimRequested(client);
        // The client's next claim may be answered before this one, and asks for the changes that this connection will
        // inherit. That question waits for answered. A clean start inherits nothing, but a connection that moves here
        // keeps its session, whatever its CONNECT has said.
        CompletableFuture<Void> answered = unwritten.claimRequested(client, cleanStart && moved == null);
        asking = answered;
        PortCall.call(
                owner,
                // A connection that moves here has no permit to wait for, and must not wait for its own arrival.
                moved == null ? () -> sendWhenAdmitted(request) : request,
                answer -> {
                    if (admission != null) {
                        admission.ticket.claimAnswered();
                    }
                    stopAsking();
                    try {
                        if (answer instanceof Granted granted) {
                            claimed(granted, answered, onDone, onFailure);
                        } else {
                            answered.complete(null);
                            onOccupied.accept((Occupied) answer);
                        }
                    } finally {
                        node.registry().claimAnswered(client);
                    }
                },
                fault -> {
                    stopAsking();
                    node.registry().claimAnswered(client);
                    answered.complete(null);
                    // An overtaken CONNECT has cancelled its own claim. That is no failure of the metadata, so the
                    // client gets no return code 3.
                    failed(fault, admission != null && admission.isOvertaken ? any -> onDone.accept(null) : onFailure);
                });
    }

    private void stopAsking() {
        asking = null;
        if (admission != null) {
            admission.ticket.release();
        }
    }

    /**
     * Sends the claim when gateways without a lease have released the client, and the {@link ConnectQueue} has a
     * permit.
     *
     * <p>The client may give up during these waits, and connect elsewhere. A claim that we sent afterwards would get
     * the higher epoch, and close the connection that the client really uses. So no claim is sent for a connection that
     * has ended. See {@code ReturningFleetTest#aClientThatLeavesWhileItsClaimWaitsSendsNoClaim}.
     *
     * <p>The answer waits while an earlier connection of the client is moving to this gateway. The unread packets of
     * that connection may end with a DISCONNECT, and a takeover before they are read would publish the will.
     * See {@code MoveTest#aTakeoverThatIsFasterThanTheArrivalSeesTheDisconnect}.
     */
    private CompletionStage<Answer> sendWhenAdmitted(Supplier<CompletionStage<Answer>> request) {
        Supplier<CompletionStage<Answer>> ifWanted = () -> ended || !recordClaimSent()
                ? CompletableFuture.failedStage(new CancellationException())
                : request.get();
        return node.takeovers()
                .afterRelease(client, loop, () -> admitted().thenCompose(permit -> ifWanted.get()))
                .thenCompose(answer -> node.registry().afterArrival(client).thenApply(arrived -> answer));
    }

    private CompletionStage<Void> admitted() {
        if (admission == null || ended) {
            return CompletableFuture.completedStage(null);
        }
        CompletableFuture<Void> permitted = new CompletableFuture<>();
        admission.permitted = permitted;
        admission.ticket.await(ConnectQueue.Step.CLAIM, () -> permitted.complete(null));
        return permitted;
    }

    /**
     * Returns false if the claim must not be sent. A device gives up waiting for its CONNACK without closing its
     * socket, and connects again. Under load, the {@link ConnectQueue} admits the newest CONNECT first. If the old
     * CONNECT sent its claim next, it would close the connection that the device uses.
     * See {@code ReturningFleetTest#anAttemptThatHasWaitedDoesNotTakeOverOneWhoseClaimIsUnderWay}.
     *
     * <p>A CONNECT that has waited less than {@link LaterConnections#LONG_WAIT} is not taken for abandoned: two
     * CONNECTs at nearly the same time both claim, and the epochs decide.
     */
    private boolean recordClaimSent() {
        if (admission == null) {
            return true;
        }
        admission.isOvertaken = !node.registry().recordClaimSent(client, admission.requestedAt)
                && node.host().nanos() - admission.requestedAt >= LaterConnections.LONG_WAIT.toNanos();
        return !admission.isOvertaken;
    }

    private void claimed(
            Granted granted,
            CompletableFuture<Void> answered,
            Consumer<@Nullable Owned> onDone,
            Consumer<Throwable> onFailure) {
        Claimed claimed = granted.claimed();
        claim = new Claim(client, claimed.claim().epoch()); // frees the copy of the id in the answer
        // A session without expiry is stored too if it resumes a stored session: MQTT 5.0 deletes it only at the end of
        // this connection. (ConnectOptions5ConformanceTest#endsAResumedSessionWithoutAnExpiryInterval_MQTT5_3_1_2_23)
        isStored = moved != null ? moved.isStored() : expirySeconds != 0 || claimed.isPresent();
        if (isStored) {
            unwritten.claimed(claim);
        }
        answered.complete(null);
        CompletionStage<LastChanges> elsewhere = node.takeovers().disconnectElsewhere(claimed, loop);
        inherited = node.takeovers().inherited(claimed, elsewhere);
        // Even if this connection has ended meanwhile, its claim has fenced the older connections. So they are closed
        // in any case, and the client's later connections wait behind this slot until that is done.
        // (TakeoverTest#closesTheOldConnectionEvenIfTheNewOneIsLost)
        ConnectionSlot registered = node.registry().register(claim, owner, elsewhere.thenAccept(last -> {}));
        slot = registered;
        // No session starts: the client has left, or has a newer connection already. But the metadata has given the
        // will of the last connection to this claim alone, so we still publish or discard that will.
        // (DiscardedWillTest#theWillStaysDiscardedIfTheNextConnectionEndsBeforeItsConnack)
        if (ended || registered == null) {
            CompletionStage<Void> _ =
                    publishWillOfLastConnection(claimed, othersClosed().thenCompose(closed -> elsewhere));
            // cancel() ran before the answer, and had no claim to release.
            // (MetadataOutageTest#refusesNewClientsAfterATimeoutAndReleasesLateClaims)
            if (ended) {
                releaseUnused(claimed.claim());
            } else {
                onDone.accept(null);
            }
            return;
        }
        if (admission != null) {
            registered.requestedAt = admission.requestedAt;
            admission = null; // frees the memory
        }
        CompletionStage<List<SessionChange>> changes = inherited;
        PortCall.call(
                owner,
                () -> registered
                        .othersClosed
                        .thenCompose(closed -> publishWillOfLastConnection(claimed, elsewhere))
                        .thenCompose(decided -> changes),
                last -> {
                    // If the connection has ended during the takeover, cancel() has passed the inherited changes on.
                    if (!ended) {
                        inherited = NO_CHANGES; // frees the memory
                        holdMessages(registered, granted);
                        onDone.accept(
                                last.contains(LastChanges.SESSION_ENDS) ? emptied(claimed) : new Owned(claimed, last));
                    }
                },
                fault -> failed(fault, onFailure));
    }

    /**
     * A device loses its link, reconnects, and publishes "online" while its will "offline" is still on its way to the
     * broker. Subscribers would get "offline" last. So the messages of this connection wait for the wills of earlier
     * connections, and for messages of those connections that wait in the same way.
     * See {@code WillOrderTest#messagesWaitForTheWillOfTheLastConnectionHoweverLongItTakes}.
     */
    private void holdMessages(ConnectionSlot own, Granted granted) {
        List<CompletionStage<Void>> earlier = new ArrayList<>(node.registry().holdsBefore(own.claim()));
        earlier.add(node.wills().stored(client, granted.dueWills()));
        if (!earlier.stream().allMatch(each -> each.toCompletableFuture().isDone())) {
            // The hold needs the topic of the old will, so that a SUBSCRIBE to that topic can wait. The claim returns
            // the old will only after a takeover. Otherwise we use the new will, because a device sends the same will
            // each time.
            DueWill overtaken = granted.claimed().overtaken();
            node.meters().holding.up();
            CompletionStage<Void> _ = hold(own, Stages.all(earlier), overtaken == null ? will : overtaken.will())
                    .thenRun(node.meters().holding::down);
        }
    }

    /** Holds the next messages of the connection, behind those that are held already. */
    void holdMessagesUntil(CompletionStage<Void> earlier) {
        MessageHold before = slot().hold;
        var _ = before == null ? hold(slot(), earlier, null) : before.extend(earlier);
    }

    private CompletionStage<Void> hold(ConnectionSlot own, CompletionStage<Void> earlier, @Nullable Will awaited) {
        MessageHold hold = new MessageHold(earlier, awaited, owner, loop);
        own.hold = hold;
        return hold.released.thenRun(() -> own.hold = null);
    }

    /**
     * The client has ended its session with a DISCONNECT, and has connected again at once. The new claim reached the
     * metadata before the end of the old claim, so the metadata has resumed a session that must not exist
     * [MQTT5-3.1.2-23]. Returns the session as not present, with changes that delete all that it has.
     * See {@code EndedSessionTest#startsWithoutTheSession}.
     */
    private Owned emptied(Claimed claimed) {
        LightQueues queues = node.ports().queues();
        SessionState state = claimed.state();
        List<SessionChange> changes = new ArrayList<>();
        state.subscriptions()
                .keySet()
                .forEach(filter -> changes.add(new SessionChange.Unsubscribed(filter, queues.queueOf(filter))));
        SessionField.allIn(state).forEach(field -> changes.add(field.removal()));
        state.inflight().forEach(sent -> changes.add(new SessionChange.Completed(sent.packetId())));
        state.received().keySet().forEach(packetId -> changes.add(new SessionChange.Forgotten(packetId)));
        for (QueueName queue : state.after(changes).positions().keySet()) { // the direct queue and the retry queue
            queues.recentPoint()
                    .marks()
                    .forEach((broker, logPosition) -> changes.add(new SessionChange.Moved(queue, broker, logPosition)));
        }
        return new Owned(
                new Claimed(
                        claimed.claim(),
                        false,
                        state,
                        claimed.overtaken(),
                        claimed.previousNode(),
                        claimed.fencedEpoch()),
                changes);
    }

    /**
     * This claim has fenced a connection with a will, so the will is due to this gateway [MQTT-3.1.2-8]. But the old
     * gateway may have read a DISCONNECT that has not reached the metadata. Its answer then names the epoch of that
     * connection, and we discard the will [MQTT-3.14.4-3].
     * See {@code DiscardedWillTest#aDisconnectIsRememberedWhileTheMetadataIsAway}.
     *
     * <p>Another epoch in the answer belongs to an earlier connection, and says nothing about this will.
     * See {@code DiscardedWillTest#aDisconnectDoesNotDiscardTheWillOfALaterConnection}.
     */
    private CompletionStage<Void> publishWillOfLastConnection(Claimed claimed, CompletionStage<LastChanges> elsewhere) {
        DueWill due = claimed.overtaken();
        if (due == null) {
            return CompletableFuture.completedStage(null);
        }
        CompletionStage<Void> closed = elsewhere.thenAccept(last -> {
            if (last.disconnected() == due.claim().epoch()) {
                node.wills().fence.discard(due.claim(), loop);
            }
        });
        return node.wills().publishOvertaken(due, closed, loop);
    }

    private void failed(Throwable fault, Consumer<Throwable> onFailure) {
        if (!ended) {
            onFailure.accept(fault);
        }
    }

    /** Gives the client up before a session has started. May be called again. */
    public void cancel() {
        assert loop.inEventLoop();
        if (ended) {
            return;
        }
        ended = true;
        if (claim != null) {
            releaseUnused(claim);
        } else if (admission != null && admission.ticket.isWaiting()) {
            // The claim waits for a permit, and is not sent now. Ending the wait completes the request, for which the
            // client's next connection waits in UnwrittenChanges.
            // (ReturningFleetTest#aClientThatLeavesAfterItsLoginLeavesTheQueue)
            admission.ticket.release();
            admission.permitted.complete(null);
        }
    }

    private CompletionStage<Void> othersClosed() {
        return slot == null ? CompletableFuture.completedStage(null) : slot.othersClosed;
    }

    /**
     * Ends a claim whose connection has ended before its session started. The claim has fenced the connection before
     * it, so only this claim can still store the unwritten changes of that connection. It therefore waits for them, and
     * writes them with its release. Otherwise the client would get messages again that it has acknowledged.
     * See {@code ReconnectTest#connectionWithoutConnackStoresTheChanges}.
     */
    private void releaseUnused(Claim held) {
        // A client without a CONNACK has no will. Its next claim may reach the metadata before our release, and make
        // the will due. (TakeoverTest#refusesAConnectThatHasWaitedTooLongAndLetsTheNextOneWaitToo)
        if (will != null) {
            discardWill();
        }
        if (slot != null) {
            slot.permit.end();
            node.registry().remove(slot);
        }
        endClaim(
                "claim of " + client,
                held,
                () -> othersClosed().thenCompose(closed -> inherited).thenCompose(last -> {
                    unwritten.closed(held, last);
                    // A connection that moves here has had its CONNACK, so its will counts.
                    // (MoveTest#aConnectionThatBreaksWhileItArrivesHasItsWill)
                    return moved == null ? release(held, last) : endWithWill(held, last);
                }));
    }

    public SessionOwner owner() {
        return owner;
    }

    /** To be called before the end of the claim. May be called again. */
    void discardWill() {
        if (hasWill() && !isWillDiscarded) {
            isWillDiscarded = true;
            node.wills().fence.discard(Objects.requireNonNull(claim), loop);
        }
    }

    /**
     * Notes when the connection has closed. The will may be stored much later, but must not replace a message that was
     * retained after this time. May be called again; the first call counts.
     */
    void noteClosed() {
        closedAtMillis = closedAtMillis == 0 ? node.host().millis() : closedAtMillis;
    }

    boolean hasWill() {
        return will != null || (moved != null && moved.hasWill());
    }

    /** Whether the store keeps the state of the session. */
    public boolean isStored() {
        return isStored;
    }

    /** To be called while the connection owns the client. */
    ConnectionSlot slot() {
        return Objects.requireNonNull(slot);
    }

    /**
     * A gateway that stops tells the metadata to delay the will: see {@link DrainedWill}. Returns true if the
     * connection must stay open until that is stored; {@code close} runs then.
     * See {@code DrainedWillTest#closesWhenTheDelayIsStoredAndPublishesTheWillAfterIt}.
     */
    boolean delayWillBefore(Runnable close) {
        if (drainedWill == null && hasWill() && !ended) {
            drainedWill = DrainedWill.delay(node, loop, slot().claim(), () -> {
                if (!ended) {
                    close.run();
                }
            });
        }
        return drainedWill != null && drainedWill.isWaiting();
    }

    /**
     * Why the connection ends after a later claim of the client. An operator who moves or deletes a session claims it
     * too, and marks the slot before. See {@code SessionEventsTest#aChangeOfTheSessionByAnOperatorIsNoTakeover}.
     */
    DisconnectReason takeoverReason() {
        return node.host().millis() < slot().sessionChangeUntilMillis
                ? DisconnectReason.SESSION_CHANGED
                : DisconnectReason.TAKEN_OVER;
    }

    /**
     * Gives the client up at the end of its session.
     *
     * @param unsaved changes of the session that are not written
     * @param accepted whether the client was sent a CONNACK that accepts it; otherwise it has no will
     * @param newExpirySeconds session expiry that the client chose in its DISCONNECT; null if it chose none
     */
    public void end(
            List<SessionChange> unsaved, DisconnectReason reason, boolean accepted, @Nullable Long newExpirySeconds) {
        Claim held = Objects.requireNonNull(claim);
        ConnectionSlot registered = Objects.requireNonNull(slot);
        ended = true;
        noteClosed();
        // A client that leaves properly is not flapping, however often it connects.
        if (reason == DisconnectReason.DISCONNECT || reason == DisconnectReason.DISCONNECT_WITH_WILL) {
            node.connectionLimiter().forgive(client);
        }
        registered.permit.end();
        List<SessionChange> changes =
                isStored ? node.takeovers().sends.addIfUnfinished(registered.permit, unsaved) : unsaved;
        boolean endsSession = newExpirySeconds != null && newExpirySeconds == 0;
        List<SessionChange> progress = LastChanges.ofEnd(held.epoch(), changes).changes();
        unwritten.closed(held, endsSession ? List.of(LastChanges.SESSION_ENDS) : progress);
        node.registry().remove(registered);
        // The claim is fenced, and its will is the task of the next claim or of the metadata. Usually the next
        // connection gets our changes with the answer to its takeover.
        if (reason.isClaimLost()) {
            // In two cases we also send them to the metadata. If the lease has ended, no connection may have followed,
            // and the metadata still applies the changes of the client's last claim.
            // (ReconnectTest#acknowledgementsOutlastTheLossOfTheLease)
            // (TakeoverTest#aReplacedConnectionWritesItsChangesItselfIfItsLeaseIsInDoubt)
            boolean mayLackLease = reason == DisconnectReason.LEASE_LOST
                    || !node.ports().nodes().isLeaseSure();
            // And if the next connection is at another gateway, that gateway may be unable to reach this one. The
            // metadata keeps the changes of a fenced claim for a while, where Takeovers.findLateEnd finds them.
            // (TakeoverTest#aReplacedConnectionLeavesItsEndInTheMetadataForAnotherNode)
            boolean passesOn = isStored && node.registry().find(client) == null;
            List<SessionChange> passed = new ArrayList<>(progress);
            // The end of the session must take the same way.
            // (TakeoverTest#aReplacedConnectionLeavesItsEndInTheMetadataForAnotherNode)
            if (endsSession && passesOn) {
                passed.add(LastChanges.SESSION_ENDS);
            }
            // The next gateway waits for a late end even if it has no changes. Without a lease, only changes are worth
            // a write.
            if (mayLackLease ? !passed.isEmpty() : passesOn) {
                endClaim("changes of " + client, held, () -> release(held, passed));
            } else {
                claimEnded(held);
            }
            return;
        }
        List<SessionChange> last = new ArrayList<>(changes);
        if (newExpirySeconds != null && isStored) {
            last.add(new SessionChange.ExpiresAfter(newExpirySeconds));
        }
        // A release ends the claim without its will [MQTT-3.1.2-10] [MQTT-3.14.4-3]. A client that was refused has no
        // will. (MetadataOutageTest#refusesAPersistentSessionThatCannotBeStoredWithoutItsWill)
        // And isWillDiscarded shows that a DISCONNECT has discarded the will before the connection ended for another
        // reason.
        if (!hasWill() || !accepted || reason.discardsWill() || isWillDiscarded) {
            Supplier<CompletionStage<Void>> release = () -> release(held, last);
            endClaim(
                    "claim of " + client,
                    held,
                    behindHeldMessages(reason, registered.permit.hasMessages() ? afterBrokerChange(release) : release));
            return;
        }
        Supplier<CompletionStage<Void>> withWill = () -> endWithWill(held, last);
        // The end waits during a change of brokers only if something must be sent. The will of a drained client is
        // delayed, and this gateway may be gone before the change ends.
        // (DrainedWillTest#aHoldOfMessagesDoesNotDelayTheEndOfADrainedClient)
        boolean sends = drainedWill == null || registered.permit.hasMessages();
        endClaim(
                "will and claim of " + client,
                held,
                behindHeldMessages(reason, sends ? afterBrokerChange(withWill) : withWill));
    }

    /**
     * The connection has closed while its messages wait in a {@link MessageHold}. The metadata retains a message only
     * under a live claim, and the will must follow the messages. So the claim ends after they have left the hold.
     * See {@code WillOrderTest#theNextWillFollowsTheHeldMessages}.
     *
     * <p>Thousands of links can break together, so {@link BrokenLinks} paces their ends.
     */
    private Supplier<CompletionStage<Void>> behindHeldMessages(
            DisconnectReason reason, Supplier<CompletionStage<Void>> end) {
        Supplier<CompletionStage<Void>> paced = reason.isBrokenLink() ? () -> brokenLinks.add(end) : end;
        MessageHold hold = slot().hold;
        return hold == null
                ? paced
                : () -> hold.released.thenCompose(done -> node.store().afterAdmissions(client, loop, paced));
    }

    private Supplier<CompletionStage<Void>> afterBrokerChange(Supplier<CompletionStage<Void>> end) {
        return () -> node.takeovers().afterBrokerChange(slot(), loop, end);
    }

    private CompletionStage<Void> endWithWill(Claim held, List<SessionChange> last) {
        CompletionStage<Void> delayed =
                drainedWill == null ? CompletableFuture.completedStage(null) : drainedWill.stored;
        // If the lease has ended, the metadata refuses an end with changes. untilDone then repeats it without them, and
        // a release stores them afterwards. The release must not come first, because it would discard the will of a
        // live claim. (TakeoverTest#aReleaseStoresTheChangesIfTheEndWithAWillIsRefused)
        return untilDone(
                        last,
                        some -> delayed.thenCompose(done -> sessions.end(held, some))
                                .thenCompose(due -> some.size() < last.size()
                                        ? release(held, last).thenApply(stored -> due)
                                        : CompletableFuture.completedStage(due)))
                .thenCompose(due -> due.map(owned -> node.wills()
                                .publishEnded(
                                        // The rights of the present login decide about the will: the client may have
                                        // renewed its login since the claim.
                                        holder == null ? owned : new DueWill(owned.claim(), owned.will(), holder),
                                        closedAtMillis,
                                        loop))
                        .orElse(CompletableFuture.completedStage(null)));
    }

    Ticket.Terms terms() {
        return new Ticket.Terms(cleanStart, expirySeconds, isStored, hasWill());
    }

    /** If it succeeds, {@link #leave} or {@link #endParked} must follow. */
    CompletionStage<Void> park(List<SessionChange> last, Payload seal, Duration patience) {
        Claim held = slot().claim();
        return Retry.on(loop, PAUSES).run(failures -> sessions.park(held, last, seal, patience));
    }

    /** Gives a parked client up, instead of {@link #end}. */
    void leave() {
        ended = true;
        unwritten.closed(slot().claim(), List.of());
        unwritten.ended(slot().claim());
        node.registry().remove(slot());
    }

    /**
     * The connection has ended while its session was being parked. Parking has ended the claim, so {@link #end} had no
     * effect, and the will would wait for the whole time-out of the move. So we take the session back, and end the new
     * claim. See {@code MoveTest#aConnectionThatBreaksWhileItIsParkedHasItsWillAtOnce}.
     *
     * <p>That end has no will if an operator has discarded it.
     * See {@code MoveObstaclesTest#anOperatorEndsASessionThatIsBeingParked}.
     */
    void endParked(Payload seal, DisconnectReason reason) {
        CompletionStage<Void> _ = node.pendingWrites()
                .add(
                        "parked claim of " + client,
                        () -> Retry.on(loop, PAUSES)
                                .run(failures -> sessions.unpark(slot().claim(), seal))
                                .thenCompose(again -> reason.discardsWill()
                                        ? release(again.claim(), List.of())
                                        : endWithWill(again.claim(), List.of())));
    }

    private void endClaim(String what, Claim held, Supplier<CompletionStage<Void>> write) {
        CompletionStage<Void> _ = node.pendingWrites()
                .add(what, () -> node.store().afterAdmissions(client, loop, write))
                .whenComplete((done, fault) -> claimEnded(held));
    }

    private void claimEnded(Claim held) {
        unwritten.ended(held);
    }

    private CompletionStage<Void> release(Claim held, List<SessionChange> last) {
        return untilDone(last, changes -> sessions.release(held, changes));
    }

    /**
     * Ends the claim, and repeats that while the store is away. If the store refuses the changes, the claim ends
     * without them: otherwise the client would count as connected until this gateway stops.
     * See {@code TakeoverTest#aClaimEndsWithoutChangesThatTheMetadataRefuses}.
     */
    private <T> CompletionStage<T> untilDone(
            List<SessionChange> last, Function<List<SessionChange>, CompletionStage<T>> call) {
        CompletionStage<T> done = Retry.on(loop, PAUSES).run(failures -> call.apply(last));
        return last.isEmpty() ? done : done.exceptionallyCompose(fault -> untilDone(List.of(), call));
    }
}
