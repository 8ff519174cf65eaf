// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;
import org.apache.rocketmq.mqtt.common.compare.Action.Verb;
import org.apache.rocketmq.mqtt.common.compare.Connection.Request;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.ClientSession;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;
import org.jspecify.annotations.Nullable;

/** One client of a run: it turns actions into packets, and knows the session that the server has to keep for it. */
final class Client {

    final String name;
    final Inbox inbox;

    private final boolean mqtt5;
    private final Namespace names;
    private final Messages messages;
    private final Corrections corrections;
    private int requests;

    // valid for the session
    private final Map<String, Action> filters = new HashMap<>();
    /** Messages of QoS 2 that were sent just before a connection ended, by packet ID. */
    private final Map<Integer, Message> unreleased = new LinkedHashMap<>();

    private boolean persistent;

    // valid for the connection
    private @Nullable Connection connection;
    private @Nullable Message will;
    private boolean usesAliases;
    private boolean connected;
    private boolean missedPackets;
    private boolean leaving;

    Client(String name, Namespace names, Messages messages, Corrections corrections) {
        this.name = name;
        this.mqtt5 = Step.isMqtt5(name);
        this.names = names;
        this.messages = messages;
        this.corrections = corrections;
        this.inbox = new Inbox(mqtt5, names, messages, corrections);
    }

    /** The last connection. */
    Connection connection() {
        return Objects.requireNonNull(connection);
    }

    boolean isConnected() {
        return connected;
    }

    boolean isReading() {
        return connected && connection().isReading();
    }

    boolean isPersistent() {
        return persistent;
    }

    boolean hasWill() {
        return will != null;
    }

    boolean resumes(Action connect) {
        return persistent && connect.has(mqtt5 ? Option.RESUME : Option.PERSISTENT);
    }

    void published(Message message) {
        inbox.published(message, filters.values(), connected && (leaving || !isReading()));
    }

    void begin(Step step) {
        leaving = step.endsConnection();
    }

    /** Prepares the takeover of the open connection. */
    void abandon() {
        missedPackets |= will != null; // the server may have sent the will to this connection
        connection().awaitEnd();
        ended(true);
    }

    /** @param last whether the step ends the new connection, too */
    void connect(Connection opened, Action connect, @Nullable Message newWill, boolean last) {
        inbox.newConnection(missedPackets);
        if (!resumes(connect)) {
            filters.clear();
            unreleased.clear();
            inbox.newSession();
        }
        inbox.backlog.connected(connect);
        persistent = connect.has(Option.PERSISTENT);
        connection = opened;
        will = newWill;
        usesAliases = connect.has(Option.ALIASES);
        connected = true;
        missedPackets = last;
        opened.link.send(ActionPackets.connect(names, name, connect, newWill));
        unreleased.forEach((packetId, message) -> { // [MQTT-4.4.0-1]
            String topic = names.toServer(message.action().topic());
            opened.expect(packetId, new Request(ServerPacket.PUBREC, message.label(), 0, true, false));
            opened.link.send(ActionPackets.publish(names, message, topic, 0, packetId, true));
        });
        if (!last) {
            unreleased.clear();
        }
    }

    /**
     * @param followed whether other actions follow in the same step
     * @param last whether the step ends the connection
     */
    void publish(Message message, boolean followed, boolean last) {
        int qos = message.action().qos();
        boolean released = qos == 2 && followed && corrections.make(KnownDifference.QOS2_AT_PUBLISH);
        int answer = ClientSession.answerTo(qos);
        int packetId = qos == 0 ? 0 : request(answer, message.label(), false, released);
        String topic = names.toServer(message.action().topic());
        int alias = usesAliases ? connection().alias(topic) : 0;
        send(ActionPackets.publish(names, message, alias > 0 ? "" : topic, Math.abs(alias), packetId, false));
        if (released) {
            send(ClientPackets.acknowledgement(ServerPacket.PUBREL, packetId));
        } else if (qos == 2 && last) {
            unreleased.put(packetId, message);
        }
        messages.add(message);
    }

    void subscribe(String label, List<Action> packet) {
        List<Action> sent = new ArrayList<>();
        for (Action asked : packet) {
            Action filter = asked.with(Option.ID, packet.get(0).get(Option.ID)); // a packet has one
            Action old = filters.put(filter.topic(), filter);
            inbox.backlog.filterChanged(filter, old != null && !inEffect(old).equals(inEffect(filter)));
            if (filter.get(Option.RETAIN_HANDLING) < (old == null ? 2 : 1)) {
                expectRetained(filter);
            }
            boolean otherOptions = old != null
                    && Stream.of(Option.NO_LOCAL, Option.RETAIN_AS_PUBLISHED)
                            .anyMatch(option -> old.has(option) != filter.has(option));
            if (otherOptions && corrections.make(KnownDifference.RESUBSCRIBE_OPTIONS)) {
                int packetId = request(ServerPacket.UNSUBACK, label, true, false);
                send(ActionPackets.unsubscribe(names, mqtt5, packetId, List.of(filter)));
                // Retain Handling 1 sends nothing for an existing subscription [MQTT5-3.3.1-10]
                sent.add(filter.with(Option.RETAIN_HANDLING, filter.has(Option.RETAIN_HANDLING) ? 2 : 0));
            } else {
                sent.add(filter);
            }
        }
        send(ActionPackets.subscribe(names, mqtt5, request(ServerPacket.SUBACK, label, false, false), sent));
    }

    private static Action inEffect(Action filter) {
        return filter.with(Option.JOINED, 0).with(Option.RETAIN_HANDLING, 0);
    }

    private void expectRetained(Action filter) {
        for (Message message : messages.retained()) {
            if (filter.matches(message.action().topic())) {
                inbox.backlog.addRetained(message);
                if (filter.has(Option.NO_LOCAL) && message.publisher().equals(name)) {
                    inbox.expectOwnRetained(
                            message, Math.min(message.action().qos(), filter.qos()), filter.get(Option.ID));
                }
            }
        }
    }

    void unsubscribe(String label, List<Action> packet) {
        packet.forEach(filter -> inbox.backlog.filterChanged(filter, filters.remove(filter.topic()) != null));
        send(ActionPackets.unsubscribe(names, mqtt5, request(ServerPacket.UNSUBACK, label, false, false), packet));
    }

    void stall() {
        connection().stopReading();
        missedPackets = true;
    }

    /** @param busy whether packets before the end may make the server send something */
    void end(Action end, boolean busy) {
        boolean orderly = end.verb() == Verb.DISCONNECT;
        if (orderly) {
            send(ActionPackets.disconnect(end));
        }
        boolean publishesWill = will != null && (!orderly || end.has(Option.WITH_WILL));
        missedPackets |= busy || publishesWill || end.verb() == Verb.RESET;
        persistent &= !end.has(Option.END_SESSION);
        connection().stopReading();
        connection().awaitEnd();
        ended(publishesWill);
    }

    private void ended(boolean publishesWill) {
        if (will != null && publishesWill) {
            messages.add(will);
        }
        inbox.backlog.connectionEnded();
        will = null;
        connected = false;
    }

    /** Takes the lowest free packet ID, so that a server that remembers a finished one is found out. */
    private int request(int answer, String subject, boolean quiet, boolean released) {
        int packetId = 1;
        while (connection().isUsed(packetId) || unreleased.containsKey(packetId)) {
            packetId++;
        }
        connection().expect(packetId, new Request(answer, subject, ++requests, quiet, released));
        return packetId;
    }

    private void send(byte[] packet) {
        connection().link.send(packet);
    }
}
