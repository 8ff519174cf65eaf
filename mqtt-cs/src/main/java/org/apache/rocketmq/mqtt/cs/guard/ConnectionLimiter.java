// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.TrafficObserver;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.topic.SipHash;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits.Ban;
import org.apache.rocketmq.mqtt.cs.EventLog;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Limits connections and CONNECT packets in three steps: {@link #acceptConnection} before the pipeline exists,
 * {@link #acceptAddress} when the client's address is known, and {@link #reasonToReject} when the client has sent its
 * identifier. All tables have a limit, and their keys are hashes, so the length of client identifiers does not matter.
 *
 * <p>A refused CONNECT gets return code 3, server unavailable, so that the client tries again later and does not blame
 * its password.
 *
 * <p>One for each node. Thread-safe.
 */
public final class ConnectionLimiter {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimiter.class);
    private static final AttributeKey<Ticket> TICKET = AttributeKey.valueOf(ConnectionLimiter.class, "ticket");
    private static final int MAX_KNOWN_CLIENTS = 1 << 16;
    private static final int MAX_FAILING_TENANTS = 10;
    private static final int MAX_RATES = 1 << 14;
    /** A rate limiter that was not used for a second is the same as a new one. */
    private static final Duration RATE_LIFETIME = Duration.ofSeconds(2);

    private final int maxConnections;
    private final ConnectionLimits limits;
    private final EventLog rejections;
    private final BooleanSupplier overloaded;
    private final TrafficObserver observer;
    private volatile BooleanSupplier draining = () -> false;
    private final SipHash hash;
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger pending = new AtomicInteger();
    private final RateLimiter rate;
    private final Cache<Long, RateLimiter> ratesByAddress;
    final AddressCounts connectionsByAddress;
    final AddressCounts pendingByAddress;
    private final BanList clientBans;

    /** For an address within one tenant. */
    private final BanList addressBans;

    /** A client chooses the tenant that it names, so the guesses of an address need a limit for all tenants too. */
    private final BanList bansInAllTenants;
    /** Clients that were authenticated, with their address. They stay allowed when the address is banned. */
    private final RecentKeys<Boolean> knownClients = new RecentKeys<>(MAX_KNOWN_CLIENTS);

    /** What a connection has counted. Releases it when the connection closes. Event loop only. */
    private final class Ticket implements ChannelFutureListener {

        private boolean isPending = true;
        /** Null until the connection is counted for its address. */
        private @Nullable Long address;

        void releasePending() {
            if (isPending) {
                isPending = false;
                pending.decrementAndGet();
                if (address != null) {
                    pendingByAddress.remove(address);
                }
            }
        }

        @Override
        public void operationComplete(ChannelFuture closed) {
            releasePending();
            connections.decrementAndGet();
            if (address != null) {
                connectionsByAddress.remove(address);
            }
        }
    }

    /** @param overloaded whether the node is too busy for new clients */
    public ConnectionLimiter(
            Host host, ConnectSettings settings, Meters meters, BooleanSupplier overloaded, TrafficObserver observer) {

        this.hash = SipHash.withKeyFrom(host.secrets());
        this.observer = observer;
        this.maxConnections = settings.maxConnections();
        this.limits = settings.connectionLimits();
        this.rejections = new EventLog(LOG, Level.WARN, host::nanos).with(RejectReason.class, meters::discard);
        this.overloaded = overloaded;
        this.rate = new RateLimiter(limits.maxPerSecond());
        this.ratesByAddress = Caffeine.newBuilder()
                .maximumSize(MAX_RATES)
                .expireAfterAccess(RATE_LIFETIME)
                .ticker(host::nanos)
                .executor(Runnable::run)
                .build();
        this.connectionsByAddress = new AddressCounts(limits.perAddress().maxConnections());
        this.pendingByAddress = new AddressCounts(limits.perAddress().maxPending());
        this.clientBans = new BanList(limits.flapping(), host::nanos);
        Ban failures = limits.failures();
        this.addressBans = new BanList(failures, host::nanos);
        this.bansInAllTenants = new BanList(
                new Ban(failures.most() * MAX_FAILING_TENANTS, failures.window(), failures.duration()), host::nanos);
        meters.gauge("mqtt_connections_open", connections::get);
        meters.gauge("mqtt_connects_pending", pending::get);
        meters.gauge("mqtt_banned", clientBans::size, "kind", "client");
        meters.gauge("mqtt_banned", addressBans::size, "kind", "address");
    }

    /** Counts a new connection before its pipeline exists. Returns false if a limit has closed it. */
    public boolean acceptConnection(Channel channel) {
        if (connections.incrementAndGet() > maxConnections) {
            connections.decrementAndGet();
            return close(channel, RejectReason.TOO_MANY_CONNECTIONS, addressOf(channel));
        }
        if (pending.incrementAndGet() > limits.maxPending() && limits.maxPending() > 0) {
            pending.decrementAndGet();
            connections.decrementAndGet();
            return close(channel, RejectReason.TOO_MANY_PENDING, addressOf(channel));
        }
        Ticket ticket = new Ticket();
        channel.attr(TICKET).set(ticket);
        channel.closeFuture().addListener(ticket);
        return true;
    }

    /**
     * Counts a connection for its client's address, before TLS. With a load balancer, its header names the client
     * first.
     *
     * @param address textual, without port
     * @return false if a limit is reached; then the connection is closed
     */
    public boolean acceptAddress(Channel channel, String address) {
        Ticket ticket = channel.attr(TICKET).get();
        if (ticket == null) {
            throw new IllegalStateException("acceptConnection was not called");
        }
        if (!channel.isOpen()) {
            return false; // a closed connection would never release its counts
        }
        long key = keyOf(address);
        if (!connectionsByAddress.tryAdd(key)) {
            return close(channel, RejectReason.TOO_MANY_CONNECTIONS_OF_ADDRESS, address);
        }
        if (ticket.isPending && !pendingByAddress.tryAdd(key)) { // a slow handshake has given up its place
            connectionsByAddress.remove(key);
            return close(channel, RejectReason.TOO_MANY_PENDING_OF_ADDRESS, address);
        }
        ticket.address = key;
        long now = channel.eventLoop().ticker().nanoTime();
        int perSecond = limits.perAddress().maxPerSecond();
        if (perSecond > 0
                && !ratesByAddress.get(key, same -> new RateLimiter(perSecond)).tryAcquire(now)) {
            // does not use up the rate of the whole node
            return close(channel, RejectReason.CONNECT_RATE_OF_ADDRESS, address);
        }
        return rate.tryAcquire(now) || close(channel, RejectReason.CONNECT_RATE, address);
    }

    /**
     * Counts a connection that comes with its session from another gateway. It has passed the limits for new connections
     * there. Returns false, and leaves it open, if the node is full.
     */
    public boolean acceptMoved(Channel channel, String address) {
        if (connections.incrementAndGet() > maxConnections) {
            connections.decrementAndGet();
            return false;
        }
        Ticket ticket = new Ticket();
        ticket.isPending = false;
        ticket.address = keyOf(address);
        connectionsByAddress.add(ticket.address);
        channel.closeFuture().addListener(ticket);
        return true;
    }

    public boolean isFull() {
        return connections.get() >= maxConnections;
    }

    /** For how many further connections the node has room; none while it is overloaded. */
    public int room() {
        return isOverloaded() ? 0 : Math.max(0, maxConnections - connections.get());
    }

    public boolean isOverloaded() {
        return overloaded.getAsBoolean();
    }

    public boolean isDraining() {
        return draining.getAsBoolean();
    }

    private static String addressOf(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote && remote.getAddress() != null
                ? remote.getAddress().getHostAddress()
                : "";
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private boolean close(Channel channel, RejectReason reason, String address) {
        log(reason, "", address);
        channel.close();
        return false;
    }

    private void log(RejectReason reason, String client, String address) {
        rejections.add(reason, "client=" + LogText.of(client) + " remote=" + address + " " + reason.description());
        observer.refused(reason.of(client, address));
    }

    /** Rejects all clients while an operator sends those of this node to others. */
    public void rejectWhile(BooleanSupplier isDraining) {
        draining = isDraining;
    }

    /**
     * Returns why a client is rejected before it is authenticated, already counted; null if it is not.
     *
     * @param tenant the one that the client names; failed logins count in each tenant
     * @param serviceUser null for an MQTT client. Services often share a client id, so their user tells them apart
     * @param checksFlapping false for a service, which a flapping device must not ban. Also false if the tenant is not
     *     known yet: a flapping client with this id may be of another tenant, so {@link #countConnect} decides
     */
    public @Nullable RejectReason reasonToReject(
            Tenant tenant,
            ClientId client,
            @Nullable String serviceUser,
            boolean checksFlapping,
            String address,
            long now) {
        RejectReason reason = null;
        if (draining.getAsBoolean()) {
            reason = RejectReason.DRAINING;
        } else if (overloaded.getAsBoolean()) {
            reason = RejectReason.OVERLOADED;
        } else if (checksFlapping && clientBans.isBanned(hash(client.value()), now)) {
            reason = RejectReason.CLIENT_FLAPS;
        } else if (isAddressBanned(tenant, client, serviceUser, address, now)) {
            reason = RejectReason.ADDRESS_FAILS;
        }
        if (reason != null) {
            log(reason, client.value(), address);
        }
        return reason;
    }

    /** Whether too many logins from the address have failed, and this client has not logged in from there before. */
    public boolean isAddressBanned(
            Tenant tenant, ClientId client, @Nullable String serviceUser, String address, long now) {
        long key = keyOf(address);
        return (addressBans.isBanned(key + hash(tenant.name()), now) || bansInAllTenants.isBanned(key, now))
                && !knownClients.contains(keyOf(client, serviceUser, address));
    }

    /** Counts a failed authentication for the client's address. */
    public void countAuthFailure(
            Tenant tenant, ClientId client, @Nullable String serviceUser, String address, long now) {
        knownClients.remove(keyOf(client, serviceUser, address));
        long inTenant = keyOf(address) + hash(tenant.name());
        boolean isInAll = !addressBans.isBanned(inTenant, now) && bansInAllTenants.add(keyOf(address), now);
        if (addressBans.add(inTenant, now) || isInAll) {
            LOG.info(
                    "remote={} banned: authentication failed more often than maxAuthFailures allows; tenant={} last client={}",
                    address,
                    isInAll ? "*" : tenant,
                    LogText.of(client.value()));
        }
    }

    /**
     * Counts a CONNECT after successful authentication, so that a client identifier cannot be banned by others. Returns
     * why the client is rejected, already counted; null if it is not.
     */
    public @Nullable RejectReason countConnect(ClientId client, String address, long now) {
        authenticated(client, null, address);
        if (clientBans.add(hash(client.value()), now)) {
            LOG.info(
                    "client={} remote={} banned: it connects more often than flapConnects allows",
                    LogText.of(client.value()),
                    address);
        } else if (!clientBans.isBanned(hash(client.value()), now)) {
            return null;
        }
        log(RejectReason.CLIENT_FLAPS, client.value(), address);
        return RejectReason.CLIENT_FLAPS;
    }

    /** The client stays allowed if others make its address banned. */
    public void authenticated(ClientId client, @Nullable String serviceUser, String address) {
        if (limits.failures().most() > 0) {
            knownClients.put(keyOf(client, serviceUser, address), true);
        }
    }

    /** Undoes one {@link #countConnect}: the client has finished its work, or did not cause the failure. */
    public void forgive(ClientId client) {
        clientBans.forgive(hash(client.value()));
    }

    /** Uses the local id, because the tenant may be unknown before the login. */
    private long keyOf(ClientId client, @Nullable String serviceUser, String address) {
        return hash(
                keyOf(address) + " " + Tenant.local(client.value()) + (serviceUser == null ? "" : "\0" + serviceUser));
    }

    /** The same for all addresses in an IPv6 network of 64 bits, because one customer usually has such a network. */
    private long keyOf(String address) {
        InetAddress parsed = Network.addressOf(address);
        if (parsed == null) {
            return hash(address);
        }
        ByteBuffer bytes = ByteBuffer.wrap(parsed.getAddress());
        return hash(Long.toString(bytes.remaining() == Integer.BYTES ? bytes.getInt() : bytes.getLong()));
    }

    private long hash(String text) {
        return hash.of(text, 0, text.length());
    }

    /** The connection has a session now, so it is not pending. Called on its event loop. */
    public void connected(Channel channel) {
        Ticket ticket = channel.attr(TICKET).get();
        if (ticket != null) { // null after a move, and in tests without a limiter
            ticket.releasePending();
        }
    }

    /** Numbers of connections and bans, for the status page. */
    public String status() {
        return "connections=" + connections + " pending=" + pending + " banned-clients=" + clientBans.size()
                + " banned-addresses=" + addressBans.size();
    }
}
