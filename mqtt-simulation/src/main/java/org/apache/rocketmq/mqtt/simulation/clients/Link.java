// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.jspecify.annotations.Nullable;

/** One socket of a client, with its time limit for connecting and its keep-alive timer. Subclasses speak the protocol. */
abstract class Link<P> extends SimpleChannelInboundHandler<P> {
    /** Longer than the server's limit, so that the server answers first. */
    private static final int CONNECT_MILLIS = 12_000;

    final Environment environment;
    final Connection connection;
    private final Runnable onLost;
    private @Nullable Channel channel;
    private boolean silent;
    private boolean flushing;
    /** Whether the client sends packets before its connection is accepted. */
    boolean eager;

    Link(Class<P> packets, Environment environment, Connection connection, Runnable onLost) {
        super(packets);
        this.environment = environment;
        this.connection = connection;
        this.onLost = onLost;
    }
    /** Sends the first packet. */
    abstract void greet();
    /** Runs twice in each keep-alive interval. */
    abstract void keepAlive();
    /** Asks the server to close the connection. */
    abstract void disconnect();

    final void open(InetSocketAddress address, ChannelHandler... codec) {
        environment.note(connection.client, "connects to " + address);
        ChannelFuture connected = environment
                .sockets()
                .connect(address, socket -> socket.pipeline().addLast(codec).addLast(this));
        channel = connected.channel();
        connected.addListener(result -> {
            if (!result.isSuccess()) {
                lose("no TCP connection");
            } else if (connection.end == null) {
                greet();
                tickLater();
            }
        });
        environment.after(CONNECT_MILLIS, () -> {
            if (connection.accepted == NEVER) {
                lose("no answer");
            }
        });
    }

    private void tickLater() {
        environment.after(connection.client.keepAliveSeconds() * 500L, () -> {
            if (channel().isActive() && (connection.end == null || connection.end == Connection.End.REPLACED)) {
                if (!silent && connection.accepted != NEVER) {
                    keepAlive();
                }
                tickLater();
            }
        });
    }
    /** Packets of one event leave in one segment. */
    final void write(Object packet) {
        var _ = channel().write(packet, channel().voidPromise());
        if (!flushing) {
            flushing = true;
            channel().eventLoop().execute(() -> {
                flushing = false;
                channel().flush();
            });
        }
    }

    final boolean isReady() {
        return (eager || connection.accepted != NEVER) && connection.end == null && !silent;
    }

    final void stopReading(boolean andWriting) {
        silent = andWriting;
        channel().config().setAutoRead(false);
    }

    final void resume() {
        silent = false;
        channel().config().setAutoRead(true);
    }

    final void leave(Connection.End how) {
        environment.note(connection.client, "leaves: " + how);
        connection.end(how, environment.now());
        switch (how) {
            case Connection.End.DISCONNECTED -> {
                resume();
                disconnect();
            }
            case Connection.End.CLOSED -> close();
            case Connection.End.SILENT -> stopReading(true);
            default -> {}
        }
    }

    final void lose(String reason) {
        if (connection.end == null) {
            environment.note(connection.client, "loses its connection: " + reason);
            connection.reason = reason;
            connection.end(Connection.End.LOST, environment.now());
            onLost.run();
        }
        close();
    }

    final void close() {
        var _ = channel().flush().close();
    }

    @Override
    public final void channelInactive(ChannelHandlerContext context) {
        lose("closed by the server");
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException)) {
            environment.protocolError(connection, cause.toString());
        }
        lose("broken socket");
    }

    private Channel channel() {
        return Objects.requireNonNull(channel);
    }
}
