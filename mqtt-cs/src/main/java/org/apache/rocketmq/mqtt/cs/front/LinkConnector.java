// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.link.LinkSide;
import org.apache.rocketmq.mqtt.cs.peer.PeerTls;

/**
 * Keeps a link from one event loop to each gateway. A link outlives its address in DNS, because a stopping gateway still
 * has to hand over its sessions. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each failure closes the channel, which allows the next attempt
final class LinkConnector {
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final long PAUSE_AFTER_REFUSAL_MILLIS = 1_000;

    private final LinkSide side;
    private final Router router;
    private final GatewayStates states;
    private final Bootstrap bootstrap;
    private final Set<InetSocketAddress> inUse = new HashSet<>();

    LinkConnector(LinkSide side, Router router, GatewayStates states) {
        this.side = side;
        this.router = router;
        this.states = states;
        this.bootstrap = new Bootstrap()
                .group(router.loop.executor())
                .channelFactory(router.loop.network()::newSocket)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                // an attempt can get the port of a stopped gateway on this host, and must not block it
                .option(ChannelOption.SO_REUSEADDR, true);
    }

    /** Does nothing if a link or an attempt exists. */
    void connect(InetSocketAddress gateway) {
        if (inUse.add(gateway)) {
            attempt(gateway, false);
        }
    }

    private void attempt(InetSocketAddress gateway, boolean isPlain) {
        ChannelFuture attempt =
                bootstrap.clone().handler(pipeline(gateway, isPlain)).connect(gateway);
        // the future of a socket that could not be created has another thread
        attempt.addListener(done -> PortCall.execute(router.loop.executor(), () -> attempted(gateway, attempt)));
    }

    private ChannelHandler pipeline(InetSocketAddress gateway, boolean isPlain) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                side.setUpCaller(channel, new GatewayLink(side, channel, router, states.newEntry(gateway)), isPlain);
                router.loop.channels().add(channel);
            }
        };
    }

    private void attempted(InetSocketAddress gateway, ChannelFuture attempt) {
        if (!attempt.isSuccess()) {
            inUse.remove(gateway);
            return;
        }
        GatewayLink link = attempt.channel().pipeline().get(GatewayLink.class);
        attempt.channel().closeFuture().addListener(closed -> {
            if (PeerTls.mayHaveCalledFormerRelease(attempt.channel()) && !router.isStopping()) {
                attempt(gateway, true);
                return;
            }
            long pause = link != null && link.isAuthenticated() ? 0 : PAUSE_AFTER_REFUSAL_MILLIS;
            router.loop.executor().schedule(() -> inUse.remove(gateway), pause, TimeUnit.MILLISECONDS);
        });
    }
}
