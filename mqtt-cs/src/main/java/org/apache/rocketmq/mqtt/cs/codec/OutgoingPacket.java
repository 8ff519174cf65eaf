// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.jspecify.annotations.Nullable;

/**
 * A control packet to a client. PUBLISH has its own classes, {@link PublishFrame} and {@link PublishEncoder}. Reason
 * codes are those of MQTT 5.0; the packets of MQTT 3.x have only some of them.
 */
public sealed interface OutgoingPacket {

    /** Encodes the packet. The caller releases the buffer. */
    ByteBuf encode(ByteBufAllocator allocator, Dialect dialect);

    /** @param properties for MQTT 5.0 */
    record ConnAck(ReturnCode code, boolean sessionPresent, PacketProperties properties) implements OutgoingPacket {
        /** For a refused CONNECT, where session present must be 0 [MQTT-3.2.2-4]. */
        public ConnAck(ReturnCode code) {
            this(code, false, PacketProperties.NONE);
        }

        /** Size of the packet for an MQTT 5.0 client. */
        public int size() {
            return sizeWith(properties, 2);
        }

        /** MQTT 3.1.1 section 3.2.2.3, MQTT 5.0 section 3.2.2.2. */
        public enum ReturnCode {
            ACCEPTED(0, ReasonCode.SUCCESS),
            UNACCEPTABLE_PROTOCOL_VERSION(1, ReasonCode.UNSUPPORTED_PROTOCOL_VERSION),
            IDENTIFIER_REJECTED(2, ReasonCode.CLIENT_IDENTIFIER_NOT_VALID),
            SERVER_UNAVAILABLE(3, ReasonCode.SERVER_UNAVAILABLE),
            BAD_USER_NAME_OR_PASSWORD(4, ReasonCode.BAD_USER_NAME_OR_PASSWORD),
            NOT_AUTHORIZED(5, ReasonCode.NOT_AUTHORIZED),
            USE_ANOTHER_SERVER(3, ReasonCode.USE_ANOTHER_SERVER),
            BAD_AUTHENTICATION_METHOD(5, ReasonCode.BAD_AUTHENTICATION_METHOD),
            IMPLEMENTATION_SPECIFIC_ERROR(3, ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR),
            PROTOCOL_ERROR(3, ReasonCode.PROTOCOL_ERROR);

            private final int number;
            private final int reasonCode;

            ReturnCode(int number, int reasonCode) {
                this.number = number;
                this.reasonCode = reasonCode;
            }
        }

        @Override
        public ByteBuf encode(ByteBufAllocator allocator, Dialect dialect) {
            int flags = sessionPresent ? 1 : 0;
            return dialect.isMqtt5()
                    ? withProperties(allocator, PacketType.CONNACK, properties, flags, code.reasonCode)
                    : FixedHeader.packetOfTwoBytes(
                            allocator, PacketType.CONNACK.firstByte(0), flags << 8 | code.number);
        }
    }

    /**
     * Refuses a CONNECT with an error in the format of MQTT 5.0.
     *
     * @param maxSize largest packet that the client accepts. The reason is omitted if it does not fit [MQTT5-3.2.2-19]
     */
    record ConnectError(int reasonCode, String reason, long maxSize) implements OutgoingPacket {
        /** Errors in packets that a CONNACK cannot name: they follow an accepted CONNECT. */
        private static final Set<Integer> OF_LATER_PACKETS = Set.of(
                ReasonCode.TOPIC_FILTER_INVALID, ReasonCode.RECEIVE_MAXIMUM_EXCEEDED, ReasonCode.TOPIC_ALIAS_INVALID);

        public ConnectError {
            reasonCode = OF_LATER_PACKETS.contains(reasonCode) ? ReasonCode.PROTOCOL_ERROR : reasonCode;
        }

        @Override
        public ByteBuf encode(ByteBufAllocator allocator, Dialect dialect) {
            ByteBuf explained = encode(allocator, new PacketProperties().with(Property.REASON_STRING, reason));
            if (explained.readableBytes() <= maxSize) {
                return explained;
            }
            explained.release();
            return encode(allocator, PacketProperties.NONE);
        }

        private ByteBuf encode(ByteBufAllocator allocator, PacketProperties properties) {
            return withProperties(allocator, PacketType.CONNACK, properties, 0, reasonCode);
        }
    }

    /** @param type PUBACK, PUBREC, PUBREL or PUBCOMP */
    record Ack(PacketType type, int packetId, int reasonCode, String reason) implements OutgoingPacket {
        public Ack(PacketType type, int packetId, int reasonCode) {
            this(type, packetId, reasonCode, "");
        }

        public Ack(PacketType type, int packetId) {
            this(type, packetId, ReasonCode.SUCCESS);
        }

        @Override
        public ByteBuf encode(ByteBufAllocator allocator, Dialect dialect) {
            if (!reason.isEmpty() && dialect.isMqtt5()) {
                return withProperties(allocator, type, reasonString(reason), packetId >> 8, packetId, reasonCode);
            }
            int firstByte = type.firstByte(type == PacketType.PUBREL ? 2 : 0); // [MQTT-3.6.1-1]
            return reasonCode == ReasonCode.SUCCESS || !dialect.isMqtt5()
                    ? FixedHeader.packetOfTwoBytes(allocator, firstByte, packetId)
                    : allocator
                            .directBuffer(5)
                            .writeByte(firstByte)
                            .writeByte(3)
                            .writeShort(packetId)
                            .writeByte(reasonCode);
        }
    }

    /**
     * @param codes the granted QoS or an error, for each topic filter in the order of the SUBSCRIBE [MQTT-3.9.3-1]. All
     *     errors are 0x80 in MQTT 3.1.1
     */
    record SubAck(int packetId, List<Integer> codes, String reason) implements OutgoingPacket {
        public static final int FAILURE = 0x80;

        public SubAck {
            codes = List.copyOf(codes);
        }

        public boolean hasFailure() {
            return codes.stream().anyMatch(ReasonCode::isError);
        }

        @Override
        public ByteBuf encode(ByteBufAllocator allocator, Dialect dialect) {
            return withCodes(allocator, dialect, PacketType.SUBACK, packetId, reasonString(reason), codes);
        }
    }

    /** @param codes for each topic filter in the order of the UNSUBSCRIBE; MQTT 3.x has none */
    record UnsubAck(int packetId, List<Integer> codes) implements OutgoingPacket {
        public UnsubAck {
            codes = List.copyOf(codes);
        }

        @Override
        public ByteBuf encode(ByteBufAllocator allocator, Dialect dialect) {
            return dialect.isMqtt5()
                    ? withCodes(allocator, dialect, PacketType.UNSUBACK, packetId, PacketProperties.NONE, codes)
                    : FixedHeader.packetOfTwoBytes(allocator, PacketType.UNSUBACK.firstByte(0), packetId);
        }
    }

    record PingResp() implements OutgoingPacket {
        @Override
        public ByteBuf encode(ByteBufAllocator allocator, Dialect dialect) {
            return allocator.directBuffer(2).writeShort(PacketType.PINGRESP.firstByte(0) << 8);
        }
    }

    /** Tells an MQTT 5.0 client why its connection is closed. */
    record Disconnect(int reasonCode, PacketProperties properties) implements OutgoingPacket {
        @Override
        public ByteBuf encode(ByteBufAllocator allocator, Dialect dialect) {
            return withProperties(allocator, PacketType.DISCONNECT, properties, reasonCode);
        }
    }

    /** A step of an authentication (MQTT 5.0 section 3.15). */
    record Auth(int reasonCode, String method, @Nullable Payload data) implements OutgoingPacket {
        public int size() {
            return sizeWith(properties(), 1);
        }

        private PacketProperties properties() {
            return new PacketProperties()
                    .with(Property.AUTHENTICATION_METHOD, method)
                    .with(Property.AUTHENTICATION_DATA, data);
        }

        @Override
        public ByteBuf encode(ByteBufAllocator allocator, Dialect dialect) {
            return withProperties(allocator, PacketType.AUTH, properties(), reasonCode);
        }
    }

    private static int sizeWith(PacketProperties properties, int before) {
        int length = lengthWith(properties, before);
        return 1 + FixedHeader.sizeOfLength(length) + length;
    }

    private static int lengthWith(PacketProperties properties, int before) {
        int size = properties.size();
        return before + FixedHeader.sizeOfLength(size) + size;
    }

    private static ByteBuf withProperties(
            ByteBufAllocator allocator, PacketType type, PacketProperties properties, int... before) {
        int length = lengthWith(properties, before.length);
        ByteBuf out = allocator.directBuffer(1 + FixedHeader.sizeOfLength(length) + length);
        out.writeByte(type.firstByte(0));
        FixedHeader.writeLength(out, length);
        for (int each : before) {
            out.writeByte(each);
        }
        properties.write(out);
        return out;
    }

    private static PacketProperties reasonString(String reason) {
        return reason.isEmpty() ? PacketProperties.NONE : new PacketProperties().with(Property.REASON_STRING, reason);
    }

    private static ByteBuf withCodes(
            ByteBufAllocator allocator,
            Dialect dialect,
            PacketType type,
            int packetId,
            PacketProperties properties,
            List<Integer> codes) {
        int length = (dialect.isMqtt5() ? lengthWith(properties, 2) : 2) + codes.size();
        ByteBuf out = allocator.directBuffer(1 + FixedHeader.sizeOfLength(length) + length);
        out.writeByte(type.firstByte(0));
        FixedHeader.writeLength(out, length);
        out.writeShort(packetId);
        if (dialect.isMqtt5()) {
            properties.write(out);
        }
        for (int code : codes) {
            out.writeByte(dialect.isMqtt5() ? code : Math.min(code, SubAck.FAILURE));
        }
        return out;
    }
}
