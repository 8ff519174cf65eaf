// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;

/**
 * Lets the clients of one event loop send large packets in turn. A packet gets the memory for its whole length, so that it
 * can always be finished. The others stay in their sockets. Event loop only; lives as long as the loop.
 */
final class UploadQueue {
    /** While others wait, a packet must grow by so many bytes in each period, or its connection is closed. */
    private static final int MIN_PROGRESS = 4 << 10;

    static final long PERIOD_SECONDS = 20;

    /** Packets up to this size have a quarter more room, so that they do not wait for long uploads. */
    private static final int MEDIUM = 128 << 10;

    private final long limit;
    private final Map<InboundDecoder, Upload> running = new LinkedHashMap<>();
    private final Map<InboundDecoder, Upload> waiting = new LinkedHashMap<>();
    private boolean isChecked;
    long bytes;

    private static final class Upload {
        final int size;
        int received;
        int receivedAtCheck = -MIN_PROGRESS;

        Upload(int size) {
            this.size = size;
        }
    }

    UploadQueue(long limit) {
        this.limit = limit;
    }

    /** Records how much of a packet has arrived. Stops the reading if a new one has no room. */
    void add(InboundDecoder decoder, int size, int received, EventExecutor loop) {
        Upload known = running.get(decoder);
        if (known != null) {
            known.received = received;
        } else if (!waiting.containsKey(decoder)) {
            if ((waiting.isEmpty() && hasRoom(size)) || (size <= MEDIUM && bytes + size <= limit + limit / 4)) {
                start(decoder, new Upload(size));
            } else {
                waiting.put(decoder, new Upload(size));
                decoder.hold(HoldReason.UPLOADS);
                checkLater(loop);
            }
        }
    }

    private boolean hasRoom(int size) {
        return bytes == 0 || bytes + size <= limit;
    }

    private void start(InboundDecoder decoder, Upload upload) {
        running.put(decoder, upload);
        bytes += upload.size;
    }

    /** The packet is complete, or the connection is closed. */
    void remove(InboundDecoder decoder) {
        if (running.isEmpty()) {
            return;
        }
        Upload ended = running.remove(decoder);
        bytes -= ended == null ? 0 : ended.size;
        if (waiting.remove(decoder) != null) {
            decoder.release(HoldReason.UPLOADS);
        }
        while (!waiting.isEmpty() && hasRoom(waiting.values().iterator().next().size)) {
            InboundDecoder next = waiting.keySet().iterator().next();
            start(next, Objects.requireNonNull(waiting.remove(next)));
            next.release(HoldReason.UPLOADS);
        }
    }

    private void checkLater(EventExecutor loop) {
        if (!isChecked && !waiting.isEmpty()) {
            isChecked = true;
            running.values().forEach(upload -> upload.receivedAtCheck = upload.received);
            Future<?> _ = loop.schedule(() -> closeStalled(loop), PERIOD_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void closeStalled(EventExecutor loop) {
        isChecked = false;
        new LinkedHashMap<>(running).forEach((decoder, upload) -> {
            if (!waiting.isEmpty()
                    && upload.received - upload.receivedAtCheck < MIN_PROGRESS
                    && !decoder.isThrottled()) {
                decoder.closeIncomplete();
                remove(decoder);
            }
        });
        checkLater(loop);
    }
}
