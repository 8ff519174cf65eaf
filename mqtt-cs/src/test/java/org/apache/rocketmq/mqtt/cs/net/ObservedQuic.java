// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.cs.WholeGateway;
import org.awaitility.core.ConditionTimeoutException;

/** Connects the clients of a conformance run with Kwik. It counts the bytes at both ends, to know when none are on their way. */
public final class ObservedQuic implements WholeGateway {
    private final WholeGateway gateway;
    private final MqttServer server;
    private final InetSocketAddress address;
    private final List<Link> links = new ArrayList<>();

    public ObservedQuic(WholeGateway gateway, MqttServer server, String listener) {
        this.gateway = gateway;
        this.server = server;
        this.address = server.addresses().get(listener);
    }

    @Override
    public ByteChannel connect() throws IOException {
        List<Channel> before = server.connections.all();
        KwikClient client = new KwikClient(address);
        Channel channel = server.connections.all().stream()
                .filter(each -> !before.contains(each))
                .findAny()
                .orElseThrow();
        Link link = new Link(client, (DuplexChannel) channel);
        channel.eventLoop().submit(() -> channel.pipeline().addFirst(link)).syncUninterruptibly();
        new Thread(link::receive).start();
        links.add(link);
        return link;
    }

    @Override
    public void awaitIdle() {
        runUntil(links, () -> {
            links.forEach(Link::resumeSending);
            long before = bytesRead();
            boolean wasQuiet = links.stream().allMatch(Link::isQuiet);
            gateway.awaitIdle();
            return wasQuiet && links.stream().allMatch(Link::isQuiet) && bytesRead() == before;
        });
    }

    private static void runUntil(Object state, Callable<Boolean> condition) {
        try {
            await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofNanos(200_000))
                    .until(condition);
        } catch (ConditionTimeoutException e) {
            throw new IllegalStateException("bytes do not arrive: " + state, e);
        }
    }

    private long bytesRead() {
        return links.stream().mapToLong(link -> link.read.get()).sum();
    }

    @Override
    public void store(Message message) {
        gateway.store(message);
    }

    @Override
    public List<Message> takeStored() {
        return gateway.takeStored();
    }

    @Override
    public void clear() {
        awaitIdle();
        links.clear();
        gateway.clear();
    }

    /** The client's end of a connection, and the first handler at the gateway's end. */
    private static final class Link extends ChannelDuplexHandler implements ByteChannel {
        private final KwikClient client;
        private final DuplexChannel channel;
        private final Queue<byte[]> arrived = new ConcurrentLinkedQueue<>();
        private final AtomicLong read = new AtomicLong();
        private final AtomicLong unreceived = new AtomicLong();
        private volatile boolean hasEnded;
        private long sent;
        private boolean isOpen = true;

        Link(KwikClient client, DuplexChannel channel) {
            this.client = client;
            this.channel = channel;
        }

        /** Kwik can overlook a write that coincides with a retransmission. It sends these bytes with the next write. */
        void resumeSending() {
            if (isOpen && read.get() < sent) {
                try {
                    client.stream.getOutputStream().write(new byte[0]);
                } catch (IOException expected) {
                    // The gateway has closed the connection, and reads no further bytes.
                }
            }
        }

        boolean isQuiet() {
            if (!isOpen) {
                return channel.isInputShutdown();
            }
            return channel.isOutputShutdown()
                    ? hasEnded
                    : unreceived.get() == 0
                            && (read.get() == sent || !channel.config().isAutoRead());
        }

        @Override
        public String toString() {
            return "open=%s sent=%d read=%s unreceived=%s ended=%s, gateway: input ended=%s output ended=%s, Kwik: %s"
                    .formatted(
                            isOpen,
                            sent,
                            read,
                            unreceived,
                            hasEnded,
                            channel.isInputShutdown(),
                            channel.isOutputShutdown(),
                            client.connection.getStats());
        }

        void receive() {
            byte[] bytes = new byte[1 << 14];
            try {
                for (int count = client.in.read(bytes); count >= 0; count = client.in.read(bytes)) {
                    arrived.add(Arrays.copyOf(bytes, count));
                    unreceived.addAndGet(-count);
                }
            } catch (IOException expected) {
                // The connection is closed.
            }
            hasEnded = true;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            read.addAndGet(((ByteBuf) bytes).readableBytes());
            ctx.fireChannelRead(bytes);
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object bytes, ChannelPromise promise) throws Exception {
            unreceived.addAndGet(((ByteBuf) bytes).readableBytes());
            super.write(ctx, bytes, promise);
        }

        @Override
        public int write(ByteBuffer from) throws IOException {
            byte[] bytes = new byte[from.remaining()];
            from.get(bytes);
            sent += bytes.length;
            client.send(bytes);
            return bytes.length;
        }

        @Override
        public int read(ByteBuffer into) {
            boolean isLast = hasEnded;
            byte[] bytes = arrived.poll();
            if (bytes == null) {
                return isLast ? -1 : 0;
            }
            into.put(bytes);
            return bytes.length;
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        /** Kwik would discard what it has not sent. */
        @Override
        public void close() {
            runUntil(this, () -> {
                resumeSending();
                return isQuiet();
            });
            isOpen = false;
            client.close();
        }
    }
}
