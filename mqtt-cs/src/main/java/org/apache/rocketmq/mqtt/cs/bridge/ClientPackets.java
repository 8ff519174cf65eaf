// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.apache.rocketmq.mqtt.cs.codec.FixedHeader;
import org.apache.rocketmq.mqtt.cs.codec.PublishTail;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;

/** Writes the packets that a bridge sends in one version of MQTT. */
record ClientPackets(Dialect dialect) {
    /** Some servers count only whole packets, so this is also their limit for a large message on a slow link. */
    private static final int KEEP_ALIVE_SECONDS = 300;

    /** A smaller one would let a backlog at the server wait for a round trip. */
    private static final int RECEIVE_MAXIMUM = 65_000;

    private static final long LONGEST_EXPIRY_SECONDS = 0xFFFF_FFFFL;

    /**
     * Has no Maximum Packet Size, because the server would drop larger messages unnoticed [MQTT5-3.1.2-25].
     *
     * @param expirySeconds of the session; with 0, MQTT 3.1.1 also ends a present one
     */
    ByteBuf connect(Bridge bridge, long expirySeconds) {
        String user = bridge.credentials().user();
        String password = bridge.credentials().password();
        boolean hasUser = !user.isEmpty() || (!password.isEmpty() && !dialect.isMqtt5()); // [MQTT-3.1.2-22]
        boolean isClean = expirySeconds == 0 && !dialect.isMqtt5();
        ByteBuf body = text(Unpooled.buffer(), "MQTT")
                .writeByte(dialect.isMqtt5() ? 5 : dialect.isBridge() ? 0x84 : 4)
                .writeByte((hasUser ? 0x80 : 0) | (password.isEmpty() ? 0 : 0x40) | (isClean ? 0x02 : 0))
                .writeShort(KEEP_ALIVE_SECONDS);
        properties(
                body,
                all -> all.writeByte(ServerProperties.SESSION_EXPIRY)
                        .writeInt((int) expirySeconds)
                        .writeByte(ServerProperties.RECEIVE_MAXIMUM)
                        .writeShort(RECEIVE_MAXIMUM));
        text(body, bridge.clientId().value());
        if (hasUser) {
            text(body, user);
        }
        return packet(0x10, password.isEmpty() ? body : text(body, password));
    }

    /** With No Local [MQTT5-3.8.3-3]. MQTT 3.1.1 has no options. */
    ByteBuf subscribe(int id, TopicFilter filter, Qos qos, RemoteClient.Retained retained, boolean keepsRetainFlag) {
        int handling = switch (retained) {
            case ALL -> 0;
            case OF_NEW_FILTERS -> 0x10;
            case NONE -> 0x20;
        };
        int options = dialect.isMqtt5() ? 0x04 | (keepsRetainFlag ? 0x08 : 0) | handling : 0;
        return packet(0x82, request(id, filter).writeByte(qos.level() | options));
    }

    ByteBuf unsubscribe(int id, TopicFilter filter) {
        return packet(0xA2, request(id, filter));
    }

    private ByteBuf request(int id, TopicFilter filter) {
        return text(properties(Unpooled.buffer().writeShort(id), all -> {}), filter.value());
    }

    /** @param id 0 for QoS 0 */
    ByteBuf publish(int id, Message message, boolean retain, long nowMillis) {
        ByteBuf head = text(Unpooled.buffer(), message.topic().value());
        if (id != 0) {
            head.writeShort(id);
        }
        properties(head, all -> write(all, message.properties(), nowMillis));
        return packet(
                0x30 | (id == 0 ? 0 : 0x02) | (retain ? 0x01 : 0),
                head.writeBytes(message.payload().bytes()));
    }

    private static void write(ByteBuf out, PublishProperties all, long nowMillis) {
        if (all.expiresAtMillis() != 0) { // what is left of it [MQTT5-3.3.2-6]
            long seconds = (all.expiresAtMillis() - nowMillis + 999) / 1_000;
            out.writeByte(ServerProperties.MESSAGE_EXPIRY)
                    .writeInt((int) Math.max(1, Math.min(seconds, LONGEST_EXPIRY_SECONDS)));
        }
        PublishTail.writeProperties(out, all, all.userProperties());
    }

    static ByteBuf acknowledgement(int id) {
        return packet(0x40, Unpooled.buffer(2).writeShort(id));
    }

    static ByteBuf ping() {
        return packet(0xC0, Unpooled.EMPTY_BUFFER);
    }

    /** MQTT 3.1.1 cannot end a session in this way. */
    ByteBuf disconnect(boolean endsSession) {
        return packet(
                0xE0,
                endsSession && dialect.isMqtt5()
                        ? properties(
                                Unpooled.buffer().writeByte(ReasonCode.SUCCESS),
                                all -> all.writeByte(ServerProperties.SESSION_EXPIRY)
                                        .writeInt(0))
                        : Unpooled.EMPTY_BUFFER);
    }

    private ByteBuf properties(ByteBuf out, Consumer<ByteBuf> writer) {
        if (!dialect.isMqtt5()) {
            return out;
        }
        ByteBuf all = Unpooled.buffer(16);
        writer.accept(all);
        return withLength(out, all);
    }

    private static ByteBuf text(ByteBuf out, String text) {
        FixedHeader.writeText(out, text);
        return out;
    }

    private static ByteBuf packet(int firstByte, ByteBuf body) {
        return withLength(Unpooled.buffer(5 + body.readableBytes()).writeByte(firstByte), body);
    }

    private static ByteBuf withLength(ByteBuf out, ByteBuf content) {
        FixedHeader.writeLength(out, content.readableBytes());
        out.writeBytes(content);
        content.release();
        return out;
    }
}
