// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.util.internal.PlatformDependent;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the memory for packets that the clients of one event loop have sent only in part. MQTT clients that have
 * logged in wait in the {@link UploadQueue}. Other packets, such as a CONNECT, may never be finished: when their total
 * exceeds the limit, the oldest of these connections are closed. Packets of up to {@value #SMALL} bytes are not counted.
 *
 * <p>Owns the list of the large packets, oldest first. Event loop only; lives as long as the loop.
 */
public final class IncompletePackets {

    static final int SMALL = 16 << 10;

    final UploadQueue uploads;
    private final long limit;
    private final LinkedHashMap<InboundDecoder, Integer> waiting = new LinkedHashMap<>();
    /** Total size of the waiting packets. */
    long bytes;

    IncompletePackets(long limit) {
        this.limit = limit;
        this.uploads = new UploadQueue(limit);
    }

    /** For one event loop: its share of a quarter of the direct memory, but at least two of the largest packets. */
    public static IncompletePackets ofOneLoop(int loops, int maxPacketSize) {
        return new IncompletePackets(
                Math.max(2L * maxPacketSize, PlatformDependent.maxDirectMemory() / 4 / Math.max(1, loops)));
    }

    /** Records the bytes held for an incomplete packet. Its age does not change. */
    void add(InboundDecoder decoder, int size) {
        if (size <= SMALL) {
            uncount(decoder);
            return;
        }
        Integer previous = waiting.put(decoder, size);
        bytes += size - (previous == null ? 0 : previous);
        while (bytes > limit && waiting.size() > 1) {
            Iterator<Map.Entry<InboundDecoder, Integer>> oldest =
                    waiting.entrySet().iterator();
            Map.Entry<InboundDecoder, Integer> first = oldest.next();
            bytes -= first.getValue();
            oldest.remove();
            first.getKey().closeIncomplete();
        }
    }

    /** The packet is complete, or the connection is closed. */
    void remove(InboundDecoder decoder) {
        uploads.remove(decoder);
        uncount(decoder);
    }

    private void uncount(InboundDecoder decoder) {
        Integer previous = waiting.isEmpty() ? null : waiting.remove(decoder);
        bytes -= previous == null ? 0 : previous;
    }
}
