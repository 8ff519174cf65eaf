// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.bridge;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.bridge.RemoteClient;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;
import org.jspecify.annotations.Nullable;

/** An MQTT 5.0 server without queue limits, which writes each change to its disk before it answers. */
public final class OtherServer {
    final SimNetwork network;

    private final Machine machine;
    private final Map<ClientId, Session> sessions = new LinkedHashMap<>();
    private final Map<TopicName, Message> retained = new LinkedHashMap<>();
    private SimProcess process;
    private BiConsumer<Message, Duration> onPublished = (message, inTransit) -> {};
    private Consumer<Message> onAcknowledged = message -> {};

    private static final class Session {
        final Map<TopicFilter, Qos> subscriptions = new LinkedHashMap<>();
        final Deque<Message> unacknowledged = new ArrayDeque<>();

        @Nullable
        ModelConnection connection;
    }

    public OtherServer(SimNetwork network, Machine machine) {
        this.network = network;
        this.machine = machine;
        this.process = machine.newProcess("other server");
    }

    public RemoteClient clientIn(SimProcess gateway) {
        return (url, bridge, purpose, listener) ->
                ModelConnection.open(this, gateway, bridge, listener, purpose == RemoteClient.Purpose.RETAINED);
    }

    /** Reports the messages that clients publish, with their time in the network, and those that they acknowledge. */
    public void observe(BiConsumer<Message, Duration> published, Consumer<Message> acknowledged) {
        onPublished = published;
        onAcknowledged = acknowledged;
    }

    public boolean hasSubscriber() {
        return sessions.values().stream().anyMatch(session -> !session.subscriptions.isEmpty());
    }

    /** Like {@code kill -9}. */
    public void kill() {
        process.crash();
        for (Session session : sessions.values()) {
            if (session.connection != null) {
                session.connection.reset();
                session.connection = null;
            }
        }
    }

    public void restart() {
        if (!process.isAlive()) {
            process = machine.newProcess("other server");
        }
    }

    SimProcess process() {
        return process;
    }

    void connect(ModelConnection connection) {
        boolean hasSession = sessions.containsKey(connection.bridge.clientId());
        Session session = sessions.computeIfAbsent(connection.bridge.clientId(), id -> new Session());
        if (session.connection != null) { // [MQTT-3.1.4-2]
            session.connection.closeByServer("session taken over");
        }
        session.connection = connection;
        connection.accept(hasSession);
        session.unacknowledged.forEach(connection::deliver);
    }

    boolean serves(ModelConnection connection) {
        Session session = sessions.get(connection.bridge.clientId());
        return session != null && connection.equals(session.connection);
    }

    private Session sessionOf(ModelConnection connection) {
        return Objects.requireNonNull(sessions.get(connection.bridge.clientId()));
    }

    void subscribe(ModelConnection connection, RemoteClient.Retained wanted) {
        Session session = sessionOf(connection);
        Bridge bridge = connection.bridge;
        for (TopicFilter filter : bridge.inbound()) {
            boolean isNew = connection.isForRetained || session.subscriptions.put(filter, bridge.qos()) == null;
            if (bridge.retain()
                    && (wanted == RemoteClient.Retained.ALL
                            || (isNew && wanted == RemoteClient.Retained.OF_NEW_FILTERS))) {
                retained.values().stream()
                        .filter(message -> filter.matches(message.topic()))
                        .forEach(message -> send(session, message, bridge.qos()));
            }
        }
        bridge.former().forEach(session.subscriptions::remove);
    }

    void publish(ModelConnection connection, Message message, Duration inTransit) {
        onPublished.accept(message, inTransit);
        route(message, connection.bridge.clientId());
    }

    /** A device of this server publishes. */
    public void publish(Message message) {
        route(message, null);
    }

    private void route(Message message, @Nullable ClientId publisher) {
        if (message.retain() && message.payload().isEmpty()) {
            retained.remove(message.topic());
        } else if (message.retain()) {
            retained.put(message.topic(), message);
        }
        sessions.forEach((id, session) -> session.subscriptions.forEach((filter, qos) -> {
            if (!id.equals(publisher) && filter.matches(message.topic())) {
                send(session, message, qos);
            }
        }));
    }

    private static void send(Session session, Message message, Qos granted) {
        Message copy = new Message(
                        message.topic(), message.payload(), granted.min(message.qos()), message.retain(), null)
                .with(message.properties());
        if (copy.qos() != Qos.AT_MOST_ONCE) {
            session.unacknowledged.add(copy);
        }
        if (session.connection != null) {
            session.connection.deliver(copy);
        }
    }

    /** Acknowledgements come in the order of the messages [MQTT-4.6.0-2]. */
    void acknowledge(ModelConnection connection) {
        Message message = sessionOf(connection).unacknowledged.remove();
        if (!connection.isForRetained) {
            onAcknowledged.accept(message);
        }
    }

    void disconnect(ModelConnection connection, boolean endsSession) {
        sessionOf(connection).connection = null;
        if (endsSession || connection.isForRetained) {
            sessions.remove(connection.bridge.clientId());
        }
        connection.closeByServer("closed");
    }
}
