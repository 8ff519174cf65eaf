// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.queue;

import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.DottedFilters;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.jspecify.annotations.Nullable;

/**
 * What a count needs to know of one message, or of consecutive ones in a light queue. Times are Unix milliseconds.
 *
 * @param atMostOnce how many of them have QoS 0
 * @param firstExpiry {@link Lifetimes#FOREVER} if none expires
 * @param isOrdinary whether the filters alone are known to route them: none has dots or a routing note, or comes from
 *     a queue or a bridge
 * @param head the message, perhaps without its payload; null for several, and for one of a burst that was not read
 */
public record MessageRun(
        int messages,
        int atMostOnce,
        long firstPosition,
        long lastPosition,
        long firstStoredAt,
        long lastStoredAt,
        long firstExpiry,
        long lastExpiry,
        boolean isOrdinary,
        @Nullable Message head) {

    public static MessageRun of(Message head, long position, long storedAtMillis) {
        return of(Lifetimes.of(head), position, storedAtMillis, head);
    }

    /** @param lifetime of one message */
    public static MessageRun of(Lifetimes lifetime, long position, long storedAtMillis, @Nullable Message head) {
        long expiry = Math.max(lifetime.atMostOnceUntil(), lifetime.othersUntil());
        boolean isOrdinary = head != null
                && !DottedFilters.apply(head.topic())
                && !isDeadLetter(head)
                && !isOfBridge(head)
                && RoutingNote.of(head).isEmpty();
        return new MessageRun(
                1,
                (int) lifetime.atMostOnce(),
                position,
                position,
                storedAtMillis,
                storedAtMillis,
                expiry,
                expiry,
                isOrdinary,
                head);
    }

    private static boolean isOfBridge(Message message) {
        ClientId publisher = message.publisher();
        return publisher != null && Forward.isSession(publisher);
    }

    /** Whether a named queue has published it. */
    public static boolean isDeadLetter(Message message) {
        ClientId publisher = message.publisher();
        return publisher != null && QueueIds.isSession(publisher);
    }

    public MessageRun plus(MessageRun later) {
        return new MessageRun(
                messages + later.messages,
                atMostOnce + later.atMostOnce,
                firstPosition,
                later.lastPosition,
                Math.min(firstStoredAt, later.firstStoredAt),
                Math.max(lastStoredAt, later.lastStoredAt),
                Math.min(firstExpiry, later.firstExpiry),
                Math.max(lastExpiry, later.lastExpiry),
                isOrdinary && later.isOrdinary,
                null);
    }
}
