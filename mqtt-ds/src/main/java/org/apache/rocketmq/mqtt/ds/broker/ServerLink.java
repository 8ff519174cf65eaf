// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.ds.broker.OpenRequests.Pending;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;
import org.apache.rocketmq.remoting.exception.RemotingConnectException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to one process of a server: a main one, and one for each event loop that sends requests. Callers see
 * them as a single connection. They end together, and a loop uses its own only after the main one has shown that the
 * process is still the same: a restarted broker may have another commit log. See ADR 001. Thread-safe.
 */
final class ServerLink implements ServerConnection.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(ServerLink.class);

    private final String address;
    private final Shared shared;
    private final ServerConnection main;
    private final Map<EventLoop, OfLoop> ofLoops = new ConcurrentHashMap<>();
    private final AtomicBoolean isEnded = new AtomicBoolean();

    /** Connections that wait for an answer on the main one. Its thread owns them. */
    private final ArrayDeque<Candidate> candidates = new ArrayDeque<>();

    /** Null until the main connection is ready. Loops must not look up a host name, which blocks. */
    private volatile @Nullable SocketAddress resolved;

    /** Whether loops send messages. A link for pulls has none, and no request waits behind a held pull. */
    private volatile boolean hasMessages;

    /**
     * What the links of a client have in common.
     *
     * @param thread of the main connections
     * @param idleMillis after so long without a request, the connection of a loop is closed; the main one after twice as long
     * @param onEnd is called once for each link, before its requests fail
     */
    record Shared(
            Connector connector,
            EventLoop thread,
            EventLoops loops,
            DeadConnectionDetector deadConnections,
            long idleMillis,
            Consumer<ServerLink> onEnd) {}

    /** Its loop owns {@code isConfirmed}, so that the requests of one task all take the same connection. */
    private static final class OfLoop {
        final ServerConnection connection;
        final String name;
        boolean isConfirmed;

        OfLoop(ServerConnection connection, String name) {
            this.connection = connection;
            this.name = name;
        }
    }

    /** @param number of the first request on the main connection after this one was ready */
    private record Candidate(OfLoop own, int number) {}

    ServerLink(String address, Shared shared) {
        this.address = address;
        this.shared = shared;
        this.main = new ServerConnection(address, shared.thread(), this);
        main.run(this::open, () -> {}); // requests fail in the same way
    }

    private void open() {
        int colon = address.lastIndexOf(':');
        try {
            SocketAddress server = InetSocketAddress.createUnresolved(
                    address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
            main.open(shared.connector(), NioSocketChannel.class, server);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            LOG.warn("server={} is no address (expected: host:port): {}", address, e.toString());
            main.end();
        }
    }

    String address() {
        return address;
    }

    boolean wasConnected() {
        return resolved != null;
    }

    boolean hasConnectionsOfLoops() {
        return !ofLoops.isEmpty();
    }

    /** Sends on the connection of the current event loop if it has one. */
    void send(RemotingCommand request, Pending pending) {
        EventLoop loop = shared.loops().current();
        OfLoop own = loop == null ? null : ofLoops.get(loop);
        if (loop != null && own == null) {
            connect(loop);
        }
        if (own == null || !own.isConfirmed) {
            main.send(request, pending);
            return;
        }
        if (!hasMessages && request.getBody() != null) {
            hasMessages = true;
        }
        own.connection.send(request, pending);
    }

    /** Sends a request on the main connection, when the server has read the messages that were sent on the others. */
    void sendBehind(RemotingCommand request, Pending pending) {
        if (!hasMessages) {
            main.send(request, pending);
            return;
        }
        List<CompletableFuture<?>> read = new ArrayList<>();
        for (OfLoop each : ofLoops.values()) {
            Pending reading = new Pending(System.nanoTime(), pending.deadlineNanos, pending.isPatient);
            each.connection.awaitReading(reading);
            read.add(reading.answer);
        }
        Future<?> unused = CompletableFuture.allOf(read.toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, fault) -> {
                    if (fault != null) {
                        pending.answer.completeExceptionally(fault);
                    } else if (isEnded.get()) { // a connection with unread requests may have left the list
                        pending.answer.completeExceptionally(new RemotingConnectException(address));
                    } else {
                        main.send(request, pending);
                    }
                });
    }

    private void connect(EventLoop loop) {
        SocketAddress server = resolved;
        if (server != null) {
            String name = address + '@' + System.identityHashCode(loop);
            OfLoop own = new OfLoop(new ServerConnection(address, loop, this), name);
            ofLoops.put(loop, own);
            if (!isEnded.get()) { // read last: an end that comes later finds the connection
                own.connection.open(shared.connector(), shared.loops().channel(), server);
            }
        }
    }

    @Override
    public void onReady(ServerConnection connection, SocketAddress server) {
        OfLoop own = ofLoops.get(connection.loop());
        if (connection == main) {
            resolved = server;
        } else if (own != null) {
            main.run(() -> candidates.add(new Candidate(own, main.requests().written() + 1)), connection::close);
        }
        closeWhenIdle(connection);
    }

    /** A server closes a connection after two idle minutes, and a request at that moment would be lost. */
    private void closeWhenIdle(ServerConnection connection) {
        int written = connection.requests().written();
        Runnable check = () -> {
            if (connection.requests().written() == written
                    && connection.requests().isEmpty()) {
                connection.end();
            } else if (!isEnded.get()) {
                closeWhenIdle(connection);
            }
        };
        long millis = connection == main ? 2 * shared.idleMillis() : shared.idleMillis();
        Future<?> unused = connection.loop().schedule(check, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void onAnswer(ServerConnection connection) {
        if (shared.deadConnections().hasDoubts()) {
            shared.deadConnections().answered(nameOf(connection));
        }
        while (connection == main
                && !candidates.isEmpty()
                && main.requests().isRead(candidates.getFirst().number())) {
            OfLoop own = candidates.removeFirst().own();
            own.connection.run(() -> own.isConfirmed = true, () -> {});
        }
    }

    @Override
    public void onSilence(ServerConnection connection, long sinceNanos) {
        if (!isEnded.get() && shared.deadConnections().timedOut(nameOf(connection), sinceNanos, System.nanoTime())) {
            LOG.warn("{} does not answer, reconnecting", address);
            end();
        }
    }

    private String nameOf(ServerConnection connection) {
        OfLoop own = ofLoops.get(connection.loop());
        return own == null ? address : own.name;
    }

    @Override
    public void onEnd(ServerConnection connection) {
        EventLoop loop = connection.loop();
        if (connection == main || !connection.isSettled()) {
            end();
        } else if (connection.wasReady()) {
            ofLoops.remove(loop);
        } else if (!loop.isShuttingDown()) { // the loop keeps using the main connection, and tries again later
            Future<?> unused = loop.schedule(() -> ofLoops.remove(loop), shared.idleMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Closes all connections. */
    void end() {
        if (isEnded.compareAndSet(false, true)) {
            shared.onEnd().accept(this);
            main.close();
            ofLoops.values().forEach(each -> each.connection.close());
        }
    }
}
