// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Control packet types by number, with the flags and lengths that clients may send (MQTT 3.1.1 section 2.2). */
public enum PacketType {
    RESERVED_0(0),
    CONNECT(1, 0, PacketType.ANY, PacketBodyParser::connect),
    CONNACK(2),
    PUBLISH(3, PacketType.ANY, PacketType.ANY, PacketBodyParser::publish),
    PUBACK(4, 0, 2, PacketBodyParser::acknowledgement),
    PUBREC(5, 0, 2, PacketBodyParser::acknowledgement),
    PUBREL(6, 2, 2, PacketBodyParser::acknowledgement),
    PUBCOMP(7, 0, 2, PacketBodyParser::acknowledgement),
    SUBSCRIBE(8, 2, PacketType.ANY, PacketBodyParser::subscribe),
    SUBACK(9),
    UNSUBSCRIBE(10, 2, PacketType.ANY, PacketBodyParser::unsubscribe),
    UNSUBACK(11),
    PINGREQ(12, 0, 0, (type, in, flags) -> new Packet.PingReq()),
    PINGRESP(13),
    DISCONNECT(14, 0, 0, PacketBodyParser::disconnect),
    /** Reserved in MQTT 3.x. */
    AUTH(15, 0, PacketType.ANY, PacketBodyParser::auth);

    private static final int ANY = -1;
    private static final PacketType[] BY_NUMBER = values();

    /**
     * Allows the longest will message, and 16 KB for all other fields. The specification allows five fields of 64 KB
     * each, which the gateway would have to hold in memory for every unauthenticated connection.
     */
    private static final int MAX_CONNECT_LENGTH = 65_535 + (1 << 14);

    private final int number;
    private final int flags;
    private final int length;

    @SuppressWarnings("ImmutableEnumChecker")
    private final @Nullable BodyParser parser;

    PacketType(int number) {
        this(number, 0, 0, null);
    }

    PacketType(int number, int flags, int length, @Nullable BodyParser parser) {
        this.number = number;
        this.flags = flags;
        this.length = length;
        this.parser = parser;
    }

    public static PacketType of(int number) {
        return BY_NUMBER[number];
    }

    int firstByte(int flagBits) {
        return (number << 4) | flagBits;
    }

    /** Whether clients of MQTT 5.0 send this packet type. */
    boolean isFromClient() {
        return parser != null;
    }

    /** Returns why the flags are invalid for a packet from a client; null if they are valid. */
    @Nullable
    String flagsFault(int actual, @Nullable Dialect dialect) {
        if (parser == null || (this == AUTH && dialect != Dialect.V5)) {
            return this + " from a client (expected: a packet that clients send, section 2.2.1)";
        }
        if (this == PUBLISH) {
            return PacketBodyParser.publishFlagsFault(actual, Dialect.isTolerant(dialect));
        }
        return actual == flags || Dialect.isTolerant(dialect)
                ? null
                : this + " flags: " + actual + " (expected: " + flags + ") [MQTT-2.2.2-2]";
    }

    /** Returns why the remaining length is invalid; null if it is valid. */
    @Nullable
    String lengthFault(int actual, @Nullable Dialect dialect) {
        boolean mayHaveReason = dialect == Dialect.V5 && this != PINGREQ;
        return length == ANY || length == actual || ((mayHaveReason || ignoresRest(dialect)) && actual > length)
                ? null
                : this + " remaining length: " + actual + " (expected: " + length + ")";
    }

    /** Like mosquitto, the gateway ignores further bytes in the acknowledgements and pings of MQTT 3.1. */
    private boolean ignoresRest(@Nullable Dialect dialect) {
        return length != ANY && this != DISCONNECT && Dialect.isTolerant(dialect);
    }

    /** Longest remaining length of this packet type, besides the configured packet size. */
    int maxLength() {
        return this == CONNECT ? MAX_CONNECT_LENGTH : Integer.MAX_VALUE;
    }

    @Nullable
    Packet parse(FieldReader in, int actualFlags) {
        Packet packet = Objects.requireNonNull(parser).parse(this, in, actualFlags);
        if (ignoresRest(in.dialect)) {
            in.skipRest();
        }
        in.expectEnd();
        return in.fault() == null ? packet : null;
    }

    /** Parses what follows the fixed header. */
    interface BodyParser {
        /** @return any value after an error; the caller checks {@link FieldReader#fault} */
        @Nullable
        Packet parse(PacketType type, FieldReader in, int flags);
    }
}
