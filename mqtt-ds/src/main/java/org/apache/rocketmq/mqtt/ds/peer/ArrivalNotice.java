// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Part;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.DispatchRun;
import org.jspecify.annotations.Nullable;

/**
 * Tells another gateway of a message in a light queue, at a log position or {@link ArrivalListener#UNKNOWN}.
 *
 * @param message null if the gateway must read the message from the broker
 * @param isInFeed whether the message names the feed of that gateway
 * @param run null unless the notice has a message of a service
 */
public record ArrivalNotice(
        QueueName queue,
        String broker,
        long position,
        @Nullable Message message,
        Part part,
        boolean isInFeed,
        @Nullable DispatchRun run) {

    // No queue has these names.

    /** Notices of any queue were dropped. */
    static final QueueName SOME_DROPPED = new QueueName("~dropped");

    /** Notices from just before a subscription may be missing. */
    static final QueueName SOME_FORGOTTEN = new QueueName("~forgotten");

    /** The sender is about to store a message for the gateway without naming its feed. */
    static final QueueName FEED_LEFT_OUT = new QueueName("~unfed");

    /** Followed by a run of the receiver whose lease has ended. */
    private static final String RUN_ENDED = "~ended";

    ArrivalNotice(QueueName queue, String broker, long position, @Nullable Message message) {
        this(queue, broker, position, message, Part.WHOLE, false, null);
    }

    public ArrivalNotice(QueueName queue, String broker, long position) {
        this(queue, broker, position, null);
    }

    /** A notice with one of the names above. */
    static ArrivalNotice signal(QueueName name, String broker) {
        return new ArrivalNotice(name, broker, ArrivalListener.UNKNOWN);
    }

    static ArrivalNotice ofEndedRun(long run, String broker) {
        return signal(new QueueName(RUN_ENDED + run), broker);
    }

    /** Null unless this is a notice of {@link #ofEndedRun}. */
    @Nullable
    Long endedRun() {
        String name = queue.value();
        String run = name.startsWith(RUN_ENDED) ? name.substring(RUN_ENDED.length()) : "";
        return !run.isEmpty() && run.matches("[0-9]{1,18}") ? Long.valueOf(run) : null;
    }

    ArrivalNotice withoutMessage() {
        return message == null ? this : new ArrivalNotice(queue, broker, position, null, Part.WHOLE, isInFeed, null);
    }

    ArrivalNotice inFeed() {
        return new ArrivalNotice(queue, broker, position, message, part, true, run);
    }

    /** Bytes of the message. */
    int weight() {
        return message == null ? 0 : message.weight();
    }

    Key key() {
        return new Key(queue, broker, position != ArrivalListener.UNKNOWN, isInFeed, message == null ? -1 : position);
    }

    /** Combines two notices with the same key. */
    ArrivalNotice merge(ArrivalNotice other) {
        return other.position > position ? other : this;
    }

    /**
     * Notices with the same key are merged. Messages without a position may not be stored, so they stay apart. A notice
     * with a message has its position as part of the key.
     */
    record Key(QueueName queue, String broker, boolean hasPosition, boolean isInFeed, long messageAt)
            implements Comparable<Key> {

        /** Keeps hash maps fast when clients choose names with equal hash codes. */
        @Override
        public int compareTo(Key other) {
            int byQueue = queue.compareTo(other.queue);
            int byBroker = byQueue != 0 ? byQueue : broker.compareTo(other.broker);
            int byKind = byBroker != 0 ? byBroker : Boolean.compare(hasPosition, other.hasPosition);
            int byFeed = byKind != 0 ? byKind : Boolean.compare(isInFeed, other.isInFeed);
            return byFeed != 0 ? byFeed : Long.compare(messageAt, other.messageAt);
        }
    }
}
