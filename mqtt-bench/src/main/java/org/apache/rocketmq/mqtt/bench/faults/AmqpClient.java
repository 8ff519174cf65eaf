// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * RabbitMQ's Java client with one channel. Each connection goes to the next gateway. Its calls block, so a
 * thread of its own has all state, also that of subclasses. Any thread may call it.
 */
abstract class AmqpClient implements AutoCloseable {
    private static final int CONNECT_MILLIS = 3_000;
    private static final int ANSWER_MILLIS = 10_000;
    private static final int CLOSE_MILLIS = 1_000;
    private static final int RETRY_MILLIS = 200;

    interface Action {
        void run(Channel channel) throws IOException;
    }

    final String name;
    private final Scene scene;
    private final List<InetSocketAddress> gateways;
    private final ScheduledExecutorService thread;
    private int gateway;
    private long awayUntil = System.nanoTime();
    private volatile boolean closed;

    // valid for connection
    private @Nullable Socket socket;
    private volatile @Nullable Channel current;

    AmqpClient(Scene scene, List<InetSocketAddress> gateways, String name) {
        this.scene = scene;
        this.gateways = gateways;
        this.name = name;
        this.gateway = Math.floorMod(name.hashCode(), gateways.size());
        // the library may still report events after the end
        this.thread = new ScheduledThreadPoolExecutor(
                1, new DefaultThreadFactory(name, true), new ThreadPoolExecutor.DiscardPolicy());
    }

    static ConnectionFactory factory(InetSocketAddress gateway) {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(gateway.getHostString());
        factory.setPort(gateway.getPort());
        factory.setAutomaticRecoveryEnabled(false); // it would declare a lost queue again
        factory.setRequestedHeartbeat(Scene.KEEP_ALIVE_SECONDS);
        factory.setConnectionTimeout(CONNECT_MILLIS);
        factory.setHandshakeTimeout(2 * CONNECT_MILLIS);
        factory.setChannelRpcTimeout(ANSWER_MILLIS);
        return factory;
    }

    /** Prepares the channel of a new connection. */
    abstract void opened(Channel channel) throws IOException;

    /** A connection, or an attempt to connect, has ended. */
    abstract void ended();

    /** The connection will end in a moment. */
    void leaving() {}

    final boolean isConnected() {
        return current != null;
    }

    final void connect() {
        later(RETRY_MILLIS, this::open);
    }

    private void open() {
        if (System.nanoTime() - awayUntil < 0) {
            connect();
            return;
        }
        gateway = (gateway + 1) % gateways.size();
        ConnectionFactory factory = factory(gateways.get(gateway));
        factory.setSocketConfigurator(factory.getSocketConfigurator().andThen(made -> socket = made));
        try {
            Channel channel = factory.newConnection(name).createChannel();
            opened(channel);
            current = channel;
            channel.addShutdownListener(cause -> on(channel, _ -> end("disconnected", reason(cause))));
            log("connected", "protocol", "amqp");
        } catch (IOException | TimeoutException | ShutdownSignalException e) {
            end("failed", reason(e));
        }
    }

    /** Runs an action on the client's thread, if there is a connection. */
    final void ifConnected(Action action) {
        Channel channel = current;
        if (channel != null) {
            on(channel, action);
        }
    }

    /** Runs an action on the client's thread, unless the channel has ended by then. */
    final void on(Channel channel, Action action) {
        later(0, () -> {
            try {
                if (channel.equals(current)) {
                    action.run(channel);
                }
            } catch (IOException | ShutdownSignalException e) {
                end("disconnected", reason(e));
            }
        });
    }

    /** Moves from time to time, until the scene stops. On the thread of the scene. */
    final void keepMoving() {
        scene.later(scene.between(8_000, 25_000), () -> {
            move(0);
            keepMoving();
        });
    }

    /** Ends the connection, with or without connection.close, and stays away for a time. On the thread of the scene. */
    final void move(int awayMillis) {
        boolean orderly = scene.between(0, 1) == 0;
        int noticeMillis = scene.between(0, 1) * 1_000;
        if (awayMillis > 0) {
            later(0, () -> awayUntil = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(awayMillis));
        }
        ifConnected(channel -> {
            leaving();
            later(noticeMillis, () -> on(channel, _ -> leave(channel, orderly)));
        });
    }

    private void leave(Channel channel, boolean orderly) {
        if (orderly) {
            channel.getConnection().abort(CLOSE_MILLIS);
        }
        end("disconnected", orderly ? "moves with connection.close" : "moves");
    }

    private void end(String event, String reason) {
        closeSocket();
        log(event, "reason", reason);
        ended();
        connect();
    }

    private void closeSocket() {
        current = null;
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The library wraps the answer of the gateway in an exception without a text. */
    static String reason(Exception fault) {
        return Objects.requireNonNullElse(fault.getCause(), fault).toString();
    }

    final void log(String event, String key, Object value) {
        if (!closed) {
            scene.log.event(event, "client", name, "gateway", gateway + 1, key, value);
        }
    }

    private void later(int millis, Runnable task) {
        Runnable guarded = () -> {
            try {
                if (!closed) {
                    task.run();
                }
            } catch (RuntimeException e) {
                scene.failures.add(name + " failed: " + e);
            }
        };
        var _ = thread.schedule(guarded, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public final void close() {
        closed = true;
        thread.execute(this::closeSocket);
        thread.shutdown();
    }
}
