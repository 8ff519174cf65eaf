// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Connect;
import org.apache.rocketmq.mqtt.cs.codec.Packet.UnsupportedConnect;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the bytes from a client into {@link Packet}s. At the first error it emits one {@link Fault} and ignores all
 * further bytes. Errors in a fixed header are reported before the rest of the packet arrives.
 */
public final class PacketDecoder extends InboundDecoder {

    private static final int MAX_LENGTH_DIGITS = 4;

    /** The first byte of TLS, which looks like that of a CONNECT with flags. */
    private static final int TLS_HANDSHAKE = 0x16;

    private final Host host;
    private final int maxPacketSize;

    private @Nullable Dialect dialect;
    private int awaitedSize;
    private Tenant tenant = Tenant.DEFAULT;
    /** Null unless the client uses MQTT 5.0. */
    private @Nullable TopicAliases aliases;

    /** @param maxPacketSize including the fixed header, in bytes */
    public PacketDecoder(Host host, Channel channel, int maxPacketSize, IncompletePackets incompletePackets) {
        super(channel, incompletePackets);
        this.host = host;
        this.maxPacketSize = maxPacketSize;
    }

    @Override
    public void limitAliases(int maxTopicLength) {
        if (aliases != null) {
            aliases.maxTopicLength = maxTopicLength;
        }
    }

    @Override
    public void enter(Tenant ofClient) {
        tenant = ofClient;
    }

    /** The topic aliases that the client has chosen, with local names. */
    public Map<Integer, TopicName> aliases() {
        return aliases == null ? Map.of() : aliases.all();
    }

    /** This gateway or another one has read the CONNECT. */
    public void continueAfterConnect(Dialect chosen, Map<Integer, TopicName> chosenAliases) {
        dialect = chosen;
        if (chosen.isMqtt5()) {
            aliases = new TopicAliases();
            chosenAliases.forEach(aliases::set);
        }
    }

    /** Returns a Packet, a Fault, or null if the packet is incomplete. */
    @Override
    protected @Nullable Object next(ByteBuf in) {
        awaitedSize = 0;
        int readable = in.readableBytes();
        if (readable == 0) {
            return null;
        }
        int start = in.readerIndex();
        int firstByte = in.getUnsignedByte(start);
        PacketType type = PacketType.of(firstByte >> 4);
        int flags = firstByte & 0x0F;
        Fault fault = headerFault(type, flags);
        boolean mayBeOfMqtt31 = dialect == null && type == PacketType.CONNECT && firstByte != TLS_HANDSHAKE;
        if (fault != null && !mayBeOfMqtt31) {
            if (dialect == null && KnownProtocol.mayBeginWith(in)) {
                return null;
            }
            String mistake = dialect == null ? KnownProtocol.MQTT.mistakeIn(in) : null;
            return fail(mistake == null ? fault : new Fault(fault.kind(), mistake));
        }
        int length = 0;
        int digits = 0;
        int digit;
        do { // section 2.2.3
            if (digits == MAX_LENGTH_DIGITS) {
                return fail(Fault.Kind.MALFORMED, "remaining length of more than 4 bytes");
            }
            if (readable < 2 + digits) {
                return null;
            }
            digit = in.getUnsignedByte(start + 1 + digits);
            length |= (digit & 0x7F) << (7 * digits);
            digits++;
        } while (digit >= 0x80);
        if (fault == null && digit == 0 && digits > 1 && !Dialect.isTolerant(dialect)) {
            fault = new Fault(Fault.Kind.MALFORMED, "remaining length not in its shortest form");
        }
        if (fault != null && mayBeOfMqtt31 && length >= 2) { // the length of the protocol name tells
            if (readable < 3 + digits) {
                return null;
            }
            fault = in.getUnsignedShort(start + 1 + digits) == Dialect.NAME_LENGTH_OF_MQTT_31 ? null : fault;
        }
        if (fault != null) {
            return fail(fault);
        }
        String error = type.lengthFault(length, dialect);
        if (error != null) {
            return fail(Fault.Kind.MALFORMED, error);
        }
        int size = 1 + digits + length;
        if (size > maxPacketSize) {
            return fail(
                    Fault.Kind.TOO_LARGE,
                    type + " size: " + size + " (expected: at most maxPacketSizeInByte=" + maxPacketSize + ")");
        }
        if (length > type.maxLength()) {
            return fail(
                    Fault.Kind.TOO_LARGE,
                    type + " remaining length: " + length + " (expected: at most " + type.maxLength() + ")");
        }
        awaitedSize = readable < size && dialect != null ? size : 0;
        return readable < size ? null : parse(in, type, flags, start + 1 + digits, start + size);
    }

    /** A large packet takes a turn for its first bytes only. */
    @Override
    protected boolean beginsMessage(ByteBuf in) {
        return awaitedSize == 0
                && in.isReadable()
                && PacketType.of(in.getUnsignedByte(in.readerIndex()) >> 4) == PacketType.PUBLISH;
    }

    @Override
    protected int awaitedSize() {
        return awaitedSize;
    }

    private @Nullable Fault headerFault(PacketType type, int flags) {
        if (dialect == null && type != PacketType.CONNECT) {
            return new Fault(Fault.Kind.NOT_CONNECTED, type + " (expected: CONNECT first) [MQTT-3.1.0-1]");
        }
        String error = type.flagsFault(flags, dialect);
        if (error == null) {
            return null;
        }
        boolean isForbidden = dialect == Dialect.V5 && !type.isFromClient();
        return new Fault(isForbidden ? Fault.Kind.PROTOCOL : Fault.Kind.MALFORMED, error);
    }

    private Object parse(ByteBuf in, PacketType type, int flags, int from, int end) {
        in.readerIndex(from);
        FieldReader reader = new FieldReader(host, in, end, dialect, aliases);
        Packet packet = type.parse(reader, flags);
        Fault fault = reader.fault();
        if (fault != null) {
            long maxAnswerSize = dialect == null && reader.isMqtt5() ? reader.maxAnswerSize : 0;
            return fail(new Fault(fault.kind(), type + ": " + fault.detail(), maxAnswerSize));
        }
        if (packet == null) {
            throw new IllegalStateException(type + " has neither a packet nor a fault");
        }
        if (packet instanceof Connect connect && dialect == null) {
            continueAfterConnect(connect.dialect(), Map.of());
        } else if (packet instanceof UnsupportedConnect) {
            finish(); // the format of the following bytes is unknown
        }
        return packet.in(tenant);
    }

    private Fault fail(Fault.Kind kind, String detail) {
        return fail(new Fault(kind, detail));
    }

    private Fault fail(Fault fault) {
        finish();
        return fault;
    }
}
