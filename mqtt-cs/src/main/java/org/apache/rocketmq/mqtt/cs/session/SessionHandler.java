// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.access.ThrottleReason;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.ConnAck;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.ConnAck.ReturnCode;
import org.apache.rocketmq.mqtt.cs.codec.Packet;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.codec.Property;
import org.apache.rocketmq.mqtt.cs.codec.PublishEncoder;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.apache.rocketmq.mqtt.cs.session.SessionOwnership.Owned;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the packets of one client, after {@link org.apache.rocketmq.mqtt.cs.connect.ConnectHandler} has accepted it.
 * Owns all state of the session, until {@link #close}. Event loop only.
 */
public final class SessionHandler extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(SessionHandler.class);

    /** Receive Maximum of a client that does not send one. */
    private static final int MOST_IN_FLIGHT = 65_535;

    /** A bridge of MQTT 3.x cannot tell its limit. By default, mosquitto drops messages of QoS 2 beyond this one. */
    private static final int IN_FLIGHT_OF_BRIDGE = 20;

    final ConnectedClient client;
    final EventLoopServices loop;
    final NodeServices node;
    final InboundFlow inbound;
    /** Null for a clean session. */
    final @Nullable SessionWriter writer;

    final PendingRequests requests;
    final SessionDelivery delivery;
    final Channel channel;
    final SessionOwnership ownership;
    /** Largest packet that the client accepts. */
    final long maxPacketSize;

    // These use the fields above, so they are created last.
    final PublishFlow publishes;
    private final @Nullable PublishRateLimiter rateLimiter;
    final SubscribeFlow subscriptions;
    final PacketOrder order;
    private final AckFlow acks;
    private final DisconnectFlow disconnects;
    /** Null until the client sends its first AUTH. */
    private @Nullable Reauthentication reauthentication;

    private final @Nullable KeepAlive keepAlive;
    private final SessionTimeout timeout = new SessionTimeout(this);

    /** Null unless the gateway has begun to close the connection. */
    private @Nullable LastAcks lastAcks;

    private boolean accepted;
    private boolean unflushed;
    /** Why the session ends when all requests are answered; null while the gateway reads further packets. */
    private @Nullable DisconnectReason closing;

    /** What the client's DISCONNECT says, from when it is read; it may still wait behind other packets. */
    private @Nullable DisconnectReason leaving;

    /** Whether the client has sent too much, and probably sends more. */
    private boolean isFlooding;

    private boolean inputEnded;
    private boolean ended;

    public SessionHandler(
            ConnectedClient client,
            EventLoopServices loop,
            Channel channel,
            InboundFlow inbound,
            SessionOwnership ownership,
            Owned owned) {
        Claim claim = owned.claimed().claim();
        this.client = client;
        this.loop = loop;
        this.node = loop.node();
        this.channel = channel;
        this.inbound = inbound;
        this.ownership = ownership;
        this.writer = client.isStored()
                ? loop.commits().open(claim, ownership.owner(), owned.unwritten(), this::writeRefused)
                : null;
        this.requests = new PendingRequests(
                inbound,
                loop.pendingRequests(),
                node.settings(),
                client.dialect(),
                () -> node.permissions()
                        .throttled(ThrottleReason.UNANSWERED, client.id(), "until half of its requests are answered"),
                this::closeIfIdle);
        PacketProperties requested = client.requested();
        this.maxPacketSize = requested.maxPacketSize();
        this.delivery = new SessionDelivery(
                loop.delivery(),
                channel,
                client.id(),
                writer,
                client.dialect().isMqtt5()
                        ? new PublishEncoder(maxPacketSize, (int) requested.number(Property.TOPIC_ALIAS_MAXIMUM, 0))
                        : null,
                client.dialect().isBridge(),
                (int) requested.number(
                        Property.RECEIVE_MAXIMUM, client.dialect().isBridge() ? IN_FLIGHT_OF_BRIDGE : MOST_IN_FLIGHT));
        inbound.limitAliases(node.settings().clientLimits().maxTopicLength());
        this.publishes = new PublishFlow(this, claim, ownership.permit());
        this.rateLimiter = PublishRateLimiter.of(this);
        this.subscriptions = new SubscribeFlow(this);
        this.order = new PacketOrder(this, this::apply);
        this.acks = new AckFlow(this);
        this.disconnects = new DisconnectFlow(this);
        this.keepAlive = client.keepAliveSeconds() == 0 ? null : new KeepAlive(this, client.keepAliveSeconds());
    }

    /**
     * Sends CONNACK as soon as the session is stored, and then reads the client's packets. To be called once.
     *
     * @param answer properties for the CONNACK
     */
    public void start(Owned owned, PacketProperties answer) {
        node.meters().connections.up();
        channel.config().setAutoClose(false); // after a failed write, the socket may still have packets to read
        new SessionStart(this, answer).start(owned);
    }

    /** The metadata must store the session in time. */
    void refuseUnlessAccepted() {
        timeout.set(this::refuse, node.settings().metadataTimeout());
    }

    private void refuse() {
        node.connectionLimiter().forgive(client.id());
        send(new ConnAck(ReturnCode.SERVER_UNAVAILABLE));
        close(DisconnectReason.UNAVAILABLE, "the metadata does not store the session");
    }

    void accept(boolean sessionPresent, PacketProperties answer) {
        accepted = true;
        timeout.cancel();
        send(new ConnAck(ReturnCode.ACCEPTED, sessionPresent, answer)); // the first packet [MQTT-3.2.0-1]
        if (keepAlive != null) {
            keepAlive.start();
        }
        closeAt(client.until());
    }

    /** Closes the connection when the client's credentials expire; never if the time is null. */
    void closeAt(@Nullable Instant until) {
        timeout.cancel();
        if (until != null && !ended) {
            timeout.set(() -> closeAfterAcks(DisconnectReason.EXPIRED, "credentials were valid until " + until), until);
        }
    }

    private void writeRefused(Throwable fault) {
        if (GatewayException.of(fault).category() == Category.REFUSED) {
            closeAfterAcks(ownership.takeoverReason(), fault.toString());
        } else {
            close(DisconnectReason.INTERNAL_ERROR, fault.toString());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (ended
                || (lastAcks != null
                        && !lastAcks.admits(message, isReading() && !inbound.isHeldFor(HoldReason.UNREAD)))) {
            return;
        }
        if (keepAlive != null) {
            keepAlive.received();
        }
        if (message instanceof Packet packet) {
            handle(packet);
        } else {
            order.add(message);
        }
        if (lastAcks != null) {
            lastAcks.check();
        }
    }

    private void handle(Packet packet) {
        switch (packet.type()) {
            case PUBLISH -> {
                if (rateLimiter != null) {
                    rateLimiter.published((Packet.Publish) packet);
                }
                loop.throttle().published(inbound);
                order.add(packet);
            }
            case PUBREL, SUBSCRIBE, UNSUBSCRIBE, PINGREQ, AUTH -> order.add(packet);
            case PUBACK -> acks.onPubAck(((Packet.Ack) packet).packetId());
            case PUBREC -> acks.onPubRec(((Packet.Ack) packet).packetId(), ((Packet.Ack) packet).reasonCode());
            case PUBCOMP -> acks.onPubComp(((Packet.Ack) packet).packetId());
            case DISCONNECT -> onDisconnect((Packet.Disconnect) packet);
            case CONNECT -> endInput(new Fault(Fault.Kind.SECOND_CONNECT, "[MQTT-3.1.0-2]"));
            case CONNACK, SUBACK, UNSUBACK, PINGRESP, RESERVED_0 ->
                throw new IllegalStateException("the decoder accepted " + packet.type());
        }
    }

    /** Lets an input of the {@link PacketOrder} take effect. */
    private void apply(Object input) {
        if (input instanceof Packet.Publish publish) {
            publishes.onPublish(publish);
        } else if (input instanceof Packet.Ack pubRel) {
            publishes.onPubRel(pubRel.packetId());
        } else if (input instanceof Packet.Subscribe subscribe) {
            subscriptions.onSubscribe(subscribe);
        } else if (input instanceof Packet.Unsubscribe unsubscribe) {
            new UnsubscribeFlow(this).onUnsubscribe(unsubscribe);
        } else if (input instanceof Packet.PingReq) {
            send(new OutgoingPacket.PingResp()); // [MQTT-3.12.4-1]
        } else if (input instanceof Packet.Auth auth) {
            if (reauthentication == null) {
                reauthentication = new Reauthentication(this);
            }
            reauthentication.onAuth(auth);
        } else if (input instanceof Fault fault) {
            reject(fault);
        } else if (input == DisconnectReason.DISCONNECT && mayCloseAtOnce()) {
            close(DisconnectReason.DISCONNECT, "");
        } else {
            closeWhenIdle((DisconnectReason) input); // a will follows the messages
        }
    }

    /**
     * Whether a DISCONNECT need not wait for the store. A will is discarded at once [MQTT-3.14.4-3], before the client
     * can connect again, unless the end of a persistent session would withdraw messages of QoS 2.
     */
    private boolean mayCloseAtOnce() {
        return ownership.hasWill() && !publishes.awaitsAnyPubRec();
    }

    private void onDisconnect(Packet.Disconnect packet) {
        Fault fault = disconnects.check(packet);
        if (fault != null) {
            endInput(fault);
            return;
        }
        DisconnectReason reason = disconnects.onDisconnect(packet);
        leaving = reason;
        if (reason == DisconnectReason.DISCONNECT && mayEndSessionAtOnce()) {
            close(reason, "");
        } else {
            endInput(reason);
        }
    }

    /**
     * Whether the session ends with the connection, so that no packet has to wait for its subscriptions. Its messages
     * and its end must reach the metadata before the client's next claim. The end of a stored session would withdraw
     * messages of QoS 2.
     */
    private boolean mayEndSessionAtOnce() {
        return writer == null || (disconnects.endsSession() && !publishes.awaitsAnyPubRec() && !order.holdsQos2());
    }

    /** Reads no further packets. The end is a {@link Fault} or a {@link DisconnectReason}. */
    private void endInput(Object end) {
        if (!inputEnded) {
            stopReading();
            subscriptions.stopShared();
            order.add(end);
        }
    }

    /** Closes the connection because the client violated the protocol [MQTT-4.8.0-1]. */
    void reject(Fault fault) {
        if (!ended) {
            node.meters().violated(fault, client.id().value(), client.person().address());
            String detail = fault.kind().tag() + ": " + fault.detail();
            if (accepted) {
                disconnects.tell(fault.kind().reasonCode(), detail);
            }
            isFlooding = fault.kind() == Fault.Kind.RECEIVE_MAXIMUM;
            close(DisconnectReason.PROTOCOL_ERROR, detail);
        }
    }

    /** Sends a packet, or drops it if the session has ended. */
    @SuppressWarnings("FutureReturnValueIgnored") // the void promise reports to exceptionCaught
    void send(OutgoingPacket packet) {
        if (ended) {
            return;
        }
        ByteBuf bytes = packet.encode(channel.alloc(), client.dialect());
        if (bytes.readableBytes() > maxPacketSize) { // [MQTT5-3.1.2-25]
            bytes.release();
            return;
        }
        channel.write(bytes, channel.voidPromise());
        if (!unflushed) {
            unflushed = true;
            loop.flushes().add(this);
        }
        if (!channel.isWritable()
                && channel.unsafe().outboundBuffer() != null // null after a failed write
                && channel.bytesBeforeWritable() > 2L * node.settings().writeBufferHigh()) {
            inbound.hold(HoldReason.UNREAD); // deliveries have stopped before, so these are answers
        }
    }

    void flush() {
        unflushed = false;
        channel.flush();
    }

    boolean hasEnded() {
        return ended;
    }

    boolean hasInputEnded() {
        return inputEnded;
    }

    /** Whether the gateway reads from the client, so that it notices the client's packets. */
    boolean isReading() {
        return !inbound.isHeldFor(HoldReason.UNANSWERED)
                && !inbound.isHeldFor(HoldReason.LOOP_FULL)
                && !inbound.isHeldFor(HoldReason.RATE)
                && !inbound.isHeldFor(HoldReason.OVERLOAD);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            inbound.release(HoldReason.UNREAD);
            delivery.writabilityChanged();
        }
    }

    /** Calls a port. One of the callbacks runs on the event loop, even if the session has ended meanwhile. */
    <T> void call(Supplier<CompletionStage<T>> port, Consumer<? super T> onSuccess, Consumer<Throwable> onFailure) {
        PortCall.call(ownership.owner(), port, onSuccess, onFailure);
    }

    /** Runs a task later on the event loop, even if the session has ended meanwhile, unless the task is cancelled. */
    Future<?> schedule(Runnable task, Duration delay) {
        return loop.executor()
                .schedule(() -> PortCall.run(task, ownership.owner()), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Reads no further packets, and closes when all requests are answered: the client may not send them again. */
    private void closeWhenIdle(DisconnectReason reason) {
        if (closing == null && !ended) {
            closing = reason;
            stopReading();
            stopDeliveries();
        }
        closeIfIdle();
    }

    /** Closes a connection that may work, for a reason that the client does not know. */
    private void closeAfterAcks(DisconnectReason reason, String detail) {
        Runnable close =
                reason == DisconnectReason.SHUTDOWN ? () -> closeWhenIdle(reason) : () -> close(reason, detail);
        if (!accepted || inputEnded) {
            close.run();
        } else if (lastAcks == null || (lastAcks.reason == DisconnectReason.SHUTDOWN && reason != lastAcks.reason)) {
            lastAcks = new LastAcks(reason, delivery, writer, close, lastAcks);
            stopDeliveries();
            lastAcks.start(this::schedule);
            inbound.ignoreHolds();
        }
    }

    /** Answers are still sent. */
    private void stopDeliveries() {
        ChannelOutboundBuffer out = channel.unsafe().outboundBuffer();
        if (out != null) {
            out.setUserDefinedWritability(1, false);
        }
    }

    private void stopReading() {
        inputEnded = true;
        inbound.hold(HoldReason.CLOSING);
        if (keepAlive != null) {
            keepAlive.stop();
        }
    }

    private void closeIfIdle() {
        if (closing != null && requests.isEmpty()) {
            close(closing, "");
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == EndRequest.STOP) {
            closeAfterAcks(DisconnectReason.SHUTDOWN, "");
        } else if (event == EndRequest.TAKEN_OVER) {
            closeAfterAcks(ownership.takeoverReason(), ""); // [MQTT-3.1.4-2]
        } else if (event == EndRequest.LEASE_LOST) {
            close(DisconnectReason.LEASE_LOST, "");
        } else if (event == EndRequest.DISMISSED) {
            closeAfterAcks(DisconnectReason.DISMISSED, "");
        } else if (event == EndRequest.DISMISSED_WITHOUT_WILL) {
            closeAfterAcks(DisconnectReason.DISMISSED_WITHOUT_WILL, "");
        } else if (event == ChannelInputShutdownEvent.INSTANCE) {
            endInput(DisconnectReason.CONNECTION_LOST);
        } else if (event == ChannelOutputShutdownEvent.INSTANCE) { // a write has failed: read up to the end
            inbound.release(HoldReason.UNREAD);
        } else if (event instanceof Fault fault) { // from TLS or WebSocket
            reject(fault);
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        close(closing == null ? DisconnectReason.CONNECTION_LOST : closing, "");
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        close(DisconnectReason.INTERNAL_ERROR, "handler removed");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        LOG.error(
                "client={} remote={} session failed",
                client.id(),
                client.person().address(),
                fault);
        close(DisconnectReason.INTERNAL_ERROR, fault.toString());
    }

    /** Ends the session: releases all resources, publishes the will if necessary, and closes the connection. */
    void close(DisconnectReason why, String detail) {
        assert loop.executor().inEventLoop();
        DisconnectReason cause = lastAcks == null ? why : lastAcks.closing(why);
        List<Object> waiting = order.stop();
        if (!ended && cause.keepsEarlierPackets()) {
            applyAtEnd(waiting, cause);
        }
        if (!ended) { // one of those packets may have ended it
            end(cause, leaving != null && cause.keepsEarlierPackets() ? leaving : cause, detail);
        }
    }

    /** The session cannot wait any longer. What outlasts the connection takes effect without the answers. */
    private void applyAtEnd(List<Object> waiting, DisconnectReason cause) {
        boolean hasLeft = leaving != null || cause == DisconnectReason.CONNECTION_LOST;
        if (leaving != null && writer == null) {
            publishes.willNotBeSentAgain();
        }
        for (Object input : waiting) {
            if (ended) {
                return;
            } else if (input instanceof Packet.Publish publish && (hasLeft || publish.qos() == Qos.AT_MOST_ONCE)) {
                publishes.onPublish(publish); // a client that is still there sends the others again
            } else if (input instanceof Packet.Ack pubRel && hasLeft) {
                publishes.onPubRelAtEnd(pubRel.packetId());
            } else if (input instanceof Packet.Subscribe subscribe && writer != null) {
                subscriptions.onSubscribeAtEnd(subscribe);
            } else if (input instanceof Packet.Unsubscribe unsubscribe && writer != null) {
                new UnsubscribeFlow(this).unsubscribe(unsubscribe);
            }
        }
        subscriptions.storeUnfinished();
    }

    /** @param reason the cause, unless the client has sent DISCONNECT before */
    @SuppressWarnings("FutureReturnValueIgnored") // channelInactive reports the end
    private void end(DisconnectReason cause, DisconnectReason reason, String detail) {
        if (accepted && ownership.hasWill() && reason.discardsWill()) {
            node.wills().discard(ownership.slot().claim(), loop.executor());
        }
        if (accepted) {
            disconnects.ended(reason, detail);
        }
        ended = true;
        LOG.debug(
                "client={} remote={} reason={} {}", client.id(), client.person().address(), reason.tag(), detail);
        node.meters().ended(reason).increment();
        node.meters().connections.down();
        stopReading();
        timeout.cancel();
        order.close();
        if (rateLimiter != null) {
            rateLimiter.close();
        }
        List<SessionChange> unwritten = writer == null ? List.of() : writer.close();
        try {
            delivery.close(); // first, so that no subscription has to search its part in a long list
            subscriptions.close();
        } finally { // [MQTT-3.1.2-8] [MQTT-3.14.4-3]
            ownership.end(unwritten, cause.isClaimLost() ? cause : reason, accepted, disconnects.newExpirySeconds);
        }
        channel.flush(); // the last answers
        if (isFlooding) {
            LingeringClose.close(channel, node.settings().connectTimeout());
        } else {
            channel.close();
        }
    }
}
