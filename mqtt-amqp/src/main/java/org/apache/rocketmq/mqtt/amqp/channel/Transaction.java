// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.amqp.codec.Command;
import org.jspecify.annotations.Nullable;

/** Keeps the messages that a channel has published since its last commit or rollback. Event loop only. */
final class Transaction {
    /** What the objects of a message, and those of each value in its headers, need beyond their frames. */
    private static final int BYTES_OF_MESSAGE = 300;

    private static final int BYTES_OF_VALUE = 100;

    private final ConnectionContext connection;
    private final ArrayDeque<Command> messages = new ArrayDeque<>();
    private long bytes;
    private long beganAtNanos;
    private boolean isCommitting;

    Transaction(ConnectionContext connection) {
        this.connection = connection;
    }

    void add(Command publish) {
        long weight = BYTES_OF_MESSAGE
                + publish.size()
                + weightOf(
                        Objects.requireNonNull(publish.content()).properties().getHeaders());
        connection.transactions().take(weight);
        beganAtNanos = isEmpty() ? connection.nanoTime() : beganAtNanos;
        bytes += weight;
        messages.add(publish);
    }

    private static long weightOf(@Nullable Object value) {
        if (value instanceof Map<?, ?> table) {
            return weightOf(table.values());
        }
        return value instanceof Collection<?> values
                ? values.stream()
                        .mapToLong(each -> BYTES_OF_VALUE + weightOf(each))
                        .sum()
                : 0;
    }

    /** The next messages of a commit: as many as a client may have on their way to the store. Empty after the last. */
    List<Command> nextToStore() {
        isCommitting = true;
        int most = connection.session().settings().maxUnansweredPublishes();
        long room = connection.session().settings().maxUnansweredBytes();
        List<Command> next = new ArrayList<>();
        while (!messages.isEmpty() && next.size() < most && room > 0) {
            room -= messages.element().size();
            next.add(messages.remove());
        }
        return next;
    }

    boolean isCommitting() {
        return isCommitting;
    }

    /** Stays false until a commit has stored the last message. */
    boolean isEmpty() {
        return bytes == 0;
    }

    /** Whether a client keeps the memory for longer than it may keep an unacknowledged message. */
    boolean isOverdue() {
        return !isEmpty()
                && !isCommitting
                && connection.nanoTime() - beganAtNanos
                        > connection.services().consumerTimeout().toNanos();
    }

    /** Begins the next transaction. */
    void clear() {
        messages.clear();
        connection.transactions().release(bytes);
        bytes = 0;
        isCommitting = false;
    }
}
