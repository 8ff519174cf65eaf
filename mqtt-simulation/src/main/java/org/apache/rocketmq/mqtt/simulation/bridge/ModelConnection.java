// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.bridge;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.cs.bridge.RemoteClient;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;

/** Both ends of one connection to the {@link OtherServer}. Its packets take the simulated network. */
final class ModelConnection implements RemoteClient.Connection {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(10);
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(30);

    final Bridge bridge;
    final boolean isForRetained;

    private final OtherServer server;
    private final SimProcess serverProcess;
    private final SimProcess client;
    private final RemoteClient.Listener listener;
    private final Deque<AtomicBoolean> unacknowledged = new ArrayDeque<>();
    private boolean isConnected;
    private boolean hasHeard;
    private boolean isClosing;
    private boolean endsSession;
    private boolean hasEnded;

    private ModelConnection(
            OtherServer server,
            SimProcess client,
            Bridge bridge,
            RemoteClient.Listener listener,
            boolean isForRetained) {
        this.isForRetained = isForRetained;
        this.server = server;
        this.serverProcess = server.process();
        this.client = client;
        this.bridge = bridge;
        this.listener = listener;
    }

    static ModelConnection open(
            OtherServer server,
            SimProcess client,
            Bridge bridge,
            RemoteClient.Listener listener,
            boolean isForRetained) {
        ModelConnection connection = new ModelConnection(server, client, bridge, listener, isForRetained);
        if (!connection.serverProcess.isAlive()) {
            connection.reset();
        }
        server.network.send(client, connection.serverProcess, () -> {
            if (!connection.hasEnded && client.isAlive()) { // otherwise the handshake of TCP fails
                server.connect(connection);
            }
        });
        Future<?> _ = client.host().after(CONNECT_LIMIT, () -> {
            if (!connection.isConnected) {
                connection.end("no answer");
            }
        });
        return connection;
    }

    private void toServer(Runnable packet) {
        if (!hasEnded) {
            server.network.send(client, serverProcess, () -> {
                if (server.serves(this)) {
                    packet.run();
                }
            });
        }
    }

    private void toClient(Runnable packet) {
        server.network.send(serverProcess, client, () -> {
            if (!hasEnded) {
                hasHeard = true;
                packet.run();
            }
        });
    }

    void accept(boolean hasSession) {
        toClient(() -> {
            isConnected = true;
            keepAlive();
            if (isClosing) {
                toServer(() -> server.disconnect(this, endsSession));
            } else {
                listener.connected(hasSession);
            }
        });
    }

    private void keepAlive() {
        if (!hasHeard) {
            end("no answer to PINGREQ");
        } else if (!hasEnded) {
            hasHeard = false;
            toServer(() -> toClient(() -> {}));
            Future<?> _ = client.host().after(KEEP_ALIVE, this::keepAlive);
        }
    }

    void deliver(Message message) {
        toClient(() -> {
            AtomicBoolean isDone = new AtomicBoolean();
            if (message.qos() != Qos.AT_MOST_ONCE) {
                unacknowledged.add(isDone);
            }
            listener.received(message, null, () -> {
                isDone.set(true);
                while (!unacknowledged.isEmpty() && unacknowledged.element().get()) {
                    unacknowledged.remove();
                    toServer(() -> server.acknowledge(this));
                }
            });
        });
    }

    @Override
    public CompletionStage<List<String>> subscribe(RemoteClient.Retained retained) {
        CompletableFuture<List<String>> problems = new CompletableFuture<>();
        toServer(() -> {
            toClient(() -> problems.complete(List.of()));
            server.subscribe(this, retained);
        });
        return problems;
    }

    @Override
    public CompletionStage<Optional<String>> publish(Message message) {
        CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
        long left = server.network.world().nanos();
        toServer(() -> {
            server.publish(
                    this, message, Duration.ofNanos(server.network.world().nanos() - left));
            toClient(() -> refusal.complete(Optional.empty()));
        });
        if (message.qos() == Qos.AT_MOST_ONCE && !message.retain() && !hasEnded) {
            refusal.complete(Optional.empty());
        }
        return refusal;
    }

    @Override
    public void close(boolean withSession) {
        if (!isClosing) {
            isClosing = true;
            endsSession = withSession;
            if (isConnected) {
                toServer(() -> server.disconnect(this, withSession));
            }
        }
    }

    void closeByServer(String reason) {
        toClient(() -> end(reason));
    }

    /** The server's machine answers for a process that has ended. */
    void reset() {
        Future<?> _ = client.host().after(Duration.ofMillis(1), () -> end("connection reset"));
    }

    private void end(String reason) {
        if (!hasEnded) {
            hasEnded = true;
            listener.ended(reason, false);
        }
    }
}
