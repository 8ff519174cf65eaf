// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Part;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.jspecify.annotations.Nullable;

/**
 * Notices for another gateway, some with their message, in the order in which they were announced.
 *
 * @param stream see {@code UnreadMessages.Content}
 */
public record MessageNotices(long stream, List<ArrivalNotice> notices) {

    public static final byte VERSION = 2;

    // What follows the position of a notice:
    private static final byte NOTHING = 0;
    private static final byte MESSAGE = 1;

    /** The message of the last notice that has one, which is also in this queue. */
    private static final byte SAME_MESSAGE = 2;
    /** The {@link Part} of a message in its burst (3 bytes), and then one of the above. */
    private static final byte PART = 3;
    /** The message is in the feed; then one of the above. */
    private static final byte IN_FEED = 4;

    /**
     * Binary format: version (1 byte), stream (8), number of notices (4); per notice the names of queue and broker, the
     * position (8), what follows (1), and for a message its RocketMQ properties and body, each after its length (4).
     */
    @SuppressWarnings("ReferenceEquality") // a message in several queues is one object
    Payload encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(1_024);
        DataOutputStream out = new DataOutputStream(bytes);
        try {
            out.writeByte(VERSION);
            out.writeLong(stream);
            out.writeInt(notices.size());
            Message last = null;
            for (ArrivalNotice notice : notices) {
                out.writeUTF(notice.queue().value());
                out.writeUTF(notice.broker());
                out.writeLong(notice.position());
                Message message = notice.message();
                if (notice.isInFeed()) {
                    out.writeByte(IN_FEED);
                }
                if (!notice.part().isWhole()) {
                    out.writeByte(PART);
                    out.writeByte(notice.part().number());
                    out.writeByte(notice.part().inQueue());
                    out.writeByte(notice.part().inAll());
                }
                if (message == null) {
                    out.writeByte(NOTHING);
                } else if (message == last) {
                    out.writeByte(SAME_MESSAGE);
                } else {
                    out.writeByte(MESSAGE);
                    write(out, message);
                    last = message;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory", e);
        }
        return Payload.of(bytes.toByteArray());
    }

    private static void write(DataOutputStream out, Message message) throws IOException {
        MessageCodec.Encoded encoded = MessageCodec.encode(message, MessageCodec.NOT_STORED);
        block(out, Payload.ofUtf8(MessageDecoder.messageProperties2String(encoded.properties())));
        block(out, encoded.body());
    }

    private static void block(DataOutputStream out, Payload bytes) throws IOException {
        out.writeInt(bytes.size());
        out.write(bytes.bytes());
    }

    /** @throws IllegalArgumentException if the format is not that of {@link #encode} */
    static MessageNotices decode(Payload payload) {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(payload.bytes()));
        try {
            byte version = in.readByte();
            if (version != VERSION) {
                throw new IllegalArgumentException("version: " + version + " (expected: " + VERSION + ")");
            }
            long stream = in.readLong();
            List<ArrivalNotice> notices = new ArrayList<>();
            Message last = null;
            for (int count = in.readInt(); count > 0; count--) {
                QueueName queue = new QueueName(in.readUTF());
                String broker = in.readUTF();
                long position = in.readLong();
                int kind = in.readByte();
                boolean isInFeed = kind == IN_FEED;
                kind = isInFeed ? in.readByte() : kind;
                Part part = kind == PART
                        ? new Part(in.readUnsignedByte(), in.readUnsignedByte(), in.readUnsignedByte())
                        : Part.WHOLE;
                kind = kind == PART ? in.readByte() : kind;
                last = kind == MESSAGE ? message(in) : last;
                notices.add(new ArrivalNotice(queue, broker, position, kind == NOTHING ? null : last, part, isInFeed));
            }
            return new MessageNotices(stream, notices);
        } catch (IOException e) {
            throw new IllegalArgumentException("notices: cut off after " + payload.size() + " bytes", e);
        }
    }

    private static @Nullable Message message(DataInputStream in) throws IOException {
        MessageExt stored = new MessageExt();
        MessageAccessor.setProperties(
                stored, MessageDecoder.string2messageProperties(block(in).utf8()));
        stored.setBody(block(in).bytes());
        return MessageCodec.decode(stored);
    }

    private static Payload block(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new IllegalArgumentException(
                    "field of " + length + " bytes (expected: 0.." + in.available() + ", the bytes that remain)");
        }
        return Payload.of(in.readNBytes(length));
    }
}
