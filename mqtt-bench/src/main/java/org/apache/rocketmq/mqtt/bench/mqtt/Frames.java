// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

/** Writes control packets of MQTT 3.1.1 and 5.0. */
final class Frames {
    static final int CONNACK = 2;
    static final int PUBLISH = 3;
    static final int PUBACK = 4;
    static final int PUBREC = 5;
    static final int PUBREL = 6;
    static final int PUBCOMP = 7;
    static final int SUBACK = 9;
    static final int PINGRESP = 13;
    static final int DISCONNECT = 14;

    /** Flags of a PUBLISH; the QoS is between them. */
    static final int DUP = 8;

    static final int RETAIN = 1;

    private static final int CLEAN_SESSION = 0x02;
    private static final int WILL = 0x04;
    private static final int WILL_RETAIN = 0x20;
    private static final int USER_AND_PASSWORD = 0xC0;
    private static final String RECEIPT = "mqttReceipt";

    /** How long a server must keep the sessions of clients of MQTT 5.0 that are not clean. */
    private static final int SESSION_EXPIRY_SECONDS = 86_400;

    private Frames() {}

    static void connect(ByteBuf out, Connect connect) {
        boolean login = !connect.user().isEmpty();
        Publish will = connect.will();
        int length = 10 + size(connect.clientId()) + (login ? size(connect.user()) + size(connect.password()) : 0);
        int flags = (connect.clean() ? CLEAN_SESSION : 0) | (login ? USER_AND_PASSWORD : 0);
        if (will != null) {
            length += size(will.topic()) + 2 + will.payloadBytes();
            flags |= WILL | (will.qos() << 3) | (will.retain() ? WILL_RETAIN : 0);
        }
        boolean mqtt5 = connect.isMqtt5();
        int properties = connect.clean() ? 6 : 11;
        header(out, 0x10, length + (mqtt5 ? 1 + properties : 0) + (mqtt5 && will != null ? 1 : 0));
        string(out, "MQTT");
        out.writeByte(mqtt5 ? 5 : 4).writeByte(flags).writeShort(connect.keepAliveSeconds());
        if (mqtt5) {
            out.writeByte(properties);
            out.writeByte(PropertyReader.RECEIVE_MAXIMUM).writeShort(connect.receiveMaximum());
            out.writeByte(PropertyReader.TOPIC_ALIAS_MAXIMUM).writeShort(ArrivalChecker.MAX_ALIASES);
            if (!connect.clean()) {
                out.writeByte(PropertyReader.SESSION_EXPIRY).writeInt(SESSION_EXPIRY_SECONDS);
            }
        }
        string(out, connect.clientId());
        if (will != null) {
            noProperties(out, mqtt5);
            string(out, will.topic());
            out.writeShort(will.payloadBytes());
            will.writePayload(out);
        }
        if (login) {
            string(out, connect.user());
            string(out, connect.password());
        }
    }

    static void subscribe(ByteBuf out, boolean mqtt5, int packetId, String filter, int qos) {
        header(out, 0x82, 2 + (mqtt5 ? 1 : 0) + size(filter) + 1);
        out.writeShort(packetId);
        noProperties(out, mqtt5);
        string(out, filter);
        out.writeByte(qos);
    }

    /** @param packetId not written at QoS 0 */
    static void publish(ByteBuf out, boolean mqtt5, Publish message, int packetId, boolean dup) {
        int qos = message.qos();
        int flags = (dup ? DUP : 0) | (qos << 1) | (message.retain() ? RETAIN : 0);
        int properties = (message.receipt().isEmpty() ? 0 : 1 + size(RECEIPT) + size(message.receipt()))
                + (message.expirySeconds() == 0 ? 0 : 5);
        if (properties > (mqtt5 ? 0x7F : 0)) {
            throw new IllegalArgumentException(
                    properties + " bytes of properties (expected: up to 127, with MQTT 5.0)");
        }
        int length = size(message.topic()) + (qos > 0 ? 2 : 0) + (mqtt5 ? 1 + properties : 0) + message.payloadBytes();
        header(out, (PUBLISH << 4) | flags, length);
        string(out, message.topic());
        if (qos > 0) {
            out.writeShort(packetId);
        }
        if (mqtt5) {
            out.writeByte(properties);
        }
        if (!message.receipt().isEmpty()) {
            out.writeByte(PropertyReader.USER_PROPERTY);
            string(out, RECEIPT);
            string(out, message.receipt());
        }
        if (message.expirySeconds() != 0) {
            out.writeByte(PropertyReader.MESSAGE_EXPIRY).writeInt(message.expirySeconds());
        }
        message.writePayload(out);
    }

    private static void noProperties(ByteBuf out, boolean mqtt5) {
        if (mqtt5) {
            out.writeByte(0);
        }
    }

    /** PUBACK, PUBREC, PUBREL or PUBCOMP, which are the same in both versions. Only PUBREL has a flag. */
    static void acknowledge(ByteBuf out, int type, int packetId) {
        out.writeByte((type << 4) | (type == PUBREL ? 2 : 0)).writeByte(2).writeShort(packetId);
    }

    static void ping(ByteBuf out) {
        out.writeShort(0xC000);
    }

    static void disconnect(ByteBuf out) {
        out.writeShort(0xE000);
    }

    static void header(ByteBuf out, int first, int length) {
        out.writeByte(first);
        int left = length;
        for (; left > 0x7F; left >>>= 7) {
            out.writeByte((left & 0x7F) | 0x80);
        }
        out.writeByte(left);
    }

    /** Reads a fixed header, and returns its remaining length; -1 if the header is not complete. */
    static int readHeader(ByteBuf in) {
        in.skipBytes(1);
        int length = 0;
        for (int digits = 0; in.isReadable(); digits++) {
            int digit = in.readUnsignedByte();
            length |= (digit & 0x7F) << (7 * digits);
            if (digit < 0x80) {
                return length;
            }
            if (digits == 3) {
                throw new IllegalStateException("a remaining length of more than 4 bytes");
            }
        }
        return -1;
    }

    private static int size(String text) {
        return 2 + ByteBufUtil.utf8Bytes(text);
    }

    private static void string(ByteBuf out, String text) {
        out.writeShort(ByteBufUtil.utf8Bytes(text));
        ByteBufUtil.writeUtf8(out, text);
    }
}
