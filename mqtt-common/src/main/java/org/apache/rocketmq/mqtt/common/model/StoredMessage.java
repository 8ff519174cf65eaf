// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a light queue.
 *
 * @param message the message to deliver if {@link #isDeliverable}
 * @param offset offset in the light queue, without gaps from 0
 * @param commitLogOffset offset in the broker's commit log, in bytes; grows with {@code offset}
 * @param storedAtMillis when the broker stored the message, by its clock, in Unix milliseconds
 * @param attempts number of earlier deliveries to the client; only retries and redelivered dead letters have any
 * @param parts the messages that the entry refers to, if it has none of its own; ordered by their commit log offsets, which
 *     are not above that of the entry. Their offsets are negative, and tell the store where to read them again
 * @param isRouted false if only the queues that its sender has named are sure to get it, and not those of all matching filters
 * @param carried null unless the entry is a copy for an absent session. Then {@code storedAtMillis} is that of the original
 */
public record StoredMessage(
        Message message,
        long offset,
        long commitLogOffset,
        long storedAtMillis,
        int attempts,
        List<StoredMessage> parts,
        boolean isRouted,
        @Nullable Carried carried) {

    private static final Message NONE =
            new Message(new TopicName("$none"), Payload.EMPTY, Qos.AT_MOST_ONCE, false, null);

    public StoredMessage {
        parts = List.copyOf(parts);
    }

    public StoredMessage(
            Message message,
            long offset,
            long commitLogOffset,
            long storedAtMillis,
            int attempts,
            List<StoredMessage> parts,
            boolean isRouted) {
        this(message, offset, commitLogOffset, storedAtMillis, attempts, parts, isRouted, null);
    }

    public StoredMessage(
            Message message,
            long offset,
            long commitLogOffset,
            long storedAtMillis,
            int attempts,
            List<StoredMessage> parts) {
        this(message, offset, commitLogOffset, storedAtMillis, attempts, parts, true);
    }

    public StoredMessage(Message message, long offset, long commitLogOffset, long storedAtMillis, int attempts) {
        this(message, offset, commitLogOffset, storedAtMillis, attempts, List.of());
    }

    public StoredMessage(Message message, long offset, long commitLogOffset, long storedAtMillis) {
        this(message, offset, commitLogOffset, storedAtMillis, 0);
    }

    /** An entry that is not an application message. Readers skip it, and the offsets stay without gaps. */
    public static StoredMessage undeliverable(long offset, long commitLogOffset, long storedAtMillis) {
        return new StoredMessage(NONE, offset, commitLogOffset, storedAtMillis);
    }

    /** An entry that refers to several messages. Readers deliver these instead. */
    public static StoredMessage ofParts(
            long offset, long commitLogOffset, long storedAtMillis, List<StoredMessage> parts) {
        return new StoredMessage(NONE, offset, commitLogOffset, storedAtMillis, 0, parts);
    }

    /** One of the {@link #parts} of an entry, with its number among all that were stored together. */
    public static StoredMessage part(Message message, int number, long commitLogOffset, long storedAtMillis) {
        return new StoredMessage(message, -1L - number, commitLogOffset, storedAtMillis);
    }

    /** The first of the {@link #parts}, or this entry if it has none. */
    public StoredMessage firstMessage() {
        return parts.isEmpty() ? this : parts.get(0);
    }

    /** The approximate size in memory, in bytes. */
    public int weight() {
        int weight = message.weight();
        for (int i = 0; i < parts.size(); i++) {
            weight += parts.get(i).weight();
        }
        return weight;
    }

    @SuppressWarnings("ReferenceEquality") // a client may publish a message that equals NONE
    public boolean isDeliverable() {
        return message != NONE;
    }
}
