// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Part;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.jspecify.annotations.Nullable;

/**
 * Tells another gateway of a message in a light queue, at a log position or {@link ArrivalListener#UNKNOWN}.
 *
 * @param message null if the gateway must read the message from the broker
 * @param isInFeed whether the message names the feed of that gateway
 */
record ArrivalNotice(
        QueueName queue,
        String broker,
        long position,
        @Nullable Message message,
        Part part,
        boolean isInFeed) {

    private static final byte VERSION = 1;
    // No queue has these names, so gateways of earlier releases ignore notices with them.

    /** Notices of any queue were dropped. */
    static final QueueName SOME_DROPPED = new QueueName("~dropped");

    /** Notices from just before a subscription may be missing. */
    static final QueueName SOME_FORGOTTEN = new QueueName("~forgotten");

    /** The sender is about to store a message for the gateway without naming its feed. */
    static final QueueName FEED_LEFT_OUT = new QueueName("~unfed");

    ArrivalNotice(QueueName queue, String broker, long position, @Nullable Message message) {
        this(queue, broker, position, message, Part.WHOLE, false);
    }

    ArrivalNotice(QueueName queue, String broker, long position) {
        this(queue, broker, position, null);
    }

    /** A notice with one of the names above. */
    static ArrivalNotice signal(QueueName name, String broker) {
        return new ArrivalNotice(name, broker, ArrivalListener.UNKNOWN);
    }

    ArrivalNotice withoutMessage() {
        return message == null ? this : new ArrivalNotice(queue, broker, position, null, Part.WHOLE, isInFeed);
    }

    ArrivalNotice inFeed() {
        return new ArrivalNotice(queue, broker, position, message, part, true);
    }

    /** Bytes of the message. */
    int weight() {
        return message == null ? 0 : message.weight();
    }

    Key key() {
        return new Key(queue, broker, position != ArrivalListener.UNKNOWN, isInFeed, message == null ? -1 : position);
    }

    /** Combines two notices with the same key. */
    ArrivalNotice merge(ArrivalNotice other) {
        return other.position > position ? other : this;
    }

    /**
     * Notices with the same key are merged. Messages without a position may not be stored, so they stay apart. A notice
     * with a message has its position as part of the key.
     */
    record Key(QueueName queue, String broker, boolean hasPosition, boolean isInFeed, long messageAt)
            implements Comparable<Key> {

        /** Keeps hash maps fast when clients choose names with equal hash codes. */
        @Override
        public int compareTo(Key other) {
            int byQueue = queue.compareTo(other.queue);
            int byBroker = byQueue != 0 ? byQueue : broker.compareTo(other.broker);
            int byKind = byBroker != 0 ? byBroker : Boolean.compare(hasPosition, other.hasPosition);
            int byFeed = byKind != 0 ? byKind : Boolean.compare(isInFeed, other.isInFeed);
            return byFeed != 0 ? byFeed : Long.compare(messageAt, other.messageAt);
        }
    }

    /**
     * Leaves out the messages, and whether they are in the feed. Binary format: version (1 byte), number of brokers (2);
     * per broker its name and number of notices (4); per notice the queue's name and the position (8). A name is its
     * length (2 bytes) and its UTF-8 bytes.
     */
    static Payload encode(Collection<ArrivalNotice> notices) {
        Map<String, List<ArrivalNotice>> byBroker = new LinkedHashMap<>(4);
        int length = 3;
        for (ArrivalNotice notice : notices) {
            byBroker.computeIfAbsent(notice.broker(), name -> new ArrayList<>()).add(notice);
            length += 2 + notice.queue().value().length() + Long.BYTES; // queue names are ASCII
        }
        for (String broker : byBroker.keySet()) {
            length += 2 + bytes(broker).length + Integer.BYTES;
        }
        ByteBuffer buffer = ByteBuffer.allocate(length);
        buffer.put(VERSION).putShort((short) byBroker.size());
        byBroker.forEach((broker, ofBroker) -> {
            putName(buffer, broker);
            buffer.putInt(ofBroker.size());
            ofBroker.forEach(notice -> {
                putName(buffer, notice.queue().value());
                buffer.putLong(notice.position());
            });
        });
        return Payload.of(buffer.array());
    }

    /** @throws IllegalArgumentException if the format is not that of {@link #encode} */
    static List<ArrivalNotice> decode(Payload payload) {
        ByteBuffer buffer = ByteBuffer.wrap(payload.bytes());
        try {
            byte version = buffer.get();
            if (version != VERSION) {
                throw new IllegalArgumentException("version: " + version + " (expected: 1)");
            }
            List<ArrivalNotice> notices = new ArrayList<>();
            for (int brokers = Short.toUnsignedInt(buffer.getShort()); brokers > 0; brokers--) {
                String broker = name(buffer);
                for (int count = buffer.getInt(); count > 0; count--) {
                    notices.add(new ArrivalNotice(new QueueName(name(buffer)), broker, buffer.getLong()));
                }
            }
            return notices;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("notices: cut off after " + buffer.limit() + " bytes", e);
        }
    }

    private static void putName(ByteBuffer buffer, String name) {
        byte[] bytes = bytes(name);
        buffer.putShort((short) bytes.length).put(bytes);
    }

    private static String name(ByteBuffer buffer) {
        byte[] bytes = new byte[Math.min(Short.toUnsignedInt(buffer.getShort()), buffer.remaining() + 1)];
        buffer.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }
}
