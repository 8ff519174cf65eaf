// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.wire;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the packets of a client in one version of MQTT. With 3.1.1, properties are left out. */
public record ClientPackets(boolean mqtt5) {

    /** @param options the QoS, and the further bits of MQTT 5.0 */
    public record Filter(String filter, int options) {}

    /** @param login nothing, or user name and password */
    public byte[] connect(
            String clientId,
            boolean clean,
            int keepAliveSeconds,
            PacketWriter properties,
            @Nullable Publication will,
            String... login) {
        int flags = (clean ? 0x02 : 0) | (login.length > 0 ? 0xC0 : 0);
        if (will != null) {
            flags |= 0x04 | (will.qos() << 3) | (will.retain() ? 0x20 : 0);
        }
        PacketWriter body = new PacketWriter().text("MQTT").u8(mqtt5 ? 5 : 4).u8(flags);
        body.u16(keepAliveSeconds).properties(mqtt5, properties).text(clientId);
        if (will != null) {
            body.properties(mqtt5, will.properties()).text(will.topic()).binary(will.payload());
        }
        List.of(login).forEach(body::text);
        return body.packet(0x10);
    }

    /** @param packetId not written at QoS 0 */
    public byte[] publish(Publication message, int packetId, boolean dup) {
        return publish(message, packetId, dup, 0);
    }

    /** The beginning of a PUBLISH, to whose payload the caller adds so many bytes. That spares a copy of them. */
    public byte[] publish(Publication message, int packetId, boolean dup, int furtherBytes) {
        byte[] topic = message.topic().getBytes(StandardCharsets.UTF_8);
        int qos = message.qos();
        int properties = message.properties().size();
        int length = 2 + topic.length + (qos > 0 ? 2 : 0) + message.payload().length;
        length += mqtt5 ? digits(properties) + properties : 0;
        PacketWriter out = new PacketWriter(1 + digits(length + furtherBytes) + length);
        out.u8(0x30 | (dup ? 8 : 0) | (qos << 1) | (message.retain() ? 1 : 0));
        out.variable(length + furtherBytes).binary(topic);
        if (qos > 0) {
            out.u16(packetId);
        }
        return out.properties(mqtt5, message.properties())
                .raw(message.payload())
                .bytes();
    }

    private static int digits(int variable) {
        return variable < 0x80 ? 1 : 1 + digits(variable >> 7);
    }

    public byte[] subscribe(int packetId, String filter, int qos) {
        return subscribe(packetId, 0, List.of(new Filter(filter, qos)));
    }

    /** @param subscriptionId 0: none */
    public byte[] subscribe(int packetId, int subscriptionId, List<Filter> filters) {
        PacketWriter properties = new PacketWriter();
        if (subscriptionId != 0) {
            properties.u8(PacketWriter.SUBSCRIPTION_ID).variable(subscriptionId);
        }
        PacketWriter body = new PacketWriter().u16(packetId).properties(mqtt5, properties);
        filters.forEach(filter -> body.text(filter.filter).u8(filter.options));
        return body.packet(0x82);
    }

    public byte[] unsubscribe(int packetId, List<String> filters) {
        PacketWriter body = new PacketWriter().u16(packetId).properties(mqtt5, new PacketWriter());
        filters.forEach(body::text);
        return body.packet(0xA2);
    }

    /** PUBACK, PUBREC, PUBREL or PUBCOMP. Only PUBREL has a flag. */
    public static byte[] acknowledgement(int type, int packetId) {
        int first = (type << 4) | (type == ServerPacket.PUBREL ? 2 : 0);
        return new byte[] {(byte) first, 2, (byte) (packetId >> 8), (byte) packetId};
    }

    public static byte[] ping() {
        return new PacketWriter().packet(0xC0);
    }

    public static byte[] disconnect() {
        return new PacketWriter().packet(0xE0);
    }

    /** Only MQTT 5.0 has a code, and can change how long the session lasts. */
    public byte[] disconnect(int code, int sessionExpirySeconds) {
        PacketWriter properties =
                new PacketWriter().u8(PacketWriter.SESSION_EXPIRY).u32(sessionExpirySeconds);
        return mqtt5 ? new PacketWriter().u8(code).properties(true, properties).packet(0xE0) : disconnect();
    }
}
