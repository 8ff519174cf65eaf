// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.util.concurrent.EventExecutor;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.transport.Boundaries;
import org.apache.rocketmq.mqtt.cs.transport.Transport;

/** Sets up each connection of one listener: the handlers of its {@link Transport}, and a {@link ClientHandler}. */
final class ClientPipeline extends ChannelInitializer<Channel> {
    private static final String CLIENT = "client";

    private final Transport transport;
    private final Map<EventExecutor, Router> routers;

    ClientPipeline(Transport transport, Map<EventExecutor, Router> routers) {
        this.transport = transport;
        this.routers = routers;
    }

    @Override
    protected void initChannel(Channel channel) {
        Router router = Objects.requireNonNull(routers.get(channel.eventLoop()));
        if (!router.loop.limiter().acceptConnection(channel)) {
            return;
        }
        router.loop.channels().add(channel);
        channel.pipeline().addLast(CLIENT, new ClientHandler(router, channel));
        if (transport.isFromLoadBalancer(channel)) {
            transport.addProxyProtocol(channel.pipeline(), CLIENT, origin -> {
                origin.put(channel);
                return acceptAddress(channel, router.loop);
            });
        } else {
            acceptAddress(channel, router.loop);
        }
    }

    private boolean acceptAddress(Channel channel, FrontLoop loop) {
        boolean accepted = transport.isFromWebProxy(channel)
                || loop.limiter()
                        .acceptAddress(channel, ConnectionOrigin.of(channel).address());
        if (accepted) {
            transport.addHandlers(
                    channel.pipeline(),
                    CLIENT,
                    loop.handshakes(),
                    Boundaries::ofMqtt,
                    address -> loop.limiter().acceptAddress(channel, address));
        }
        return accepted;
    }
}
