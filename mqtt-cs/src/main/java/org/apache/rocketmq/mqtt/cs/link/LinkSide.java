// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.cs.EventLog;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.peer.PeerHandshake;
import org.apache.rocketmq.mqtt.cs.peer.PeerTls;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** What all links of a front, or of a gateway, share. Thread-safe. */
public final class LinkSide {
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(512 << 10, 1 << 20);

    private final boolean isFront;
    private final LinkSecurity security;
    private final @Nullable PeerTls tls;
    private final RandomGenerator random;
    private final EventLog failures;
    private volatile String lastFailure = "";

    private LinkSide(Host host, Network network, boolean isFront, LinkSecurity security, Meters meters) {
        this.random = host.secrets();
        this.isFront = isFront;
        this.security = security;
        this.tls = PeerTls.of(network, security.secret(), security.tls(), security.accepted());
        this.failures = new EventLog(LoggerFactory.getLogger(LinkSide.class), Level.WARN, host::nanos)
                .with(LinkFailure.class, reason -> meters.counter("mqtt_link_failures", "reason", reason));
    }

    public static LinkSide ofFront(Host host, Network network, LinkSecurity security, Meters meters) {
        return new LinkSide(host, network, true, security, meters);
    }

    static LinkSide ofGateway(Host host, Network network, LinkSecurity security, Meters meters) {
        return new LinkSide(host, network, false, security, meters);
    }

    /**
     * Sets up the channel of a front before it becomes active.
     *
     * @param isPlain for a gateway of 2.2.0
     */
    public void setUpCaller(Channel channel, ChannelHandler link, boolean isPlain) {
        if (tls != null && !isPlain) {
            tls.addToCaller(channel);
        }
        setUp(channel, link);
    }

    void setUpCalled(Channel channel, ChannelHandler link, BooleanSupplier acceptsPlain) {
        if (tls != null) {
            tls.addToCalled(channel, acceptsPlain);
        }
        setUp(channel, link);
    }

    private static void setUp(Channel channel, ChannelHandler link) {
        channel.config().setAllocator(PooledByteBufAllocator.DEFAULT).setWriteBufferWaterMark(WATER_MARK);
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.pipeline().addLast(link);
    }

    LinkHandshake newHandshake(Channel channel, LinkOutput output) {
        int version = tls == null ? LinkFrame.VERSION : LinkFrame.VERSION_WITH_TLS;
        return new LinkHandshake(
                isFront, security, new LinkFrame.Hello(version, PeerHandshake.nonce(random)), channel, output);
    }

    /**
     * Whether the hello of a plain link shows that both sides have TLS. A front takes a gateway for one of 2.2.0 if its
     * call with TLS is closed, but a host on the way can close that call too. The proofs cover the versions, so that host
     * cannot hide them. See {@code LinkSecurityTest#neverLinksWithoutTlsIfBothSidesHaveIt}.
     */
    boolean lacksTls(Channel channel, LinkFrame.Hello other) {
        return tls != null && other.version() >= LinkFrame.VERSION_WITH_TLS && PeerTls.isPlain(channel);
    }

    void failed(LinkFailure reason, Object remote, String detail) {
        String text = (isFront ? "gateway=" : "front=") + remote + " reason=" + reason + " " + detail;
        lastFailure = text;
        failures.add(reason, text);
    }

    /** Empty if no link has failed. */
    public String lastFailure() {
        return lastFailure;
    }
}
