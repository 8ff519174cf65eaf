// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import org.apache.rocketmq.mqtt.amqp.codec.FrameDecoder;
import org.apache.rocketmq.mqtt.amqp.codec.FrameWriter;

/** Sends heartbeats, and finds a client that has sent nothing for two intervals. Event loop only. */
final class Heartbeat {
    /** How often {@link #tick} is called. */
    static final int TICK_MILLIS = 250;

    final int seconds;
    private final FrameDecoder decoder;
    private final FrameWriter writer;
    private long millisWithoutRead;
    private long millisWithoutWrite;

    /** @param seconds 0 for none */
    Heartbeat(int seconds, FrameDecoder decoder, FrameWriter writer) {
        this.seconds = seconds;
        this.decoder = decoder;
        this.writer = writer;
    }

    /** Returns whether the client is alive. Counts calls, so that a pause of this process is not held against the client. */
    boolean tick() {
        if (seconds == 0) {
            return true;
        }
        millisWithoutRead = decoder.takeActivity() || decoder.isThrottled() ? 0 : millisWithoutRead + TICK_MILLIS;
        millisWithoutWrite = writer.takeActivity() ? TICK_MILLIS : millisWithoutWrite + TICK_MILLIS;
        if (millisWithoutWrite >= seconds * 500L && (writer.isWritable() || writer.isDelayed())) {
            writer.sendHeartbeat();
        }
        return millisWithoutRead <= seconds * 2_000L;
    }
}
