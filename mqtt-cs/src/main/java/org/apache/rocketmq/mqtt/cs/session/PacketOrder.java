// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.collect.SlimQueue;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.cs.codec.Packet;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.apache.rocketmq.mqtt.cs.session.connection.LastAcks;
import org.apache.rocketmq.mqtt.cs.session.connection.PendingRequests;
import org.jspecify.annotations.Nullable;

/**
 * Lets the packets of one connection take effect in the order in which they were sent. Several PUBLISH, SUBSCRIBE or
 * UNSUBSCRIBE packets in a row run in parallel; a packet of another kind waits until they are finished, and all later
 * packets wait behind it. The end of the input and faults in it keep their place in this order.
 *
 * <p>Acknowledgements of deliveries do not come here, and a PINGREQ keeps its place only for a moment. No packet waits
 * for anything that the client must send later, so there is no deadlock when the gateway stops reading. Waiting packets
 * count as {@link PendingRequests}, which limits them. Event loop only; ends with the session.
 */
final class PacketOrder {

    /** Approximate memory for a waiting packet without its content. */
    private static final int PACKET_SIZE = 100;

    /** Clients close the connection if the PINGRESP is late. */
    static final Duration LONGEST_PING_WAIT = Duration.ofMillis(250);

    private final ClientConnection connection;
    private final PendingRequests requests;
    private final Session session;
    private final Consumer<Packet> apply;
    private final Queue<Waiting> waiting = new SlimQueue<>();
    private KnownMessages known = KnownMessages.NOT_AWAITED;
    private @Nullable Future<?> pingTimer;
    /** Whether the client has published, or has resumed its session, since its last SUBSCRIBE. */
    private boolean published;
    /** Whether the next PUBLISH must wait until the last one is stored. */
    private boolean lastIsAlone;

    /**
     * Whether {@link #proceed} is running. A packet that finishes at once calls it again, and must not start the next
     * packet inside its own.
     */
    private boolean proceeding;

    private boolean stopped;

    /** What ends the connection behind the packets that were read before. */
    enum Ending {
        /** A DISCONNECT, or the end of the client's input. */
        INPUT_ENDED,

        /** The client has violated the protocol. */
        FAULT,

        /** The gateway stops. */
        STOP
    }

    private sealed interface Waiting {
        int size();
    }

    private record WaitingPacket(Packet packet, int size) implements Waiting {}

    private record WaitingEnd(Ending kind, Runnable close) implements Waiting {
        @Override
        public int size() {
            return PACKET_SIZE;
        }
    }

    /** Whether the messages that are stored already have been sent, for the packet that is next. */
    private enum KnownMessages {
        NOT_AWAITED,
        AWAITED,
        SENT
    }

    /** @param apply lets a packet take effect */
    PacketOrder(ClientConnection connection, PendingRequests requests, Session session, Consumer<Packet> apply) {
        this.connection = connection;
        this.requests = requests;
        this.session = session;
        this.apply = apply;
    }

    /** @param packet a PUBLISH, PUBREL, SUBSCRIBE, UNSUBSCRIBE, PINGREQ or AUTH */
    void add(Packet packet) {
        if (waiting.isEmpty() && !proceeding && awaitEarlier(packet)) {
            start(packet);
            return;
        }
        enqueue(new WaitingPacket(packet, sizeOf(packet)));
        if (packet instanceof Packet.PingReq && pingTimer == null) {
            pingTimer = connection.schedule(this::answerPings, LONGEST_PING_WAIT);
        } else if (packet instanceof Packet.Subscribe subscribe) {
            session.subscribes.onQueued(subscribe);
        }
    }

    /** @param close runs behind the earlier packets, unless the connection ends before */
    void add(Ending kind, Runnable close) {
        WaitingEnd end = new WaitingEnd(kind, close);
        if (waiting.isEmpty() && !proceeding && awaitEarlier(kind)) {
            start(end);
        } else {
            enqueue(end);
        }
    }

    private void enqueue(Waiting added) {
        waiting.add(added);
        requests.add(added.size());
    }

    private static @Nullable Packet packetOf(@Nullable Waiting input) {
        return input instanceof WaitingPacket held ? held.packet : null;
    }

    private Stream<Packet> waitingPackets() {
        return waiting.stream().flatMap(each -> Stream.ofNullable(packetOf(each)));
    }

    boolean holdsSubscriptionChange() {
        return waitingPackets().anyMatch(LastAcks::needsDeliveries);
    }

    /** Whether a PUBLISH of QoS 2 waits. */
    boolean holdsQos2() {
        return waitingPackets()
                .anyMatch(each -> each instanceof Packet.Publish publish && publish.qos() == Qos.EXACTLY_ONCE);
    }

    /** The PUBLISH packets that wait, up to the first AUTH or fault: these may close the connection. */
    List<Packet.Publish> waitingPublishes() {
        return waiting.stream()
                .takeWhile(each -> !(packetOf(each) instanceof Packet.Auth
                        || (each instanceof WaitingEnd end && end.kind == Ending.FAULT)))
                .flatMap(each -> Stream.ofNullable(packetOf(each)))
                .filter(Packet.Publish.class::isInstance)
                .map(Packet.Publish.class::cast)
                .toList();
    }

    /**
     * A PINGREQ has waited behind a slow packet for as long as it may.
     * See {@code PacketOrderTest#pingsAndAcknowledgementsDoNotWaitForASlowSubscribe}.
     */
    private void answerPings() {
        pingTimer = null;
        List<Packet> pings =
                waitingPackets().filter(Packet.PingReq.class::isInstance).toList();
        waiting.removeIf(each -> packetOf(each) instanceof Packet.PingReq);
        for (Packet ping : pings) {
            apply.accept(ping);
            requests.answered(sizeOf(ping));
        }
        proceed();
    }

    /** Starts the packets that need not wait any longer. To be called whenever a packet is finished. */
    void proceed() {
        if (proceeding || waiting.isEmpty()) {
            return;
        }
        proceeding = true;
        try {
            while (!stopped && !waiting.isEmpty() && awaitEarlier(waiting.element())) {
                Waiting next = waiting.remove();
                try {
                    start(next);
                } finally {
                    requests.answered(next.size());
                }
            }
        } finally {
            proceeding = false;
        }
    }

    private void start(Waiting next) {
        if (next instanceof WaitingPacket held) {
            start(held.packet);
        } else {
            known = KnownMessages.NOT_AWAITED;
            ((WaitingEnd) next).close.run();
        }
    }

    private void start(Packet packet) {
        known = KnownMessages.NOT_AWAITED;
        if (packet instanceof Packet.Publish publish) {
            published = true;
            lastIsAlone = session.publishes.isStoredAlone(publish);
        } else if (packet instanceof Packet.Subscribe) {
            published = false;
        }
        apply.accept(packet);
    }

    /**
     * The messages that waited for the session are older than the retained ones of its first SUBSCRIBE. So that
     * SUBSCRIBE waits for them, as it does after a PUBLISH.
     * See {@code PacketOrderTest#theBacklogOfASessionComesBeforeTheRetainedMessagesOfItsSubscribe}.
     */
    void resumed() {
        published = true;
    }

    boolean hasPublished() {
        return published;
    }

    /**
     * Begins to wait for what must precede the next input. The methods with {@code await} in their names return true if
     * nothing is left to wait for. Otherwise {@link #proceed} is called later, and asks them again.
     */
    private boolean awaitEarlier(Waiting next) {
        return next instanceof WaitingPacket held ? awaitEarlier(held.packet) : awaitEarlier(((WaitingEnd) next).kind);
    }

    private boolean awaitEarlier(Packet packet) {
        return switch (packet) {
            case Packet.Publish publish -> awaitBeforePublish(publish);
            case Packet.Subscribe subscribe -> awaitBeforeSubscribe(subscribe);
            case Packet.Unsubscribe unsubscribe -> awaitBeforeUnsubscribe(unsubscribe);
            case Packet.Ack pubRel ->
                // A client may send PUBREL without waiting for PUBREC. The PUBREL would free the packet id of a message
                // that is not stored yet. (PacketOrderTest#aPubrelBehindItsPublishIsAnsweredAfterIt)
                !session.publishes.isStoring() || !session.publishes.awaitsPubRec(pubRel.packetId());
            case Packet.Connect _, Packet.UnsupportedConnect _, Packet.PingReq _, Packet.Disconnect _, Packet.Auth _ ->
                !isChangingSubscriptions();
        };
    }

    private boolean awaitEarlier(Ending kind) {
        return switch (kind) {
            // The packets before it have started. LastAcks does the waiting.
            case STOP -> true;
            // A fault closes the connection at once, so the earlier requests get their answers first.
            // (PacketOrderTest#aRequestBeforeAMalformedPacketIsAnswered)
            case FAULT -> !isChangingSubscriptions() && !session.publishes.isStoring();
            // A stored session first sends the retained messages of its last SUBSCRIBE: once they are in flight, the
            // next connection repeats them. Messages being stored need not be awaited here, because the close waits for
            // them.
            case INPUT_ENDED ->
                !isChangingSubscriptions() && (!connection.client().isStored() || awaitPendingRetained());
        };
    }

    private boolean awaitBeforePublish(Packet.Publish publish) {
        // See PublishFlow.isStoredAlone.
        if (session.publishes.isStoring() && (lastIsAlone || session.publishes.isStoredAlone(publish))) {
            return false;
        }
        // The client's own message must reach the subscriptions that it has asked for, and not those that it has ended.
        // (PacketOrderTest#aPublishBehindASubscribeReachesTheSubscription)
        // It must also follow the retained messages of the last SUBSCRIBE, or the client would see an older value last.
        // Only the first PUBLISH has to wait for them.
        // (PacketOrderTest#aPublishBehindASubscribeFollowsRetainedMessagesThatAreReadLate)
        return !isChangingSubscriptions() && (published || awaitPendingRetained());
    }

    private boolean awaitBeforeSubscribe(Packet.Subscribe subscribe) {
        // A message that is still being stored would land behind the start of the new subscription, although the client
        // has published it before. (PacketOrderTest#aPublishBeforeASubscribeComesOnlyIfItIsRetained)
        // The same holds for the will of its last connection.
        // (WillOrderTest#aClientThatSubscribesAfterATakeoverDoesNotGetItsOldWill)
        if (session.publishes.isStoring() || session.isUnsubscribing() || session.awaitsWill(subscribe)) {
            return false;
        }
        // Messages that are stored already go out with the old QoS and options.
        // (PacketOrderTest#aPublishBeforeAChangeOfTheSubscriptionArrivesWithTheFormerQos)
        if (session.subscriptions.areChangedBy(subscribe)) {
            return !session.subscribes.isSubscribing() && awaitKnownMessages();
        }
        // Messages that the client has just published to its other subscriptions precede the retained messages of this
        // one.
        return !published || awaitKnownMessages();
    }

    /**
     * The subscription first delivers what the client's earlier packets have caused: its own messages, and the retained
     * messages of its SUBSCRIBE. See {@code PacketOrderTest#aPublishBeforeAnUnsubscribeStillArrives}.
     * See {@code PacketOrderTest#anUnsubscribeBehindASubscribeFollowsTheRetainedMessages}.
     */
    private boolean awaitBeforeUnsubscribe(Packet.Unsubscribe unsubscribe) {
        return !session.publishes.isStoring()
                && !session.subscribes.isSubscribing()
                && awaitKnownMessages()
                && awaitRetainedOf(unsubscribe);
    }

    private boolean isChangingSubscriptions() {
        return session.subscribes.isSubscribing() || session.isUnsubscribing();
    }

    /**
     * Waits for retained messages that are about to be sent, but not for those that wait for the metadata.
     * See {@code PacketOrderTest#aPublishIsStoredWhileRetainedMessagesWaitForTheMetadata}.
     */
    private boolean awaitPendingRetained() {
        return !session.delivery.sendsRetainedSoon() || awaitKnownMessages();
    }

    /** Waits, once for each input, until the messages that the gateway knows now are sent to the client. */
    private boolean awaitKnownMessages() {
        if (known == KnownMessages.NOT_AWAITED) {
            known = KnownMessages.AWAITED;
            session.delivery.afterKnownMessages(
                    () -> {
                        known = KnownMessages.SENT;
                        proceed();
                    },
                    this::continueWaiting);
        }
        return known == KnownMessages.SENT;
    }

    /**
     * The known messages are late, because a broker is slow or the metadata has not recorded one of them. Returns
     * whether the next input still waits for them. A PUBLISH must go on without the metadata, and a client that has
     * left does not read them. A SUBSCRIBE or UNSUBSCRIBE waits, or these messages would get the wrong QoS or be lost.
     * See {@code PacketOrderTest#aChangeOfASubscriptionFollowsMessagesThatWaitForTheMetadata}.
     */
    private boolean continueWaiting() {
        Waiting next = waiting.peek();
        if (connection.hasInputEnded() || next == null || packetOf(next) instanceof Packet.Publish) {
            return false;
        }
        // A SUBSCRIBE has a deadline of its own. This gives one to the UNSUBSCRIBE, which would otherwise wait for
        // ever. (PacketOrderTest#aChangeOfASubscriptionClosesTheConnectionIfEarlierMessagesCannotBeRecorded)
        if (packetOf(next) instanceof Packet.Unsubscribe && session.delivery.awaitsRecord()) {
            var _ = session.unsubscribes().flushOrClose();
        }
        return true;
    }

    /**
     * The wait for known messages has ended without the retained messages, because the metadata does not answer. They
     * would be lost with the subscription, so the wait begins again.
     * See {@code PacketOrderTest#anUnsubscribeFollowsRetainedMessagesThatWaitForTheMetadata}.
     */
    private boolean awaitRetainedOf(Packet.Unsubscribe packet) {
        if (connection.hasInputEnded() || !session.subscribes.waitForRetained(packet.filters())) {
            return true;
        }
        known = KnownMessages.NOT_AWAITED;
        return awaitKnownMessages();
    }

    private int sizeOf(Packet input) {
        if (input instanceof Packet.Publish publish) {
            return publish.message(connection.client().person()).weight();
        }
        if (input instanceof Packet.Subscribe subscribe) {
            return subscribe.requests().stream()
                            .mapToInt(request ->
                                    PACKET_SIZE + request.filter().value().length())
                            .sum()
                    + subscribe.userProperties().stream()
                            .mapToInt(property -> PACKET_SIZE
                                    + property.name().length()
                                    + property.value().length())
                            .sum();
        }
        if (input instanceof Packet.Unsubscribe unsubscribe) {
            return unsubscribe.filters().stream()
                    .mapToInt(filter -> PACKET_SIZE + filter.value().length())
                    .sum();
        }
        return PACKET_SIZE
                + (input instanceof Packet.Auth auth && auth.data() != null
                        ? auth.data().size()
                        : 0);
    }

    /** Starts no further packets, and returns those that were waiting; none if it was called before. */
    List<Packet> stop() {
        List<Packet> inputs = stopped ? List.of() : waitingPackets().toList();
        stopped = true;
        return inputs;
    }

    /** Frees the waiting packets. To be called after the session has ended. */
    void close() {
        stopped = true;
        while (!waiting.isEmpty()) {
            requests.answered(waiting.remove().size());
        }
    }
}
