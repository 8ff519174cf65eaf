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
import org.apache.rocketmq.mqtt.common.internal.port.Sessions;
import org.apache.rocketmq.mqtt.common.internal.port.Sessions.Answer;
import org.apache.rocketmq.mqtt.common.internal.port.Sessions.Granted;
import org.apache.rocketmq.mqtt.common.internal.port.Sessions.Occupied;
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
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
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
 * Gives the client up exactly once, even if the claim arrives after the connection was closed. Event loop only.
 */
public final class SessionOwnership {

    private static final Backoff PAUSES = new Backoff(200, 1_000);
    private static final Backoff OCCUPIED_PAUSES = new Backoff(250, 250);
    private static final CompletionStage<List<SessionChange>> NO_CHANGES = CompletableFuture.completedStage(List.of());

    private final NodeServices node;
    private final UnwrittenChanges unwritten;
    private final BrokenLinks brokenLinks;
    private final EventExecutor loop;
    private final Sessions sessions;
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

        /** The queue has preferred a later CONNECT of the client, which this one must not take over. */
        boolean isOvertaken;

        Admission(ConnectQueue.Ticket ticket, long requestedAt) {
            this.ticket = ticket;
            this.requestedAt = requestedAt;
        }
    }
    /** A claim that waits reads it on any thread. */
    private volatile boolean ended;

    /** Completes with the write that ends the claim, on the thread of that write. Null unless the will is discarded. */
    private @Nullable CompletableFuture<Void> claimEnd;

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

        boolean mayReplaceAll = ownsId || node.permissions().isUnrestricted(person);
        acquire(
                new Login(person, onForeign, onDone, onFailure),
                mayReplaceAll ? Sessions.ANY_EPOCH : Sessions.NO_EPOCH,
                cleanStart);
    }

    private record Login(
            Person person, Runnable onForeign, Consumer<@Nullable Owned> onDone, Consumer<Throwable> onFailure) {}

    private void acquire(Login login, long approvedEpoch, boolean isFresh) {
        if (!ended) {
            claim(
                    () -> sessions.claim(request(isFresh), login.person, approvedEpoch, () -> !ended),
                    occupied -> decideSuccession(login, occupied),
                    login.onDone,
                    login.onFailure);
        }
    }

    private void decideSuccession(Login login, Occupied occupied) {
        PortCall.call(
                owner,
                () -> node.succession().decide(login.person, occupied, owner),
                outcome -> {
                    if (outcome != Succession.Outcome.REFUSED) {
                        acquire(login, occupied.claim().epoch(), cleanStart || outcome == Succession.Outcome.FRESH);
                    } else if (!ended) {
                        login.onForeign.run();
                    }
                },
                // until the other claim or its lease ends
                fault -> Retry.on(loop, OCCUPIED_PAUSES)
                        .after(
                                fault,
                                0,
                                () -> PortCall.run(() -> acquire(login, Sessions.NO_EPOCH, cleanStart), owner),
                                () -> failed(fault, login.onFailure)));
    }

    private ClaimRequest request(boolean isFresh) {
        LightQueues queues = node.ports().queues();
        return new ClaimRequest(
                client,
                isFresh,
                expirySeconds,
                will,
                expirySeconds == 0 ? Map.of() : Map.of(queues.peerQueueOf(client), queues.recentPoint()));
    }

    /**
     * Lets the claim wait for a permit, and returns that with the answer: what follows may wait for another gateway.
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
            CompletableFuture<Void> unused = asking.thenRun(() -> PortCall.execute(loop, task));
        }
    }

    private void claim(
            Supplier<CompletionStage<Answer>> request,
            Consumer<Occupied> onOccupied,
            Consumer<@Nullable Owned> onDone,
            Consumer<Throwable> onFailure) {
        node.registry().claimRequested(client);
        CompletableFuture<Void> answered = unwritten.claimRequested(client, cleanStart && moved == null);
        asking = answered;
        PortCall.call(
                owner,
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
                    failed(fault, admission != null && admission.isOvertaken ? any -> onDone.accept(null) : onFailure);
                });
    }

    private void stopAsking() {
        asking = null;
        if (admission != null) {
            admission.ticket.release();
        }
    }

    /** The claim of a connection that has ended meanwhile could close the client's next one. */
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
        isStored = moved != null ? moved.isStored() : expirySeconds != 0 || claimed.isPresent();
        if (isStored) {
            unwritten.claimed(claim);
        }
        answered.complete(null);
        CompletionStage<LastChanges> elsewhere = node.takeovers().disconnectElsewhere(claimed, loop);
        inherited = node.takeovers().inherited(claimed, elsewhere);
        // even if this connection has ended, it ends the older ones, and later ones must wait for them
        ConnectionSlot registered = node.registry().register(claim, owner, elsewhere.thenAccept(last -> {}));
        slot = registered;
        if (ended || registered == null) {
            CompletionStage<Void> unused =
                    publishWillOfLastConnection(claimed, othersClosed().thenCompose(closed -> elsewhere));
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
                    if (!ended) {
                        inherited = NO_CHANGES; // frees the memory
                        holdMessages(registered, granted);
                        onDone.accept(
                                last.contains(LastChanges.SESSION_ENDS) ? emptied(claimed) : new Owned(claimed, last));
                    }
                },
                fault -> failed(fault, onFailure));
    }

    /** The wills of earlier connections precede the messages of this one, and so do messages that wait for them. */
    private void holdMessages(ConnectionSlot own, Granted granted) {
        List<CompletionStage<Void>> earlier = new ArrayList<>(node.registry().holdsBefore(own.claim()));
        earlier.add(node.wills().stored(client, granted.dueWills()));
        if (!earlier.stream().allMatch(each -> each.toCompletableFuture().isDone())) {
            // Only a takeover shows the old will, but a device gives each connection the same one.
            DueWill overtaken = granted.claimed().overtaken();
            node.meters().holding.up();
            CompletionStage<Void> unused = hold(own, Stages.all(earlier), overtaken == null ? will : overtaken.will())
                    .thenRun(node.meters().holding::down);
        }
    }

    /** Holds the next messages of the connection, behind those that are held already. */
    void holdMessagesUntil(CompletionStage<Void> earlier) {
        MessageHold before = slot().hold;
        CompletionStage<Void> unused = before == null ? hold(slot(), earlier, null) : before.extend(earlier);
    }

    private CompletionStage<Void> hold(ConnectionSlot own, CompletionStage<Void> earlier, @Nullable Will awaited) {
        MessageHold hold = new MessageHold(earlier, awaited, owner, loop);
        own.hold = hold;
        return hold.released.thenRun(() -> own.hold = null);
    }

    /** The last connection has ended the session with its DISCONNECT, but this claim was faster [MQTT5-3.1.2-23]. */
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
     * The metadata knows of no DISCONNECT of the last connection [MQTT-3.1.2-8], but its gateway may [MQTT-3.14.4-3]. Only
     * this claim has made its will due.
     */
    private CompletionStage<Void> publishWillOfLastConnection(Claimed claimed, CompletionStage<LastChanges> elsewhere) {
        DueWill due = claimed.overtaken();
        if (due == null) {
            return CompletableFuture.completedStage(null);
        }
        CompletionStage<Void> closed = elsewhere.thenAccept(last -> {
            if (last.disconnected() == due.claim().epoch()) {
                node.wills().fence.discard(due.claim(), CompletableFuture.completedStage(null), loop);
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
            admission.ticket.release(); // the client's next connection would wait for this turn
            admission.permitted.complete(null);
        }
    }

    private CompletionStage<Void> othersClosed() {
        return slot == null ? CompletableFuture.completedStage(null) : slot.othersClosed;
    }

    /** A claim without a session lasts until the claim before it has ended, and passes its changes on. */
    private void releaseUnused(Claim held) {
        if (will != null) { // the next claim may come first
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
                    return moved == null ? release(held, last) : endWithWill(held, last);
                }));
    }

    public SessionOwner owner() {
        return owner;
    }

    /** To be called before the end of the claim. May be called again. */
    void discardWill() {
        if (hasWill() && claimEnd == null) {
            claimEnd = new CompletableFuture<>();
            node.wills().fence.discard(Objects.requireNonNull(claim), claimEnd, loop);
        }
    }

    /** The will belongs to this moment, however long it waits to be stored. May be called again. */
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

    /** Whether a stopping gateway must keep the connection open for now. If so, {@code close} runs later. */
    boolean delayWillBefore(Runnable close) {
        if (drainedWill == null && hasWill() && !ended) {
            drainedWill = DrainedWill.delay(node, loop, slot().claim(), () -> claimEnd != null, () -> {
                if (!ended) {
                    close.run();
                }
            });
        }
        return drainedWill != null && drainedWill.isWaiting();
    }

    /** Why the connection ends after a later claim of the client. */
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
        if (reason.isClaimLost()) {
            // The client's next gateway may not reach this one.
            boolean mayLackLease = reason == DisconnectReason.LEASE_LOST
                    || !node.ports().nodes().isLeaseSure();
            boolean passesOn =
                    isStored && sessions.keepsLateEnds() && node.registry().find(client) == null;
            List<SessionChange> passed = new ArrayList<>(progress);
            if (endsSession && passesOn) {
                passed.add(LastChanges.SESSION_ENDS);
            }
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
        if (!hasWill() || !accepted || reason.discardsWill() || claimEnd != null) {
            // without the will [MQTT-3.1.2-10] [MQTT-3.14.4-3]
            Supplier<CompletionStage<Void>> release = () -> release(held, last);
            endClaim(
                    "claim of " + client,
                    held,
                    behindHeldMessages(reason, registered.permit.hasMessages() ? afterBrokerChange(release) : release));
            return;
        }
        Supplier<CompletionStage<Void>> withWill = () -> endWithWill(held, last);
        // A drained client's will is not sent now, and its gateway may be gone before a hold ends.
        boolean sends = drainedWill == null || registered.permit.hasMessages();
        endClaim(
                "will and claim of " + client,
                held,
                behindHeldMessages(reason, sends ? afterBrokerChange(withWill) : withWill));
    }

    /**
     * Ends the claim behind the held messages: the metadata would refuse to retain them afterwards. Links can break by the
     * thousand, so their ends also wait for each other.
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
        // After the end of the lease, only a release can store the changes. It would discard the will before the end.
        return untilDone(
                        last,
                        some -> delayed.thenCompose(done -> sessions.end(held, some))
                                .thenCompose(due -> some.size() < last.size()
                                        ? release(held, last).thenApply(stored -> due)
                                        : CompletableFuture.completedStage(due)))
                .thenCompose(due -> due.map(owned -> node.wills()
                                .publishEnded(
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

    /** The session has ended while it was parked, so {@link #end} had no effect on the metadata. */
    void endParked(Payload seal, DisconnectReason reason) {
        CompletionStage<Void> unused = node.pendingWrites()
                .add(
                        "parked claim of " + client,
                        () -> Retry.on(loop, PAUSES)
                                .run(failures -> sessions.unpark(slot().claim(), seal))
                                .thenCompose(again -> reason.discardsWill()
                                        ? release(again.claim(), List.of())
                                        : endWithWill(again.claim(), List.of())));
    }

    private void endClaim(String what, Claim held, Supplier<CompletionStage<Void>> write) {
        CompletionStage<Void> unused = node.pendingWrites()
                .add(what, () -> node.store().afterAdmissions(client, loop, write))
                .whenComplete((done, fault) -> claimEnded(held));
    }

    private void claimEnded(Claim held) {
        unwritten.ended(held);
        node.wills().fence.claimEnded(held, loop);
        if (claimEnd != null) {
            claimEnd.complete(null);
        }
    }

    private CompletionStage<Void> release(Claim held, List<SessionChange> last) {
        return untilDone(last, changes -> sessions.release(held, changes));
    }

    /** If the store refuses the changes, the claim must end without them. */
    private <T> CompletionStage<T> untilDone(
            List<SessionChange> last, Function<List<SessionChange>, CompletionStage<T>> call) {
        CompletionStage<T> done = Retry.on(loop, PAUSES).run(failures -> call.apply(last));
        return last.isEmpty() ? done : done.exceptionallyCompose(fault -> untilDone(List.of(), call));
    }
}
