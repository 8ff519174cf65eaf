// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.backlog.QueueBacklog;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryReport;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Expiry;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.group.GroupSession;

/**
 * Counts the messages of a named queue by reading them, since only their content may tell whether they belong to it.
 * Beyond its limits, the brokers count as many as are certain. Used once, on the event loop.
 */
final class QueueCounter extends QueueReader {
    private static final int MOST_MESSAGES = 10_000;
    private static final long MOST_BYTES = 4 << 20;

    private long messages;
    private long bytes;

    /** @param isComplete false if there may be further messages */
    record Total(long messages, boolean isComplete) {}

    QueueCounter(GroupSession session, QueueContent content) {
        super(session, content, MOST_MESSAGES);
    }

    /** Counts the messages behind the positions of the session. Completes on the event loop. */
    CompletionStage<Total> count() {
        start();
        return afterKnownMessages().thenCompose(isComplete -> {
            Unread rest = isComplete
                    ? Unread.of(Count.ZERO)
                    : DeliveryReport.unread(
                            delivery,
                            new QueueBacklog(
                                    content.definition(), session.loop.host().millis())::narrow);
            delivery.close();
            return rest.count(session.loop.ofQueues().counter(), BacklogCounter.Effort.LIVE)
                    .thenApplyAsync(
                            count -> new Total(
                                    messages + count.messages().atLeast(),
                                    count.messages().isExact()),
                            session.executor());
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
