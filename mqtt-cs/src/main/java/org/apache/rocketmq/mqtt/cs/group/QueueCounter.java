// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.cs.deliver.Expiry;
import org.apache.rocketmq.mqtt.cs.deliver.OutgoingMessage;

/**
 * Counts the messages of a named queue by reading them, because offsets would count a message of two bindings twice.
 * Beyond its limits, it estimates by offsets. Used once, on the event loop.
 */
final class QueueCounter extends QueueReader {
    private static final int MOST_MESSAGES = 10_000;
    private static final long MOST_BYTES = 4 << 20;

    private long messages;
    private long bytes;

    /** @param isComplete whether all known messages were read */
    record Total(long messages, boolean isComplete) {}

    QueueCounter(GroupSession session, QueueContent content) {
        super(session, content, MOST_MESSAGES);
    }

    /** Counts the messages behind the positions of the session. Completes on the event loop. */
    CompletionStage<Total> count() {
        start();
        return afterKnownMessages().thenApply(isComplete -> {
            long rest = isComplete ? 0 : delivery.backlog();
            delivery.close();
            return new Total(messages + rest, isComplete);
        });
    }

    @Override
    public void send(OutgoingMessage outgoing) {
        bytes += outgoing.message().weight();
        if (content.includes(outgoing) && !Expiry.hasPassed(content.expiryOf(outgoing), session.loop.host())) {
            messages++;
        }
    }

    @Override
    public void flush() {
        // nothing is kept
    }

    @Override
    public boolean isWritable() {
        return bytes < MOST_BYTES;
    }

    @Override
    public long writableBytes() {
        return Math.max(0, MOST_BYTES - bytes);
    }
}
