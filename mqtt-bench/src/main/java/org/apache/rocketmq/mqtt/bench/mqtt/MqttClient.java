// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The load program's own {@link SessionClient}: one {@link Session} and one {@link Connection} after another. One event loop owns it. */
public final class MqttClient implements SessionClient, Connection.Listener {
    private static final int RETRY_MILLIS = 100;

    /** How a client ends a connection. */
    public enum Ending {
        DISCONNECT,
        CLOSE,
        /** It stays open, so that the next connection takes the session over. */
        ABANDON
    }

    private final MqttServers servers;
    private final int index;
    private final EventLoop loop;
    private final IntSupplier node;
    private final Supplier<Connect> connects;
    private final int window;
    private final SessionClient.Listener events;
    private final Session session;
    private @Nullable Supplier<MobileLink> links;
    private IntSupplier retryMillis = () -> RETRY_MILLIS;
    private int handlingMillis;
    private int closeWaitMillis;
    private boolean wanted;
    private boolean accepted;
    private boolean publishing;
    private @Nullable Connection connection;
    private @Nullable Future<?> timer;

    // valid for connection
    private boolean withholding;
    private @Nullable Ending afterAnswer;
    private long afterAnswerNanos;

    private CompletableFuture<Void> left = new CompletableFuture<>();

    /**
     * @param index chooses the event loop
     * @param node gives the node for each attempt to connect
     * @param connects gives the CONNECT for each attempt
     * @param window most messages in flight, less than 65,536
     */
    public MqttClient(
            MqttServers servers,
            int index,
            IntSupplier node,
            Supplier<Connect> connects,
            int window,
            SessionClient.Listener events) {
        this.servers = servers;
        this.index = index;
        this.loop = servers.loop(index);
        this.node = node;
        this.connects = connects;
        this.window = window;
        this.events = events;
        this.session =
                new Session(events, frame -> Objects.requireNonNull(connection).write(frame), this::handle);
    }

    /** Takes so long to handle each message before it acknowledges it. Only before the first {@link #connect()}. */
    public MqttClient handlingFor(int millis) {
        handlingMillis = millis;
        return this;
    }

    /**
     * Waits after a DISCONNECT until the server closes the connection. The server has then read all packets, and the
     * local port is free at once. Only before the first {@link #connect()}.
     */
    public MqttClient lettingTheServerClose() {
        closeWaitMillis = servers.timeoutMillis();
        return this;
    }

    /** Waits so long after each lost connection or failed attempt. Only before the first {@link #connect()}. */
    public MqttClient retryingAfter(IntSupplier millis) {
        retryMillis = millis;
        return this;
    }

    /** Makes each connection over a new link. Only before the first {@link #connect()}. */
    public MqttClient over(Supplier<MobileLink> newLinks) {
        links = newLinks;
        return this;
    }

    /** Replaces the one timer with which its user gives up waiting. Only on the event loop. */
    public void after(long millis, Runnable task) {
        cancelTimer();
        timer = loop.schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    public void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void handle(Runnable acknowledgement) {
        if (withholding) {
            return;
        }
        if (handlingMillis == 0) {
            acknowledgement.run();
            return;
        }
        Connection from = connection;
        Runnable ifConnected = () -> {
            if (connection == from) {
                acknowledgement.run();
            }
        };
        var _ = loop.schedule(ifConnected, handlingMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void connect() {
        loop.execute(() -> {
            wanted = true;
            open();
        });
    }

    private void open() {
        if (wanted && connection == null) {
            connection = links == null
                    ? Connection.open(servers, index, node.getAsInt(), connects.get(), this)
                    : Connection.open(servers, index, node.getAsInt(), connects.get(), this, links.get());
        }
    }

    @Override
    public void subscribe(String filter, int qos) {
        loop.execute(() -> session.subscribe(filter, qos, accepted));
    }

    /** Replaces all subscriptions of a clean session. Only between two connections. */
    public void subscribeOnly(String filter, int qos) {
        loop.execute(session::forgetSubscriptions);
        subscribe(filter, qos);
    }

    @Override
    public void publish(Supplier<@Nullable Publish> next, int most) {
        if (!loop.inEventLoop()) {
            loop.execute(() -> publish(next, most));
            return;
        }
        if (publishing) {
            return; // called by an acknowledgement at QoS 0: the loop below goes on
        }
        publishing = true;
        for (int i = 0; i < most && accepted && session.inFlight() < window; i++) {
            Publish message = next.get();
            if (message == null) {
                break;
            }
            session.publish(message);
        }
        publishing = false;
    }

    @Override
    public CompletableFuture<Void> disconnect() {
        return leave(true);
    }

    /** Ends the connection with or without DISCONNECT, and stays away. */
    public CompletableFuture<Void> leave(boolean withDisconnect) {
        CompletableFuture<Void> gone = new CompletableFuture<>();
        loop.execute(() -> {
            wanted = false;
            if (connection == null) {
                gone.complete(null);
            } else {
                left = gone;
                end(connection, withDisconnect);
            }
        });
        return gone;
    }

    /** Gives the connection up without closing it, and stays away. */
    public void abandon() {
        loop.execute(() -> {
            wanted = false;
            if (connection != null) {
                connection.abandon();
            }
        });
    }

    /** Ends the current connection, with or without DISCONNECT, and makes another. */
    public void move(boolean withDisconnect) {
        loop.execute(() -> {
            if (connection != null) {
                end(connection, withDisconnect);
            }
        });
    }

    /** Sends PINGREQ if there is a connection. The answer shows that the server has read all earlier packets. */
    public void ping() {
        loop.execute(() -> {
            if (connection != null) {
                connection.ping();
            }
        });
    }

    /** Sends no PUBACK or PUBREC until the current connection ends. */
    public void withholdAcknowledgements() {
        loop.execute(() -> withholding = accepted);
    }

    /** Ends the current connection as soon as the server has read all that was written before, and makes another. */
    public void moveAfterPing(Ending ending) {
        loop.execute(() -> {
            if (accepted && connection != null) {
                afterAnswer = ending;
                afterAnswerNanos = System.nanoTime();
                connection.ping();
            }
        });
    }

    @Override
    public void answered(long asked) {
        events.answered(asked);
        if (afterAnswer != null && connection != null && asked - afterAnswerNanos >= 0) {
            if (afterAnswer == Ending.ABANDON) {
                connection.abandon();
            } else {
                end(connection, afterAnswer == Ending.DISCONNECT);
            }
            afterAnswer = null;
        }
    }

    private void end(Connection ending, boolean withDisconnect) {
        if (withDisconnect) {
            ending.disconnect(accepted ? closeWaitMillis : 0);
        } else {
            ending.drop();
        }
    }

    @Override
    public void accepted(Connection accepting, boolean sessionPresent) {
        accepted = true;
        Connect connect = accepting.connect();
        ArrivalChecker arrivals =
                connect.isMqtt5() ? new ArrivalChecker(connect.receiveMaximum(), events::violated) : null;
        session.resume(sessionPresent, accepting.sendMaximum(), arrivals);
        events.connected(sessionPresent);
        if (!wanted) {
            accepting.disconnect(0);
        }
    }

    @Override
    public void packet(Connection from, int type, int flags, ByteBuf body) {
        session.packet(type, flags, body);
    }

    @Override
    public void flushed() {
        session.flushed();
    }

    @Override
    public void violated(String how) {
        events.violated(how);
    }

    @Override
    public void ended(boolean byServer, String reason) {
        connection = null;
        withholding = false;
        afterAnswer = null;
        if (accepted) {
            accepted = false;
            events.disconnected(reason);
        } else {
            events.failed(reason);
        }
        left.complete(null);
        if (wanted) {
            var _ = loop.schedule(this::open, retryMillis.getAsInt(), TimeUnit.MILLISECONDS);
        }
    }
}
