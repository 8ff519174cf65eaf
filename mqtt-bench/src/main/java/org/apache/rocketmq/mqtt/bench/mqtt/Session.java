// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The session state of an MQTT client (section 4.1): what it has sent and received and not finished. It outlives
 * connections. The event loop of the client owns it.
 */
final class Session {
    private static final int MOST_PACKET_IDS = 65_535;
    private static final int FIRST_ERROR = 0x80;

    private final SessionClient.Listener events;
    private final Consumer<Consumer<ByteBuf>> connection;
    private final Consumer<Runnable> handling;

    // valid for session
    /** PUBLISH was sent, neither PUBACK nor PUBREC arrived; in the order they were first sent. */
    private final Map<Integer, Publish> unacknowledged = new LinkedHashMap<>();

    /** PUBREL was sent, no PUBCOMP arrived; in the order of the PUBRECs. */
    private final Map<Integer, Publish> unreleased = new LinkedHashMap<>();

    /** Packet ids of messages from the server, from the PUBLISH of QoS 2 to its PUBREL. */
    private final BitSet received = new BitSet();

    private final Map<String, Integer> subscriptions = new LinkedHashMap<>();
    private final Map<String, Integer> ungranted = new LinkedHashMap<>();
    private int lastPacketId;

    // valid for connection
    private final Map<Integer, String> subscribing = new HashMap<>();

    /** Packet ids of messages that the server counts in its Receive Maximum. */
    private final Set<Integer> sent = new HashSet<>();

    /** Sends the messages for which the server has no room yet. */
    private final Queue<Runnable> held = new ArrayDeque<>();

    private int sendMaximum = MOST_PACKET_IDS;

    /** Null with MQTT 3.1.1. */
    private @Nullable ArrivalChecker arrivals;

    /**
     * @param connection writes a packet to the current connection
     * @param handling runs the first acknowledgement of each message, at once or later, but in their order
     *     [MQTT-4.6.0-2, MQTT-4.6.0-3]
     */
    Session(SessionClient.Listener events, Consumer<Consumer<ByteBuf>> connection, Consumer<Runnable> handling) {
        this.events = events;
        this.connection = connection;
        this.handling = handling;
    }

    /**
     * CONNACK 0 has arrived: sends what is unfinished again, PUBREL and PUBLISH each in their order [MQTT-4.4.0-1,
     * MQTT-4.6.0-1].
     *
     * @param newSendMaximum how many messages of QoS 1 and 2 the server accepts before it acknowledges one
     * @param newArrivals null if the connection is one of MQTT 3.1.1
     */
    void resume(boolean present, int newSendMaximum, @Nullable ArrivalChecker newArrivals) {
        sendMaximum = newSendMaximum;
        arrivals = newArrivals;
        sent.clear();
        held.clear();
        if (!present) {
            received.clear();
            ungranted.putAll(subscriptions);
        }
        subscribing.clear();
        ungranted.forEach(this::sendSubscribe);
        unreleased.keySet().forEach(id -> acknowledge(Frames.PUBREL, id));
        unacknowledged.forEach((id, message) -> send(id, message, present));
    }

    /** Sent with the next connection if there is none. */
    void subscribe(String filter, int qos, boolean connected) {
        subscriptions.put(filter, qos);
        ungranted.put(filter, qos);
        if (connected) {
            sendSubscribe(filter, qos);
        }
    }

    /** A clean session does not have them on its next connection. */
    void forgetSubscriptions() {
        subscriptions.clear();
        ungranted.clear();
    }

    private void sendSubscribe(String filter, int qos) {
        int id = nextPacketId();
        subscribing.put(id, filter);
        connection.accept(out -> Frames.subscribe(out, isMqtt5(), id, filter, qos));
    }

    /** Messages that the server has not acknowledged completely. */
    int inFlight() {
        return unacknowledged.size() + unreleased.size();
    }

    /** Only while connected, and while fewer than 65,535 messages are in flight. */
    void publish(Publish message) {
        if (message.qos() == 0) {
            connection.accept(out -> Frames.publish(out, isMqtt5(), message, 0, false));
            events.acknowledged(message);
        } else {
            int id = nextPacketId();
            unacknowledged.put(id, message);
            send(id, message, false);
        }
    }

    private void send(int id, Publish message, boolean dup) {
        if (sent.size() < sendMaximum) { // [MQTT5-3.3.4-7]
            sent.add(id);
            connection.accept(out -> Frames.publish(out, isMqtt5(), message, id, dup));
        } else {
            held.add(() -> send(id, message, dup));
        }
    }

    private boolean isMqtt5() {
        return arrivals != null;
    }

    /** The server may have all acknowledgements that were written before. */
    void flushed() {
        if (arrivals != null) {
            arrivals.flushed();
        }
    }

    /** Any packet after CONNACK except PINGRESP. */
    void packet(int type, int flags, ByteBuf body) {
        switch (type) {
            case Frames.PUBLISH -> published(flags, body);
            case Frames.PUBACK -> puback(body.readUnsignedShort(), reasonCode(body));
            case Frames.PUBREC -> pubrec(body.readUnsignedShort(), reasonCode(body));
            case Frames.PUBCOMP -> pubcomp(body.readUnsignedShort());
            case Frames.SUBACK -> suback(body.readUnsignedShort(), body);
            case Frames.PUBREL -> {
                int id = body.readUnsignedShort();
                if (received.get(id)) {
                    received.clear(id);
                    events.completed(id);
                }
                acknowledge(Frames.PUBCOMP, id);
            }
            default -> events.violated("packet of type " + type + " from a server");
        }
    }

    /** MQTT 3.1.1 has none, and 5.0 may leave out the code of success. */
    private static int reasonCode(ByteBuf body) {
        return body.isReadable() ? body.readUnsignedByte() : 0;
    }

    private void published(int flags, ByteBuf body) {
        int qos = (flags >> 1) & 3;
        boolean dup = (flags & Frames.DUP) != 0;
        ByteBuf topic = body.readSlice(body.readUnsignedShort());
        int id = qos == 0 ? 0 : body.readUnsignedShort();
        if (arrivals != null) {
            arrivals.arrived(topic, id, dup, body);
        }
        if (qos == 0 && dup) {
            events.violated("DUP at QoS 0 [MQTT-3.3.1-2]");
        }
        if (qos == 2 && received.get(id)) {
            if (!dup) {
                events.violated("packet id " + id + " of an unreleased message used for another [MQTT-2.3.1-4]");
            }
        } else {
            events.topic(topic);
            events.received(id, qos, dup, (flags & Frames.RETAIN) != 0, body);
        }
        if (qos == 1) {
            handling.accept(() -> {
                events.completed(id);
                acknowledge(Frames.PUBACK, id);
            });
        } else if (qos == 2) {
            received.set(id);
            handling.accept(() -> acknowledge(Frames.PUBREC, id));
        }
    }

    private void puback(int id, int code) {
        Publish message = unacknowledged.get(id);
        if (message == null || message.qos() != 1) {
            events.violated("PUBACK of packet id " + id + ", which is not in use at QoS 1");
        } else {
            unacknowledged.remove(id);
            complete(id, message, code);
        }
    }

    private void pubrec(int id, int code) {
        Publish message = unacknowledged.get(id);
        if (message != null && message.qos() == 2) {
            unacknowledged.remove(id);
            if (code >= FIRST_ERROR) { // no PUBREL follows [MQTT5-4.3.3-4]
                complete(id, message, code);
                return;
            }
            unreleased.put(id, message);
        } else if (!unreleased.containsKey(id)) {
            events.violated("PUBREC of packet id " + id + ", which is not in use at QoS 2");
        }
        acknowledge(Frames.PUBREL, id);
    }

    private void pubcomp(int id) {
        Publish message = unreleased.remove(id);
        if (message == null) {
            events.violated("PUBCOMP of packet id " + id + ", which waits for none");
        } else {
            complete(id, message, 0);
        }
    }

    /** The packet id is free, and the server has room for another message. */
    private void complete(int id, Publish message, int code) {
        if (sent.remove(id) && !held.isEmpty()) {
            held.remove().run();
        }
        if (code < FIRST_ERROR) {
            events.acknowledged(message);
        } else {
            events.withdrawn(message, "refused with code " + code);
        }
    }

    private void suback(int id, ByteBuf codes) {
        String filter = subscribing.remove(id);
        if (isMqtt5()) {
            PropertyReader.skip(codes);
        }
        if (filter == null || codes.readableBytes() != 1) {
            events.violated("SUBACK of packet id " + id + " does not fit a SUBSCRIBE [MQTT-3.8.4-2, MQTT-3.8.4-5]");
        } else {
            ungranted.remove(filter);
            events.subscribed(filter, codes.readUnsignedByte());
        }
    }

    private void acknowledge(int type, int id) {
        if (arrivals != null && (type == Frames.PUBACK || type == Frames.PUBCOMP)) {
            arrivals.acknowledged(id);
        }
        connection.accept(out -> Frames.acknowledge(out, type, id));
    }

    private int nextPacketId() {
        do {
            lastPacketId = lastPacketId % MOST_PACKET_IDS + 1;
        } while (unacknowledged.containsKey(lastPacketId)
                || unreleased.containsKey(lastPacketId)
                || subscribing.containsKey(lastPacketId));
        return lastPacketId;
    }
}
