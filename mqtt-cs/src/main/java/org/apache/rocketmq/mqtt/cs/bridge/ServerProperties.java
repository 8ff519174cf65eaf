// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** The valid properties of one packet of the other server (MQTT 5.0 section 2.2.2), and its first fault. */
final class ServerProperties {
    static final int PAYLOAD_FORMAT = 0x01;
    static final int MESSAGE_EXPIRY = 0x02;
    static final int CONTENT_TYPE = 0x03;
    static final int RESPONSE_TOPIC = 0x08;
    static final int CORRELATION_DATA = 0x09;
    static final int SESSION_EXPIRY = 0x11;
    static final int SERVER_KEEP_ALIVE = 0x13;
    static final int REASON_STRING = 0x1F;
    static final int RECEIVE_MAXIMUM = 0x21;
    static final int MAXIMUM_QOS = 0x24;
    static final int RETAIN_AVAILABLE = 0x25;
    static final int USER_PROPERTY = 0x26;
    static final int MAXIMUM_PACKET_SIZE = 0x27;
    static final int SUBSCRIPTION_IDENTIFIERS_AVAILABLE = 0x29;

    private static final int SUBSCRIPTION_IDENTIFIER = 0x0B;

    private final Map<Integer, Object> values = new HashMap<>(4);
    private final List<UserProperty> userProperties = new ArrayList<>(0);
    private @Nullable String fault;

    /** Reads none if the packet ends here. Continues behind the properties, also if they are not valid. */
    static ServerProperties read(ByteBuf in) {
        ServerProperties read = new ServerProperties();
        int length = in.isReadable() ? readLength(in) : 0;
        if (length < 0 || length > in.readableBytes()) {
            read.fault = "the properties are longer than the packet";
            return read;
        }
        ByteBuf all = in.readSlice(length);
        while (all.isReadable()) {
            int identifier = all.readUnsignedByte();
            if (!read.add(identifier, all) && read.fault == null) {
                read.fault = identifier == RESPONSE_TOPIC
                        ? "the Response Topic is not valid (expected: one topic without + and #)"
                        : "the property with the identifier " + identifier + " is not valid";
            }
        }
        return read;
    }

    private boolean add(int identifier, ByteBuf in) {
        Object value;
        try {
            value = valueOf(identifier, in);
        } catch (IndexOutOfBoundsException cutOff) {
            value = skipRest(in);
        }
        if (value instanceof UserProperty pair) {
            return userProperties.add(pair);
        }
        return value != null
                && (identifier == SUBSCRIPTION_IDENTIFIER || values.putIfAbsent(identifier, value) == null);
    }

    private static @Nullable Object valueOf(int identifier, ByteBuf in) {
        return switch (identifier) {
            case PAYLOAD_FORMAT, MAXIMUM_QOS, RETAIN_AVAILABLE, 0x28, SUBSCRIPTION_IDENTIFIERS_AVAILABLE, 0x2A -> {
                long number = in.readUnsignedByte();
                yield ifValid(number <= (identifier == MAXIMUM_QOS ? 2 : 1), number);
            }
            case SERVER_KEEP_ALIVE, RECEIVE_MAXIMUM, 0x22 -> (long) in.readUnsignedShort();
            case MESSAGE_EXPIRY, SESSION_EXPIRY, MAXIMUM_PACKET_SIZE -> in.readUnsignedInt();
            case SUBSCRIPTION_IDENTIFIER -> ifValid(readLength(in) > 0, identifier);
            case CONTENT_TYPE, 0x12, 0x15, 0x1A, 0x1C, REASON_STRING -> textOf(field(in));
            case RESPONSE_TOPIC -> {
                String topic = textOf(field(in));
                yield ifValid(topic != null && TopicName.fault(topic) == null, topic);
            }
            case CORRELATION_DATA, 0x16 -> Payload.of(ByteBufUtil.getBytes(field(in)));
            case USER_PROPERTY -> {
                String name = textOf(field(in));
                String text = textOf(field(in));
                yield pairOf(name, text);
            }
            default -> skipRest(in); // also a Topic Alias, which the bridge has not allowed
        };
    }

    private static @Nullable Object ifValid(boolean isValid, @Nullable Object value) {
        return isValid ? value : null;
    }

    private static @Nullable UserProperty pairOf(@Nullable String name, @Nullable String text) {
        return name == null || text == null ? null : new UserProperty(name, text);
    }

    private static @Nullable Object skipRest(ByteBuf in) {
        in.skipBytes(in.readableBytes());
        return null;
    }

    static ByteBuf field(ByteBuf in) {
        return in.readSlice(in.readUnsignedShort());
    }

    /** Null if it is no text of MQTT [MQTT-1.5.3-1] [MQTT-1.5.3-2]. */
    static @Nullable String textOf(ByteBuf bytes) {
        return ByteBufUtil.isText(bytes, StandardCharsets.UTF_8) && bytes.bytesBefore((byte) 0) < 0
                ? bytes.toString(StandardCharsets.UTF_8)
                : null;
    }

    /** Reads a number of one to four bytes (MQTT 5.0 section 1.5.5). Returns -1 if it is incomplete or not valid. */
    static int readLength(ByteBuf in) {
        int value = 0;
        for (int shift = 0; shift < 28 && in.isReadable(); shift += 7) {
            int next = in.readUnsignedByte();
            value |= (next & 0x7F) << shift;
            if (next < 0x80) {
                return next == 0 && shift > 0 ? -1 : value;
            }
        }
        return -1;
    }

    @Nullable
    String fault() {
        return fault;
    }

    long number(int identifier, long absent) {
        return values.get(identifier) instanceof Long number ? number : absent;
    }

    @Nullable
    String text(int identifier) {
        return (String) values.get(identifier);
    }

    PublishProperties ofMessage(long nowMillis) {
        long expiry = number(MESSAGE_EXPIRY, -1);
        String responseTopic = text(RESPONSE_TOPIC);
        return new PublishProperties(
                number(PAYLOAD_FORMAT, 0) == 1,
                // Servers round down, so a message with 0 seconds has not expired yet.
                expiry < 0 ? 0 : nowMillis + 1_000 * Math.max(1, expiry),
                text(CONTENT_TYPE),
                responseTopic == null ? null : new TopicName(responseTopic),
                (Payload) values.get(CORRELATION_DATA),
                userProperties,
                values.containsKey(PAYLOAD_FORMAT));
    }
}
