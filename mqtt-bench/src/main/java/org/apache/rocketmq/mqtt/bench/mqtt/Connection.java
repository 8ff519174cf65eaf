// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.ClientSession;
import org.apache.rocketmq.mqtt.common.wire.PacketWriter;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;
import org.jspecify.annotations.Nullable;

/**
 * One MQTT connection, from its CONNECT to its end. Its event loop owns it; other threads may end it and ask it to
 * ping.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write, close or connect shows as the end
public final class Connection extends ByteToMessageDecoder {
    /** Told on the event loop. */
    public interface Listener {
        /** CONNACK 0 has arrived. */
        void accepted(Connection connection, boolean sessionPresent);

        /** @param body valid during the call */
        default void packet(Connection connection, int type, int flags, ByteBuf body) {}

        /** PINGRESP has arrived for a PINGREQ that was sent then, by {@link System#nanoTime()}. */
        default void answered(long asked) {}

        default void violated(String how) {}

        /** The server may have all packets that were written before. */
        default void flushed() {}

        /** Called once, and last. */
        default void ended(boolean byServer, String reason) {}
    }

    public static final int SUBACK = ServerPacket.SUBACK;

    private static final String DISCONNECTED = "DISCONNECT with code ";

    /** Why a connection ended: the server of MQTT 5.0 has told that the client has connected again. */
    public static final String TAKEN_OVER = DISCONNECTED + 0x8E;

    /** Codes of a DISCONNECT that name an error of the client: malformed packet, protocol error and so on. */
    private static final Set<Integer> CLIENT_ERRORS = Set.of(0x81, 0x82, 0x8F, 0x90, 0x93, 0x94, 0x95);

    private final MqttServers servers;
    private final Connect connect;
    private final Listener events;
    private final Queue<Long> pings = new ArrayDeque<>();
    private volatile @Nullable ChannelHandlerContext context;
    private @Nullable MobileLink link;
    private String reason = "the server closed the connection";
    private int sendMaximum = ClientSession.MOST_PACKET_IDS;
    private boolean accepted;
    private boolean left;
    private boolean closing;
    private boolean timedOut;
    private boolean over;
    private boolean flushDue;

    /** No PINGRESP has arrived since the last PINGREQ for the keep alive. */
    private boolean silent;

    private Connection(MqttServers servers, Connect connect, Listener events) {
        this.servers = servers;
        this.connect = connect;
        this.events = events;
    }

    /** @param index chooses the event loop */
    public static Connection open(MqttServers servers, int index, int node, Connect connect, Listener events) {
        Connection connection = new Connection(servers, connect, events);
        return connection.open(servers.bootstrap(index, node, connection));
    }

    /** A connection over a link, whose {@link LargePackets} arrive shortened. */
    static Connection open(
            MqttServers servers, int index, int node, Connect connect, Listener events, MobileLink link) {
        Connection connection = new Connection(servers, connect, events);
        connection.link = link;
        ChannelHandler handlers = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.pipeline().addLast(link, new LargePackets(), connection);
            }
        };
        return connection.open(link.configure(servers.bootstrap(index, node, handlers)));
    }

    /** A connection with a small receive buffer, which fills when the client does not read. */
    public static Connection openSmall(MqttServers servers, int index, Connect connect, Listener events) {
        Connection connection = new Connection(servers, connect, events);
        return connection.open(servers.bootstrap(index, index, connection).option(ChannelOption.SO_RCVBUF, 8_192));
    }

    private Connection open(Bootstrap bootstrap) {
        bootstrap.connect().addListener(done -> {
            if (!done.isSuccess()) {
                reason = "cannot connect: " + done.cause().getMessage();
                end();
            }
        });
        return this;
    }

    Connect connect() {
        return connect;
    }

    /** How many messages of QoS 1 and 2 the server accepts before it acknowledges one. */
    int sendMaximum() {
        return sendMaximum;
    }

    public void ping() {
        run(ctx -> {
            if (accepted && !left && !closing) {
                pings.add(System.nanoTime());
                write(ClientPackets.ping());
            }
        });
    }

    /** Subscribes. The SUBACK is a {@link Listener#packet}. */
    public void subscribe(int packetId, String filter, int qos) {
        run(ctx -> write(new ClientPackets(connect.isMqtt5()).subscribe(packetId, filter, qos)));
    }

    public void stopReading() {
        run(ctx -> ctx.channel().config().setAutoRead(false));
    }

    /** Sends DISCONNECT, and closes the connection if the server has not closed it after some time. */
    public void disconnect(int waitMillis) {
        run(ctx -> {
            if (accepted && !left && !closing) {
                left = true;
                write(ClientPackets.disconnect());
                ctx.flush();
            }
            if (waitMillis == 0) {
                close(ctx);
            } else {
                whileOpen(ctx, ctx.executor().schedule(() -> close(ctx), waitMillis, TimeUnit.MILLISECONDS));
            }
        });
    }

    /** Closes without DISCONNECT. */
    public void drop() {
        run(this::close);
    }

    /** Ends the connection for the client, as after a change of its network. The server sees it open and silent. */
    void abandon() {
        run(ctx -> {
            closing = true;
            reason = "the client left the connection open";
            end();
        });
    }

    private void close(ChannelHandlerContext ctx) {
        closing = true;
        if (accepted) {
            reason = "the client closed the connection";
        }
        ctx.close();
    }

    private void run(Consumer<ChannelHandlerContext> task) {
        ChannelHandlerContext ctx = context;
        if (ctx != null) {
            ctx.executor().execute(() -> task.accept(ctx));
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        write(connect.bytes());
        Runnable expire = () -> {
            if (!accepted) {
                timedOut = true;
                reason = "no answer within " + servers.timeoutMillis() + " ms";
                ctx.close();
            }
        };
        whileOpen(ctx, ctx.executor().schedule(expire, servers.timeoutMillis(), TimeUnit.MILLISECONDS));
    }

    /** A timer would keep a closed connection in memory. */
    private static void whileOpen(ChannelHandlerContext ctx, Future<?> timer) {
        ctx.channel().closeFuture().addListener(closed -> timer.cancel(false));
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        int begin = in.readerIndex();
        int length = Frames.readHeader(in);
        if (length < 0 || in.readableBytes() < length) {
            in.readerIndex(begin);
        } else {
            int first = in.getUnsignedByte(begin);
            packet(ctx, first >> 4, first & 0xF, in.readSlice(length));
        }
    }

    private void packet(ChannelHandlerContext ctx, int type, int flags, ByteBuf body) {
        if (over) {
            return;
        }
        if (type == ServerPacket.PINGRESP) {
            silent = false;
            Long asked = pings.poll();
            if (asked != null) {
                events.answered(asked);
            }
        } else if (accepted && type == ServerPacket.DISCONNECT && connect.isMqtt5()) {
            int code = body.isReadable() ? body.readUnsignedByte() : 0;
            reason = DISCONNECTED + code;
            if (CLIENT_ERRORS.contains(code)) {
                events.violated(reason);
            }
        } else if (accepted) {
            events.packet(this, type, flags, body);
        } else if (type != ServerPacket.CONNACK) {
            events.violated("the first packet is of type " + type + " (expected: CONNACK) [MQTT-3.2.0-1]");
            close(ctx);
        } else if (body.getByte(1) != 0) {
            reason = "refused with code " + body.getUnsignedByte(1);
            servers.lost(connect.clientId(), reason);
            close(ctx);
        } else {
            accepted = true;
            int keepAliveSeconds = connect.keepAliveSeconds();
            if (connect.isMqtt5()) {
                sendMaximum = PropertyReader.read(
                        body.duplicate().skipBytes(2), PacketWriter.RECEIVE_MAXIMUM, ClientSession.MOST_PACKET_IDS);
                keepAliveSeconds = PropertyReader.read(
                        body.duplicate().skipBytes(2), PropertyReader.SERVER_KEEP_ALIVE, keepAliveSeconds);
            }
            keepAlive(ctx, keepAliveSeconds);
            events.accepted(this, body.getByte(0) == 1);
        }
    }

    /** Closes the connection when the server has answered no PINGREQ for a whole period. */
    private void keepAlive(ChannelHandlerContext ctx, int seconds) {
        long period = TimeUnit.SECONDS.toMillis(seconds) * 3 / 4;
        if (period > 0) {
            Runnable next = () -> {
                boolean downloading = link != null && link.takeProgress(); // the PINGRESP may be behind a large message
                if (silent && !downloading) {
                    if (!closing && !left) {
                        servers.lost(connect.clientId(), "no PINGRESP for " + period + " ms");
                    }
                    close(ctx);
                } else {
                    silent = true;
                    ping();
                }
            };
            whileOpen(ctx, ctx.executor().scheduleAtFixedRate(next, period, period, TimeUnit.MILLISECONDS));
        }
    }

    private void write(byte[] packet) {
        write(out -> out.writeBytes(packet));
    }

    /** On the event loop. All packets that one task of the loop writes are flushed together. */
    void write(Consumer<ByteBuf> frame) {
        ChannelHandlerContext ctx = Objects.requireNonNull(context, "not connected");
        ByteBuf out = ctx.alloc().ioBuffer(64);
        frame.accept(out);
        ctx.write(out, ctx.voidPromise());
        if (!flushDue) {
            flushDue = true;
            ctx.executor().execute(() -> {
                flushDue = false;
                ctx.flush();
                events.flushed();
            });
        }
    }

    /** TLS sends what is written at the end of a read, without waiting for the flush. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        super.channelReadComplete(ctx);
        if (flushDue && ctx.pipeline().get(SslHandler.class) != null) {
            events.flushed();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        end();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!(cause instanceof IOException)) {
            events.violated(cause.toString());
        }
        ctx.close();
    }

    private void end() {
        if (!over) {
            over = true;
            if (!closing && !left && !timedOut) {
                servers.lost(connect.clientId(), reason);
            }
            events.ended(!closing, reason);
        }
    }
}
