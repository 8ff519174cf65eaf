// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.upgrade;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.peer.ArrivalNotice;

/**
 * The format of notices that all releases know. It has no messages and no feeds: version (1 byte), number of brokers (2);
 * per broker its name and number of notices (4); per notice the queue's name and the position (8). A name is its length (2
 * bytes) and its UTF-8 bytes.
 */
final class EarlierNotices {

    static final byte VERSION = 1;

    private EarlierNotices() {}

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
