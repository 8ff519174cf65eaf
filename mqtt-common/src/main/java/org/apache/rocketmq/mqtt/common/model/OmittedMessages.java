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

    public boolean includes(String at, long position) {
        return from <= position && position < end && broker.equals(at);
    }

    /** Adds the next message of the queue. */
    public void extendTo(long position) {
        end = position + 1;
    }
}
