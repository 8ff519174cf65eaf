// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FrontConnection;
import org.apache.rocketmq.mqtt.cs.LinkActivity;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.RulesChanged;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.access.ThrottleReason;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket;
import org.apache.rocketmq.mqtt.cs.codec.Packet;
import org.apache.rocketmq.mqtt.cs.codec.PacketDecoder;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.codec.PacketType;
import org.apache.rocketmq.mqtt.cs.codec.Property;
import org.apache.rocketmq.mqtt.cs.codec.PublishEncoder;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.memory.ClientOutput;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.apache.rocketmq.mqtt.cs.session.PacketOrder.Ending;
import org.apache.rocketmq.mqtt.cs.session.SessionOwnership.Owned;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientRights;
import org.apache.rocketmq.mqtt.cs.session.connection.ConnectedClient;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectFlow;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.apache.rocketmq.mqtt.cs.session.connection.KeepAlive;
import org.apache.rocketmq.mqtt.cs.session.connection.LastAcks;
import org.apache.rocketmq.mqtt.cs.session.connection.LingeringClose;
import org.apache.rocketmq.mqtt.cs.session.connection.PendingFlushes;
import org.apache.rocketmq.mqtt.cs.session.connection.PendingRequests;
import org.apache.rocketmq.mqtt.cs.session.connection.Reauthentication;
import org.apache.rocketmq.mqtt.cs.session.connection.Ticket;
import org.apache.rocketmq.mqtt.cs.transport.ActivityHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one client, after {@code ConnectHandler} has accepted it. Hands each packet to its flow in the {@link
 * Session}, sends the answers, and decides when the connection closes. Event loop only.
 */
public final class SessionHandler extends ChannelInboundHandlerAdapter
        implements ClientConnection, ClientRights, ClientView.Source, PendingFlushes.Output {

    /** In the pipeline. */
    public static final String NAME = "session";

    private static final Logger LOG = LoggerFactory.getLogger(SessionHandler.class);

    /** Receive Maximum of a client that does not send one. */
    private static final int MOST_IN_FLIGHT = 65_535;

    /** A bridge of MQTT 3.x cannot tell its limit. By default, mosquitto drops messages of QoS 2 beyond this one. */
    private static final int IN_FLIGHT_OF_BRIDGE = 20;

    /** Netty cannot schedule tasks much further ahead. */
    private static final Duration LONGEST_DELAY = Duration.ofDays(36_500);

    /** Operators read it on any thread. */
    private volatile ConnectedClient client;

    private final EventLoopServices loop;
    private final NodeServices node;
    private final Channel channel;
    private final InboundFlow inbound;
    final ClientOutput output;
    private final SessionOwnership ownership;

    /** Largest packet that the client accepts. */
    private final long maxPacketSize;
    /** Null for MQTT 3.x. */
    private final @Nullable PublishEncoder encoder;

    private final PendingRequests requests;
    private final Session session;
    private final PacketOrder order;
    private final @Nullable PublishRateLimiter rateLimiter;
    private final DisconnectFlow disconnects;
    /** Null until the client sends its first AUTH. */
    private @Nullable Reauthentication reauthentication;

    private final @Nullable KeepAlive keepAlive;

    /** Null unless the client's credentials expire. */
    private @Nullable Future<?> credentialsTimer;

    /** Whether the rules have changed before the CONNACK, while some subscriptions were resumed already. */
    private boolean mustRecheck;

    /** Null unless the gateway has begun to close the connection. */
    private @Nullable LastAcks lastAcks;

    /** Null unless the connection is at a front. */
    private @Nullable Departure departure;

    /** Null unless a resumed session has yet to get what has waited for it. */
    private @Nullable FirstAnswers firstAnswers;

    /** Null unless the messages before the first answer are limited, and again after that answer. */
    private @Nullable FirstRequest firstRequest;

    /** Whether the input that came before the CONNACK is handled. Only for a resumed session. */
    private boolean isPastEarlyInput;

    private boolean unflushed;

    /** Memory of the answers since the channel was writable. A large message must not stop the reading of pings. */
    private long unreadAnswers;

    private Phase phase = Phase.READING;

    /** Why the connection is closing, or has ended. */
    private DisconnectReason endReason = DisconnectReason.CONNECTION_LOST;

    /** What the client's DISCONNECT says, from when it is read; it may still wait behind other packets. */
    private @Nullable DisconnectReason leaving;

    /** Whether the client has sent too much, and probably sends more. */
    private boolean isFlooding;

    /** A connection can skip phases, but never returns to one. */
    private enum Phase {
        READING,
        /** No further request is read. The end of the input may wait behind earlier packets. */
        INPUT_ENDED,
        /** The connection ends when all requests are answered. */
        CLOSING,
        ENDED,
        /** The connection goes on at another gateway. */
        MOVED;

        boolean isBefore(Phase other) {
            return compareTo(other) < 0;
        }
    }

    public SessionHandler(
            ConnectedClient client,
            EventLoopServices loop,
            Channel channel,
            InboundFlow inbound,
            SessionOwnership ownership,
            Owned owned) {
        this.client = client;
        this.loop = loop;
        this.node = loop.node();
        this.channel = channel;
        this.inbound = inbound;
        this.output = new ClientOutput(channel, loop.outputs(), MqttOutlet::mayOvertake);
        this.ownership = ownership;
        this.maxPacketSize = client.requested().maxPacketSize();
        this.encoder = client.dialect().isMqtt5()
                ? new PublishEncoder(
                        node.host(), maxPacketSize, (int) client.requested().number(Property.TOPIC_ALIAS_MAXIMUM, 0))
                : null;
        this.requests = new PendingRequests(
                inbound,
                loop.pendingRequests(),
                node.settings(),
                client.dialect().isMqtt5(),
                () -> node.permissions()
                        .throttled(
                                ThrottleReason.UNANSWERED, this.client.id(), "until half of its requests are answered"),
                this::closeIfIdle);
        this.session = new Session(this, loop, ownership, owned, this::newDelivery, requests, this::requestFinished);
        this.order = new PacketOrder(this, requests, session, this::apply);
        this.rateLimiter = PublishRateLimiter.of(
                ownership.owner(),
                client.id(),
                inbound,
                node,
                client.keepAliveSeconds(),
                () -> send(new OutgoingPacket.PingResp()));
        this.disconnects = new DisconnectFlow(this, node.settings().serverReference());
        // A client is not to blame for its silence while the gateway does not read it, or has stopped in the middle of
        // a packet to it. (SessionHandlerTest#doesNotTimeOutAClientThatIsNotRead)
        this.keepAlive = client.keepAliveSeconds() == 0
                ? null
                : new KeepAlive(
                        this, () -> this.inbound.isThrottled() || output.isDelayed(), client.keepAliveSeconds());
        inbound.enter(Tenant.of(client.id()));
        inbound.waitFor(loop.turns());
        inbound.limitAliases(node.settings().clientLimits().maxTopicLength());
    }

    private SessionDelivery newDelivery(SessionWriter writer) {
        PacketProperties requested = client.requested();
        MqttOutlet outlet = new MqttOutlet(
                channel,
                output,
                loop.frames(),
                encoder,
                client.dialect().isBridge(),
                node.settings().protocol().hasStrictStrings(),
                this);
        int receiveMaximum = (int) requested.number(
                Property.RECEIVE_MAXIMUM, client.dialect().isBridge() ? IN_FLIGHT_OF_BRIDGE : MOST_IN_FLIGHT);
        Receiver receiver = outlet.receiver(client.id(), node.settings(), receiveMaximum);
        return new SessionDelivery(loop.delivery(), ownership.owner(), outlet, receiver, writer);
    }

    /**
     * Sends CONNACK as soon as the session is stored, and then reads the client's packets. To be called once.
     *
     * @param answer properties for the CONNACK
     */
    public void start(Owned owned, PacketProperties answer) {
        open();
        int most = node.settings().protocol().maxBeforeFirstAnswer();
        // Only a resumed session has a backlog, and a client of MQTT 5.0 sets its own limit.
        // (FirstRequestTest#aClientOfMqtt5HasItsReceiveMaximum)
        if (most > 0 && owned.claimed().isPresent() && !client.dialect().isMqtt5()) {
            firstRequest = new FirstRequest(this, session.delivery, most, () -> firstRequest = null);
        }
        session.start(owned, answer, backlogSent -> {
            if (backlogSent != null) {
                firstAnswers = new FirstAnswers(this, this::write);
                CompletionStage<Void> _ = backlogSent.thenRun(this::releaseAnswers);
            }
            started(backlogSent != null);
        });
    }

    /**
     * Sends the answers that {@link FirstAnswers} holds. Also needed before the connection ends or moves, or they would
     * be lost. See {@code FirstAnswersTest#theyAreSentBeforeTheConnectionEnds}.
     */
    void releaseAnswers() {
        FirstAnswers held = firstAnswers;
        firstAnswers = null;
        if (held != null) {
            held.release();
        }
    }

    /** Instead of {@link #start}, for a connection that has moved here. */
    void arrive(SessionState state, Ticket ticket, Set<TopicFilter> routed) {
        open();
        if (encoder != null) {
            encoder.restore(ticket.sentAliases());
        }
        session.arrive(state, ticket, routed);
        started(ticket.input().hasPublished());
        Objects.requireNonNull(departure).confirmArrivalSoon();
    }

    private void open() {
        node.meters().connections.up();
        channel.config().setAutoClose(false); // after a failed write, the socket may still have packets to read
        channel.pipeline().addFirst(new ActivityHandler(this::noticed));
        channel.pipeline().addBefore(NAME, "output", output);
        if (channel instanceof FrontConnection && inbound instanceof PacketDecoder decoder) {
            departure = new Departure(this, node, ownership, channel, decoder);
            channel.pipeline().addBefore(NAME, "departure", departure);
        }
    }

    private void started(boolean isResumed) {
        if (isResumed) {
            order.resumed();
        }
        if (keepAlive != null && !hasEnded()) {
            keepAlive.start();
        }
        closeAt(client.until());
        if (mustRecheck) {
            rulesChanged();
        }
        inbound.release(HoldReason.CONNECTING);
        if (isResumed) {
            PortCall.execute(channel.eventLoop(), () -> isPastEarlyInput = true); // behind the task of the decoder
        }
    }

    /**
     * The client has sent DISCONNECT, or its input has ended. Some clients close the connection whenever they get a
     * repeated PUBREL, and the delivery counts these ends to give that PUBREL up. An end that was sent before the
     * CONNACK does not count, because no packet of the gateway can have caused it.
     * See {@code RepeatedReleasesTest#aClientThatLeftBeforeItsConnAckHasNotClosedAtAPubRel}.
     */
    private void noteEndOfInput() {
        if (isPastEarlyInput
                && phase == Phase.READING
                && session.delivery.inputEnded(inbound.isBroken(), Duration.ofSeconds(client.keepAliveSeconds()))) {
            // Such a client reconnects quickly, and a ban for flapping would lock it out.
            // (RejectedConnectTest#doesNotBanAClientThatClosesAtEachRepeatedPubRel)
            node.connectionLimiter().forgive(client.id());
        }
    }

    private void renewed(Accepted login) {
        ConnectedClient before = client;
        client = before.renewed(login.person(before.id(), before.person().address()), login.until());
        ownership.continueAs(client.person());
        closeAt(login.until());
        rulesChanged();
        node.rechecks().checkLogin(client.person(), ownership.owner());
    }

    /**
     * Before the CONNACK, the subscriptions are being resumed, and some were checked against the old rules. So the
     * check waits for {@link #started}, which sees all of them.
     * See {@code SessionHandlerTest#checksTheSubscriptionsAgainIfTheRulesChangeBeforeTheConnAck}.
     */
    private void rulesChanged() {
        mustRecheck = !session.isAccepted();
        if (!mustRecheck) {
            session.subscriptions.withdrawForbidden(session::isParking);
        }
    }

    @Override
    public boolean mayRepeat(TopicName topic, Qos qos, boolean isReplayed) {
        return session.subscriptions.mayRepeat(topic, qos, isReplayed);
    }

    @Override
    public Message withRightToReply(Message message) {
        return node.permissions().withRightToReply(message);
    }

    /**
     * Closes the connection when the client's credentials expire; never if the time is null. The time comes from a
     * token or a plug-in, and may be too far away for a delay in nanoseconds, in either direction.
     * See {@code CredentialExpiryTest#acceptsAnyFutureExpiryDate}.
     * See {@code CredentialExpiryTest#treatsTheEarliestDateAsExpired}.
     */
    private void closeAt(@Nullable Instant until) {
        Timers.cancel(credentialsTimer);
        if (until != null && !hasEnded()) {
            Instant now = node.host().instant();
            Duration left = until.isBefore(now) ? Duration.ZERO : Duration.between(now, until);
            credentialsTimer = schedule(
                    () -> closeAfterAcks(DisconnectReason.EXPIRED, "credentials were valid until " + until),
                    left.compareTo(LONGEST_DELAY) < 0 ? left : LONGEST_DELAY);
        }
    }

    /** Whether the client is in the middle of a login. */
    boolean isLoggingIn() {
        return !session.isAccepted() || (reauthentication != null && reauthentication.isRunning());
    }

    /** Whether all packets that were read are finished. */
    boolean isIdle() {
        return requests.isEmpty();
    }

    Ticket.Login login() {
        return Ticket.Login.of(client);
    }

    Map<String, Integer> sentAliases() {
        return encoder == null ? Map.of() : encoder.aliases();
    }

    boolean hasPublished() {
        return order.hasPublished();
    }

    @Override
    public ClientView view() {
        return new MqttClientView(ownership.slot(), session);
    }

    Session session() {
        return session;
    }

    @Override
    public ConnectedClient client() {
        return client;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        // A closing connection is read beyond its limits, to find acknowledgements and a DISCONNECT. Requests for which
        // it has no room are dropped, as if they were unread.
        // (TakeoverTest#findsTheUnreadDisconnectOfAThrottledClient_MQTT_3_14_4_3)
        if (hasEnded() || (lastAcks != null && !lastAcks.admit(message, hasRoom() || onlyAwaitsTurn()))) {
            return;
        }
        noticed(LinkActivity.PACKET);
        if (message instanceof Packet packet) {
            handle(packet);
        } else {
            Fault fault = (Fault) message;
            order.add(Ending.FAULT, () -> reject(fault));
        }
        if (lastAcks != null) {
            lastAcks.check();
        }
    }

    /** Whether the reading pauses only to let other publishers of the event loop go first. That is no lack of room. */
    private boolean onlyAwaitsTurn() {
        return Stream.of(HoldReason.values())
                .allMatch(reason -> inbound.isHeldFor(reason) == (reason == HoldReason.TURN));
    }

    private boolean hasRoom() {
        return !inbound.isThrottled() && !inbound.isHeldFor(HoldReason.UNREAD);
    }

    private void noticed(LinkActivity activity) {
        session.delivery.noticed(activity);
        if (keepAlive != null) {
            keepAlive.received();
        }
    }

    private void handle(Packet packet) {
        if (firstRequest != null) {
            firstRequest.received(packet);
        }
        switch (packet.type()) {
            case PUBLISH -> {
                if (rateLimiter != null) {
                    Packet.Publish publish = (Packet.Publish) packet;
                    rateLimiter.published(
                            publish.topic().value().length() + publish.payload().size());
                }
                loop.throttle().published(inbound, client.keepAliveSeconds());
                order.add(packet);
            }
            case PUBREL, SUBSCRIBE, UNSUBSCRIBE, PINGREQ, AUTH -> order.add(packet);
            // Acknowledgements take effect at once: a waiting packet may need the room in the window that they free.
            // (PacketOrderTest#pingsAndAcknowledgementsDoNotWaitForASlowSubscribe)
            case PUBACK ->
                session.acks().onPubAck(((Packet.Ack) packet).packetId(), ((Packet.Ack) packet).reasonCode());
            case PUBREC ->
                session.acks().onPubRec(((Packet.Ack) packet).packetId(), ((Packet.Ack) packet).reasonCode());
            case PUBCOMP -> session.acks().onPubComp(((Packet.Ack) packet).packetId());
            case DISCONNECT -> onDisconnect((Packet.Disconnect) packet);
            case CONNECT -> endInput(new Fault(Fault.Kind.SECOND_CONNECT, "[MQTT-3.1.0-2]"));
            case CONNACK, SUBACK, UNSUBACK, PINGRESP, RESERVED_0 ->
                throw new IllegalStateException("the decoder accepted " + packet.type());
        }
    }

    /** Hands a packet to its flow, when the {@link PacketOrder} has finished what must precede it. */
    private void apply(Packet packet) {
        switch (packet.type()) {
            case PUBLISH -> session.publish((Packet.Publish) packet);
            case PUBREL -> session.publishes.onPubRel(((Packet.Ack) packet).packetId());
            case SUBSCRIBE -> session.subscribes.onSubscribe((Packet.Subscribe) packet);
            case UNSUBSCRIBE -> session.unsubscribes().onUnsubscribe((Packet.Unsubscribe) packet);
            case PINGREQ -> send(new OutgoingPacket.PingResp()); // [MQTT-3.12.4-1]
            case AUTH -> reauthenticate((Packet.Auth) packet);
            default -> throw new IllegalStateException(packet.type() + " does not wait for other packets");
        }
    }

    private void reauthenticate(Packet.Auth auth) {
        if (reauthentication == null) {
            reauthentication = new Reauthentication(this, this::renewed);
        }
        reauthentication.onAuth(auth);
    }

    private void closeBehindInput(DisconnectReason reason) {
        if (reason == DisconnectReason.DISCONNECT && mayCloseAtOnce()) {
            close(reason, "");
        } else {
            // The messages that are being stored finish first. A will must follow them, and the end of a stored session
            // would withdraw those of QoS 2. (PacketOrderTest#packetsBeforeADisconnectTakeEffect)
            closeWhenIdle(reason);
        }
    }

    private void requestFinished() {
        order.proceed();
    }

    /**
     * Whether a DISCONNECT closes the connection while its messages are still being stored. The claim then ends before
     * the client can connect again, and no takeover makes the will due [MQTT-3.14.4-3]. Without a will, nothing is
     * gained. See {@code PacketOrderTest#aDisconnectThatDiscardsAWillDoesNotWaitForTheBroker}.
     *
     * <p>But the end of a stored session withdraws unfinished messages of QoS 2, so the DISCONNECT waits for these.
     * See {@code PacketOrderTest#packetsBeforeADisconnectTakeEffect}.
     */
    private boolean mayCloseAtOnce() {
        return ownership.hasWill() && !session.publishes.awaitsAnyPubRec();
    }

    private void onDisconnect(Packet.Disconnect packet) {
        Fault fault = disconnects.check(packet);
        if (fault != null) {
            endInput(fault);
            return;
        }
        noteEndOfInput();
        DisconnectReason reason = disconnects.onDisconnect(packet);
        leaving = reason;
        // From now on, the client repeats no message. A takeover must not withdraw those that wait.
        // (PacketOrderTest#messagesBeforeADisconnectThatEndsTheSessionAreStoredIfTheClientReturnsAtOnce)
        if (disconnects.endsSession()) {
            ownership.slot().permit.sessionEnds();
        }
        if (reason == DisconnectReason.DISCONNECT && mayEndSessionAtOnce()) {
            close(reason, "");
        } else {
            endInput(reason);
        }
        // The DISCONNECT waits behind other packets. If this gateway died now, the metadata would publish the will, so
        // it is told at once [MQTT-3.14.4-3].
        // (PacketOrderTest#aDisconnectThatWaitsTellsTheMetadataOfTheDiscardedWill_MQTT_3_14_4_3)
        if (reason.discardsWill() && !hasEnded()) {
            ownership.discardWill();
        }
    }

    /**
     * Whether a DISCONNECT closes the connection without waiting for earlier packets. If the session ends with the
     * connection, a pending SUBSCRIBE no longer matters. The messages behind it, and the end of the session, should
     * reach the metadata before the client's next claim.
     * See {@code PacketOrderTest#aDisconnectThatEndsTheSessionDoesNotWaitForASubscribe}.
     *
     * <p>A stored session still waits for its messages of QoS 2, whose packet ids can only be recorded while it runs.
     * See {@code PacketOrderTest#aDisconnectThatEndsTheSessionKeepsAMessageOfQos2}.
     */
    private boolean mayEndSessionAtOnce() {
        return !client.isStored()
                || (disconnects.endsSession() && !session.publishes.awaitsAnyPubRec() && !order.holdsQos2());
    }

    private void endInput(Fault fault) {
        endInput(Ending.FAULT, () -> reject(fault));
    }

    private void endInput(DisconnectReason reason) {
        endInput(Ending.INPUT_ENDED, () -> closeBehindInput(reason));
    }

    /** Reads no further packets, and closes the connection behind those that wait. */
    private void endInput(Ending kind, Runnable close) {
        if (phase == Phase.READING) {
            stopReading();
            // The client will not read further messages, so its groups give them to other members.
            // (PacketOrderTest#aWorkerGetsNoJobsWhileItsDisconnectWaits)
            session.subscriptions.stopShared();
            // The client may connect again at once, and its next claim would fence the retained messages that still
            // wait. (PacketOrderTest#aRetainedMessageBehindASubscribeIsKeptIfTheClientReturnsAtOnce)
            session.retainAhead(order.waitingPublishes());
            order.add(kind, close);
        }
    }

    @Override
    public void reject(Fault fault) {
        if (!hasEnded()) {
            node.meters().violated(fault, client.id().value(), client.person().address());
            String detail = fault.kind().tag() + ": " + fault.detail();
            // TLS or WebSocket can report a fault while the session starts. A DISCONNECT must not precede the CONNACK
            // [MQTT5-3.14.0-1]. (SessionHandlerTest#sendsNoDisconnectBeforeTheConnAck_MQTT5_3_14_0_1)
            if (session.isAccepted()) {
                disconnects.tell(fault.kind().reasonCode(), detail);
            }
            isFlooding = fault.kind() == Fault.Kind.RECEIVE_MAXIMUM;
            close(DisconnectReason.PROTOCOL_ERROR, detail);
        }
    }

    @Override
    public void send(OutgoingPacket packet) {
        if (firstAnswers == null || !firstAnswers.add(packet)) {
            releaseAnswers();
            write(packet);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the void promise reports to exceptionCaught
    private void write(OutgoingPacket packet) {
        if (hasEnded()) {
            return;
        }
        ByteBuf bytes = packet.encode(channel.alloc(), client.dialect());
        if (bytes.readableBytes() > maxPacketSize) { // [MQTT5-3.1.2-25]
            bytes.release();
            return;
        }
        if (firstRequest != null) {
            firstRequest.written(PacketType.of(bytes.getUnsignedByte(bytes.readerIndex()) >> 4));
        }
        int memory = ClientOutput.memoryOf(bytes);
        channel.write(bytes, channel.voidPromise());
        if (!unflushed) {
            unflushed = true;
            loop.flushes().add(this);
        }
        // A client that sends requests and reads no answers would fill the memory, so the gateway stops reading.
        // (SessionHandlerTest#doesNotReadAClientUntilItReadsItsAnswers)
        // After a failed write, the buffer is null, and the rest of the input must still be read.
        if (!channel.isWritable() && channel.unsafe().outboundBuffer() != null) {
            unreadAnswers += memory;
            if (unreadAnswers > 2L * channel.config().getWriteBufferHighWaterMark()) {
                inbound.hold(HoldReason.UNREAD);
            }
        }
    }

    @Override
    public void flush() {
        unflushed = false;
        channel.flush();
    }

    @Override
    public boolean hasEnded() {
        return !phase.isBefore(Phase.ENDED);
    }

    /** Null unless the connection has ended. One that has moved goes on. */
    @Nullable
    DisconnectReason endReason() {
        return phase == Phase.ENDED ? endReason : null;
    }

    @Override
    public boolean hasInputEnded() {
        return phase != Phase.READING;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            unreadAnswers = 0;
            inbound.release(HoldReason.UNREAD);
            session.delivery.writabilityChanged();
        } else {
            session.delivery.blocked();
        }
    }

    @Override
    public <T> void call(
            Supplier<CompletionStage<T>> port, Consumer<? super T> onSuccess, Consumer<Throwable> onFailure) {
        PortCall.call(ownership.owner(), port, onSuccess, onFailure);
    }

    @Override
    public EventExecutor executor() {
        return loop.executor();
    }

    @Override
    public void execute(Runnable task) {
        PortCall.execute(loop.executor(), () -> PortCall.run(task, ownership.owner()));
    }

    @Override
    public Future<?> schedule(Runnable task, Duration delay) {
        return loop.executor()
                .schedule(() -> PortCall.run(task, ownership.owner()), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Takes no further requests, and closes when all requests are answered: the client may not send them again. */
    private void closeWhenIdle(DisconnectReason reason) {
        if (phase.isBefore(Phase.CLOSING)) {
            phase = Phase.CLOSING;
            endReason = reason;
            // A stop can wait long for a request, and the client would give up without its PINGRESP. So the gateway
            // goes on reading, but only pings, acknowledgements and DISCONNECT.
            // (PacketOrderTest#aStopAnswersPingsWhileASubscribeIsOpen)
            if (lastAcks != null && hasRoom()) {
                lastAcks.ignoreOthers();
                stopRequests(); // the client may ping until it has its answers
            } else {
                stopReading();
            }
            stopDeliveries();
        }
        closeIfIdle();
    }

    @Override
    public void closeAfterAcks(DisconnectReason reason, String detail) {
        // A stop first tells the metadata that the will must wait: see DrainedWill. This method is called again then.
        // (DrainedWillTest#closesWhenTheDelayIsStoredAndPublishesTheWillAfterIt)
        if (reason == DisconnectReason.SHUTDOWN
                && phase == Phase.READING
                && ownership.delayWillBefore(() -> closeAfterAcks(reason, detail))) {
            return;
        }
        Runnable close =
                reason == DisconnectReason.SHUTDOWN ? () -> closeWhenIdle(reason) : () -> close(reason, detail);
        // No acknowledgement can come before the CONNACK or after the end of the input, and a parked session takes
        // none. (SessionHandlerTest#doesNotWaitForAcksThatItCannotTake)
        if (!session.isAccepted() || hasInputEnded() || session.isParking()) {
            close.run();
        } else if (lastAcks == null || (lastAcks.reason == DisconnectReason.SHUTDOWN && reason != lastAcks.reason)) {
            // A stop waits longest. Another reason replaces it, because the client's next CONNACK may wait for this
            // connection. (TakeoverTest#aTakeoverShortensTheWaitOfAStop)
            LastAcks acks = new LastAcks(reason, session.delivery, session.writer, close, lastAcks);
            lastAcks = acks;
            if (reason == DisconnectReason.SHUTDOWN && order.holdsSubscriptionChange()) {
                // The wait stops the deliveries, but a waiting SUBSCRIBE or UNSUBSCRIBE needs earlier messages to be
                // delivered first. (PacketOrderTest#aStopLetsAWaitingUnsubscribeFollowItsMessages)
                order.add(Ending.STOP, () -> await(acks));
            } else {
                await(acks);
            }
        }
    }

    private void await(LastAcks acks) {
        stopDeliveries();
        // The gateway has stopped reading from a fast client, so a DISCONNECT may be in the socket. We wait for it if
        // it would change something: it discards a will, and in MQTT 5.0 it can end a stored session.
        // (TakeoverTest#findsTheUnreadDisconnectOfAThrottledClient_MQTT_3_14_4_3)
        // (EndedSessionTest#findsTheUnreadDisconnectOfAThrottledClient_MQTT5_3_1_2_23)
        boolean mayEndSession = client.isStored() && client.dialect().isMqtt5();
        acks.start(this::schedule, (ownership.hasWill() || mayEndSession) && !hasRoom());
        inbound.ignoreHolds();
    }

    /**
     * Makes the channel unwritable for deliveries, which would only add acknowledgements to wait for. Answers are still
     * sent. See {@code SessionHandlerTest#sendsNoMessagesWhileItWaitsForTheLastAcks}.
     */
    private void stopDeliveries() {
        releaseAnswers();
        ChannelOutboundBuffer out = channel.unsafe().outboundBuffer();
        if (out != null) {
            out.setUserDefinedWritability(1, false);
        }
    }

    private void stopReading() {
        stopRequests();
        inbound.hold(HoldReason.CLOSING);
    }

    private void stopRequests() {
        phase = phase == Phase.READING ? Phase.INPUT_ENDED : phase;
        if (keepAlive != null) {
            keepAlive.stop();
        }
    }

    private void closeIfIdle() {
        if (departure != null) {
            departure.requestsFinished();
        }
        if (phase == Phase.CLOSING && requests.isEmpty()) {
            close(endReason, "");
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
        } else if (event == EndRequest.REVOKED) {
            close(DisconnectReason.NOT_AUTHORIZED, "the user was changed or removed");
        } else if (Fault.REVOKED_CERTIFICATE.equals(event)) {
            close(DisconnectReason.NOT_AUTHORIZED, Fault.REVOKED_CERTIFICATE.detail());
        } else if (event == RulesChanged.EVENT) {
            rulesChanged();
        } else if (event == ChannelInputShutdownEvent.INSTANCE && channel instanceof FrontConnection) {
            noteEndOfInput();
            // Not through BrokenLinks: during that wait, a drain could move a connection whose client has gone.
            // (BrokenLinksTest#aConnectionAtAFrontDoesNotWaitBehindThem)
            endInput(DisconnectReason.CONNECTION_LOST);
        } else if (event == ChannelInputShutdownEvent.INSTANCE) {
            noteEndOfInput();
            // The session ends later, behind other broken links and its own requests. The time of its will is now, or
            // the will could replace a message that was retained in between.
            // (WillPublisherTest#theTimeOfAWillIsTheEndOfTheInputAndNotOfTheLastRequest)
            ownership.noteClosed();
            loop.brokenLinks()
                    .notice(() -> PortCall.run(() -> endInput(DisconnectReason.CONNECTION_LOST), ownership.owner()));
        } else if (event == ChannelOutputShutdownEvent.INSTANCE) {
            // A write has failed, so the client will never read its answers. The rest of its input may have a
            // DISCONNECT, and must be read. (SessionHandlerTest#readsTheWaitingDisconnectAfterAFailedWrite)
            inbound.release(HoldReason.UNREAD);
            session.delivery.blocked();
        } else if (event instanceof LinkActivity activity) { // from a front, or from the output
            noticed(activity);
        } else if (event instanceof Fault fault) { // from TLS or WebSocket
            reject(fault);
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        close(endReason, "");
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

    @Override
    public void close(DisconnectReason why, String detail) {
        assert loop.executor().inEventLoop();
        DisconnectReason cause = lastAcks == null ? why : lastAcks.endWait(why);
        List<Packet> waiting = order.stop();
        // Packets that were read still take effect, unless an earlier packet was refused.
        // (PacketOrderTest#packetsBeforeABrokenConnectionTakeEffectBeforeTheWill)
        // (PacketOrderTest#aRetainedMessageBehindARefusedOneIsNotKept)
        if (!hasEnded() && cause.keepsEarlierPackets()) {
            session.applyAtEnd(waiting, cause, leaving != null);
        }
        // One of those packets may have ended the connection. Otherwise a DISCONNECT that was read names the reason,
        // even if a takeover or a broken link came before it took effect.
        // (TakeoverTest#findsTheUnreadDisconnectOfAThrottledClient_MQTT_3_14_4_3)
        if (!hasEnded()) {
            end(cause, leaving != null && cause.keepsEarlierPackets() ? leaving : cause, detail);
        }
    }

    /** @param reason the cause, unless the client has sent DISCONNECT before */
    private void end(DisconnectReason cause, DisconnectReason reason, String detail) {
        if (session.isAccepted()) {
            disconnects.tell(reason.reasonCode(), node.rechecks().explain(reason, client.person()));
        }
        endReason = reason;
        LOG.debug(
                "client={} remote={} reason={} {}", client.id(), client.person().address(), reason.tag(), detail);
        node.meters().ended(reason).increment();
        stop(Phase.ENDED);
        try {
            session.end(cause, reason, detail, disconnects.newExpirySeconds);
        } finally {
            closeChannel();
        }
    }

    /** The session is parked, and its connection goes on at another gateway. */
    void leave() {
        stop(Phase.MOVED);
        session.leave();
        channel.flush();
    }

    private void stop(Phase last) {
        releaseAnswers();
        phase = last;
        node.meters().connections.down();
        stopReading();
        Timers.cancel(credentialsTimer);
        order.close();
        if (firstRequest != null) {
            firstRequest.close();
        }
        if (rateLimiter != null) {
            rateLimiter.close();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // channelInactive reports the end
    private void closeChannel() {
        channel.flush(); // the last answers
        // Closing a socket with unread data resets the connection, and the client would lose the DISCONNECT with the
        // reason. (PipelinedPacketsTest#aClientOverTheReceiveMaximumCanGoOnWritingAndReadsTheReason)
        if (isFlooding) {
            LingeringClose.close(channel, node.settings().connectTimeout());
        } else {
            channel.close();
        }
    }
}
