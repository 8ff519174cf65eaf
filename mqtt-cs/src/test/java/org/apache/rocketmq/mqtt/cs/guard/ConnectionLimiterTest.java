// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.TrafficObserver;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits.Ban;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits.PerAddress;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ConnectionLimiterTest {

    private static final String ADDRESS = "192.0.2.1";
    private static final String OTHER_ADDRESS = "192.0.2.2";
    private static final Ban TWICE = new Ban(2, Duration.ofMinutes(1), Duration.ofMinutes(1));
    private static final long NOW = 1;

    private final CountingMeters meters = new CountingMeters();
    private final List<EmbeddedChannel> channels = new ArrayList<>();
    private boolean overloaded;
    private ConnectionLimiter limiter = limiter(TestSettings.defaults());

    private @Nullable RejectReason reasonToReject(ClientId client, String address, long now) {
        return limiter.reasonToReject(Tenant.of(client), client, null, true, address, now);
    }

    private ConnectionLimiter limiter(TestSettings settings) {
        return new ConnectionLimiter(Host.system(), settings.build(), meters, () -> overloaded, TrafficObserver.NONE);
    }

    private ConnectionLimiter limiter(ConnectionLimits limits) {
        return limiter(TestSettings.defaults().with(s -> s.connectionLimits = limits));
    }

    private int addressesCounted() {
        return limiter.connectionsByAddress.size() + limiter.pendingByAddress.size();
    }

    private ConnectionLimiter limiter(int perSecond, PerAddress perAddress) {
        ConnectionLimits usual = TestSettings.CONNECTION_LIMITS;
        return limiter(
                new ConnectionLimits(perSecond, usual.maxPending(), perAddress, usual.flapping(), usual.failures()));
    }

    private ConnectionLimiter limiter(Ban flapping, Ban failures) {
        return limiter(
                new ConnectionLimits(0, 10_000, TestSettings.CONNECTION_LIMITS.perAddress(), flapping, failures));
    }

    /** Returns whether the connection is accepted; if not, it must be closed. */
    private boolean connects(String address) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channels.add(channel);
        boolean in = limiter.acceptConnection(channel) && limiter.acceptAddress(channel, address);
        assertThat(channel.isOpen()).isEqualTo(in);
        return in;
    }

    private EmbeddedChannel last() {
        return channels.get(channels.size() - 1);
    }

    private long rejected(RejectReason reason) {
        return meters.discarded(reason.tag());
    }

    @AfterEach
    void closedConnectionsAreNotCounted() {
        channels.forEach(channel -> channel.close().syncUninterruptibly());
        assertThat(meters.gauge("mqtt_connections_open")).isZero();
        assertThat(meters.gauge("mqtt_connects_pending")).isZero();
        assertThat(addressesCounted()).isZero();
    }

    @Test
    void limitsTheConnectionsOfTheNode() {
        limiter = limiter(TestSettings.defaults().with(s -> s.maxConnections = 2));
        assertThat(connects(ADDRESS)).isTrue();
        assertThat(connects(OTHER_ADDRESS)).isTrue();
        assertThat(connects(ADDRESS)).isFalse();
        assertThat(rejected(RejectReason.TOO_MANY_CONNECTIONS)).isEqualTo(1);
        channels.get(0).close().syncUninterruptibly();
        assertThat(connects(ADDRESS)).isTrue();
        assertThat(meters.gauge("mqtt_connections_open")).isEqualTo(2);
    }

    @Test
    void limitsTheConnectionsOfAnAddressWithAndWithoutASession() {
        limiter = limiter(0, new PerAddress(2, 0, 0));
        for (int i = 0; i < 2; i++) {
            assertThat(connects(ADDRESS)).isTrue();
            limiter.connected(last());
        }
        assertThat(connects(ADDRESS)).isFalse();
        assertThat(connects(OTHER_ADDRESS)).isTrue();
        assertThat(rejected(RejectReason.TOO_MANY_CONNECTIONS_OF_ADDRESS)).isEqualTo(1);
        channels.get(0).close().syncUninterruptibly();
        assertThat(connects(ADDRESS)).isTrue();
    }

    @Test
    void limitsPendingConnections() {
        limiter = limiter(new ConnectionLimits(
                0,
                2,
                TestSettings.CONNECTION_LIMITS.perAddress(),
                TestSettings.CONNECTION_LIMITS.flapping(),
                TestSettings.CONNECTION_LIMITS.failures()));
        assertThat(connects(ADDRESS)).isTrue();
        assertThat(connects(OTHER_ADDRESS)).isTrue();
        assertThat(connects("192.0.2.3")).isFalse();
        assertThat(rejected(RejectReason.TOO_MANY_PENDING)).isEqualTo(1);
        limiter.connected(channels.get(0));
        limiter.connected(channels.get(0));
        assertThat(meters.gauge("mqtt_connects_pending")).isEqualTo(1);
        assertThat(connects(ADDRESS)).isTrue();
        assertThat(connects(ADDRESS)).isFalse();
        channels.get(1).close().syncUninterruptibly();
        assertThat(connects(ADDRESS)).isTrue();
        assertThat(meters.gauge("mqtt_connects_pending")).isEqualTo(2);
    }

    @Test
    void limitsPendingConnectionsOfAnAddress() {
        limiter = limiter(0, new PerAddress(0, 0, 1));
        assertThat(connects(ADDRESS)).isTrue();
        assertThat(connects(ADDRESS)).isFalse();
        assertThat(connects(OTHER_ADDRESS)).isTrue();
        assertThat(rejected(RejectReason.TOO_MANY_PENDING_OF_ADDRESS)).isEqualTo(1);
        limiter.connected(channels.get(0));
        assertThat(connects(ADDRESS)).isTrue();
    }

    @Test
    void limitsConnectionsPerSecond() {
        limiter = limiter(5, new PerAddress(0, 2, 0));
        assertThat(connects(ADDRESS)).isTrue();
        assertThat(connects(ADDRESS)).isTrue();
        assertThat(connects(ADDRESS)).isFalse();
        assertThat(rejected(RejectReason.CONNECT_RATE_OF_ADDRESS)).isEqualTo(1);
        assertThat(connects(OTHER_ADDRESS)).isTrue();
        assertThat(connects("2001:db8::1")).isTrue();
        int accepted = 0;
        for (int i = 0; i < 1_000; i++) {
            accepted += connects("10.0.0." + i % 250) ? 1 : 0;
        }
        assertThat(accepted).isLessThan(900);
        assertThat(rejected(RejectReason.CONNECT_RATE)).isPositive();
    }

    @Test
    void rejectedConnectionsOfOneAddressDoNotUseUpTheRateOfTheNode() {
        limiter = limiter(5, new PerAddress(0, 1, 0));
        for (int i = 0; i < 100; i++) {
            assertThat(connects(ADDRESS)).isEqualTo(i == 0);
        }
        assertThat(connects(OTHER_ADDRESS)).isTrue();
        assertThat(rejected(RejectReason.CONNECT_RATE)).isZero();
    }

    @Test
    void doesNotCountAConnectionThatClosedBeforeItsAddressWasKnown() {
        limiter = limiter(0, new PerAddress(1, 0, 1));
        EmbeddedChannel balancer = new EmbeddedChannel();
        assertThat(limiter.acceptConnection(balancer)).isTrue();
        balancer.close().syncUninterruptibly();
        assertThat(limiter.acceptAddress(balancer, ADDRESS)).isFalse();
        assertThat(addressesCounted()).isZero();
        assertThat(connects(ADDRESS)).isTrue();
    }

    @Test
    void countsAConnectionWithoutAnAddressForTheNodeOnly() {
        EmbeddedChannel balancer = new EmbeddedChannel();
        channels.add(balancer);
        assertThat(limiter.acceptConnection(balancer)).isTrue();
        assertThat(meters.gauge("mqtt_connects_pending")).isEqualTo(1);
        assertThat(addressesCounted()).isZero();
        assertThat(limiter.acceptAddress(balancer, ADDRESS)).isTrue();
        assertThat(addressesCounted()).isEqualTo(1);
    }

    @Test
    void countsAnIpv6NetworkOf64BitsAsOneAddress() {
        limiter = limiter(0, new PerAddress(1, 0, 0));
        assertThat(connects("2001:db8:1:2::1")).isTrue();
        assertThat(connects("2001:db8:1:2:ffff:1:2:3")).isFalse();
        assertThat(connects("2001:db8:1:3::1")).isTrue();
        assertThat(connects("192.0.2.1")).isTrue();
        assertThat(connects("::ffff:192.0.2.1")).isFalse();
        assertThat(connects("not an address")).isTrue();
    }

    @Test
    void requiresAcceptConnectionFirst() {
        EmbeddedChannel unknown = new EmbeddedChannel();
        assertThatThrownBy(() -> limiter.acceptAddress(unknown, ADDRESS)).isInstanceOf(IllegalStateException.class);
        limiter.connected(unknown);
    }

    @Test
    void bansAClientThatConnectsTooOften() {
        limiter = limiter(TWICE, TestSettings.CONNECTION_LIMITS.failures());
        ClientId client = new ClientId("c");
        assertThat(limiter.countConnect(client, ADDRESS, NOW)).isNull();
        assertThat(limiter.countConnect(client, OTHER_ADDRESS, NOW)).isNull();
        assertThat(reasonToReject(client, ADDRESS, NOW)).isNull();
        assertThat(limiter.countConnect(client, ADDRESS, NOW)).isEqualTo(RejectReason.CLIENT_FLAPS);
        assertThat(reasonToReject(client, "192.0.2.3", NOW)).isEqualTo(RejectReason.CLIENT_FLAPS);
        assertThat(reasonToReject(new ClientId("d"), ADDRESS, NOW)).isNull();
        assertThat(reasonToReject(client, ADDRESS, NOW + TimeUnit.MINUTES.toNanos(1)))
                .isNull();
        assertThat(rejected(RejectReason.CLIENT_FLAPS)).isEqualTo(2);
    }

    @Test
    void doesNotCountForgivenConnects() {
        limiter = limiter(TWICE, TestSettings.CONNECTION_LIMITS.failures());
        ClientId client = new ClientId("c");
        for (int i = 0; i < 100; i++) {
            assertThat(limiter.countConnect(client, ADDRESS, NOW)).isNull();
            limiter.forgive(client);
        }
    }

    @Test
    void failedLoginsBanAnAddressInOtherTenantsOnlyIfManyTenantsFail() {
        limiter = limiter(TestSettings.CONNECTION_LIMITS.flapping(), TWICE);
        ClientId client = new ClientId("c");
        for (int i = 0; i < 100; i++) {
            limiter.countAuthFailure(new Tenant("gone"), client, null, ADDRESS, NOW);
        }
        assertThat(limiter.isAddressBanned(new Tenant("gone"), client, null, ADDRESS, NOW))
                .isTrue();
        assertThat(reasonToReject(client, ADDRESS, NOW)).isNull();

        for (int i = 0; i < 18; i++) {
            limiter.countAuthFailure(new Tenant("t" + i), client, null, ADDRESS, NOW);
        }
        assertThat(reasonToReject(client, ADDRESS, NOW)).isEqualTo(RejectReason.ADDRESS_FAILS);
    }

    @Test
    void bansAnAddressAfterFailedLoginsExceptForKnownClients() {
        limiter = limiter(TestSettings.CONNECTION_LIMITS.flapping(), TWICE);
        ClientId known = new ClientId("known");
        assertThat(limiter.countConnect(known, ADDRESS, NOW)).isNull();
        for (int i = 0; i < 3; i++) {
            ClientId attempt = new ClientId("guess-" + i);
            assertThat(reasonToReject(attempt, ADDRESS, NOW)).isNull();
            limiter.countAuthFailure(Tenant.DEFAULT, attempt, null, ADDRESS, NOW);
        }
        assertThat(reasonToReject(new ClientId("guess-4"), ADDRESS, NOW)).isEqualTo(RejectReason.ADDRESS_FAILS);
        assertThat(reasonToReject(new ClientId("guess-4"), OTHER_ADDRESS, NOW)).isNull();
        assertThat(reasonToReject(known, ADDRESS, NOW)).isNull();
        limiter.countAuthFailure(Tenant.DEFAULT, known, null, ADDRESS, NOW);
        assertThat(reasonToReject(known, ADDRESS, NOW)).isEqualTo(RejectReason.ADDRESS_FAILS);
        assertThat(reasonToReject(known, ADDRESS, NOW + TimeUnit.MINUTES.toNanos(1)))
                .isNull();
    }

    @Test
    void rejectsClientsWhileTheNodeIsOverloaded() {
        overloaded = true;
        assertThat(reasonToReject(new ClientId("c"), ADDRESS, NOW)).isEqualTo(RejectReason.OVERLOADED);
        overloaded = false;
        assertThat(reasonToReject(new ClientId("c"), ADDRESS, NOW)).isNull();
    }

    @Test
    void rejectsClientsWhileTheNodeIsDrained() {
        AtomicBoolean isDraining = new AtomicBoolean(true);
        limiter.rejectWhile(isDraining::get);
        assertThat(reasonToReject(new ClientId("c"), ADDRESS, NOW)).isEqualTo(RejectReason.DRAINING);
        isDraining.set(false);
        assertThat(reasonToReject(new ClientId("c"), ADDRESS, NOW)).isNull();
    }

    @Test
    void showsTheNumberOfBans() {
        limiter = limiter(TWICE, TWICE);
        for (int i = 0; i < 3; i++) {
            limiter.countAuthFailure(Tenant.DEFAULT, new ClientId("c" + i), null, ADDRESS, NOW);
            limiter.countConnect(new ClientId("d"), ADDRESS, NOW);
        }
        assertThat(meters.gauge("mqtt_banned", "kind", "address")).isEqualTo(1);
        assertThat(meters.gauge("mqtt_banned", "kind", "client")).isEqualTo(1);
    }

    @Test
    void neverBansWithoutLimits() {
        limiter = limiter(TestGateway.NO_BAN, TestGateway.NO_BAN);
        ClientId client = new ClientId("c");
        for (int i = 0; i < 1_000; i++) {
            limiter.countAuthFailure(Tenant.DEFAULT, client, null, ADDRESS, NOW);
            assertThat(reasonToReject(client, ADDRESS, NOW)).isNull();
            assertThat(limiter.countConnect(client, ADDRESS, NOW)).isNull();
        }
    }
}
