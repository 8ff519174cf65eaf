// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.PacketSocket;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;

/** One connection of a client: its open requests, and the events that it has received. Its run's thread owns it. */
final class Connection {

    private static final int TOPIC_ALIAS_MAXIMUM = 0x22;
    private static final int NO_MATCHING_SUBSCRIBERS = 0x10;
    private static final int PROBE_ID = 0xFFFF;
    private static final Event TAKEN_OVER = Event.unordered("DISCONNECT", "", "code=8e");

    /**
     * A packet that waits for its answer.
     *
     * @param answer the type of that answer
     * @param quiet whether only a failure is recorded, since the other server does not get this packet
     * @param released whether the PUBREL is sent
     */
    record Request(int answer, String subject, int number, boolean quiet, boolean released) {}

    private enum State {
        READING,
        /** The client has closed the connection, or has stopped reading it. */
        DEAF,
        TAKEN_OVER
    }

    final String name;
    final PacketSocket link;
    final List<Event> events = new ArrayList<>();

    private final boolean mqtt5;
    private final Inbox inbox;
    private final Corrections corrections;
    private final Map<Integer, Request> requests = new TreeMap<>();
    private final List<String> aliases = new ArrayList<>();
    private State state = State.READING;
    private boolean accepted;
    private boolean endAwaited;
    private int maxAliases;
    private int pings;
    private int probes;

    Connection(
            String name, boolean mqtt5, Function<Runnable, PacketSocket> opener, Inbox inbox, Corrections corrections) {
        this.name = name;
        this.mqtt5 = mqtt5;
        this.inbox = inbox;
        this.corrections = corrections;
        this.link = opener.apply(this::read);
    }

    boolean isReading() {
        return state == State.READING;
    }

    void stopReading() {
        state = State.DEAF;
    }

    /** The server is to close the connection, because the client has ended it or has connected again. */
    void awaitEnd() {
        endAwaited = true;
        state = state == State.READING ? State.TAKEN_OVER : state;
    }

    boolean isUsed(int packetId) {
        return requests.containsKey(packetId);
    }

    void expect(int packetId, Request request) {
        requests.put(packetId, request);
    }

    void ping() {
        pings++;
        link.send(ClientPackets.ping());
        link.flush();
    }

    /** Sends a PUBREL without a message. Unlike a PINGREQ, which a front may answer, only the session answers it. */
    void probe() {
        probes++;
        link.send(ClientPackets.acknowledgement(ServerPacket.PUBREL, PROBE_ID));
        link.flush();
    }

    /** The alias of a topic: negative if the server does not know it yet, 0 if none is left. */
    int alias(String topic) {
        if (aliases.contains(topic) || aliases.size() >= maxAliases) {
            return aliases.indexOf(topic) + 1;
        }
        aliases.add(topic);
        return -aliases.size();
    }

    /** What the server still owes this connection, apart from deliveries; empty if nothing. */
    String awaited() {
        if (state != State.READING) {
            return endAwaited && link.isOpen() ? "the end of the connection" : "";
        }
        if (!accepted) {
            return "CONNACK";
        }
        if (!requests.isEmpty()) {
            Request first = requests.values().iterator().next();
            return ServerPacket.name(first.answer()) + " " + first.subject();
        }
        if (probes > 0) {
            return "PUBCOMP of a probe";
        }
        return pings > 0 ? "PINGRESP" : inbox.awaitsRelease() ? "PUBREL" : "";
    }

    private void read() {
        if (link.read(this::onPacket)) {
            return;
        }
        link.close();
        if (!endAwaited) {
            events.add(Event.unordered("end of the connection", "", ""));
        } else if (state == State.TAKEN_OVER
                && mqtt5
                && !events.contains(TAKEN_OVER)
                && corrections.make(KnownDifference.TAKEOVER_DISCONNECT)) {
            events.add(TAKEN_OVER);
        }
    }

    private void onPacket(ServerPacket packet) {
        if (state == State.DEAF || (state == State.TAKEN_OVER && packet.type() != ServerPacket.DISCONNECT)) {
            return;
        }
        try {
            if (!accepted && packet.type() != ServerPacket.CONNACK) {
                events.add(Event.unordered(ServerPacket.name(packet.type()), "before CONNACK", ""));
            }
            switch (packet.type()) {
                case ServerPacket.CONNACK -> onConnAck(packet);
                case ServerPacket.PUBLISH -> inbox.onPublish(packet, link).ifPresent(events::add);
                case ServerPacket.PUBREL -> inbox.onRelease(packet, link).ifPresent(events::add);
                case ServerPacket.PINGRESP -> pings--;
                case ServerPacket.DISCONNECT ->
                    events.add(Event.unordered("DISCONNECT", "", "code=" + Integer.toHexString(packet.reasonCode())));
                default -> onAnswer(packet);
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            events.add(Event.unordered("malformed " + ServerPacket.name(packet.type()), "", e.toString()));
        }
    }

    private void onConnAck(ServerPacket packet) {
        accepted = true;
        events.add(Event.unordered("CONNACK", "", "session-present=" + packet.u8() + " code=" + packet.u8()));
        if (mqtt5) { // the other properties are limits, which each server chooses
            List<String> offered = packet.properties().getOrDefault(TOPIC_ALIAS_MAXIMUM, List.of("0"));
            maxAliases = Math.min(ActionPackets.ALIASES, Integer.parseInt(offered.get(0)));
        }
    }

    private void onAnswer(ServerPacket packet) {
        int type = packet.type();
        int packetId = packet.u16();
        if (type == ServerPacket.PUBCOMP && packetId == PROBE_ID && probes > 0) {
            probes--;
            return;
        }
        Request request = requests.get(packetId);
        if (request == null || request.answer() != type) {
            events.add(Event.unordered(ServerPacket.name(type), "of no request", ""));
            return;
        }
        requests.remove(packetId);
        if (type == ServerPacket.PUBREC) {
            expect(
                    packetId,
                    new Request(ServerPacket.PUBCOMP, request.subject(), request.number(), request.quiet(), true));
            if (!request.released()) {
                link.send(ClientPackets.acknowledgement(ServerPacket.PUBREL, packetId));
            }
        }
        String codes = codes(packet);
        if (!request.quiet() || !codes.matches("0*")) {
            String name = ServerPacket.name(type);
            events.add(new Event(name, request.subject(), "code=" + codes, request.number(), List.of(name)));
        }
    }

    private String codes(ServerPacket packet) {
        if (packet.type() == ServerPacket.SUBACK || packet.type() == ServerPacket.UNSUBACK) {
            if (mqtt5) {
                packet.properties();
            }
            return HexFormat.of().formatHex(packet.rest());
        }
        int code = packet.reasonCode();
        boolean corrected =
                code == NO_MATCHING_SUBSCRIBERS && corrections.make(KnownDifference.NO_MATCHING_SUBSCRIBERS);
        return Integer.toHexString(corrected ? 0 : code);
    }
}
