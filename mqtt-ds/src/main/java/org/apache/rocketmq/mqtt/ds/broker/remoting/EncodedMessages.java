// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;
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

    private final List<ByteBuffer> encoded = new ArrayList<>();
    private final @Nullable MessageExt[] decoded;
    private final @Nullable String broker;
    private final int bytes;

    public EncodedMessages(byte @Nullable [] body, @Nullable String broker) {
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
        this.bytes = buffer.capacity();
    }

    /** The messages without the name of their broker. */
    public static List<MessageExt> in(byte @Nullable [] body) {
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

    public int bytes() {
        return bytes;
    }

    private MessageExt decode(ByteBuffer one) {
        MessageExt message = MessageDecoder.decode(one.duplicate(), true, true, true);
        if (message == null) {
            message = InnerBatches.withoutTopic(one.getLong(QUEUE_OFFSET_AT), one.getLong(COMMIT_LOG_OFFSET_AT));
        }
        message.setBrokerName(broker);
        return message;
    }
}
