// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import java.util.concurrent.TimeUnit;

/**
 * How much a client publishes. Keeps the totals of its connection, and the sums of the present minute and of the one before, of which the part that is
 * younger than a minute counts. Event loop only.
 */
public final class PublishRate {

    private static final int SECONDS = 60;
    private static final long NANOS = TimeUnit.SECONDS.toNanos(SECONDS);

    private long periodStart;
    private long messages;
    private long bytes;
    private long formerMessages;
    private long formerBytes;
    private long totalMessages;
    private long totalPayloadBytes;

    /** @param now on the clock of the event loop, as in all methods */
    public PublishRate(long now) {
        periodStart = now;
    }

    public void add(int topicLength, int payloadBytes, long now) {
        advance(now);
        messages++;
        bytes += topicLength + payloadBytes;
        totalMessages++;
        totalPayloadBytes += payloadBytes;
    }

    public long totalMessages() {
        return totalMessages;
    }

    public long totalPayloadBytes() {
        return totalPayloadBytes;
    }

    private void advance(long now) {
        long elapsed = now - periodStart;
        if (elapsed >= NANOS) {
            boolean isNext = elapsed < 2 * NANOS;
            formerMessages = isNext ? messages : 0;
            formerBytes = isNext ? bytes : 0;
            messages = 0;
            bytes = 0;
            periodStart += elapsed / NANOS * NANOS;
        }
    }

    public double messagesPerSecond(long now) {
        advance(now);
        return perSecond(messages, formerMessages, now);
    }

    public double bytesPerSecond(long now) {
        advance(now);
        return perSecond(bytes, formerBytes, now);
    }

    private double perSecond(long present, long former, long now) {
        double formerShare = 1 - (double) (now - periodStart) / NANOS;
        return (present + former * formerShare) / SECONDS;
    }
}
