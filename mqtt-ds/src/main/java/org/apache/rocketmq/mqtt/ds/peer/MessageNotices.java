// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.codec.ByteReader;
import org.apache.rocketmq.mqtt.common.internal.codec.ByteWriter;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Part;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.DispatchRun;
import org.jspecify.annotations.Nullable;

/**
 * Notices for another gateway, some with their message, in the order in which they were announced.
 *
 * @param stream see {@code UnreadMessages.Content}
 */
record MessageNotices(long stream, List<ArrivalNotice> notices) {

    private static final byte VERSION = 2;

    /** Only in feeds, where an earlier release has stored it. */
    private static final byte VERSION_WITHOUT_MESSAGES = 1;

    /** Of a queue or a broker. */
    private static final Codec<String> NAME = text(Codec.U16);

    private static final Codec<String> PROPERTIES = text(Codec.I32);
    private static final Codec<byte[]> BODY = Codec.block(Codec.I32);

    // What follows the position of a notice:
    private static final byte NOTHING = 0;
    private static final byte MESSAGE = 1;

    /** The message of the last notice that has one, which is also in this queue. */
    private static final byte SAME_MESSAGE = 2;
    /** The {@link Part} of a message in its burst (3 bytes), and then one of the above. */
    private static final byte PART = 3;
    /** The message is in the feed; then one of the above. */
    private static final byte IN_FEED = 4;

    /** A {@link DispatchRun} (9 bytes); then one of the above. */
    private static final byte RUN = 5;

    /**
     * Binary format: version (1 byte), stream (8), number of notices (4); per notice the names of queue and broker, the
     * position (8), what follows (1), and for a message its RocketMQ properties and body, each after its length (4).
     */
    @SuppressWarnings("ReferenceEquality") // a message in several queues is one object
    Payload encode() {
        ByteWriter out = new ByteWriter().u8(VERSION).i64(stream).i32(notices.size());
        Message last = null;
        for (ArrivalNotice notice : notices) {
            NAME.write(out, notice.queue().value());
            NAME.write(out, notice.broker());
            out.i64(notice.position());
            DispatchRun run = notice.run();
            if (run != null) {
                out.u8(RUN).i64(run.id()).u8(run.isFirstInQueue() ? 1 : 0);
            }
            if (notice.isInFeed()) {
                out.u8(IN_FEED);
            }
            Part part = notice.part();
            if (!part.isWhole()) {
                out.u8(PART).u8(part.number()).u8(part.inQueue()).u8(part.inAll());
            }
            Message message = notice.message();
            if (message == null || message == last) {
                out.u8(message == null ? NOTHING : SAME_MESSAGE);
            } else {
                MessageCodec.Encoded encoded = MessageCodec.encode(message, MessageCodec.NOT_STORED);
                PROPERTIES.write(out.u8(MESSAGE), MessageDecoder.messageProperties2String(encoded.properties()));
                BODY.write(out, encoded.body().bytes());
                last = message;
            }
        }
        return Payload.of(out.toBytes());
    }

    /** @throws IllegalArgumentException if the format is not that of {@link #encode} */
    static MessageNotices decode(Payload payload) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(payload.bytes()));
        int version = in.u8();
        if (version != VERSION) {
            throw new IllegalArgumentException("version: " + version + " (expected: " + VERSION + ")");
        }
        long stream = in.i64();
        List<ArrivalNotice> notices = new ArrayList<>();
        Message last = null;
        for (int count = in.i32(); count > 0; count--) {
            QueueName queue = new QueueName(NAME.read(in));
            String broker = NAME.read(in);
            long position = in.i64();
            int kind = in.u8();
            DispatchRun run = kind == RUN ? new DispatchRun(in.i64(), in.u8() != 0) : null;
            kind = kind == RUN ? in.u8() : kind;
            boolean isInFeed = kind == IN_FEED;
            kind = isInFeed ? in.u8() : kind;
            Part part = kind == PART ? new Part(in.u8(), in.u8(), in.u8()) : Part.WHOLE;
            kind = kind == PART ? in.u8() : kind;
            last = kind == MESSAGE ? message(in, queue) : last;
            notices.add(new ArrivalNotice(queue, broker, position, kind == NOTHING ? null : last, part, isInFeed, run));
        }
        return new MessageNotices(stream, notices);
    }

    /**
     * Like {@link #decode}, for the body of a message in a feed. That can also have version 1: the version (1 byte), the
     * number of brokers (2); per broker its name and number of notices (4); per notice the queue's name and the position (8).
     */
    static MessageNotices decodeStored(Payload body) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(body.bytes()));
        if (in.u8() != VERSION_WITHOUT_MESSAGES) {
            return decode(body);
        }
        List<ArrivalNotice> notices = new ArrayList<>();
        for (int brokers = Codec.U16.read(in); brokers > 0; brokers--) {
            String broker = NAME.read(in);
            for (int count = in.i32(); count > 0; count--) {
                notices.add(new ArrivalNotice(new QueueName(NAME.read(in)), broker, in.i64()));
            }
        }
        return new MessageNotices(0, notices);
    }

    private static @Nullable Message message(ByteReader in, QueueName queue) {
        MessageExt stored = new MessageExt();
        stored.setTopic(Namespaces.topicIn(LmqNames.tenantOf(queue.value()), "notice"));
        MessageAccessor.setProperties(stored, MessageDecoder.string2messageProperties(PROPERTIES.read(in)));
        stored.setBody(BODY.read(in));
        return MessageCodec.decode(stored);
    }

    private static Codec<String> text(Codec<Integer> length) {
        return Codec.block(length)
                .as(
                        bytes -> Payload.of(bytes).utf8(),
                        text -> Payload.ofUtf8(text).bytes());
    }
}
