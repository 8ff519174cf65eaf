// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.Closeable;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FrontConnection;
import org.apache.rocketmq.mqtt.cs.FrontConnection.Handover;
import org.apache.rocketmq.mqtt.cs.LinkActivity;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.link.Availability;
import org.apache.rocketmq.mqtt.cs.link.LinkAcceptor;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;
import org.apache.rocketmq.mqtt.cs.link.LinkedFronts;
import org.apache.rocketmq.mqtt.cs.link.StreamAcceptor;
import org.apache.rocketmq.mqtt.embedded.FreePorts;

/** The gateway side of links, with sessions that return their bytes. */
@SuppressWarnings("FutureReturnValueIgnored")
final class EchoGateway implements StreamAcceptor, Closeable {
    final CountingMeters meters = new CountingMeters();
    final List<Channel> streams = new CopyOnWriteArrayList<>();
    final AtomicInteger tickets = new AtomicInteger();
    final AtomicInteger moveRequests = new AtomicInteger();
    final AtomicInteger stopRequests = new AtomicInteger();
    final AtomicInteger inputEnds = new AtomicInteger();
    final List<LinkActivity> activities = new CopyOnWriteArrayList<>();
    final AtomicLong bytesRead = new AtomicLong();
    final LinkedFronts fronts = new LinkedFronts(Host.system(), false);
    final InetSocketAddress address;

    volatile Availability availability = Availability.READY;
    volatile Duration patience = Duration.ofMinutes(1);
    volatile boolean declines;
    volatile boolean closesAtInputEnd = true;
    volatile boolean resumes = true;
    volatile boolean followsRequests = true;
    volatile boolean followsStops = true;

    /** A session moves by itself after this many bytes. */
    volatile int bytesPerSession = Integer.MAX_VALUE;

    private final EventLoopGroup loop = Network.system().newLoops(1, "echo");
    private final LinkAcceptor links;

    /** Fronts go on calling a gateway that has stopped, so no other test may get its port. */
    EchoGateway(LinkSecurity security) {
        this(security, FreePorts.one());
    }

    EchoGateway(LinkSecurity security, int port) {
        this(Network.system(), security, port);
    }

    EchoGateway(Network network, LinkSecurity security, int port) {
        links = new LinkAcceptor(Host.system(), network, security, this, fronts, loop, meters);
        address = links.bind(new InetSocketAddress("127.0.0.1", port), loop);
    }

    @Override
    public Availability availability() {
        return availability;
    }

    @Override
    public Duration timeToStop() {
        return Duration.ofHours(1);
    }

    @Override
    public void acceptNew(Channel stream) {
        streams.add(stream);
        stream.closeFuture().addListener(closed -> streams.remove(stream));
        stream.pipeline().addLast(new Session());
    }

    @Override
    public void refusedAtFront(RefusedConnection connection) {}

    @Override
    public boolean acceptMoved(Channel stream) {
        FrontConnection connection = (FrontConnection) stream;
        assertThat(Objects.requireNonNull(connection.takeHandover()).ticket().utf8())
                .isEqualTo("ticket");
        tickets.incrementAndGet();
        if (declines) {
            return false;
        }
        acceptNew(stream);
        if (resumes) {
            connection.resumed();
        } else {
            stream.config().setAutoRead(false);
        }
        return true;
    }

    void run(Runnable task) {
        loop.submit(task).syncUninterruptibly();
    }

    void stop() {
        links.stopListening();
        availability = Availability.STOPPING;
        links.close(Duration.ofMinutes(1));
    }

    /** Ends as in a crash. */
    @Override
    public void close() {
        if (!loop.isShuttingDown()) {
            links.stopListening();
            links.close(Duration.ZERO);
        }
        loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private final class Session extends ChannelInboundHandlerAdapter {
        private int bytesLeft = bytesPerSession;

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            int length = Math.min(bytesLeft, bytes.readableBytes());
            bytesLeft -= length;
            bytesRead.addAndGet(length);
            ctx.writeAndFlush(bytes.readRetainedSlice(length));
            if (bytesLeft == 0) {
                handOver(ctx, bytes);
            } else {
                bytes.release();
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event == ChannelInputShutdownEvent.INSTANCE) {
                inputEnds.incrementAndGet();
                if (closesAtInputEnd) {
                    ctx.close();
                }
            } else if (event == EndRequest.STOP) {
                stopRequests.incrementAndGet();
                if (followsStops) {
                    ctx.close();
                }
            } else if (event instanceof LinkActivity activity) {
                activities.add(activity);
            } else if (event instanceof MoveRequest) {
                moveRequests.incrementAndGet();
                if (followsRequests) {
                    handOver(ctx, Unpooled.EMPTY_BUFFER);
                }
            }
        }

        private void handOver(ChannelHandlerContext ctx, ByteBuf unread) {
            ((FrontConnection) ctx.channel()).handOver(new Handover(Payload.ofUtf8("ticket"), patience), unread);
        }
    }
}
