// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.queue;

import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/**
 * The optional arguments of a named queue. Any other value than {@link #NONE} needs the feature {@code FLEETS}.
 *
 * @param deadLetters where the messages go that the queue gives up; null if it has no dead-letter exchange
 * @param hasZeroTtl whether a message expires unless a consumer has room for it when it arrives
 * @param maxLength most messages that no consumer has; the oldest ones leave
 * @param maxBytes the same for the sum of their payloads
 * @param deliveryLimit how often consumers may return a message
 * @param maxPriority 0 if the priorities of messages are ignored
 * @param isSingleActive whether one consumer at a time gets all messages
 */
public record QueuePolicy(
        @Nullable Target deadLetters,
        boolean hasZeroTtl,
        long maxLength,
        long maxBytes,
        long deliveryLimit,
        int maxPriority,
        boolean isSingleActive) {
    public static final long UNLIMITED = Long.MAX_VALUE;
    public static final QueuePolicy NONE = new QueuePolicy(null, false, UNLIMITED, UNLIMITED, UNLIMITED, 0, false);

    static final Codec<QueuePolicy> FORMAT = Codec.record(
            QueuePolicy.class,
            Codec.record(Target.class, Codec.TEXT, Codec.TEXT.optional(), PeerCodecs.PERSON.optional())
                    .optional(),
            Codec.FLAG,
            Codec.NUMBER,
            Codec.NUMBER,
            Codec.NUMBER,
            Codec.SMALL,
            Codec.FLAG);

    /**
     * A dead-letter exchange.
     *
     * @param routingKey null if each message keeps its key
     * @param author has declared the queue, and must be allowed to publish each dead letter; null until it is declared
     */
    public record Target(
            String exchange,
            @Nullable String routingKey,
            @Nullable Person author) {}

    QueuePolicy declaredBy(@Nullable Person author) {
        Target target = deadLetters == null ? null : new Target(deadLetters.exchange, deadLetters.routingKey, author);
        return new QueuePolicy(target, hasZeroTtl, maxLength, maxBytes, deliveryLimit, maxPriority, isSingleActive);
    }

    public boolean limitsLength() {
        return maxLength != UNLIMITED || maxBytes != UNLIMITED;
    }

    /** Whether the queue must look at its messages although no consumer takes them. */
    public boolean readsAhead() {
        return deadLetters != null || limitsLength() || maxPriority > 0;
    }
}
