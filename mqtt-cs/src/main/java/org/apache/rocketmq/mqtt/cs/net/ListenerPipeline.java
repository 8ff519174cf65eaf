// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.EventExecutor;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.OpenChannels;
import org.apache.rocketmq.mqtt.cs.codec.PacketDecoder;
import org.apache.rocketmq.mqtt.cs.connect.ConnectHandler;
import org.apache.rocketmq.mqtt.cs.connect.ConnectMeters;
import org.apache.rocketmq.mqtt.cs.session.EventLoopServices;
import org.apache.rocketmq.mqtt.cs.session.NodeServices;
import org.apache.rocketmq.mqtt.cs.transport.Transport;

/** Sets up each connection of one listener: the handlers of its {@link Transport}, and then those of its {@link Protocol}. */
final class ListenerPipeline extends ChannelInitializer<Channel> {

    /** Netty's default, of which each socket would keep its own. */
    private static final RecvByteBufAllocator READS = new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(16);

    private final Protocol protocol;

    private final Transport transport;
    private final Map<EventExecutor, EventLoopServices> loops;
    private final OpenChannels connections;
    private final ConnectMeters meters;

    ListenerPipeline(
            Transport transport,
            Protocol protocol,
            Map<EventExecutor, EventLoopServices> loops,
            OpenChannels connections,
            ConnectMeters meters) {
        this.transport = transport;
        this.protocol = protocol;
        this.loops = loops;
        this.connections = connections;
        this.meters = meters;
    }

    @Override
    protected void initChannel(Channel channel) {
        EventLoopServices loop = Objects.requireNonNull(loops.get(channel.eventLoop()));
        NodeServices node = loop.node();
        if (!node.connectionLimiter().acceptConnection(channel)) {
            return;
        }
        connections.add(channel);
        if (channel instanceof SocketChannel) {
            channel.config().setRecvByteBufAllocator(READS);
        }
        boolean isAddressKnown = !transport.isFromLoadBalancer(channel);
        if (isAddressKnown && !acceptAddress(channel, ConnectionOrigin.of(channel), node)) {
            return;
        }
        protocol.addHandlers(channel, loop, meters);

        if (isAddressKnown) {
            addTransport(channel, loop);
        } else {
            transport.addProxyProtocol(channel.pipeline(), Protocol.DECODER, origin -> {
                boolean accepted = acceptAddress(channel, origin, node);
                if (accepted) {
                    addTransport(channel, loop);
                }
                return accepted;
            });
        }
    }

    private void addTransport(Channel channel, EventLoopServices loop) {
        transport.addHandlers(
                channel.pipeline(),
                Protocol.DECODER,
                loop.connects(),
                protocol::newBoundaries,
                address -> loop.node().connectionLimiter().acceptAddress(channel, address));
    }

    /** Counts a connection when its client's address is known; returns false if the limiter has closed it. */
    private boolean acceptAddress(Channel channel, ConnectionOrigin origin, NodeServices node) {
        origin.put(channel);
        return transport.isFromWebProxy(channel) || node.connectionLimiter().acceptAddress(channel, origin.address());
    }

    /** The {@link Protocol} MQTT. The session's handler replaces the {@link ConnectHandler} later. */
    static void addMqtt(Channel channel, EventLoopServices loop, ConnectMeters meters) {
        PacketDecoder decoder = new PacketDecoder(
                loop.node().host(), channel, loop.node().settings().maxPacketSize(), loop.incompletePackets());
        channel.pipeline()
                .addLast(Protocol.DECODER, decoder)
                .addLast("connect", new ConnectHandler(loop, meters, channel, decoder));
    }
}
