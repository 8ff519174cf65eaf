// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.cs.EventLog;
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

    private LinkSide(Host host, boolean isFront, LinkSecurity security, Meters meters) {
        this.random = host.secrets();
        this.isFront = isFront;
        this.security = security;
        this.tls = PeerTls.of(security.tls(), security.accepted());
        this.failures = new EventLog(LoggerFactory.getLogger(LinkSide.class), Level.WARN, host::nanos)
                .with(LinkFailure.class, reason -> meters.counter("mqtt_link_failures", "reason", reason));
    }

    public static LinkSide ofFront(Host host, LinkSecurity security, Meters meters) {
        return new LinkSide(host, true, security, meters);
    }

    static LinkSide ofGateway(Host host, LinkSecurity security, Meters meters) {
        return new LinkSide(host, false, security, meters);
    }

    /** Sets up the channel of a link before it becomes active. */
    public void setUp(Channel channel, ChannelHandler link) {
        channel.config().setAllocator(PooledByteBufAllocator.DEFAULT).setWriteBufferWaterMark(WATER_MARK);
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        if (tls != null) {
            tls.addTo(channel, isFront);
        }
        channel.pipeline().addLast(link);
    }

    LinkHandshake newHandshake(Channel channel, LinkOutput output) {
        return new LinkHandshake(isFront, security, PeerHandshake.nonce(random), channel, output);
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
