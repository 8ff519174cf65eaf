// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.rocketmq.common.topic.TopicValidator;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.ds.broker.remoting.OpenRequests.Pending;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.remoting.exception.RemotingConnectException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.rpc.TopicRequestHeader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to one process of a server: a main one, and one for each event loop that sends requests. Callers see
 * them as a single connection. They end together, and a loop uses its own only after the main one has shown that the
 * process is still the same: a restarted broker may have another commit log. See ADR 001. Thread-safe.
 */
final class ServerLink implements ServerConnection.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(ServerLink.class);

    private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(4);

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

    /** Connections with a request that is late, and that the server may still read. */
    private final Set<ServerConnection> stuck = ConcurrentHashMap.newKeySet();

    private volatile String topic = TopicValidator.AUTO_CREATE_TOPIC_KEY_TOPIC; // for pings

    /**
     * What the links of a client have in common.
     *
     * @param thread of the main connections
     * @param idleMillis between the checks whether a connection is still used
     * @param ping makes a request that a broker answers at once, from its address and a topic that the gateway may use
     * @param onEnd is called once for each link, before its requests fail
     */
    record Shared(
            Host host,
            Network network,
            Connector connector,
            ServerNames names,
            EventLoop thread,
            EventLoops loops,
            DeadConnectionDetector deadConnections,
            long idleMillis,
            BiFunction<String, String, RemotingCommand> ping,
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
        this.main = new ServerConnection(shared.host(), address, shared.thread(), this);
        main.run(this::open, () -> {}); // requests fail in the same way
    }

    private void open() {
        int colon = address.lastIndexOf(':');
        try {
            InetSocketAddress named = InetSocketAddress.createUnresolved(
                    address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
            CompletionStage<InetAddress> _ = shared.names()
                    .addressOf(named.getHostString())
                    .whenComplete((found, fault) -> {
                        Runnable next = () -> open(found, named.getPort(), fault);
                        if (shared.thread().inEventLoop()) {
                            next.run();
                        } else {
                            main.run(next, () -> {});
                        }
                    });
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            LOG.warn("server={} is no address (expected: host:port): {}", address, e.toString());
            main.end();
        }
    }

    private void open(InetAddress host, int port, @Nullable Throwable fault) {
        if (fault == null) {
            main.open(shared.connector(), shared.network()::newSocket, new InetSocketAddress(host, port));
        } else {
            main.fail(Stages.causeOf(fault));
        }
    }

    String address() {
        return address;
    }

    @Nullable
    SocketAddress resolved() {
        return resolved;
    }

    boolean wasConnected() {
        return resolved != null;
    }

    boolean hasConnectionsOfLoops() {
        return !ofLoops.isEmpty();
    }

    /** Sends on the connection of the current event loop if it has one. */
    void send(RemotingCommand request, Pending pending) {
        if (hasMessages && !stuck.isEmpty()) { // a second attempt must not overtake the first [MQTT-4.6.0-5]
            pending.answer.completeExceptionally(new RemotingConnectException(address));
            return;
        }
        EventLoop loop = shared.loops().current();
        OfLoop own = loop == null ? null : ofLoops.get(loop);
        if (loop != null && !hasMessages && request.getBody() != null) {
            hasMessages = true;
        }
        if (loop != null && own == null) {
            if (request.readCustomHeader() instanceof TopicRequestHeader named && named.getTopic() != null) {
                topic = named.getTopic();
            }
            connect(loop);
        }
        if (own == null || !own.isConfirmed) {
            main.send(request, pending);
            return;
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
        for (OfLoop each : connectionsOfLoops()) {
            Pending reading = pending.copy(shared.host().nanos());
            each.connection.awaitReading(reading, () -> ping(each.connection));
            read.add(reading.answer);
        }
        Future<?> _ = CompletableFuture.allOf(read.toArray(CompletableFuture<?>[]::new))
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

    private List<OfLoop> connectionsOfLoops() {
        return shared.loops().all().stream()
                .map(ofLoops::get)
                .filter(Objects::nonNull)
                .toList();
    }

    private void connect(EventLoop loop) {
        SocketAddress server = resolved;
        if (server != null) {
            String name = address + '@' + shared.loops().all().indexOf(loop);
            OfLoop own = new OfLoop(new ServerConnection(shared.host(), address, loop, this), name);
            ofLoops.put(loop, own);
            if (!isEnded.get()) { // read last: an end that comes later finds the connection
                own.connection.open(shared.connector(), shared.loops()::newSocket, server);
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
        watchUse(connection, 0);
    }

    /** A server closes a connection after two idle minutes, and a request at that moment would be lost. */
    private void watchUse(ServerConnection connection, int idlePeriods) {
        int written = connection.requests().written();
        Runnable check = () -> {
            boolean isIdle = connection.requests().written() == written
                    && connection.requests().isEmpty();
            boolean isNeeded = connection == main && hasConnectionsOfLoops();
            if (isIdle && !isNeeded && (connection != main || idlePeriods > 1)) {
                connection.end();
            } else if (!connection.isEnded()) {
                if (isIdle && isNeeded) {
                    ping(main);
                }
                watchUse(connection, isIdle && !isNeeded ? idlePeriods + 1 : 0);
            }
        };
        var _ = connection.loop().schedule(check, shared.idleMillis(), TimeUnit.MILLISECONDS);
    }

    void ping() {
        ping(main);
    }

    /** Its answer shows how far the server has read, and its time-out that the connection is silent. */
    private void ping(ServerConnection connection) {
        long now = shared.host().nanos();
        connection.send(shared.ping().apply(address, topic), new Pending(now, now + PING_NANOS, false));
    }

    @Override
    public void onAnswer(ServerConnection connection) {
        if (!stuck.isEmpty() && !connection.requests().hasLateUnread()) {
            stuck.remove(connection);
        }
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
        if (!isEnded.get()
                && shared.deadConnections()
                        .timedOut(nameOf(connection), sinceNanos, shared.host().nanos())) {
            LOG.warn("{} does not answer, reconnecting", address);
            end();
        } else if (connection != main && !connection.isEnded()) {
            ping(connection); // it may carry only held pulls, and the next of these would time out much later
        }
    }

    @Override
    public void onLateUnread(ServerConnection connection) {
        if (hasMessages) {
            stuck.add(connection);
            ping(connection); // until the server answers, or the connection counts as dead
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
            Future<?> _ = loop.schedule(() -> ofLoops.remove(loop), shared.idleMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Closes all connections. */
    void end() {
        if (isEnded.compareAndSet(false, true)) {
            shared.onEnd().accept(this);
            main.close();
            connectionsOfLoops().forEach(each -> each.connection.close());
        }
    }
}
