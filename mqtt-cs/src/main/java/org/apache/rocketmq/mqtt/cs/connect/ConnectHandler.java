// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.connect;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.ConnectQueue.Step;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FrontConnection;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.Opening;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.access.Refusal;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.ConnAck;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.ConnAck.ReturnCode;
import org.apache.rocketmq.mqtt.cs.codec.Packet;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Connect;
import org.apache.rocketmq.mqtt.cs.codec.Packet.UnsupportedConnect;
import org.apache.rocketmq.mqtt.cs.codec.PacketDecoder;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.codec.Property;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.connect.ConnectMeters.Result;
import org.apache.rocketmq.mqtt.cs.guard.RejectReason;
import org.apache.rocketmq.mqtt.cs.session.Arrival;
import org.apache.rocketmq.mqtt.cs.session.EventLoopServices;
import org.apache.rocketmq.mqtt.cs.session.LaterConnections;
import org.apache.rocketmq.mqtt.cs.session.NodeServices;
import org.apache.rocketmq.mqtt.cs.session.SessionHandler;
import org.apache.rocketmq.mqtt.cs.session.SessionOwnership;
import org.apache.rocketmq.mqtt.cs.session.connection.ConnectedClient;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the first packet of a connection: authenticates the client, acquires its session, and then replaces itself
 * with a {@link SessionHandler}. Both steps wait in the {@link ConnectQueue}. Packets that the client sends meanwhile
 * stay undecoded. A refused CONNECT changes no stored state.
 *
 * <p>The client can leave, time out or be taken over during each step. So each callback checks the {@link Phase} before
 * it goes on. Event loop only.
 */
public final class ConnectHandler extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectHandler.class);

    private final EventLoopServices loop;
    private final NodeServices node;
    private final ConnectMeters meters;
    private final Channel channel;
    private final PacketDecoder inbound;
    private final ConnAckProperties properties;
    private final TenantCheck tenants;
    private final ConnectQueue.Ticket ticket;
    private Phase phase = Phase.AWAITING_CONNECT;
    private Dialect dialect = Dialect.V3_1_1;
    private String clientId = "";
    /** Largest CONNACK that an MQTT 5.0 client accepts; 0 for other clients, and before the CONNECT. */
    private long maxAnswerSize;

    private long addedAt;
    private long connectedAt;

    /**
     * The count of changes of users when the login began. A later change has not found this connection, so the login is
     * checked again. See {@code ChangedRightsTest#endsALoginWhoseUserIsRemovedBeforeItsSessionBegins}.
     */
    private int userChanges;

    /**
     * The gateway stops, and has asked for a move during the login. The session moves as soon as it exists.
     * See {@code MoveTest#movesBeforeTheConnectAndAfterALogin}.
     */
    private boolean mustMove;

    /** The client id is the name of a user with rights that this login lacks. */
    private boolean hasReservedId;

    private @Nullable Future<?> timeout;
    private @Nullable SessionOwnership ownership;
    private @Nullable PendingLogin login;

    /** Continues an authentication in several steps. */
    private Consumer<Packet> onAuth = packet -> {};

    private enum Phase {
        AWAITING_CONNECT,
        /** The client must continue its authentication. */
        AWAITING_AUTH,
        /** The gateway decides whether the client may connect. */
        CHECKING,
        /** The gateway acquires the session. */
        CLAIMING,
        DONE
    }

    public ConnectHandler(EventLoopServices loop, ConnectMeters meters, Channel channel, PacketDecoder inbound) {
        this.loop = loop;
        this.node = loop.node();
        this.meters = meters;
        this.channel = channel;
        this.inbound = inbound;
        this.properties = new ConnAckProperties(node.settings(), node.permissions());
        this.tenants = new TenantCheck(node.devices().tenants(), channel);
        // The queue can see that a client has given up only if its socket reports the end, and no unread packet is
        // before that.
        this.ticket = loop.connects().newTicket(() -> ConnectQueue.reportsEnd(channel) && !inbound.hasUnread());
    }

    private long now() {
        return loop.executor().ticker().nanoTime();
    }

    private String address() {
        return ConnectionOrigin.of(channel).address();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        FrontConnection.Handover handover = channel instanceof FrontConnection front ? front.takeHandover() : null;
        // A connection that has moved before its CONNECT has an empty ticket, and begins like a new connection.
        // (MoveTest#movesBeforeTheConnectAndAfterALogin)
        if (handover != null && !handover.ticket().isEmpty()) {
            ctx.pipeline().replace(this, "arrival", new Arrival(loop, channel, inbound, handover));
            return;
        }
        addedAt = now();
        setTimeout(node.settings().connectTimeout().toNanos());
    }

    private void setTimeout(long nanos) {
        Timers.cancel(timeout);
        timeout = loop.executor().schedule(this::timedOut, nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof Fault fault) {
            reject(fault);
        } else if (phase == Phase.AWAITING_AUTH) {
            if (message instanceof Packet.Disconnect) { // only AUTH and DISCONNECT are allowed [MQTT5-3.1.2-30]
                end(Result.CONNECTION_LOST, "", null);
            } else {
                onAuth.accept((Packet) message);
            }
        } else if (phase != Phase.AWAITING_CONNECT) {
            return; // the connection is closing
        } else if (message instanceof Connect connect) {
            connect(connect);
        } else if (message instanceof UnsupportedConnect unsupported) {
            end(Result.UNSUPPORTED_VERSION, "protocol level " + unsupported.protocolLevel()); // [MQTT-3.1.2-2]
        } else {
            throw new IllegalStateException("the decoder accepted " + message + " before CONNECT");
        }
    }

    private void reject(Fault fault) {
        if (phase != Phase.DONE) {
            node.meters().violated(fault, clientId, address());
            String detail = fault.kind().tag() + ": " + fault.detail();
            report(RefusedConnects.reasonOf(fault), fault.detail());
            // Only a client of MQTT 5.0 has a size here. MQTT 3.x has no return code for a fault, and gets no answer.
            long maxSize = Math.max(fault.maxAnswerSize(), maxAnswerSize);
            OutgoingPacket answer = maxSize == 0
                    ? null
                    : new OutgoingPacket.ConnectError(fault.kind().reasonCode(), LogText.of(detail), maxSize);
            end(Result.PROTOCOL_ERROR, detail, answer); // [MQTT-3.1.4-1]
        }
    }

    private void connect(Connect connect) {
        phase = Phase.CHECKING;
        dialect = connect.dialect();
        maxAnswerSize = dialect.isMqtt5() ? connect.properties().maxPacketSize() : 0;
        connectedAt = now();
        userChanges = node.rechecks().userChanges();
        inbound.hold(HoldReason.CONNECTING); // [MQTT-3.1.4-5]
        ClientId id = connect.idOrNew(node.host());
        Tenant entrance = tenants.entrance();
        tenants.useUserName(connect.login().username());
        if (id == null
                || Tenant.faultOfLocal(id.value()) != null
                || node.permissions().clientId(connect.clientId()) != null) { // [MQTT-3.1.3-8] [MQTT-3.1.3-9]
            clientId = tenants.nameOf(LogText.of(connect.clientId()));
            end(Result.IDENTIFIER_REJECTED, "client id is empty, not acceptable, or longer than maxClientIdLength");
            return;
        }
        clientId = tenants.nameOf(id.value());
        ConnectionOrigin origin = ConnectionOrigin.of(channel);
        if (refuseIfDenied(tenants.beforeLogin(id, connect.login().username()))) {
            return;
        }
        Credentials credentials = origin.credentials(
                id, connect.login().username(), connect.login().password(), entrance);
        PendingLogin pending = loginOf(connect, credentials);
        login = pending;
        ticket.await(Step.LOGIN, () -> {
            pending.stopWaiting();
            PortCall.run(() -> logIn(connect, credentials, pending), new ChannelOwner(channel));
        });
        // The time in the queue does not count for connectTimeoutMs: a client that we refused would only join the queue
        // again. (ReturningFleetTest#theWaitDoesNotCountForTheTimeOut)
        if (ticket.isWaiting()) {
            pending.startWaiting(ticket::release);
        }
    }

    private void logIn(Connect connect, Credentials credentials, PendingLogin pending) {
        ClientId id = credentials.client();
        if (refuseIfLimited(node.connectionLimiter()
                .reasonToReject(
                        tenants.intended(),
                        credentials.tenant().qualify(id),
                        null,
                        tenants.isDecided(),
                        address(),
                        now()))) {
            return;
        }
        String method = connect.properties().text(Property.AUTHENTICATION_METHOD);
        ConnectAuthentication authentication = new ConnectAuthentication(
                node.ports().authenticator(), new ChannelOwner(channel), credentials, pending, method);
        if (authentication.begin()) {
            authenticate(authentication, connect, id, connect.properties().binary(Property.AUTHENTICATION_DATA));
        } else {
            end(Result.UNKNOWN_METHOD, "authentication method " + LogText.of(String.valueOf(method)));
        }
    }

    private PendingLogin loginOf(Connect connect, Credentials credentials) {
        ClientId id = credentials.client();
        Will will = connect.will();
        int weight = PendingLogin.weightOf(credentials)
                + connect.properties().weight()
                + (will == null ? 0 : will.message(id, 0).weight());
        Tenant intended = tenants.intended();
        return new PendingLogin(
                id,
                intended,
                weight,
                () -> node.connectionLimiter().isAddressBanned(intended, id, null, credentials.remoteAddress(), now()),
                this::now);
    }

    private long nanosLeft() {
        Opening opening = Opening.of(channel);
        Duration usual = node.settings().connectTimeout();
        return login == null
                ? opening.nanosLeft(usual, () -> node.connectionLimiter().connected(channel))
                : login.nanosLeft(opening.loginStart(addedAt), usual.toNanos());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the void promise reports to exceptionCaught
    private void authenticate(
            ConnectAuthentication authentication, Connect connect, ClientId id, @Nullable Payload data) {
        authentication.next(
                data,
                question -> {
                    if (phase == Phase.CHECKING && !refuseIfTooLarge(question.size())) {
                        phase = Phase.AWAITING_AUTH;
                        onAuth = packet -> {
                            if (authentication.isContinuedBy(packet)) {
                                phase = Phase.CHECKING;
                                inbound.hold(HoldReason.CONNECTING);
                                authenticate(authentication, connect, id, ((Packet.Auth) packet).data());
                            } else {
                                reject(new Fault(Fault.Kind.PROTOCOL, packet.type() + " (expected: AUTH to continue)"));
                            }
                        };
                        channel.writeAndFlush(question.encode(channel.alloc(), dialect), channel.voidPromise());
                        inbound.release(HoldReason.CONNECTING);
                    }
                },
                verdict -> authenticated(verdict, authentication, connect, id),
                fault -> failed(Result.UNAVAILABLE, "the authentication failed", fault));
    }

    private boolean refuseIfTooLarge(int answerSize) {
        boolean isTooLarge = answerSize > maxAnswerSize;
        if (isTooLarge) { // [MQTT5-3.1.2-24]
            end(Result.ANSWER_TOO_LARGE, "Maximum Packet Size: " + maxAnswerSize + ", the answer has " + answerSize);
        }
        return isTooLarge;
    }

    private boolean refuseIfLimited(@Nullable RejectReason reason) {
        if (reason != null) {
            end(Result.TURNED_AWAY, reason.tag());
        }
        return reason != null;
    }

    private boolean refuseIfDenied(TenantCheck.@Nullable Denial denial) {
        if (denial != null) {
            report(denial.reason(), denial.detail());
            end(Result.NOT_AUTHORIZED, denial.detail());
        }
        return denial != null;
    }

    private void authenticated(Verdict verdict, ConnectAuthentication authentication, Connect connect, ClientId id) {
        if (!(verdict instanceof Accepted)) {
            // Even if the client has hung up: it may be guessing passwords.
            // (RejectedConnectTest#countsAGuessEvenIfTheClientHangsUp)
            countAuthFailure(id);
        }
        // The client has left or timed out during its login. A claim would close its next connection.
        // (ConnectHandlerTest#aClientThatHasLeftDuringItsLoginTakesNothingOver)
        if (phase != Phase.CHECKING) {
            return;
        }
        if (verdict instanceof Accepted accepted) {
            authorize(accepted, authentication, connect, id);
            return;
        }
        // without a refusal, no authenticator knows the client
        Refused refused = verdict instanceof Refused own ? own : RefusalReason.NOT_AUTHORIZED.verdict();
        report(RefusalReason.of(refused), "");
        if (refused.cause() == Cause.BAD_CREDENTIALS) {
            end(Result.BAD_CREDENTIALS, "bad user name or password");
        } else {
            end(Result.NOT_AUTHORIZED, "not authorized");
        }
    }

    private void countAuthFailure(ClientId id) {
        node.connectionLimiter().countAuthFailure(tenants.intended(), id, null, address(), now());
    }

    private void authorize(
            Accepted accepted, ConnectAuthentication authentication, Connect connect, ClientId requested) {
        TenantCheck.Denial denial =
                tenants.afterLogin(accepted, requested, () -> countAuthFailure(requested), () -> {});
        clientId = tenants.nameOf(requested.value());
        if (refuseIfDenied(denial)) {
            return;
        }
        String overRate = node.rates().refusalOfConnections(accepted.tenant());
        if (overRate != null) {
            report(RefusalReason.QUOTA, overRate);
            endOverQuota(overRate);
            return;
        }
        ClientId required = accepted.client();
        // The credentials are for one client id. A client that has sent no id gets that id; any other id is refused.
        // (AuthenticatedConnectTest#usesTheClientIdOfTheTokenIfTheClientHasNone)
        if (required != null
                && !required.equals(requested)
                && !connect.clientId().isEmpty()) {
            countAuthFailure(requested);
            report(RefusalReason.WRONG_CLIENT_ID, "expected: " + required);
            end(Result.NOT_AUTHORIZED, "client id is not that of user " + accepted.user());
            return;
        }
        Person person = accepted.person(requested, address());
        ClientId id = person.client();
        clientId = id.value();
        Will sent = willOf(connect, person);
        Refusal refusal = sent == null ? null : checkWill(person, sent);
        Will will = refusal == null ? sent : null;
        // With dropsDenied, a denied will is dropped like a denied message, and the client connects without it.
        // (ConnectHandlerTest#acceptsAClientWithoutItsDeniedWillIfDeniedMessagesAreDropped)
        if (sent != null
                && refusal != null
                && !(refusal.kind() == Refusal.Kind.NOT_AUTHORIZED
                        && node.settings().protocol().dropsDenied())) {
            report(RefusalReason.WILL_DENIED, Tenant.local(sent.topic().value()));
            end(Result.NOT_AUTHORIZED, "will not allowed");
        } else if (!node.expectsMetadata()) {
            // The claim would wait until the client gives up. After a refusal, the client can try another gateway at
            // once. (MetadataOutageTest#refusesNewClientsAtOnceWithoutAValidLease)
            end(Result.UNAVAILABLE, "no contact with the metadata");
        } else if (required != null) {
            admit(id, () -> acquireSession(connect, person, will, authentication, accepted));
        } else {
            PortCall.call(
                    channel,
                    () -> node.reservedIds().isKeptFrom(person, new ChannelOwner(channel)),
                    isKept -> {
                        hasReservedId = isKept;
                        admit(id, () -> acquireSession(connect, person, will, authentication, accepted));
                    },
                    fault -> failed(Result.UNAVAILABLE, "the users cannot be read", fault));
        }
    }

    private void admit(ClientId id, Runnable acquire) {
        // The client may have left while the users were read. A claim would close its next connection.
        // (ReservedIdsTest#aClientThatLeavesWhileTheUsersAreReadTakesNothingOver)
        if (phase == Phase.CHECKING && !refuseIfLimited(node.connectionLimiter().countConnect(id, address(), now()))) {
            unlessOvertaken(id, acquire);
        }
    }

    private @Nullable Refusal checkWill(Person person, Will will) {
        Refusal refusal = node.settings().protocol().hasStrictStrings()
                ? node.permissions().strings(person.client(), will.topic(), will.properties())
                : null;
        return refusal != null ? refusal : node.permissions().will(person, will);
    }

    private static @Nullable Will willOf(Connect connect, Person person) {
        Will sent = connect.will();
        return sent == null
                ? null
                : new Will(
                        person.tenant().admit(sent.topic()),
                        sent.payload(),
                        sent.qos(),
                        sent.retain(),
                        sent.delaySeconds(),
                        sent.expirySeconds(),
                        sent.properties());
    }

    /** How long ago this CONNECT has reached the gateway or its front. */
    private Duration age() {
        Duration held = channel instanceof FrontConnection front ? front.heldFor() : Duration.ZERO;
        return held.plusNanos(now() - (held.isZero() ? connectedAt : addedAt));
    }

    /**
     * A CONNECT waits for a slow login, in the queue or at a front. The device gives up without closing its socket, and
     * connects again. If the old CONNECT claimed the session now, it would close the connection that the device uses.
     * So a CONNECT that has waited long first asks {@link LaterConnections}.
     * See {@code ReturningFleetTest#anAttemptThatHasWaitedDoesNotTakeOverALaterOne}.
     *
     * <p>A CONNECT that a front has held always asks, because the routes of this gateway may not show the later
     * connection yet. See {@code HandoverTest#aHeldConnectWaitsUntilItKnowsOfALaterConnection}.
     */
    private void unlessOvertaken(ClientId id, Runnable acquire) {
        boolean wasHeld =
                channel instanceof FrontConnection front && !front.heldFor().isZero();
        if (!wasHeld
                && (age().compareTo(LaterConnections.LONG_WAIT) < 0
                        || !node.takeovers().later.mayExist(id))) {
            acquire.run();
            return;
        }
        long since = node.host().nanos() - age().toNanos();
        PortCall.call(
                channel,
                () -> node.takeovers().later.exists(id, since, loop.executor(), channel::isActive),
                exists -> {
                    if (exists) {
                        end(Result.OVERTAKEN, "the client has connected again");
                    } else if (phase == Phase.CHECKING) {
                        acquire.run();
                    }
                },
                this::notAcquired);
    }

    private void acquireSession(
            Connect connect,
            Person person,
            @Nullable Will will,
            ConnectAuthentication authentication,
            Accepted accepted) {
        int keepAlive = properties.keepAliveSeconds(connect);
        PacketProperties answer = properties.of(connect, person);
        authentication.addTo(answer);
        // Checked before the claim, which would close the client's other connection and may delete its session.
        // (ConnectHandlerTest#aConnectWhoseConnAckWouldBeTooLargeKeepsTheExistingConnection_MQTT5_3_1_2_24)
        if (dialect.isMqtt5() && refuseIfTooLarge(new ConnAck(ReturnCode.ACCEPTED, false, answer).size())) {
            return;
        }
        setTimeout(nanosLeft());
        SessionOwnership requested = new SessionOwnership(
                loop,
                new ChannelOwner(channel),
                person.client(),
                connect.cleanSession(),
                properties.expirySeconds(connect),
                will);
        ownership = requested;
        phase = Phase.CLAIMING;
        requested.admitBy(ticket, node.host().nanos() - age().toNanos());
        if (hasReservedId) {
            requested.markReserved();
        }
        requested.acquire(
                person,
                accepted.client() != null,
                () -> refuseForeign(person),
                session -> {
                    if (session == null) {
                        end(Result.OVERTAKEN, "the client has connected again");
                    } else if (phase == Phase.CLAIMING) {
                        ConnectedClient client = new ConnectedClient(
                                person,
                                connect.dialect(),
                                requested.isStored(),
                                keepAlive,
                                accepted.until(),
                                connect.properties(),
                                authentication.again());
                        accept(client, requested, session, answer);
                    }
                },
                fault -> {
                    // The gateway is to blame, so the attempt does not count as flapping.
                    // (RejectedConnectTest#doesNotCountConnectsThatTheMetadataRefused)
                    node.connectionLimiter().forgive(person.client());
                    notAcquired(fault);
                });
    }

    private void refuseForeign(Person person) {
        // The attempts of another user would get the session's own device banned for flapping.
        // (SuccessionTest#theAttemptsOfAnotherUserDoNotGetTheClientIdBanned)
        node.connectionLimiter().forgive(person.client());
        report(
                RefusalReason.FOREIGN_SESSION,
                "user " + LogText.of(person.local().user())
                        + (hasReservedId ? "; the client id is the name of another user" : ""));
        end(Result.NOT_AUTHORIZED, "the session belongs to another user");
    }

    private void notAcquired(Throwable fault) {
        if (GatewayException.of(fault).quota() == null) {
            failed(Result.UNAVAILABLE, "the session could not be opened", fault);
            return;
        }
        endOverQuota(GatewayException.plainText(fault));
    }

    private void endOverQuota(String reason) {
        end(
                Result.OVER_QUOTA,
                reason,
                dialect.isMqtt5()
                        ? new OutgoingPacket.ConnectError(ReasonCode.QUOTA_EXCEEDED, reason, maxAnswerSize)
                        : new ConnAck(ReturnCode.SERVER_UNAVAILABLE));
    }

    private void accept(
            ConnectedClient client,
            SessionOwnership acquired,
            SessionOwnership.Owned session,
            PacketProperties answer) {
        ownership = null; // belongs to the session now
        finish(Result.ACCEPTED);
        node.connectionLimiter().connected(channel);
        meters.duration.recordNanos(now() - connectedAt);
        SessionHandler handler = new SessionHandler(client, loop, channel, inbound, acquired, session);
        channel.pipeline().replace(this, SessionHandler.NAME, handler);
        handler.start(session, answer);
        node.rechecks().loggedIn(client.person(), acquired.owner(), userChanges);
        if (mustMove) {
            channel.pipeline().fireUserEventTriggered(MoveRequest.REQUIRED);
        }
    }

    /**
     * The text of a fault may contain secrets, so viewers and events get only the summary.
     * See {@code RefusedConnectsTest#aFaultShowsNoSecret}.
     */
    private void failed(Result result, String summary, Throwable fault) {
        end(result, fault.toString(), summary, result.code == null ? null : new ConnAck(result.code));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // channelInactive reports the end
    private void timedOut() {
        // The wait of the claim for a permit does not count either, unless the metadata is away and no permit will
        // return. (ReturningFleetTest#theWaitForATurnAfterASlowLoginIsNoTimeOut)
        // (ReturningFleetTest#aClaimThatWaitsForAPermitTimesOutWithoutTheMetadata)
        long left = nanosLeft() + (node.expectsMetadata() ? ticket.waitedForClaimNanos() : 0);
        if (left > 0 && phase != Phase.DONE) {
            // While the claim waits, the time left does not shrink. A short rest would make the timer fire again and
            // again.
            setTimeout(
                    ticket.isWaiting() && phase == Phase.CLAIMING ? Math.max(left, TimeUnit.SECONDS.toNanos(1)) : left);
            return;
        }
        switch (phase) {
            case AWAITING_CONNECT, AWAITING_AUTH -> end(Result.TIMED_OUT, "no " + phase + " in time", null);
            case CHECKING -> end(Result.TIMED_OUT, "no answer in time");
            case CLAIMING -> {
                // The gateway is to blame, so the attempt does not count as flapping.
                // (RejectedConnectTest#doesNotCountConnectsThatTheMetadataDidNotAnswer)
                node.connectionLimiter().forgive(new ClientId(clientId));
                end(Result.TIMED_OUT, "no answer in time");
            }
            // The client was refused, and does not read the answer.
            // (ConnectHandlerTest#closesARefusedClientThatDoesNotReadItsAnswer)
            case DONE -> channel.close();
        }
    }

    private void end(Result result, String detail) {
        end(result, detail, result.code == null ? null : new ConnAck(result.code));
    }

    /** @param answer null to close the connection without an answer */
    private void end(Result result, String detail, @Nullable OutgoingPacket answer) {
        end(result, detail, detail, answer);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // channelInactive reports the end
    private void end(Result result, String detail, String summary, @Nullable OutgoingPacket answer) {
        if (!finish(result)) {
            return;
        }
        LOG.debug("client={} remote={} reason={} {}", clientId, address(), result, detail);
        RefusedConnects.trace(node.ports().tracer(), clientId, address(), result, detail);
        RefusalReason reason = RefusedConnects.reasonOf(result, !clientId.isEmpty());
        if (reason != null) {
            report(reason, summary);
        } else if (result == Result.TIMED_OUT) {
            report(Opening.of(channel).timedOut(inbound.hasUnread()));
        } else if (result == Result.CONNECTION_LOST) {
            report(Opening.of(channel).clientLeft());
        }
        if (answer == null && ownership != null && channel instanceof FrontConnection) {
            // The client has left while its claim is under way. The front holds the client's next CONNECT back until
            // this channel closes. Otherwise this claim could reach the metadata second, and close the next connection.
            // (MoveObstaclesTest#anAbandonedConnectStaysOpenAtTheFrontUntilItsClaimIsAnswered)
            ownership.afterAnswer(channel::close);
        } else if (answer == null) {
            channel.close();
        } else {
            channel.writeAndFlush(answer.encode(channel.alloc(), dialect)).addListener(ChannelFutureListener.CLOSE);
            setTimeout(node.settings().connectTimeout().toNanos());
        }
    }

    private void report(@Nullable RefusedConnection refused) {
        if (refused != null) {
            node.observer().refused(refused);
        }
    }

    private void report(RefusalReason reason, String detail) {
        node.observer().refused(new RefusedConnection(clientId, address(), reason, detail));
    }

    /** @return false if the CONNECT was finished before */
    private boolean finish(Result result) {
        assert loop.executor().inEventLoop();
        if (phase == Phase.DONE) {
            return false;
        }
        phase = Phase.DONE;
        meters.of(result).increment();
        if (result == Result.CONNECTION_LOST) {
            ticket.clientLeft();
        }
        Timers.cancel(timeout);
        if (login != null) {
            login.end();
        }
        if (ownership != null) {
            // A claim that was sent keeps its permit until it is answered, because the metadata still has that work to
            // do. (ReturningFleetTest#aClaimKeepsItsPermitWhenItsClientHasLeft)
            ownership.cancel();
        } else {
            ticket.release();
        }
        return true;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        // The claim was granted, and is lost while this connection waits for the end of an older connection.
        // (TakeoverTest#answersAThirdNodeAfterTheFirstHasAnswered)
        // (TakeoverTest#theLossOfTheLeaseEndsAConnectThatWaitsForAnotherNode)
        if (event == EndRequest.TAKEN_OVER || event == EndRequest.LEASE_LOST) {
            end(Result.OVERTAKEN, "the client has connected again");
        } else if (event == EndRequest.STOP) {
            end(Result.SHUTDOWN, "the gateway stops");
        } else if (event instanceof MoveRequest request && channel instanceof FrontConnection front) {
            move(request, front);
        } else if (event == ChannelInputShutdownEvent.INSTANCE) {
            end(Result.CONNECTION_LOST, "");
        } else if (event instanceof Fault fault) { // from TLS or WebSocket
            reject(fault);
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    private void move(MoveRequest request, FrontConnection front) {
        if (request == MoveRequest.IF_EASY) {
            front.stays();
        } else if (phase == Phase.AWAITING_CONNECT) { // it begins anew
            phase = Phase.DONE;
            front.handOver(
                    new FrontConnection.Handover(Payload.EMPTY, node.settings().connectTimeout()),
                    inbound.takeUnread());
        } else {
            mustMove = true;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        end(Result.CONNECTION_LOST, "");
        Timers.cancel(timeout);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        LOG.error("client={} remote={} CONNECT failed", clientId, address(), fault);
        failed(Result.INTERNAL_ERROR, "see the log of the gateway", fault);
    }
}
