// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.cs.codec.PublishFrame;
import org.apache.rocketmq.mqtt.cs.codec.PublishTail;
import org.apache.rocketmq.mqtt.cs.codec.SharedBytes;

/**
 * Encoded messages that several sessions of one event loop receive, so that each is encoded once: PUBLISH frames for
 * MQTT 3.x, and the ends of packets for MQTT 5.0. Holds up to {@value #MAX_ENTRIES} of them and {@value #MAX_BYTES}
 * bytes, or one larger, and releases the oldest first. Event loop only.
 */
public final class FrameCache {

    static final int MAX_ENTRIES = 1_024;
    static final int MAX_BYTES = 1 << 20;

    private final List<Map<Message, PublishFrame>> frames = Arrays.stream(Qos.values())
            .<Map<Message, PublishFrame>>map(qos -> new IdentityHashMap<>())
            .toList();

    @SuppressWarnings("IdentityHashMapUsage") // messages are compared by identity on purpose
    private final Map<Message, PublishTail> tails = new IdentityHashMap<>();

    final ArrayDeque<Entry> byAge = new ArrayDeque<>();
    int bytes;

    /** @param owner the map with the encoded message */
    record Entry(Map<Message, ?> owner, Message message, SharedBytes encoded) {}

    /** Returns the frame of a message, encoded now if it is not cached. It stays valid until the next call. */
    PublishFrame frame(Message message, Qos qos, ByteBufAllocator allocator) {
        Map<Message, PublishFrame> ofQos = frames.get(qos.level());
        PublishFrame cached = ofQos.get(message);
        return cached == null ? add(ofQos, message, PublishFrame.of(message, qos, allocator)) : cached;
    }

    /** Like {@link #frame}, for the end of the packets to MQTT 5.0 clients. */
    PublishTail tail(Message message, ByteBufAllocator allocator) {
        PublishTail cached = tails.get(message);
        return cached == null ? add(tails, message, new PublishTail(message, allocator)) : cached;
    }

    private <T extends SharedBytes> T add(Map<Message, T> owner, Message message, T encoded) {
        while (!byAge.isEmpty() && (byAge.size() >= MAX_ENTRIES || bytes + encoded.size() > MAX_BYTES)) {
            dropOldest();
        }
        owner.put(message, encoded);
        byAge.add(new Entry(owner, message, encoded));
        bytes += encoded.size();
        return encoded;
    }

    private void dropOldest() {
        Entry oldest = byAge.remove();
        oldest.owner().remove(oldest.message());
        bytes -= oldest.encoded().size();
        oldest.encoded().release();
    }

    public void close() {
        while (!byAge.isEmpty()) {
            dropOldest();
        }
    }
}
