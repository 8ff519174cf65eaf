// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.DateTimeException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.access.BanRules;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FrontConnection;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket;
import org.apache.rocketmq.mqtt.cs.codec.PacketDecoder;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.session.connection.AuthExchange;
import org.apache.rocketmq.mqtt.cs.session.connection.ConnectedClient;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.apache.rocketmq.mqtt.cs.session.connection.Ticket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Continues a connection after its {@link Departure} from another gateway, and then replaces itself with a {@link
 * SessionHandler}. The client gets no CONNACK, and its packets stay undecoded until then. Event loop only.
 */
public final class Arrival extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Arrival.class);

    private final EventLoopServices loop;
    private final NodeServices node;
    private final Channel channel;
    private final PacketDecoder decoder;
    private final FrontConnection.Handover handover;
    private final SessionOwner owner;

    /** Routes that this handler must remove, unless a subscription takes them. */
    private final Set<TopicFilter> routed = new HashSet<>();
    /** Requests for the session, which does not run yet. */
    private final Set<Object> requests = new LinkedHashSet<>(0);

    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    private RouteTable routes;
    private @Nullable SessionOwnership ownership;
    private SessionOwnership.@Nullable Owned unparked;
    private boolean isDone;

    /** @param channel a {@link FrontConnection} */
    public Arrival(EventLoopServices loop, Channel channel, PacketDecoder decoder, FrontConnection.Handover handover) {
        this.loop = loop;
        this.node = loop.node();
        this.routes = node.ports().routes();
        this.channel = channel;
        this.decoder = decoder;
        this.handover = handover;
        this.owner = new ChannelOwner(channel);
    }

    /** Builds the codecs of tickets, which would otherwise hold up the event loops during the first moves. */
    public static void prepare(Host host) {
        var _ = Ticket.sealOf(Ticket.newNonce(host));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        decoder.hold(HoldReason.MOVING);
        PortCall.execute(loop.executor(), () -> PortCall.run(this::begin, owner)); // when the pipeline is complete
    }

    private void begin() {
        Ticket ticket;
        try {
            ticket = Ticket.decode(handover.ticket());
        } catch (IllegalArgumentException | DateTimeException e) { // a gateway of a later release may read it
            decline("", "its ticket cannot be read: " + LogText.of(String.valueOf(e.getMessage())));
            return;
        }
        String client = ticket.claim().client().value();
        // Without the metadata, the request for the claim would use up the time of the move. The front can try another
        // gateway. (MoveObstaclesTest#aGatewayWithoutASureLeaseGivesTheTicketBack)
        if (!node.ports().nodes().isLeaseSure()) {
            decline(client, "the metadata is not available");
            return;
        }
        routes = routes.ofSession(ticket.claim());
        for (TopicFilter filter : ticket.routes()) {
            PortCall.call(
                    owner,
                    () -> routes.add(filter),
                    added -> routeAdded(filter, ticket),
                    fault -> decline(client, GatewayException.plainText(fault)));
        }
        unpark(ticket); // the metadata applies this after the routes, so both can share a round trip
    }

    private void routeAdded(TopicFilter filter, Ticket ticket) {
        // The arrival has ended while the route was being added, or the ticket names the filter twice. No subscription
        // will own this route. (MoveObstaclesTest#aRouteThatIsAddedAfterTheTicketWasGivenBackIsRemoved)
        if (isDone || !routed.add(filter)) {
            routes.remove(filter);
        } else {
            acceptIfComplete(ticket);
        }
    }

    private void unpark(Ticket ticket) {
        // A route was refused at once, and the front has the ticket back. A claim would use up the ticket.
        // (MoveTest#givesTheTicketBackIfRoutesAreRefusedAtOnce)
        if (isDone) {
            return;
        }
        ClientId client = ticket.claim().client();
        SessionOwnership requested = new SessionOwnership(
                loop, owner, client, ticket.terms().cleanStart(), ticket.terms().expirySeconds(), null);
        ownership = requested;
        node.registry().arrives(client, finished);
        requested.unpark(
                ticket,
                Ticket.sealOf(handover.ticket()),
                owned -> {
                    if (owned == null) {
                        refuse(ticket);
                    } else {
                        unparked = owned;
                        acceptIfComplete(ticket);
                    }
                },
                fault -> {
                    // A refusal means that the session is no longer parked, so no gateway can continue it. After other
                    // failures, the next attempt may succeed. (MoveTest#givesTheTicketBackWhileTheMetadataIsAway)
                    if (GatewayException.of(fault).category() == Category.REFUSED) {
                        refuse(ticket);
                    } else {
                        decline(client.value(), GatewayException.plainText(fault));
                    }
                });
    }

    /**
     * The session continues when it has its claim and all its routes. Unparking has deleted the routes of a clean
     * session, so it would miss messages for a filter whose route is still being added, or fails.
     * See {@code MoveTest#aCleanSessionContinuesOnlyWithItsRoutes}.
     */
    private void acceptIfComplete(Ticket ticket) {
        if (!isDone && unparked != null && routed.size() == ticket.routes().size()) {
            accept(ticket, Objects.requireNonNull(ownership), unparked);
        }
    }

    private void accept(Ticket ticket, SessionOwnership acquired, SessionOwnership.Owned owned) {
        ConnectedClient client = clientOf(ticket);
        acquired.continueAs(client.person());
        decoder.continueAfterConnect(client.dialect(), ticket.input().aliases());
        SessionHandler handler = new SessionHandler(client, loop, channel, decoder, acquired, owned);
        ownership = null; // belongs to the session now
        channel.pipeline().replace(this, SessionHandler.NAME, handler);
        try {
            handler.arrive(owned.claimed().state(), ticket, routed);
        } finally {
            finish();
        }
        node.connectionLimiter().connected(channel);
        node.meters().arrived.increment();

        // A ban during the move has found the client at no gateway.
        if (BanRules.of(node.ports().authenticator()).isBanned(client.person())) {
            owner.end(EndRequest.DISMISSED);
        } else if (handler.session().subscriptions.all().size()
                < owned.claimed().state().subscriptions().size()) {
            // The rules here forbid a subscription. MQTT can tell that only in a SUBACK, so the client must connect and
            // subscribe again. (MoveTest#closesAClientWhoseSubscriptionTheNextGatewayForbids)
            handler.closeAfterAcks(DisconnectReason.NOT_AUTHORIZED, "a subscription is no longer allowed");
        }
        node.rechecks().checkLogin(client.person(), owner);
        decoder.release(HoldReason.MOVING);
        for (Object request : requests) { // behind the packets that have waited
            PortCall.execute(channel.eventLoop(), () -> channel.pipeline().fireUserEventTriggered(request));
        }
    }

    private ConnectedClient clientOf(Ticket ticket) {
        Ticket.Login login = ticket.login();
        ConnectionOrigin origin = ConnectionOrigin.of(channel);
        ClientId id = ticket.claim().client();
        Credentials credentials = origin.credentials(Tenant.local(id), Tenant.local(login.user()), null, Tenant.of(id));
        Authenticator authenticator = node.ports().authenticator();
        String method = login.method();
        SessionOwner connection = owner; // the session must not keep this handler and its ticket
        return new ConnectedClient(
                new Person(id, login.user(), origin.address(), login.rules(), login.stamp()),
                login.dialect(),
                ticket.terms().isStored(),
                login.keepAliveSeconds(),
                login.until(),
                login.requested(),
                method == null ? null : () -> AuthExchange.begin(authenticator, connection, method, credentials));
    }

    /** The front tries again, here or at another gateway. */
    private void decline(String client, String cause) {
        if (!isDone) {
            finish();
            node.meters().notMoved(client, cause + ", the front tries again");
            ((FrontConnection) channel).handOver(handover, decoder.takeUnread());
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // channelInactive reports the end
    private void refuse(Ticket ticket) {
        if (isDone) {
            return;
        }
        finish();
        node.meters().notMoved(ticket.claim().client().value(), "it has connected again, or its ticket is not valid");
        Dialect dialect = ticket.login().dialect();
        if (dialect.isMqtt5()) { // [MQTT5-3.1.4-3]
            OutgoingPacket last = new OutgoingPacket.Disconnect(ReasonCode.SESSION_TAKEN_OVER, PacketProperties.NONE);
            channel.writeAndFlush(last.encode(channel.alloc(), dialect));
        }
        channel.close();
    }

    private void finish() {
        isDone = true;
        // A takeover waits for finished. The decoder passes the waiting packets on in a task, and they must come first.
        PortCall.execute(loop.executor(), () -> finished.complete(null));
        routed.forEach(routes::remove);
        routed.clear();
        if (ownership != null) {
            ownership.cancel();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        // No session exists yet that could follow the request, and it is not sent again.
        // (MoveObstaclesTest#aRequestDuringTheArrivalReachesTheSession)
        if (event instanceof MoveRequest || event instanceof EndRequest || event instanceof Fault) {
            requests.add(event);
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        finish();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // channelInactive reports the end
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        LOG.error(
                "remote={} moved connection failed",
                ConnectionOrigin.of(channel).address(),
                fault);
        channel.close();
    }
}
