// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets.Filter;
import org.apache.rocketmq.mqtt.common.wire.ClientSession;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;
import org.jspecify.annotations.Nullable;

/**
 * The load program's side of a {@link ClientSession}: reads and writes its packets, subscribes again if the server has
 * no session, and tells the listener. The event loop of the client owns it.
 */
final class Session {

    private final SessionClient.Listener events;
    private final Consumer<Consumer<ByteBuf>> connection;
    private final Consumer<Runnable> handling;

    // valid for session
    /** The subject of a request is a {@link Publish}, or the {@link Filter} of a SUBSCRIBE. */
    private final ClientSession<Object> state = new ClientSession<>(false, this::send);

    private final Map<String, Integer> subscriptions = new LinkedHashMap<>();
    private final Map<String, Integer> ungranted = new LinkedHashMap<>();

    // valid for connection
    private int subscribing;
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
     * @param sendMaximum how many messages of QoS 1 and 2 the server accepts before it acknowledges one
     * @param newArrivals null if the connection is one of MQTT 3.1.1
     */
    void resume(boolean present, int sendMaximum, @Nullable ArrivalChecker newArrivals) {
        arrivals = newArrivals;
        state.resume(present, sendMaximum);
        if (!present) {
            ungranted.putAll(subscriptions);
        }
        state.forget(ServerPacket.SUBACK);
        subscribing = 0;
        ungranted.forEach(this::sendSubscribe);
        state.repeat(answer -> answer == ServerPacket.PUBCOMP);
        state.repeat(answer -> answer == ServerPacket.PUBACK || answer == ServerPacket.PUBREC);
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
        subscribing++;
        state.request(new Filter(filter, qos), ServerPacket.SUBACK);
    }

    /** Messages that the server has not acknowledged completely. */
    int inFlight() {
        return state.unfinished() - subscribing;
    }

    /** Only while connected, and while fewer than 65,535 messages are in flight. */
    void publish(Publish message) {
        if (message.qos() == 0) {
            send(message, 0, 0, false);
            events.acknowledged(message);
        } else {
            state.request(message, ClientSession.answerTo(message.qos()));
        }
    }

    private void send(Object subject, int id, int answer, boolean dup) {
        if (answer == ServerPacket.PUBCOMP) {
            acknowledge(ServerPacket.PUBREL, id);
        } else if (subject instanceof Filter filter) {
            connection.accept(out -> out.writeBytes(new ClientPackets(isMqtt5()).subscribe(id, 0, List.of(filter))));
        } else {
            connection.accept(out -> Frames.publish(out, isMqtt5(), (Publish) subject, id, dup));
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
            case ServerPacket.PUBLISH -> published(flags, body);
            case ServerPacket.PUBACK, ServerPacket.PUBREC, ServerPacket.PUBCOMP ->
                answered(type, body.readUnsignedShort(), body);
            case ServerPacket.SUBACK -> suback(body.readUnsignedShort(), body);
            case ServerPacket.PUBREL -> {
                int id = body.readUnsignedShort();
                if (state.release(id)) {
                    events.completed(id);
                }
                acknowledge(ServerPacket.PUBCOMP, id);
            }
            default -> events.violated("packet of type " + type + " from a server");
        }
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
        if (!state.receive(qos, id)) {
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
                acknowledge(ServerPacket.PUBACK, id);
            });
        } else if (qos == 2) {
            handling.accept(() -> acknowledge(ServerPacket.PUBREC, id));
        }
    }

    private void answered(int type, int id, ByteBuf rest) {
        // MQTT 3.1.1 has no code, 5.0 may leave out that of success, and a PUBCOMP refuses nothing.
        int code = type != ServerPacket.PUBCOMP && rest.isReadable() ? rest.readUnsignedByte() : 0;
        if (state.awaiting(type, id) instanceof Publish message) {
            if (state.finish(id, code)) {
                complete(message, code);
            }
            return;
        }
        if (type != ServerPacket.PUBREC || state.awaiting(ServerPacket.PUBCOMP, id) == null) {
            events.violated(ServerPacket.name(type) + " of packet id " + id + ", which waits for none");
        }
        if (type == ServerPacket.PUBREC) {
            acknowledge(ServerPacket.PUBREL, id);
        }
    }

    private void complete(Publish message, int code) {
        if (code < ClientSession.FIRST_ERROR) {
            events.acknowledged(message);
        } else {
            events.withdrawn(message, "refused with code " + code);
        }
    }

    private void suback(int id, ByteBuf codes) {
        Filter filter = (Filter) state.awaiting(ServerPacket.SUBACK, id);
        if (filter != null && state.finish(id, 0)) {
            subscribing--;
        }
        if (isMqtt5()) {
            PropertyReader.skip(codes);
        }
        if (filter == null || codes.readableBytes() != 1) {
            events.violated("SUBACK of packet id " + id + " does not fit a SUBSCRIBE [MQTT-3.8.4-2, MQTT-3.8.4-5]");
        } else {
            ungranted.remove(filter.filter());
            events.subscribed(filter.filter(), codes.readUnsignedByte());
        }
    }

    private void acknowledge(int type, int id) {
        if (arrivals != null && (type == ServerPacket.PUBACK || type == ServerPacket.PUBCOMP)) {
            arrivals.acknowledged(id);
        }
        connection.accept(out -> out.writeBytes(ClientPackets.acknowledgement(type, id)));
    }
}
