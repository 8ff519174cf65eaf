// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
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
 * <p>Acknowledgements of deliveries do not come here, and a PINGREQ keeps its place only for a moment. No packet waits for anything that the client must send
 * later, so there is no deadlock when the gateway stops reading. Waiting packets count as {@link PendingRequests}, which
 * limits them. Event loop only; ends with the session.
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
                .map(PacketOrder::packetOf)
                .filter(Packet.Publish.class::isInstance)
                .map(Packet.Publish.class::cast)
                .toList();
    }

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

    /** The messages that waited for the session are older than the retained ones of its first SUBSCRIBE. */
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
        if (packet instanceof Packet.Publish publish) {
            return awaitBeforePublish(publish);
        } else if (packet instanceof Packet.Subscribe subscribe) {
            return awaitBeforeSubscribe(subscribe);
        } else if (packet instanceof Packet.Unsubscribe unsubscribe) {
            return awaitBeforeUnsubscribe(unsubscribe);
        } else if (packet instanceof Packet.Ack pubRel) {
            return !session.publishes.isStoring() || !session.publishes.awaitsPubRec(pubRel.packetId());
        }
        return !isChangingSubscriptions();
    }

    private boolean awaitEarlier(Ending kind) {
        return switch (kind) {
            case STOP -> true;
            case FAULT -> !isChangingSubscriptions() && !session.publishes.isStoring();
            case INPUT_ENDED ->
                !isChangingSubscriptions() && (!connection.client().isStored() || awaitPendingRetained());
        };
    }

    private boolean awaitBeforePublish(Packet.Publish publish) {
        if (session.publishes.isStoring() && (lastIsAlone || session.publishes.isStoredAlone(publish))) {
            return false;
        }
        return !isChangingSubscriptions() && (published || awaitPendingRetained());
    }

    private boolean awaitBeforeSubscribe(Packet.Subscribe subscribe) {
        if (session.publishes.isStoring() || session.isUnsubscribing() || session.awaitsWill(subscribe)) {
            return false;
        }
        if (session.subscriptions.areChangedBy(subscribe)) {
            return !session.subscribes.isSubscribing() && awaitKnownMessages();
        }
        return !published || awaitKnownMessages();
    }

    private boolean awaitBeforeUnsubscribe(Packet.Unsubscribe unsubscribe) {
        return !session.publishes.isStoring()
                && !session.subscribes.isSubscribing()
                && awaitKnownMessages()
                && awaitRetainedOf(unsubscribe);
    }

    private boolean isChangingSubscriptions() {
        return session.subscribes.isSubscribing() || session.isUnsubscribing();
    }

    private boolean awaitPendingRetained() {
        return !session.delivery.sendsRetainedSoon() || awaitKnownMessages();
    }

    /** Stored messages must go out under the subscriptions that the client had when they were stored. */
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

    /** A PUBLISH continues without the metadata. A SUBSCRIBE has its deadline, and an UNSUBSCRIBE gets one here. */
    private boolean continueWaiting() {
        Waiting next = waiting.peek();
        if (connection.hasInputEnded() || next == null || packetOf(next) instanceof Packet.Publish) {
            return false;
        }
        if (packetOf(next) instanceof Packet.Unsubscribe && session.delivery.awaitsRecord()) {
            CompletionStage<Void> unused = session.unsubscribes().flushOrClose();
        }
        return true;
    }

    /** The wait for known messages does not outlast a failure of the metadata, so it begins again. */
    private boolean awaitRetainedOf(Packet.Unsubscribe packet) {
        if (connection.hasInputEnded() || !session.subscribes.waitForRetained(packet.filters())) {
            return true;
        }
        known = KnownMessages.NOT_AWAITED;
        return awaitKnownMessages();
    }

    private int sizeOf(Packet input) {
        if (input instanceof Packet.Publish publish) {
            return publish.message(connection.client().id()).weight();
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
