// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.apache.rocketmq.mqtt.ds.format.GatewayStamp;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.jspecify.annotations.Nullable;

/**
 * The messages in the body of a response, each decoded when it is first used. One that cannot be decoded has no topic,
 * and does not hide the others: each starts with its length. One thread at a time, except for {@link #copyAt}.
 */
public final class EncodedMessages extends AbstractList<MessageExt> {

    /** Positions of the queue offset and the commit-log offset in an encoded message. */
    private static final int QUEUE_OFFSET_AT = 20;

    private static final int COMMIT_LOG_OFFSET_AT = 28;
    private static final int MIN_LENGTH = 36;

    private static final int MAGIC_CODE_AT = 4;
    private static final int FLAGS_AT = 36;
    /** With two IPv4 addresses before it. */
    private static final int BODY_LENGTH_AT = 84;

    private static final int MORE_BYTES_OF_IPV6 = 12;
    private static final Map<String, String> ONLY_STAMP = Map.of(MessageProperties.GATEWAY, "1");

    private final List<ByteBuffer> encoded = new ArrayList<>();
    private final @Nullable MessageExt[] decoded;
    private final @Nullable String broker;
    private final Consumer<MessageExt> onDecoded;
    private final int bytes;

    public EncodedMessages(byte @Nullable [] body, @Nullable String broker) {
        this(body, broker, message -> {});
    }

    /** @param onDecoded gets each message before its reader does, on any thread */
    public EncodedMessages(byte @Nullable [] body, @Nullable String broker, Consumer<MessageExt> onDecoded) {
        ByteBuffer buffer = ByteBuffer.wrap(body == null ? new byte[0] : body);
        while (buffer.remaining() >= MIN_LENGTH) {
            int at = buffer.position();
            int length = buffer.getInt(at);
            if (length < MIN_LENGTH || length > buffer.remaining()) {
                break;
            }
            encoded.add(buffer.slice(at, length));
            buffer.position(at + length);
        }
        this.decoded = new MessageExt[encoded.size()];
        this.broker = broker;
        this.onDecoded = onDecoded;
        this.bytes = buffer.capacity();
    }

    /** The messages without the name of their broker. */
    public static EncodedMessages in(byte @Nullable [] body) {
        return new EncodedMessages(body, null);
    }

    @Override
    public int size() {
        return decoded.length;
    }

    @Override
    public MessageExt get(int index) {
        MessageExt message = decoded[index];
        if (message == null) {
            message = decode(encoded.get(index));
            decoded[index] = message;
        }
        return message;
    }

    /** Decodes the message at an offset of the commit log, and does not keep it. Null if it is not among these. */
    public @Nullable MessageExt copyAt(long logOffset) {
        for (ByteBuffer each : encoded) {
            if (each.getLong(COMMIT_LOG_OFFSET_AT) == logOffset) {
                return decode(each);
            }
        }
        return null;
    }

    /** All messages, but those of gateways have only their offsets and their stamp. Decoding takes ten times the memory. */
    public List<MessageExt> withoutContentOfGateways() {
        List<MessageExt> messages = new ArrayList<>(size());
        for (ByteBuffer each : encoded) {
            if (GatewayStamp.isOn(propertiesOf(each), EncodedMessages::property)) {
                MessageExt empty = withoutTopic(each);
                MessageAccessor.setProperties(empty, ONLY_STAMP);
                messages.add(empty);
            } else {
                messages.add(get(messages.size()));
            }
        }
        return messages;
    }

    /** Tests the topics that contain {@code %}, without decoding a message. */
    public boolean anyTopicWithPercent(Predicate<String> test) {
        for (ByteBuffer each : encoded) {
            String topic = topicWithPercent(each);
            if (topic != null && test.test(topic)) {
                return true;
            }
        }
        return false;
    }

    /** Null for other topics, which need no memory, and for a damaged message. */
    private static @Nullable String topicWithPercent(ByteBuffer one) {
        try {
            int at = endOfBody(one);
            int from = at + (hasLongTopic(one) ? Short.BYTES : Byte.BYTES);
            int end = Objects.checkIndex(endOfTopic(one, at), one.limit());
            for (int i = from; i < end; i++) {
                if (one.get(i) == '%') {
                    return new String(one.array(), one.arrayOffset() + from, end - from, StandardCharsets.UTF_8);
                }
            }
            return null;
        } catch (IndexOutOfBoundsException e) {
            return null;
        }
    }

    private static int endOfBody(ByteBuffer one) {
        int addresses =
                one.getInt(FLAGS_AT) & (MessageSysFlag.BORNHOST_V6_FLAG | MessageSysFlag.STOREHOSTADDRESS_V6_FLAG);
        int at = BODY_LENGTH_AT + Integer.bitCount(addresses) * MORE_BYTES_OF_IPV6;
        return at + Integer.BYTES + one.getInt(at);
    }

    private static boolean hasLongTopic(ByteBuffer one) {
        return one.getInt(MAGIC_CODE_AT) == MessageDecoder.MESSAGE_MAGIC_CODE_V2;
    }

    private static int endOfTopic(ByteBuffer one, int endOfBody) {
        return endOfBody
                + (hasLongTopic(one) ? Short.BYTES + one.getShort(endOfBody) : Byte.BYTES + one.get(endOfBody));
    }

    /** The properties of a message as ISO-8859-1 text; empty for a batch or a damaged message. */
    private static String propertiesOf(ByteBuffer one) {
        try {
            int flags = one.getInt(FLAGS_AT);
            int at = endOfTopic(one, endOfBody(one));
            int length = MessageSysFlag.check(flags, MessageSysFlag.INNER_BATCH_FLAG) ? 0 : one.getShort(at);
            int from = Objects.checkFromIndexSize(at + Short.BYTES, length, one.limit());
            return new String(one.array(), one.arrayOffset() + from, length, StandardCharsets.ISO_8859_1);
        } catch (IndexOutOfBoundsException e) {
            return "";
        }
    }

    /** Null also for an empty value, as in RocketMQ. */
    private static @Nullable String property(String properties, String name) {
        for (int at = properties.indexOf(name); at >= 0; at = properties.indexOf(name, at + 1)) {
            int behind = at + name.length();
            if ((at == 0 || properties.charAt(at - 1) == MessageDecoder.PROPERTY_SEPARATOR)
                    && behind < properties.length()
                    && properties.charAt(behind) == MessageDecoder.NAME_VALUE_SEPARATOR) {
                int end = properties.indexOf(MessageDecoder.PROPERTY_SEPARATOR, behind);
                String value = properties.substring(behind + 1, end < 0 ? properties.length() : end);
                return value.isEmpty() ? null : value;
            }
        }
        return null;
    }

    private static MessageExt withoutTopic(ByteBuffer one) {
        return InnerBatches.withoutTopic(one.getLong(QUEUE_OFFSET_AT), one.getLong(COMMIT_LOG_OFFSET_AT));
    }

    public int bytes() {
        return bytes;
    }

    /**
     * After a kill or a loss of power, a broker keeps its last record if only properties are missing: its checksum covers the
     * body. That message is not stored. It decodes without a topic, a time and a size.
     */
    public boolean isTorn(int index) {
        return isTorn(encoded.get(index));
    }

    private static boolean isTorn(ByteBuffer one) {
        return one.getShort(one.limit() - Short.BYTES) == 0 && propertiesOf(one).endsWith("\0\0");
    }

    private MessageExt decode(ByteBuffer one) {
        MessageExt message = isTorn(one) ? null : MessageDecoder.decode(one.duplicate(), true, true, true);
        if (message == null) {
            message = withoutTopic(one);
        }
        message.setBrokerName(broker);
        onDecoded.accept(message);
        return message;
    }
}
