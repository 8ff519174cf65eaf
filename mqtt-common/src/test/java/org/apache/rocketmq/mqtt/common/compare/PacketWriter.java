// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;
import org.jspecify.annotations.Nullable;

/** Builds one packet of a client. It shares no code with the gateway, whose mistakes it would repeat. */
final class PacketWriter {

    static final int HOUR = 3_600;
    static final int ALIASES = 3;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    static byte[] connect(Namespace names, String client, Action connect, @Nullable Message will) {
        boolean mqtt5 = Step.isMqtt5(client);
        int flags = connect.has(mqtt5 ? Option.RESUME : Option.PERSISTENT) ? 0 : 0x02;
        if (will != null) {
            flags |= 0x04 | (will.action().qos() << 3) | (will.action().get(Option.RETAIN) << 5);
        }
        PacketWriter properties = new PacketWriter();
        if (connect.has(Option.PERSISTENT)) {
            properties.u8(0x11).u32(HOUR);
        }
        if (connect.has(Option.RECEIVE_MAXIMUM)) {
            properties.u8(0x21).u16(connect.get(Option.RECEIVE_MAXIMUM));
        }
        if (connect.has(Option.ALIASES)) {
            properties.u8(0x22).u16(ALIASES);
        }
        PacketWriter body =
                new PacketWriter().text("MQTT").u8(mqtt5 ? 5 : 4).u8(flags).u16(600);
        body.properties(mqtt5, properties).text(names.clientId(client));
        if (will != null) {
            body.properties(mqtt5, propertiesOf(will))
                    .text(names.toServer(will.action().topic()));
            body.binary(will.payload(names));
        }
        return body.packet(0x10);
    }

    /**
     * @param topic as it is sent: empty if the alias is known
     * @param alias 0 for none
     */
    static byte[] publish(Namespace names, Message message, String topic, int alias, int packetId, boolean dup) {
        Action action = message.action();
        PacketWriter body = new PacketWriter().text(topic);
        if (action.qos() > 0) {
            body.u16(packetId);
        }
        PacketWriter properties = propertiesOf(message);
        if (alias > 0) {
            properties.u8(0x23).u16(alias);
        }
        body.properties(Step.isMqtt5(message.publisher()), properties).raw(message.payload(names));
        return body.packet(0x30 | (dup ? 8 : 0) | (action.qos() << 1) | action.get(Option.RETAIN));
    }

    private static PacketWriter propertiesOf(Message message) {
        Action action = message.action();
        PacketWriter properties = new PacketWriter();
        if (action.has(Option.TEXT)) {
            properties.u8(0x01).u8(1).u8(0x03).text("text/plain; ä");
        } else if (action.has(Option.BINARY)) {
            properties.u8(0x01).u8(0);
        }
        if (action.has(Option.EXPIRY)) {
            properties.u8(0x02).u32(HOUR);
        }
        if (action.has(Option.REQUEST)) {
            properties.u8(0x08).text("answers/" + message.label()).u8(0x09).binary(new byte[] {0, -1, 2});
        }
        if (action.has(Option.USER_PROPERTIES)) {
            properties.u8(0x26).text("z").text(message.label());
            properties.u8(0x26).text("a").text("");
            properties.u8(0x26).text("z").text("\"é\"");
        }
        return properties;
    }

    /** The first filter decides the Subscription Identifier. */
    static byte[] subscribe(Namespace names, boolean mqtt5, int packetId, List<Action> filters) {
        PacketWriter properties = new PacketWriter();
        if (filters.get(0).has(Option.ID)) {
            properties.u8(0x0B).variable(filters.get(0).get(Option.ID));
        }
        PacketWriter body = new PacketWriter().u16(packetId).properties(mqtt5, properties);
        for (Action filter : filters) {
            body.text(names.toServer(filter.topic()));
            body.u8(filter.qos()
                    | (filter.get(Option.NO_LOCAL) << 2)
                    | (filter.get(Option.RETAIN_AS_PUBLISHED) << 3)
                    | (filter.get(Option.RETAIN_HANDLING) << 4));
        }
        return body.packet(0x82);
    }

    static byte[] unsubscribe(Namespace names, boolean mqtt5, int packetId, List<Action> filters) {
        PacketWriter body = new PacketWriter().u16(packetId).properties(mqtt5, new PacketWriter());
        filters.forEach(filter -> body.text(names.toServer(filter.topic())));
        return body.packet(0xA2);
    }

    /** PUBACK, PUBREC, PUBREL or PUBCOMP. */
    static byte[] acknowledgement(int type, int packetId) {
        return new PacketWriter().u16(packetId).packet((type << 4) | (type == ServerPacket.PUBREL ? 2 : 0));
    }

    static byte[] ping() {
        return new PacketWriter().packet(0xC0);
    }

    static byte[] disconnect(Action disconnect) {
        PacketWriter body = new PacketWriter();
        if (disconnect.has(Option.WITH_WILL) || disconnect.has(Option.END_SESSION)) {
            body.u8(disconnect.has(Option.WITH_WILL) ? 0x04 : 0);
        }
        if (disconnect.has(Option.END_SESSION)) {
            body.properties(true, new PacketWriter().u8(0x11).u32(0));
        }
        return body.packet(0xE0);
    }

    PacketWriter u8(int value) {
        out.write(value);
        return this;
    }

    PacketWriter u16(int value) {
        return u8(value >> 8).u8(value);
    }

    PacketWriter u32(int value) {
        return u16(value >> 16).u16(value);
    }

    PacketWriter variable(int value) {
        return value < 0x80 ? u8(value) : u8(value | 0x80).variable(value >> 7);
    }

    PacketWriter raw(byte[] bytes) {
        out.writeBytes(bytes);
        return this;
    }

    PacketWriter binary(byte[] bytes) {
        return u16(bytes.length).raw(bytes);
    }

    PacketWriter text(String text) {
        return binary(text.getBytes(StandardCharsets.UTF_8));
    }

    PacketWriter properties(boolean mqtt5, PacketWriter properties) {
        return mqtt5 ? variable(properties.out.size()).raw(properties.out.toByteArray()) : this;
    }

    byte[] bytes() {
        return out.toByteArray();
    }

    byte[] packet(int firstByte) {
        return new PacketWriter()
                .u8(firstByte)
                .variable(out.size())
                .raw(out.toByteArray())
                .out
                .toByteArray();
    }
}
