// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Successor;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.persist.UnwrittenChanges;
import org.apache.rocketmq.mqtt.cs.session.publish.MessageHold;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishPermit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection per client on this node [MQTT-3.1.4-2]: the connection with the highest epoch. The answers to
 * two claims can arrive in any order and on different event loops, so the order of the calls says nothing. Safe for any
 * thread.
 */
public final class ConnectionRegistry {

    private static final CompletionStage<Void> NO_OTHERS = CompletableFuture.completedStage(null);

    private final Host host;
    private final ConcurrentHashMap<ClientId, ConnectionSlot> slots = new ConcurrentHashMap<>();

    /** The slots that have a channel. The others are sessions of groups, queues and forwards, or of an operator. */
    private final AtomicInteger clients = new AtomicInteger();

    /** Closed connections until the store has finished their last messages, which {@code PendingRequests} limits. */
    private final ConcurrentNavigableMap<Claim, ConnectionSlot> storing =
            new ConcurrentSkipListMap<>(UnwrittenChanges.BY_CLIENT_AND_EPOCH);

    /** Connections that are moving here, until they have read the packets that came with their tickets. */
    private final ConcurrentHashMap<ClientId, CompletionStage<Void>> arrivals = new ConcurrentHashMap<>();

    private final ConcurrentHashMap<ClientId, PendingClaims> pendingClaims = new ConcurrentHashMap<>();

    /**
     * Connections of one client that wait for their claim.
     *
     * @param highestEpoch epoch of another connection that was seen meanwhile: older claims come too late
     * @param latestSent arrival time of the newest CONNECT with a sent claim, on the monotonic clock; null if none
     */
    private record PendingClaims(
            int count, long highestEpoch, @Nullable Long latestSent) {
        PendingClaims plus(int more) {
            return new PendingClaims(count + more, highestEpoch, latestSent);
        }

        PendingClaims after(long epoch) {
            return new PendingClaims(count, Math.max(highestEpoch, epoch), latestSent);
        }

        boolean hasSentLater(long requestedAt) {
            return latestSent != null && latestSent - requestedAt > 0;
        }
    }

    /** Completes at the next loss of the lease. */
    private volatile CompletableFuture<Void> leaseEnd = new CompletableFuture<>();

    ConnectionRegistry(Host host) {
        this.host = host;
    }

    /** @param node empty for this one */
    record Asker(Claim claim, String node) {}

    /** The registration of one connection. */
    static final class ConnectionSlot {
        private final Claim claim;
        private final SessionOwner owner;

        // Of the CONNECT, which another gateway may have read.
        volatile long connectedAtMillis;
        volatile long firstEpoch;

        /** When the CONNECT came, on the monotonic clock. */
        volatile long requestedAt;

        /** Null if nothing has had to precede the messages of this connection. Any thread reads it. */
        volatile @Nullable MessageHold hold;

        final PublishPermit permit = new PublishPermit();

        /** Completes, on any thread, when all older connections of the client are closed. */
        final CompletionStage<Void> othersClosed;

        /** Completes, on any thread, when the client's next connection asks for the last changes of this one. */
        final CompletableFuture<Asker> asked = new CompletableFuture<>();

        private final CompletableFuture<Void> closed = new CompletableFuture<>();
        private final CompletableFuture<Void> leaseEnd;
        /** The client's new connection, if it ended this one; the gateway is empty if it is this one. */
        volatile @Nullable Successor successor;
        /** Whether a drain has told the connection to close. It stays registered until its messages are answered. */
        volatile boolean isSentAway;

        /** Until then, a claim of the client counts as that of an operator. In milliseconds since 1970. */
        volatile long sessionChangeUntilMillis;

        private ConnectionSlot(
                Claim claim,
                SessionOwner owner,
                @Nullable ConnectionSlot previous,
                CompletionStage<Void> closedElsewhere,
                CompletableFuture<Void> leaseEnd) {
            this.claim = claim;
            this.leaseEnd = leaseEnd;
            this.firstEpoch = claim.epoch();
            this.owner = owner;
            // The previous slot counts as closed only after its own predecessors, so this waits for the whole chain.
            // (ConnectionRegistryTest#thirdConnectionWaitsForTheFirstEvenIfTheSecondIsClosed)
            if (previous != null) {
                this.othersClosed = previous.closed.thenCompose(done -> closedElsewhere);
            } else {
                this.othersClosed = closedElsewhere.toCompletableFuture().isDone() ? NO_OTHERS : closedElsewhere;
            }
        }

        Claim claim() {
            return claim;
        }

        SessionOwner owner() {
            return owner;
        }

        /** The address of the client; empty for a shared group. */
        String address() {
            return owner instanceof ChannelOwner connection
                    ? ConnectionOrigin.of(connection.channel()).address()
                    : "";
        }

        /** The port to which the client has connected; 0 for a shared group. */
        int localPort() {
            return owner instanceof ChannelOwner connection
                            && connection.channel().localAddress() instanceof InetSocketAddress local
                    ? local.getPort()
                    : 0;
        }

        boolean hasLostLease() {
            return leaseEnd.isDone();
        }

        /** @param claim null unless the client's next connection asks for the last changes */
        private void followedBy(Successor by, @Nullable Claim claim) {
            if (successor == null) {
                successor = by;
            }
            if (claim != null) {
                asked.complete(new Asker(claim, by.gateway()));
            }
        }

        private void disconnect(EndRequest why) {
            permit.end();
            owner.end(why);
        }
    }

    void arrives(ClientId client, CompletionStage<Void> arrived) {
        arrivals.put(client, arrived);
        CompletionStage<Void> _ = arrived.thenRun(() -> arrivals.remove(client, arrived));
    }

    /**
     * Completes when no connection of the client is moving here. The packets that come with such a connection may end
     * with a DISCONNECT, and a takeover before they are read would publish the will.
     * See {@code MoveTest#aTakeoverThatIsFasterThanTheArrivalSeesTheDisconnect}.
     */
    CompletionStage<Void> afterArrival(ClientId client) {
        CompletionStage<Void> arrived = arrivals.get(client);
        return arrived == null ? CompletableFuture.completedStage(null) : arrived;
    }

    /** A connection requests a claim. {@link #claimAnswered} must follow in any case. */
    void claimRequested(ClientId client) {
        pendingClaims.merge(client, new PendingClaims(1, 0, null), (all, one) -> all.plus(1));
    }

    /** A requested claim is about to be sent. Returns false if the claim for a later CONNECT was sent before. */
    boolean recordClaimSent(ClientId client, long requestedAt) {
        PendingClaims now = pendingClaims.computeIfPresent(
                client,
                (key, all) -> all.hasSentLater(requestedAt)
                        ? all
                        : new PendingClaims(all.count, all.highestEpoch, requestedAt));
        return now == null || !now.hasSentLater(requestedAt);
    }

    /** The connection is registered, or has failed. */
    void claimAnswered(ClientId client) {
        pendingClaims.computeIfPresent(client, (key, all) -> all.count == 1 ? null : all.plus(-1));
    }

    /**
     * A claim with this epoch exists. Connections here that still wait for their answers may get lower epochs, and by
     * then the newer connection may be at another gateway, or closed again. So the epoch is remembered while any of
     * them waits. See {@code TakeoverTest#refusesAPendingConnectIfANewerConnectionHasComeAndGone}.
     */
    private void refuseOlder(Claim claim) {
        pendingClaims.computeIfPresent(claim.client(), (key, all) -> all.after(claim.epoch()));
    }

    /**
     * Registers a connection and disconnects the client's older one.
     *
     * @param closedElsewhere completes when the client's connection to another node is closed
     * @return null if the client has a newer connection, here or elsewhere
     */
    @Nullable
    ConnectionSlot register(Claim claim, SessionOwner owner, CompletionStage<Void> closedElsewhere) {
        ClientId client = claim.client();
        ConnectionSlot previous;
        ConnectionSlot slot;
        do {
            previous = slots.get(client);
            // The answer to a later claim has arrived first.
            // (ConnectionRegistryTest#refusesALowerEpochThatArrivesLater)
            if (previous != null && previous.claim.epoch() >= claim.epoch()) {
                return null;
            }
            slot = new ConnectionSlot(claim, owner, previous, closedElsewhere, leaseEnd);
            slot.connectedAtMillis = host.millis();
            slot.requestedAt = host.nanos();
        } while (previous == null ? slots.putIfAbsent(client, slot) != null : !slots.replace(client, previous, slot));
        clients.addAndGet(clientsIn(slot) - clientsIn(previous));
        var _ = takeOver(previous, claim, new Successor("", previous == null ? "" : slot.address()), true);
        refuseOlder(claim);
        // Another gateway may have asked for a takeover while this claim was under way, and found no slot to close.
        // That request notes its epoch and then looks for a slot; we add the slot and then look for an epoch. So at
        // least one of the two threads sees the other. (TakeoverTest#refusesAPendingConnectIfAnotherNodeHasANewerClaim)
        PendingClaims others = pendingClaims.get(client);
        if (others != null && others.highestEpoch > claim.epoch()) {
            remove(slot);
            return null;
        }
        return slot;
    }

    /** Removes a connection. To be called after {@link PublishPermit#close}. */
    void remove(ConnectionSlot slot) {
        ClientId client = slot.claim.client();
        CompletionStage<Void> last = slot.permit.lastMessages();
        // The store still has messages of this connection. A takeover and a repeated message of QoS 2 must find the
        // slot, to wait for them. (ConnectionRegistryTest#knowsEachClosedConnectionUntilItsLastMessageIsStored)
        if (!last.toCompletableFuture().isDone()) {
            storing.put(slot.claim, slot);
            CompletionStage<Void> _ = last.thenRun(() -> storing.remove(slot.claim));
        }
        Runnable forget = () -> {
            // A later connection may have replaced the slot already.
            if (slots.remove(client, slot)) {
                clients.addAndGet(-clientsIn(slot));
            }
            slot.closed.complete(null);
        };
        if (slot.othersClosed.toCompletableFuture().isDone()) {
            forget.run();
        } else {
            // This connection has ended while it waited for older connections. If its slot were gone, the client's next
            // connection would not wait for them. (TakeoverTest#answersAThirdNodeAfterTheFirstHasAnswered)
            // Thousands of slots can wait in a chain, so a direct call could overflow the stack.
            // (ConnectionRegistryTest#releasesThousandsOfConnectionsThatHaveWaitedForAnotherNode)
            slot.othersClosed.whenComplete((done, fault) -> PortCall.execute(slot.owner.executor(), forget));
        }
    }

    /** This node has lost its lease, and all its claims with it. */
    public void disconnectAll() {
        CompletableFuture<Void> ended = leaseEnd;
        leaseEnd = new CompletableFuture<>();
        ended.complete(null);
        // A claim that is under way may have been granted under the lost lease, and has then ended with it.
        // (TakeoverTest#refusesPendingConnectsAfterTheLossOfTheLease)
        pendingClaims.replaceAll((client, all) -> all.after(Long.MAX_VALUE));
        slots.values().forEach(slot -> slot.disconnect(EndRequest.LEASE_LOST));
    }

    /**
     * Disconnects the client if its connection is older than the claim, and refuses older connections that still wait
     * for a claim.
     *
     * @param node to which the client is connected now; empty for this one
     * @return completes, on any thread, when the older connection is closed
     */
    CompletionStage<Void> disconnectOlder(Claim claim, String node) {
        refuseOlder(claim);
        ConnectionSlot slot = slots.get(claim.client());
        return takeOver(slot, claim, new Successor(node, ""), true);
    }

    /** Disconnects a client that is connected to another node now. */
    void disconnect(ClientId client, String node) {
        var _ = takeOver(slots.get(client), new Claim(client, Long.MAX_VALUE), new Successor(node, ""), false);
    }

    /** Tells the connections before a claim of their successor, and closes the open one. Completes when it is closed. */
    private CompletionStage<Void> takeOver(@Nullable ConnectionSlot open, Claim later, Successor by, boolean asks) {
        before(open, later).forEach(slot -> slot.followedBy(by, asks ? later : null));
        // A request can come late, when the client has returned here with a newer claim.
        // (TakeoverTest#doesNotCloseAConnectionForAnOlderClaim)
        if (open == null || open.claim.epoch() >= later.epoch()) {
            return CompletableFuture.completedStage(null);
        }
        open.disconnect(EndRequest.TAKEN_OVER);
        return open.closed;
    }

    /** The client's connections before a claim that are open, or still store their last messages. */
    Stream<ConnectionSlot> before(Claim later) {
        return before(slots.get(later.client()), later);
    }

    /**
     * The caller looks the open slot up first. A closing slot enters {@link #storing} before it leaves {@link #slots},
     * so in the other order both lookups could miss it.
     */
    private Stream<ConnectionSlot> before(@Nullable ConnectionSlot open, Claim later) {
        Claim first = new Claim(later.client(), Long.MIN_VALUE);
        return Stream.concat(Stream.ofNullable(open), storing.subMap(first, later).values().stream())
                .filter(slot -> slot.claim.epoch() < later.epoch());
    }

    /** The ends of the {@link MessageHold}s that the client's connections before a claim still have. */
    List<CompletionStage<Void>> holdsBefore(Claim later) {
        return before(later)
                .flatMap(slot -> Stream.ofNullable(slot.hold))
                .<CompletionStage<Void>>map(hold -> hold.released)
                .toList();
    }

    /** Completes when the store has finished the messages of the client's closed connections. */
    CompletionStage<Void> lastMessagesOf(ClientId client) {
        return Stages.all(before(new Claim(client, Long.MAX_VALUE))
                .map(slot -> slot.permit.lastMessages())
                .toList());
    }

    @Nullable
    ConnectionSlot find(ClientId client) {
        return slots.get(client);
    }

    /** The registered connections. Shows later changes. */
    Collection<ConnectionSlot> all() {
        return slots.values();
    }

    private static int clientsIn(@Nullable ConnectionSlot slot) {
        return slot != null && slot.owner instanceof ChannelOwner ? 1 : 0;
    }

    int clients() {
        return clients.get();
    }

    /** The number of registered connections. */
    public int size() {
        return slots.size();
    }
}
