// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.collect.SlimQueue;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.Packet;
import org.apache.rocketmq.mqtt.cs.codec.PacketType;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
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
    private final Consumer<Object> apply;
    private final Queue<Waiting> waiting = new SlimQueue<>();
    private KnownMessages known = KnownMessages.NOT_AWAITED;
    private @Nullable Future<?> pingTimer;
    /** Whether the client has published, or has resumed its session, since its last SUBSCRIBE. */
    private boolean published;
    /** Whether the next PUBLISH must wait until the last one is stored. */
    private boolean lastIsAlone;

    private boolean proceeding;
    private boolean stopped;

    private record Waiting(Object input, int size) {}

    /** Whether the messages that are stored already have been sent, for the packet that is next. */
    private enum KnownMessages {
        NOT_AWAITED,
        AWAITED,
        SENT
    }

    /** @param apply lets an input take effect */
    PacketOrder(ClientConnection connection, PendingRequests requests, Session session, Consumer<Object> apply) {
        this.connection = connection;
        this.requests = requests;
        this.session = session;
        this.apply = apply;
    }

    /** @param input a {@link Packet}, a {@link Fault}, {@link LastAcks}, or the {@link DisconnectReason} of the end */
    void add(Object input) {
        if (waiting.isEmpty() && !proceeding && mayStart(input)) {
            start(input);
        } else {
            Waiting added = new Waiting(input, sizeOf(input));
            waiting.add(added);
            requests.add(added.size);
            if (input instanceof Packet.PingReq && pingTimer == null) {
                pingTimer = connection.schedule(this::answerPings, LONGEST_PING_WAIT);
            } else if (input instanceof Packet.Subscribe subscribe) {
                session.subscribes.onQueued(subscribe);
            }
        }
    }

    boolean holdsSubscriptionChange() {
        return waiting.stream().anyMatch(each -> LastAcks.needsDeliveries(each.input));
    }

    /** Whether a PUBLISH of QoS 2 waits. */
    boolean holdsQos2() {
        return waiting.stream()
                .anyMatch(each -> each.input instanceof Packet.Publish publish && publish.qos() == Qos.EXACTLY_ONCE);
    }

    /** The PUBLISH packets that wait, up to the first AUTH or fault: these may close the connection. */
    List<Packet.Publish> waitingPublishes() {
        return waiting.stream()
                .map(Waiting::input)
                .takeWhile(input -> !(input instanceof Packet.Auth || input instanceof Fault))
                .filter(Packet.Publish.class::isInstance)
                .map(Packet.Publish.class::cast)
                .toList();
    }

    private void answerPings() {
        pingTimer = null;
        List<Waiting> pings = waiting.stream()
                .filter(each -> each.input instanceof Packet.PingReq)
                .toList();
        waiting.removeIf(each -> each.input instanceof Packet.PingReq);
        for (Waiting ping : pings) {
            apply.accept(ping.input);
            requests.answered(ping.size);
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
            while (!stopped && !waiting.isEmpty() && mayStart(waiting.element().input)) {
                Waiting next = waiting.remove();
                try {
                    start(next.input);
                } finally {
                    requests.answered(next.size);
                }
            }
        } finally {
            proceeding = false;
        }
    }

    private void start(Object input) {
        known = KnownMessages.NOT_AWAITED;
        if (input instanceof Packet.Publish publish) {
            published = true;
            lastIsAlone = session.publishes.isStoredAlone(publish);
        } else if (input instanceof Packet.Subscribe) {
            published = false;
        }
        apply.accept(input);
    }

    /** The messages that waited for the session are older than the retained ones of its first SUBSCRIBE. */
    void resumed() {
        published = true;
    }

    boolean hasPublished() {
        return published;
    }

    private boolean mayStart(Object input) {
        if (input instanceof LastAcks) {
            return true;
        }
        boolean isSubscribing = session.subscribes.isSubscribing();
        boolean isUnsubscribing = session.isUnsubscribing();
        boolean isStoring = session.publishes.isStoring();
        if (input instanceof Packet.Subscribe subscribe) {
            if (isStoring || isUnsubscribing || session.awaitsWill(subscribe)) {
                return false;
            }
            if (session.subscriptions.areChangedBy(subscribe)) {
                return !isSubscribing && areKnownMessagesSent();
            }
            return !published || areKnownMessagesSent();
        }
        if (input instanceof Packet.Unsubscribe unsubscribe) {
            return !isStoring && !isSubscribing && areKnownMessagesSent() && areRetainedSent(unsubscribe);
        }
        if (input instanceof Packet.Ack ack && ack.type() == PacketType.PUBREL) {
            return !isStoring || !session.publishes.awaitsPubRec(ack.packetId());
        }
        if (input instanceof Packet.Publish publish
                && isStoring
                && (lastIsAlone || session.publishes.isStoredAlone(publish))) {
            return false;
        }
        // An older retained message must not follow the client's own. Only one that was sent outlasts the connection.
        boolean followsRetained = input instanceof Packet.Publish
                ? !published
                : input instanceof DisconnectReason && connection.client().isStored();
        if (followsRetained && session.delivery.sendsRetainedSoon()) {
            return !isSubscribing && !isUnsubscribing && areKnownMessagesSent();
        }
        return !isSubscribing && !isUnsubscribing && !(input instanceof Fault && isStoring);
    }

    /** Stored messages must go out under the subscriptions that the client had when they were stored. */
    private boolean areKnownMessagesSent() {
        if (known == KnownMessages.NOT_AWAITED) {
            known = KnownMessages.AWAITED;
            session.delivery.afterKnownMessages(
                    () -> {
                        known = KnownMessages.SENT;
                        proceed();
                    },
                    this::goesOnWaiting);
        }
        return known == KnownMessages.SENT;
    }

    /** A PUBLISH continues without the metadata. A SUBSCRIBE has its deadline, and an UNSUBSCRIBE gets one here. */
    private boolean goesOnWaiting() {
        Waiting next = waiting.peek();
        if (connection.hasInputEnded() || next == null || next.input instanceof Packet.Publish) {
            return false;
        }
        if (next.input instanceof Packet.Unsubscribe && session.delivery.awaitsRecord()) {
            CompletionStage<Void> unused = session.unsubscribes().flushOrClose();
        }
        return true;
    }

    /** The wait for known messages does not outlast a failure of the metadata, so it begins again. */
    private boolean areRetainedSent(Packet.Unsubscribe packet) {
        if (connection.hasInputEnded() || !session.subscribes.awaitsRetained(packet.filters())) {
            return true;
        }
        known = KnownMessages.NOT_AWAITED;
        return areKnownMessagesSent();
    }

    private int sizeOf(Object input) {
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

    /** Starts no further packets. @return the inputs that were waiting; none if it was called before */
    List<Object> stop() {
        List<Object> inputs =
                stopped ? List.of() : waiting.stream().map(Waiting::input).toList();
        stopped = true;
        return inputs;
    }

    /** Frees the waiting packets. To be called after the session has ended. */
    void close() {
        stopped = true;
        while (!waiting.isEmpty()) {
            requests.answered(waiting.remove().size);
        }
    }
}
