// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.simulation.history.Change;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.jspecify.annotations.Nullable;

/** An MQTT client. It keeps its session state as the specification demands, and subscribes again in a new session. */
final class Device extends Client<MqttLink> {
    private static final int MAX_PACKET_BYTES = 1 << 20;
    /** Just after the time in which a takeover must have closed the older connection. */
    private static final int TAKEOVER_PROBE_MILLIS = 1_100;

    private final Map<String, Integer> wanted = new LinkedHashMap<>();
    private @Nullable DeviceSession state;
    private @Nullable MqttLink lastAccepted;
    private boolean eager;
    /** See {@link Action.Answer}. */
    @Nullable
    Content answer;
    /** Until a CONNACK accepts it. */
    private boolean wantsCleanStart;
    /** A CONNECT without an answer can arrive at any later time. If it changes the session, the client resumes none again. */
    private boolean distrustsSessions;

    Device(Environment environment, Profile profile) {
        super(environment, profile);
    }

    @Override
    MqttLink open(int choice) {
        Connection connection = environment
                .history()
                .newConnection(profile, environment.endpoints().gateway(choice));
        connection.cleanStart |= wantsCleanStart || distrustsSessions;
        if (connection.cleanStart) {
            endSession();
        }
        if (profile.willQos() > 0) {
            connection.will = environment
                    .history()
                    .newMessage(Message.Origin.WILL, profile.name(), "a/will/" + profile.name(), profile.willQos());
            connection.will.retain = profile.retainsWill();
            connection.will.attempt(connection, connection.opened);
        }
        MqttLink link = new MqttLink(environment, connection, this::connectSent, this::receive, this::lost);
        link.open(environment.endpoints().mqtt(choice), new MqttDecoder(MAX_PACKET_BYTES));
        return link;
    }

    @Override
    void leaving(MqttLink link, Action.Leave leave) {
        eager = leave.eager();
        wantsCleanStart = leave.sessionEnd() == Action.Leave.SessionEnd.CLEAN_START;
        link.connection.endsSession = leave.sessionEnd() == Action.Leave.SessionEnd.EXPIRY_ZERO;
    }

    @Override
    void ended(MqttLink link) {
        distrustsSessions |= link.awaitsConnAck && (link.eager || link.connection.cleanStart);
        // A failed attempt can leave an empty session, which the next CONNACK would report as present.
        wantsCleanStart |= link.connection.accepted == NEVER && mayHaveExpired();
        if (!link.connection.isPersistent()) {
            endSession();
        }
    }

    private boolean mayHaveExpired() {
        return lastAccepted != null
                && (lastAccepted.connection.endsSession
                        || environment.now() > lastAccepted.connection.heard + (profile.sessionSeconds() - 1) * SECOND);
    }

    @Override
    void publish(Content content) {
        whenReady(link -> content.topics()
                .forEach(topic -> state().publish(content.newMessage(
                        environment.history(), Message.Origin.CLIENT, profile.name(), topic))));
    }

    @Override
    void subscribe(String filter, int qos, Runnable onGranted) {
        whenReady(link -> {
            Subscription existing = state().subscriptions.get(filter);
            if (existing == null) {
                wanted.put(filter, qos);
                sendSubscribe(link, filter, qos, onGranted);
            } else if (existing.type == Subscription.Type.PLAIN) {
                wanted.put(filter, qos);
                Change change = new Change(qos, link.connection, environment.now());
                existing.changes.add(change);
                environment.note(profile, "changes subscription=" + existing.id + " to qos=" + qos);
                state().subscribe(existing, qos, () -> {
                    change.granted = environment.now();
                    onGranted.run();
                });
            }
        });
    }

    void unsubscribe(String filter) {
        whenReady(link -> {
            wanted.remove(filter);
            Subscription subscription = state().subscriptions.remove(filter);
            if (subscription != null) {
                state().unsubscribe(subscription);
            }
        });
    }

    private void sendSubscribe(MqttLink link, String filter, int qos, Runnable onGranted) {
        Subscription subscription = state().session.subscribe(filter, qos, link.connection, environment.now());
        environment.note(profile, "has subscription=" + subscription.id + " for " + filter);
        state().subscriptions.put(filter, subscription);
        state().subscribe(subscription, qos, () -> {
            subscription.granted = environment.now();
            onGranted.run();
        });
    }

    private void receive(MqttLink link, MqttMessage packet) {
        switch (packet.fixedHeader().messageType()) {
            case CONNACK ->
                accepted(link, ((MqttConnAckMessage) packet).variableHeader().isSessionPresent());
            case PUBLISH -> {
                state().receive((MqttPublishMessage) packet);
                if (answer != null) {
                    publish(answer);
                }
            }
            case PUBREL -> state().release(DecodedPackets.packetId(packet));
            default -> state().answer(packet);
        }
    }

    private void connectSent(MqttLink link) {
        boolean resumes =
                state != null && state.isIdle() && profile.sessionSeconds() == Profile.LASTING && !mayHaveExpired();
        link.eager = eager && (resumes || link.connection.cleanStart);
        eager = false;
        if (link.eager) {
            attach(link, resumes);
            proceed();
        }
    }

    private void attach(MqttLink link, boolean sessionPresent) {
        if (sessionPresent && state != null) {
            state.resume(link);
        } else {
            endSession();
            beginSession(link);
        }
    }

    private void accepted(MqttLink link, boolean sessionPresent) {
        link.connection.accepted = environment.now();
        link.connection.sessionPresent = sessionPresent;
        wantsCleanStart = false;
        if (!link.eager) {
            attach(link, sessionPresent);
        }
        Subscription ofPrivateMessages = state().session.subscriptions.get(0);
        ofPrivateMessages.granted = Math.min(ofPrivateMessages.granted, link.connection.accepted);
        if (lastAccepted != null && lastAccepted.connection.end == Connection.End.REPLACED) {
            environment.after(TAKEOVER_PROBE_MILLIS, lastAccepted::ping);
        }
        lastAccepted = link;
        proceed();
    }

    private void beginSession(MqttLink link) {
        state = new DeviceSession(link, acknowledgements);
        state.session.subscribe("+/p2p/" + profile.name(), 2, link.connection, link.connection.opened);
        wanted.forEach((filter, qos) -> sendSubscribe(link, filter, qos, () -> {}));
    }

    private void endSession() {
        if (state != null) {
            state.session.ended = environment.now();
            state = null;
        }
    }

    private DeviceSession state() {
        return Objects.requireNonNull(state, "a packet before the CONNACK");
    }
}
