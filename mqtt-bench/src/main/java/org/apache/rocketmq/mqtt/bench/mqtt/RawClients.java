// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;
import org.jspecify.annotations.Nullable;

/**
 * Connections that send any bytes. There is a fixed number of them at a time: each that ends is followed by another,
 * until all conversations are done. A connection belongs to its event loop; any thread may read the counts.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write, close or connect shows as the end
public final class RawClients {
    private static final int RETRY_MILLIS = 20;

    /**
     * What one connection does.
     *
     * @param writes one after another
     * @param stayMillis time from the last write until the client closes the connection
     * @param source address that it comes from, if the server is on this host
     */
    public record Conversation(Iterator<byte[]> writes, int stayMillis, String source) {}

    private final MqttServers servers;
    private final Supplier<@Nullable Conversation> conversations;
    private final AtomicInteger open;
    private final Map<String, Long> counts = new ConcurrentSkipListMap<>();

    /** @param conversations asked by event loops for the next one; null: this connection is the last of its place */
    public RawClients(MqttServers servers, int connections, Supplier<@Nullable Conversation> conversations) {
        this.servers = servers;
        this.conversations = conversations;
        this.open = new AtomicInteger(connections);
    }

    public void start() {
        int connections = open.get();
        for (int i = 0; i < connections; i++) {
            int index = i;
            servers.loop(index).execute(() -> next(index));
        }
    }

    public boolean isDone() {
        return open.get() == 0;
    }

    private void next(int index) {
        Conversation conversation = conversations.get();
        if (conversation == null) {
            open.decrementAndGet();
            return;
        }
        count("connections_tried");
        Client client = new Client(conversation, () -> next(index));
        servers.from(servers.bootstrap(index, index, client), index, conversation.source)
                .connect()
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        count("not_connected");
                        servers.loop(index).schedule(() -> next(index), RETRY_MILLIS, TimeUnit.MILLISECONDS);
                    }
                });
    }

    private void count(String event) {
        counts.merge(event, 1L, Long::sum);
    }

    /** How often each event happened. */
    public Map<String, Long> counts() {
        return counts;
    }

    private final class Client extends ChannelInboundHandlerAdapter {
        private final Conversation conversation;
        private final Runnable next;
        private boolean closing;
        private boolean answered;

        Client(Conversation conversation, Runnable next) {
            this.conversation = conversation;
            this.next = next;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            write(ctx);
        }

        private void write(ChannelHandlerContext ctx) {
            if (!conversation.writes.hasNext()) {
                Runnable close = () -> {
                    closing = true;
                    ctx.close();
                };
                ctx.executor().schedule(close, conversation.stayMillis, TimeUnit.MILLISECONDS);
                return;
            }
            ctx.writeAndFlush(Unpooled.wrappedBuffer(conversation.writes.next()))
                    .addListener(written -> {
                        if (written.isSuccess()) {
                            ctx.executor().execute(() -> write(ctx));
                        } else {
                            ctx.close();
                        }
                    });
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (!answered
                    && bytes.readableBytes() >= 4
                    && bytes.getByte(bytes.readerIndex()) == ServerPacket.CONNACK << 4) {
                count(bytes.getByte(bytes.readerIndex() + 3) == 0 ? "connack_accepted" : "connack_refused");
            }
            answered = true;
            bytes.release();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (!closing) {
                count("closed_by_server");
            }
            ctx.executor().execute(next);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }
}
