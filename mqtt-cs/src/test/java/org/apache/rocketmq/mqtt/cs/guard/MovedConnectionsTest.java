// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.TrafficObserver;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.Test;

/** How the {@link ConnectionLimiter} counts connections that come from another gateway. */
final class MovedConnectionsTest {
    private static final String ADDRESS = "192.0.2.7";

    @Test
    void onlyTheLimitOfTheNodeAppliesAndItClosesNothing() {
        TestSettings settings = TestSettings.defaults();
        settings.maxConnections = 2;
        settings.connectionLimits = new ConnectionLimits(
                1, 1, new ConnectionLimits.PerAddress(1, 1, 1), TestGateway.NO_BAN, TestGateway.NO_BAN);
        ConnectionLimiter limiter = new ConnectionLimiter(
                Host.system(), settings.build(), new CountingMeters(), () -> true, TrafficObserver.NONE);
        List<EmbeddedChannel> channels = List.of(new EmbeddedChannel(), new EmbeddedChannel(), new EmbeddedChannel());

        assertThat(channels.stream().map(channel -> limiter.acceptMoved(channel, ADDRESS)))
                .containsExactly(true, true, false);
        assertThat(channels).allMatch(EmbeddedChannel::isOpen);
        assertThat(limiter.status()).startsWith("connections=2 pending=0");

        channels.forEach(EmbeddedChannel::finish);
        assertThat(limiter.status()).startsWith("connections=0 pending=0");
        assertThat(limiter.connectionsByAddress.size()).isZero();
    }
}
