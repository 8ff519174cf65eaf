// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.connect;

import io.netty.channel.Channel;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.access.QueuingAuthenticator;
import org.apache.rocketmq.mqtt.common.internal.host.ServiceIds;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.MqttText;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.Opening;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow;
import org.apache.rocketmq.mqtt.cs.connect.ConnectMeters.Result;
import org.apache.rocketmq.mqtt.cs.guard.RejectReason;
import org.apache.rocketmq.mqtt.cs.session.EventLoopServices;
import org.apache.rocketmq.mqtt.cs.session.NodeServices;
import org.apache.rocketmq.mqtt.cs.session.ServiceClient;
import org.apache.rocketmq.mqtt.cs.session.ServiceSession;
import org.apache.rocketmq.mqtt.cs.session.SessionOwnership;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits one connection of another protocol than MQTT, with the authenticators, limits and bans of a CONNECT. Event loop
 * only; ends with the first result.
 */
public final class ServiceLogin {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceLogin.class);

    private final EventLoopServices loop;
    private final NodeServices node;
    private final ConnectMeters meters;
    private final Channel channel;
    private final TenantCheck tenants;
    private final long openedAt;
    private @Nullable PendingLogin login;
    private String clientId = "";
    private @Nullable SessionOwnership ownership;
    private String userName = "";
    private long startedAt;
    private int userChanges;
    private boolean isDone;

    /** Gets the results of the steps. */
    public interface Callbacks {
        void authenticated(Person person, @Nullable Instant until);

        void opened(ServiceSession session);

        /** The client must not learn why. */
        void denied();

        /** The client should try again later. */
        void unavailable(String reason);
    }

    public ServiceLogin(EventLoopServices loop, ConnectMeters meters, Channel channel) {
        this.loop = loop;
        this.node = loop.node();
        this.meters = meters;
        this.channel = channel;
        this.tenants = new TenantCheck(node.devices().tenants(), channel);
        this.openedAt = now();
    }

    private String address() {
        return ConnectionOrigin.of(channel).address();
    }

    private long now() {
        return loop.executor().ticker().nanoTime();
    }

    /** Whether {@link #authenticate} must wait for {@link #enter}, because each tenant has its own users. */
    public boolean needsVirtualHost() {
        return tenants.hasTenants();
    }

    /** @param host the tenant that the virtual host names, which need not exist; the default tenant if it names none */
    public void enter(Tenant host) {
        tenants.useVirtualHost(host);
    }

    /** @param id an authenticator may replace it */
    public void authenticate(String id, @Nullable String user, @Nullable Payload password, Callbacks then) {
        Tenant entrance = tenants.entrance();
        tenants.useUserName(user);
        clientId = tenants.nameOf(LogText.of(id));
        userName = Objects.requireNonNullElse(user, "");
        startedAt = now();
        userChanges = node.rechecks().userChanges();
        if (ClientId.fault(id) != null
                || id.startsWith("$")
                || node.permissions().clientId(id) != null) {
            refuse(Result.IDENTIFIER_REJECTED, RefusalReason.PROTOCOL_ERROR, "client id is not acceptable");
            then.denied();
            return;
        } else if (user != null && MqttText.fault(user) != null) {
            refuse(Result.PROTOCOL_ERROR, RefusalReason.PROTOCOL_ERROR, "user name is not acceptable");
            then.denied();
            return;
        }
        ClientId requested = new ClientId(id);
        if (refuseIfDenied(tenants.beforeLogin(requested, user), then)) {
            return;
        }
        Tenant intended = tenants.intended();
        RejectReason limit = node.connectionLimiter()
                .reasonToReject(intended, entrance.qualify(requested), userName, false, address(), now());
        if (limit != null) {
            finish(Result.TURNED_AWAY);
            then.unavailable(limit.tag());
            return;
        }
        Authenticator.Credentials credentials =
                ConnectionOrigin.of(channel).credentials(requested, user, password, entrance);
        PendingLogin attempt = new PendingLogin(
                null,
                intended,
                PendingLogin.weightOf(credentials),
                () -> node.connectionLimiter()
                        .isAddressBanned(intended, requested, userName, credentials.remoteAddress(), now()),
                this::now);
        login = attempt;
        PortCall.call(
                channel,
                () -> QueuingAuthenticator.authenticate(node.ports().authenticator(), credentials, attempt),
                verdict -> judge(verdict, requested, then),
                fault -> unavailable("the authentication failed", fault, then));
    }

    private void judge(Verdict verdict, ClientId requested, Callbacks then) {
        Runnable countFailure = () ->
                node.connectionLimiter().countAuthFailure(tenants.intended(), requested, userName, address(), now());
        if (verdict instanceof Accepted accepted) {
            TenantCheck.Denial denial = tenants.afterLogin(
                    accepted,
                    requested,
                    countFailure,
                    () -> node.connectionLimiter().authenticated(requested, userName, address()));
            clientId = tenants.nameOf(LogText.of(requested.value()));
            if (!isDone && !refuseIfDenied(denial, then)) {
                then.authenticated(accepted.person(requested, address()), accepted.until());
            }
            return;
        }
        countFailure.run();
        if (isDone) {
            return;
        }
        Authenticator.Refused refused =
                verdict instanceof Authenticator.Refused own ? own : RefusalReason.NOT_AUTHORIZED.verdict();
        boolean isWrong = refused.cause() == Authenticator.Cause.BAD_CREDENTIALS;
        refuse(isWrong ? Result.BAD_CREDENTIALS : Result.NOT_AUTHORIZED, RefusalReason.of(refused), "");
        then.denied();
    }

    private boolean refuseIfDenied(TenantCheck.@Nullable Denial denial, Callbacks then) {
        if (denial != null) {
            refuse(Result.NOT_AUTHORIZED, denial.reason(), denial.detail());
            then.denied();
        }
        return denial != null;
    }

    /** Registers the connection under an id of its own, since a service has many connections with the same login. */
    public void open(ServiceClient client, InboundFlow inbound, Callbacks then) {
        String overRate = node.rates().refusalOfConnections(client.person().tenant());
        if (refuseIfDenied(tenants.check(client.person().tenant()), then)) {
            return;
        } else if (overRate != null) {
            refuseOverQuota(overRate, then);
            return;
        } else if (!node.expectsMetadata()) {
            unavailable("no contact with the metadata", null, then);
            return;
        }

        SessionOwnership requested = new SessionOwnership(
                loop,
                new ChannelOwner(channel),
                ServiceIds.newConnectionOf(client.person().client(), loop.node().host()),
                true,
                0,
                null);
        ownership = requested;
        requested.acquire(
                client.person(),
                true,
                then::denied,
                owned -> {
                    if (owned == null) {
                        unavailable("no contact with the metadata", null, then);
                    } else {
                        ownership = null; // belongs to the session now
                        finish(Result.ACCEPTED);
                        meters.duration.recordNanos(now() - startedAt);
                        node.connectionLimiter().connected(channel);
                        then.opened(new ServiceSession(client, loop, channel, inbound, requested));
                        node.rechecks().loggedIn(client.person(), requested.owner(), userChanges);
                    }
                },
                fault -> notRegistered(fault, then));
    }

    private void notRegistered(Throwable fault, Callbacks then) {
        if (GatewayException.of(fault).quota() == null) {
            unavailable("the connection could not be registered", fault, then);
        } else if (!isDone) {
            refuseOverQuota(GatewayException.plainText(fault), then);
        }
    }

    private void refuseOverQuota(String reason, Callbacks then) {
        refuse(Result.OVER_QUOTA, RefusalReason.QUOTA, reason);
        then.unavailable(reason);
    }

    /** The text of a fault may contain secrets, so only the log gets it. */
    private void unavailable(String summary, @Nullable Throwable fault, Callbacks then) {
        LOG.debug("client={} remote={} {}", clientId, address(), summary, fault);
        if (!isDone) {
            refuse(Result.UNAVAILABLE, RefusalReason.UNAVAILABLE, summary);
            then.unavailable(summary);
        }
    }

    public void violated(Fault fault) {
        if (!isDone) {
            node.meters().violated(fault, clientId, address());
        }
        refuse(Result.PROTOCOL_ERROR, RefusedConnects.reasonOf(fault), fault.detail());
    }

    /** The time that the connection gets beyond its time-out, for its TLS handshake or the wait for its check; not positive if none. */
    public long nanosLeft() {
        Opening opening = Opening.of(channel);
        Duration usual = node.settings().connectTimeout();
        return login == null
                ? opening.nanosLeft(usual, () -> node.connectionLimiter().connected(channel))
                : login.nanosLeft(opening.loginStart(openedAt), usual.toNanos());
    }

    /** The authenticator or the metadata has not answered in time. */
    public void giveUp(Callbacks then) {
        String summary = "no answer in time";
        refuse(Result.TIMED_OUT, RefusalReason.UNAVAILABLE, summary);
        then.unavailable(summary);
    }

    /**
     * The client has not continued in time.
     *
     * @param hasSent whether bytes of its protocol have arrived
     */
    public void timedOut(boolean hasSent) {
        end(Result.TIMED_OUT, Opening.of(channel).timedOut(hasSent));
    }

    /** The client has closed the connection. */
    public void clientLeft() {
        end(Result.CONNECTION_LOST, Opening.of(channel).clientLeft());
    }

    private void end(Result result, @Nullable RefusedConnection refused) {
        if (!isDone && refused != null) {
            node.observer().refused(refused);
        }
        finish(result);
    }

    /** The gateway ends the connection. */
    public void cancel() {
        finish(Result.CONNECTION_LOST);
    }

    private void refuse(Result result, RefusalReason reason, String detail) {
        if (!isDone) {
            finish(result);
            RefusedConnects.trace(node.ports().tracer(), clientId, address(), result, detail);
            node.observer().refused(new RefusedConnection(clientId, address(), reason, detail));
        }
    }

    private void finish(Result result) {
        if (!isDone) {
            isDone = true;
            meters.of(result).increment();
            if (login != null) {
                login.end();
            }
            if (ownership != null) {
                ownership.cancel();
            }
        }
    }
}
