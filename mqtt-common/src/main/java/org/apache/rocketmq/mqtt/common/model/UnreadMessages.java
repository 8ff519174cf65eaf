// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a light queue that were announced to this gateway and not yet read from the broker, in the order of
 * their announcement. Those that were announced with their content are {@linkplain #early available} at once, except
 * behind one without content: it must be read first, since it may be an earlier message of the same publisher
 * [MQTT-4.6.0-5]. Not thread-safe.
 */
public final class UnreadMessages {

    static final int MOST = 1_024;

    /** More streams than a cluster has gateways. Afterwards, the next announcements count as the first ones. */
    private static final int MOST_STREAMS = 256;

    private MessageWindow early = MessageWindow.emptyAt(0);
    /** Begins with a message without content, unless it is empty. */
    private final ArrayDeque<Announced> held = new ArrayDeque<>(2);

    private final Set<Long> streams = new HashSet<>(2);
    private long heldWeight;
    private long readTo = -1;

    private record Announced(long position, @Nullable Message message) {
        int weight() {
            return message == null ? 0 : message.weight();
        }
    }

    /**
     * The content of an announced message.
     *
     * @param stream a gateway announces the messages of each publisher and topic in order as long as it uses the same
     *     stream. When it may have failed to announce one, it starts another
     */
    public record Content(Message message, long stream) {}

    /**
     * Adds a message, unless it was read already.
     *
     * @param position offset in the commit log
     * @param content null if the message must be read from the broker
     * @param maxWeight limit for all messages in memory, in bytes; above it the content is dropped
     * @return whether the message is available now
     */
    public boolean announce(long position, @Nullable Content content, long maxWeight) {
        if (position <= readTo) {
            return false;
        }
        // Earlier messages of a new stream may have been announced before there was a subscriber.
        boolean isFirst = content != null && isNew(content.stream());
        Message message =
                content == null || isFirst || !hasRoom(content.message(), maxWeight) ? null : content.message();
        Announced announced = new Announced(position, message);
        if (message != null && held.isEmpty()) {
            show(announced, message);
            return true;
        }
        hold(announced);
        return false;
    }

    private boolean isNew(long stream) {
        if (streams.size() >= MOST_STREAMS) {
            streams.clear();
        }
        return streams.add(stream);
    }

    private boolean hasRoom(Message message, long maxWeight) {
        return early.size() + held.size() < MOST && weight() + message.weight() <= maxWeight;
    }

    private void show(Announced announced, Message message) {
        StoredMessage next = new StoredMessage(message, early.end(), announced.position(), System.currentTimeMillis());
        early = early.append(List.of(next), MOST, Long.MAX_VALUE);
    }

    private void hold(Announced announced) {
        Announced last = held.peekLast();
        if (announced.message() == null && last != null && last.message() == null) {
            held.removeLast();
            held.addLast(new Announced(Math.max(last.position(), announced.position()), null));
        } else {
            held.addLast(announced);
            heldWeight += announced.weight();
        }
    }

    /** All messages of the queue up to a commit log offset were read. This can make others available. */
    public void readTo(long position) {
        readTo = Math.max(readTo, position);
        long unread = early.first();
        while (unread < early.end() && early.get(unread).commitLogOffset() <= readTo) {
            unread++;
        }
        early = early.from(unread); // a reader skips the others that were read
        Announced next;
        while ((next = held.peekFirst()) != null && (next.message() != null || next.position() <= readTo)) {
            held.removeFirst();
            heldWeight -= next.weight();
            if (next.message() != null && next.position() > readTo) {
                show(next, next.message());
            }
        }
    }

    /** Forgets all messages: they are lost, or will be read. */
    public void clear() {
        early = MessageWindow.emptyAt(early.end());
        held.clear();
        streams.clear();
        heldWeight = 0;
    }

    /** The available messages, numbered without gaps. Those read meanwhile may still be among them. */
    public MessageWindow early() {
        return early;
    }

    /** Whether a message was announced that is neither read nor available. */
    public boolean hasUnavailable() {
        return !held.isEmpty();
    }

    public long weight() {
        return early.weight() + heldWeight;
    }
}
