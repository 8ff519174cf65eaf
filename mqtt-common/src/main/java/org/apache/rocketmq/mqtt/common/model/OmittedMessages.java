// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

/**
 * Messages of a light queue that a client does not get, from one log position to another. The event loop of the session
 * extends the range after it has reported it; any thread may read it.
 */
public final class OmittedMessages {

    private final QueueName queue;
    private final String broker;
    private final long from;
    private final Omission why;
    private final int reasonCode;
    private volatile long end;
    private volatile long count = 1;

    /** @param end log position behind the last message */
    public OmittedMessages(QueueName queue, String broker, long from, long end, Omission why) {
        this(queue, broker, from, end, why, 0);
    }

    private OmittedMessages(QueueName queue, String broker, long from, long end, Omission why, int reasonCode) {
        this.queue = queue;
        this.broker = broker;
        this.from = from;
        this.end = end;
        this.why = why;
        this.reasonCode = reasonCode;
    }

    public static OmittedMessages single(QueueName queue, String broker, long position, Omission why) {
        return new OmittedMessages(queue, broker, position, position + 1, why);
    }

    /** A range with a known number of messages. */
    public static OmittedMessages counted(
            QueueName queue, String broker, long from, long end, Omission why, long count) {
        OmittedMessages messages = new OmittedMessages(queue, broker, from, end, why);
        messages.count = count;
        return messages;
    }

    public static OmittedMessages refused(Delivery.Queued message, int reasonCode) {
        return new OmittedMessages(
                message.queue(), message.broker(), message.place(), message.place() + 1, Omission.REFUSED, reasonCode);
    }

    public QueueName queue() {
        return queue;
    }

    public Omission why() {
        return why;
    }

    /** The error code with which the client refused the message; 0 for other omissions. */
    public int reasonCode() {
        return reasonCode;
    }

    /** How many messages the range has, at least. */
    public long count() {
        return count;
    }

    public boolean includes(String at, long position) {
        return from <= position && position < end && broker.equals(at);
    }

    /** Adds the next message of the queue. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
    public void extendTo(long position) {
        count++;
        end = position + 1;
    }
}
