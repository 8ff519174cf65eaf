// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Acknowledges the messages of one socket in their order [MQTT-4.6.0-2], and stops reading while too many are not done.
 * The connection's thread owns it.
 */
final class InboundAcks {
    /** A server drops a burst of QoS 0 that is not read. */
    private static final int MOST_BYTES = 16 << 20;

    private final Channel channel;
    private final LinkWatch link;
    private final Deque<Open> unacknowledged = new ArrayDeque<>();
    private long heldBytes;
    private boolean isStopped;

    private static final class Open {
        final int id;
        boolean isDone;

        Open(int id) {
            this.id = id;
        }
    }

    InboundAcks(Channel channel, LinkWatch link) {
        this.channel = channel;
        this.link = link;
    }

    /**
     * @param id 0 for QoS 0
     * @return to be run when the message is done
     */
    Runnable add(int id, int weight) {
        Open message = new Open(id);
        if (id != 0) {
            unacknowledged.add(message);
        }
        hold(weight);
        return () -> {
            if (!message.isDone && !isStopped) {
                message.isDone = true;
                hold(-weight);
                acknowledge();
            }
        };
    }

    private void acknowledge() {
        while (!unacknowledged.isEmpty() && unacknowledged.element().isDone) {
            var _ = channel.write(ClientPackets.acknowledgement(unacknowledged.remove().id));
        }
        channel.flush();
    }

    private void hold(long change) {
        heldBytes += change;
        if (channel.config().isAutoRead() != heldBytes < MOST_BYTES) {
            link.moved(); // the pause was no silence of the server
            channel.config().setAutoRead(heldBytes < MOST_BYTES);
        }
    }

    /** Nothing may follow a DISCONNECT [MQTT-3.14.4-2], and the end of the input must be read. */
    void stop() {
        isStopped = true;
        hold(-heldBytes);
    }
}
