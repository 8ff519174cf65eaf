// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.cs.Blocking;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.OpenChannels;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.peer.PendingPeers;
import org.apache.rocketmq.mqtt.cs.transport.ServerSockets;

/**
 * Accepts fronts at a gateway. Owns the listening socket and the links. One thread binds and closes it; the acceptor
 * thread runs the handler.
 */
public final class LinkAcceptor extends ChannelInboundHandlerAdapter {
    private final Host host;

    private final LinkSide side;
    private final StreamAcceptor gateway;
    private final LinkedFronts fronts;
    private final List<EventLoop> loops = new ArrayList<>();
    private final BufferLimit budget = new BufferLimit(Runtime.getRuntime().maxMemory() / 8);
    private final PendingPeers pending;
    private final ServerSockets listening;
    private final OpenChannels links = new OpenChannels();
    private final OpenChannels authenticated = new OpenChannels();

    /** @throws GatewayException FATAL if a TLS file is invalid */
    public LinkAcceptor(
            Host host,
            Network network,
            LinkSecurity security,
            StreamAcceptor gateway,
            LinkedFronts fronts,
            EventLoopGroup workers,
            Meters meters) {
        this.host = host;

        this.listening = new ServerSockets(host, network);
        this.side = LinkSide.ofGateway(host, network, security, meters);
        this.gateway = gateway;
        this.fronts = fronts;
        this.pending = new PendingPeers(address -> side.failed(LinkFailure.CROWDED, address, "link closed"));
        workers.forEach(loop -> loops.add((EventLoop) loop));
    }

    /** @throws GatewayException FATAL if the address cannot be bound */
    public InetSocketAddress bind(InetSocketAddress address, EventLoopGroup acceptor) {
        ServerBootstrap bootstrap = listening
                .unlimitedBootstrap(acceptor, acceptor)
                .handler(this)
                .childHandler(
                        new ChannelInboundHandlerAdapter()); // Netty requires one, but channelRead passes nothing on
        InetSocketAddress bound =
                listening.bind(Listener.tcp("fronts", address.getHostString(), address.getPort()), bootstrap);
        fronts.setAccepting(true);
        return bound;
    }

    public void stopListening() {
        fronts.setAccepting(false);
        listening.close();
    }

    /** A link carries many clients, so it gets the event loop with the fewest links, not just the next one. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // a failed registration closes the channel
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        Channel link = (Channel) accepted;
        Runnable endPending = () -> PortCall.execute(ctx.executor(), () -> pending.remove(link));
        FrontLink handler = new FrontLink(side, link, gateway, budget, fronts, () -> {
            authenticated.add(link);
            endPending.run();
        });
        side.setUpCalled(link, handler, fronts::acceptsPlain);
        Collections.min(loops, Comparator.comparingLong(this::linksOf)).register(link);
        links.add(link);
        pending.add(link);
        link.closeFuture().addListener(closed -> endPending.run());
    }

    private long linksOf(EventLoop loop) {
        return links.all().stream()
                .filter(link -> link.eventLoop().equals(loop))
                .count();
    }

    /**
     * Waits until the fronts of a stopping gateway have closed their links, which shows that they have all tickets and
     * bytes. Closes the remaining links after the time-out.
     */
    public void close(Duration timeout) {
        Blocking.await(host, authenticated.closed(), timeout);
        host.join(links.close(any -> true));
    }
}
