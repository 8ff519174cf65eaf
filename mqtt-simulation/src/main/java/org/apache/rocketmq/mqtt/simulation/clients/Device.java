// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.jspecify.annotations.Nullable;

/** An MQTT client. It keeps its session state as the specification demands, and subscribes again in a new session. */
final class Device extends Client<MqttLink> {
    private static final int MAX_PACKET_BYTES = 1 << 20;
    /** Just after the time in which a takeover must have closed the older connection. */
    private static final int TAKEOVER_PROBE_MILLIS = 1_100;

    private record State(Session session, Inbox inbox, Outbox outbox, Map<String, Subscription> subscriptions) {}

    private final Map<String, Integer> wanted = new LinkedHashMap<>();
    private @Nullable State state;
    private @Nullable MqttLink lastAccepted;

    Device(Environment environment, Profile profile) {
        super(environment, profile);
    }

    @Override
    MqttLink open(int choice) {
        Connection connection = environment
                .history()
                .newConnection(profile, environment.endpoints().gateway(choice));
        if (profile.willQos() > 0) {
            connection.will = environment
                    .history()
                    .newMessage(Message.Origin.WILL, profile.name(), "a/will/" + profile.name(), profile.willQos());
            connection.will.attempt(connection, connection.opened);
        }
        MqttLink link = new MqttLink(environment, connection, this::receive, this::lost);
        link.open(environment.endpoints().mqtt(choice), new MqttDecoder(MAX_PACKET_BYTES), MqttEncoder.INSTANCE);
        return link;
    }

    @Override
    void ended() {
        if (!profile.isPersistent()) {
            endSession();
        }
    }

    @Override
    void publish(Content content) {
        whenReady(link -> content.topics()
                .forEach(topic -> state().outbox()
                        .publish(
                                link,
                                content.newMessage(
                                        environment.history(), Message.Origin.CLIENT, profile.name(), topic))));
    }

    @Override
    void subscribe(String filter, int qos, Runnable onGranted) {
        whenReady(link -> {
            if (wanted.putIfAbsent(filter, qos) == null) {
                sendSubscribe(link, filter, qos, onGranted);
            }
        });
    }

    void unsubscribe(String filter) {
        whenReady(link -> {
            wanted.remove(filter);
            Subscription subscription = state().subscriptions().remove(filter);
            if (subscription != null) {
                state().outbox().unsubscribe(link, subscription);
            }
        });
    }

    private void sendSubscribe(MqttLink link, String filter, int qos, Runnable onGranted) {
        Subscription subscription = state().session().subscribe(filter, qos, link.connection, environment.now());
        environment.note(profile, "has subscription=" + subscription.id + " for " + filter);
        state().subscriptions().put(filter, subscription);
        state().outbox().subscribe(link, subscription, onGranted);
    }

    private void receive(MqttLink link, MqttMessage packet) {
        switch (packet.fixedHeader().messageType()) {
            case CONNACK ->
                accepted(link, ((MqttConnAckMessage) packet).variableHeader().isSessionPresent());
            case PUBLISH -> state().inbox().receive(link, (MqttPublishMessage) packet);
            case PUBREL -> state().inbox().release(link, Packets.packetId(packet));
            default -> state().outbox().answer(link, packet);
        }
    }

    private void accepted(MqttLink link, boolean sessionPresent) {
        link.connection.accepted = environment.now();
        link.connection.sessionPresent = sessionPresent;
        if (sessionPresent && state != null) {
            state.session().attach(link.connection);
            state.outbox().resend(link);
        } else {
            endSession();
            beginSession(link);
        }
        if (lastAccepted != null && lastAccepted.connection.end == Connection.End.REPLACED) {
            environment.after(TAKEOVER_PROBE_MILLIS, lastAccepted::ping);
        }
        lastAccepted = link;
        proceed();
    }

    private void beginSession(MqttLink link) {
        Connection connection = link.connection;
        Session session = environment.history().newSession(profile);
        session.attach(connection);
        session.subscribe("+/p2p/" + profile.name(), 2, connection, connection.opened).granted = connection.accepted;
        state = new State(
                session, new Inbox(environment, session, acknowledgements), new Outbox(environment), new HashMap<>());
        wanted.forEach((filter, qos) -> sendSubscribe(link, filter, qos, () -> {}));
    }

    private void endSession() {
        if (state != null) {
            state.session().ended = environment.now();
            state = null;
        }
    }

    private State state() {
        return Objects.requireNonNull(state, "a packet before the CONNACK");
    }
}
