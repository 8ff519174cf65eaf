// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of one complete packet. After the first error, all further reads return empty values or 0, so that a
 * parser needs to check for errors only once. Lives as long as the packet is parsed.
 */
final class FieldReader {

    private static final byte[] NO_BYTES = new byte[0];

    final InstantSource clock;
    private final ByteBuf in;
    private final int end;
    private final @Nullable TopicAliases aliases;
    /** MQTT version of the connection. While a CONNECT is read: null until its version is known. */
    @Nullable
    Dialect dialect;

    /** Maximum Packet Size of the client, once it is read from a CONNECT of MQTT 5.0. */
    long maxAnswerSize = FixedHeader.LARGEST_PACKET;

    private @Nullable Fault fault;

    /** @param end buffer index after the last byte of the packet */
    FieldReader(InstantSource clock, ByteBuf in, int end, @Nullable Dialect dialect, @Nullable TopicAliases aliases) {
        this.clock = clock;
        this.in = in;
        this.end = end;
        this.dialect = dialect;
        this.aliases = aliases;
    }

    /** Aliases that an MQTT 5.0 client has set on this connection. */
    TopicAliases aliases() {
        return Objects.requireNonNull(aliases);
    }

    boolean isMqtt5() {
        return dialect == Dialect.V5;
    }

    boolean isBridge() {
        return dialect != null && dialect.isBridge();
    }

    @Nullable
    Fault fault() {
        return fault;
    }

    void fail(Fault.Kind kind, String detail) {
        if (fault == null) {
            fault = new Fault(kind, detail);
            in.readerIndex(end);
        }
    }

    private void malformed(String detail) {
        fail(Fault.Kind.MALFORMED, detail);
    }

    int remaining() {
        return end - in.readerIndex();
    }

    void skipRest() {
        in.readerIndex(end);
    }

    void expectEnd() {
        if (remaining() > 0) {
            malformed(remaining() + " bytes after the last field (expected: none)");
        }
    }

    int oneByte() {
        return has(1) ? in.readUnsignedByte() : 0;
    }

    int twoBytes() {
        return has(2) ? in.readUnsignedShort() : 0;
    }

    long fourBytes() {
        return has(4) ? in.readUnsignedInt() : 0;
    }

    /** Reads a number of one to four bytes (MQTT 5.0 section 1.5.5). */
    int variableLength() {
        int value = 0;
        for (int shift = 0; shift < 28; shift += 7) {
            int next = oneByte();
            value |= (next & 0x7F) << shift;
            if (next < 0x80) {
                if (next == 0 && shift > 0) {
                    malformed("number not in its shortest form [MQTT5-1.5.5-1]");
                }
                return fault == null ? value : 0;
            }
        }
        malformed("number of more than 4 bytes");
        return 0;
    }

    /** Returns 0 only after an error. */
    int packetId() {
        int id = twoBytes();
        if (id == 0) {
            fail(
                    isMqtt5() ? Fault.Kind.PROTOCOL : Fault.Kind.MALFORMED,
                    "packet id: 0 (expected: 1..65535) [MQTT-2.3.1-1]");
        }
        return id;
    }

    Payload binary() {
        return Payload.of(take(twoBytes()));
    }

    Payload rest() {
        return Payload.of(take(remaining()));
    }

    String text() {
        int length = twoBytes();
        if (!has(length)) {
            return "";
        }
        if (!ByteBufUtil.isText(in, in.readerIndex(), length, StandardCharsets.UTF_8)) {
            malformed("string is not well-formed UTF-8 [MQTT-1.5.3-1]");
            return "";
        }
        String text = in.toString(in.readerIndex(), length, StandardCharsets.UTF_8);
        in.skipBytes(length);
        if (text.indexOf(0) >= 0) {
            malformed("U+0000 in a string [MQTT-1.5.3-2]");
            return "";
        }
        return text;
    }

    @Nullable
    TopicName topicName() {
        return topicName(text());
    }

    @Nullable
    TopicName topicName(String text) {
        String error = fault == null ? TopicName.fault(text) : null;
        if (error != null) {
            fail(kindOf(text, Fault.Kind.BAD_TOPIC), error);
        }
        return fault == null ? new TopicName(text) : null;
    }

    @Nullable
    TopicFilter topicFilter() {
        String text = text();
        String error = fault == null ? TopicFilter.fault(text) : null;
        if (error != null) {
            fail(kindOf(text, Fault.Kind.BAD_FILTER), error);
        }
        return fault == null ? new TopicFilter(text) : null;
    }

    /** MQTT 5.0 has own reason codes for misplaced wildcards only. */
    private Fault.Kind kindOf(String text, Fault.Kind ofWildcards) {
        boolean hasWildcard = text.indexOf('+') >= 0 || text.indexOf('#') >= 0;
        return hasWildcard || !isMqtt5() ? ofWildcards : Fault.Kind.MALFORMED;
    }

    private byte[] take(int length) {
        if (length == 0 || !has(length)) {
            return NO_BYTES;
        }
        byte[] bytes = new byte[length];
        in.readBytes(bytes);
        return bytes;
    }

    private boolean has(int length) {
        if (fault == null && remaining() < length) {
            malformed("field of " + length + " bytes where " + remaining() + " remain");
        }
        return fault == null;
    }
}
