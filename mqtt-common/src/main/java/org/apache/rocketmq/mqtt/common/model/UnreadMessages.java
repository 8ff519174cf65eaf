// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    /** The same messages as {@link #early}. */
    private final ArrayDeque<StoredMessage> shown = new ArrayDeque<>(2);

    /** Begins with a message without content, unless it is empty. */
    private final ArrayDeque<Announced> held = new ArrayDeque<>(2);

    /** Most queues of a fleet have one, for which a set would be six times as large. */
    private long[] streams = {};

    private final InstantSource clock;
    private long heldWeight;
    /** Of the early messages that have only their position left. */
    private long releasedWeight;

    private long readTo = -1;

    /** @param clock gives announced messages their time */
    public UnreadMessages(InstantSource clock) {
        this.clock = clock;
    }

    /** @param content null if the message must be read */
    private record Announced(long position, @Nullable Content content) {
        int weight() {
            return content == null ? 0 : content.message().weight();
        }
    }

    /**
     * The content of an announced message.
     *
     * @param stream a gateway announces the messages of each publisher and topic in order as long as it uses the same
     *     stream. When it may have failed to announce one, it starts another
     */
    public record Content(Message message, long stream, Part part) {

        public Content(Message message, long stream) {
            this(message, stream, Part.WHOLE);
        }
    }

    /**
     * The place of a message among the {@linkplain StoredMessage#parts parts} of an entry.
     *
     * @param number among all messages that were stored together
     * @param inQueue how many of them belong to this light queue
     * @param inAll how many there are
     */
    public record Part(int number, int inQueue, int inAll) {

        /** The message has an entry of its own in the queue. */
        public static final Part WHOLE = new Part(-1, 1, 1);

        public boolean isWhole() {
            return number < 0;
        }
    }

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
        Content kept = content == null || isFirst || !hasRoom(content.message(), maxWeight) ? null : content;
        if (kept != null && held.isEmpty()) {
            show(position, kept);
            return true;
        }
        hold(new Announced(position, kept));
        return false;
    }

    private boolean isNew(long stream) {
        for (long known : streams) {
            if (known == stream) {
                return false;
            }
        }
        streams = Arrays.copyOf(streams, streams.length % MOST_STREAMS + 1);
        streams[streams.length - 1] = stream;
        return true;
    }

    private boolean hasRoom(Message message, long maxWeight) {
        return early.size() + held.size() < MOST && weight() + message.weight() <= maxWeight;
    }

    private void show(long position, Content content) {
        long now = clock.millis();
        StoredMessage next = content.part().isWhole()
                ? new StoredMessage(content.message(), early.end(), position, now)
                : StoredMessage.ofParts(
                        early.end(),
                        position,
                        now,
                        List.of(StoredMessage.part(
                                content.message(), content.part().number(), position, now)));
        early = early.append(List.of(next), MOST, Long.MAX_VALUE);
        shown.addLast(next);
        dropReadEntries();
    }

    private void dropReadEntries() {
        while (shown.size() > early.size()) {
            StoredMessage read = shown.removeFirst();
            releasedWeight -= isReleased(read) ? read.weight() : 0;
        }
    }

    private static boolean isReleased(StoredMessage entry) {
        return !entry.firstMessage().isDeliverable();
    }

    /** Keeps only the positions of the {@link #early} messages up to a commit log offset. */
    public void release(long position) {
        List<StoredMessage> entries = new ArrayList<>(shown.size());
        for (int left = shown.size(); left > 0; left--) {
            StoredMessage entry = shown.removeFirst();
            if (entry.commitLogOffset() <= position && !isReleased(entry)) {
                entry = StoredMessage.undeliverable(entry.offset(), entry.commitLogOffset(), entry.storedAtMillis());
                releasedWeight += entry.weight();
            }
            shown.addLast(entry);
            entries.add(entry);
        }
        early = MessageWindow.emptyAt(early.first()).append(entries, MOST, Long.MAX_VALUE);
    }

    private void hold(Announced announced) {
        Announced last = held.peekLast();
        if (announced.content() == null && last != null && last.content() == null) {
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
        dropReadEntries();
        Announced next;
        while ((next = held.peekFirst()) != null && (next.content() != null || next.position() <= readTo)) {
            held.removeFirst();
            heldWeight -= next.weight();
            if (next.content() != null && next.position() > readTo) {
                show(next.position(), next.content());
            }
        }
    }

    /** Forgets all messages: they are lost, or will be read. */
    public void clear() {
        early = MessageWindow.emptyAt(early.end());
        shown.clear();
        held.clear();
        streams = new long[0];
        heldWeight = 0;
        releasedWeight = 0;
    }

    /** The available messages, numbered without gaps. Those read meanwhile may still be among them. */
    public MessageWindow early() {
        return early;
    }

    /** The messages that were announced with their content, by their commit log offsets. */
    public Map<Long, Message> contents() {
        Map<Long, Message> contents = new HashMap<>();
        for (long number = early.first(); number < early.end(); number++) {
            StoredMessage each = early.get(number).firstMessage();
            if (each.isDeliverable()) {
                contents.put(each.commitLogOffset(), each.message());
            }
        }
        for (Announced each : held) {
            if (each.content() != null) {
                contents.put(each.position(), each.content().message());
            }
        }
        return contents;
    }

    /** Whether a message was announced that is neither read nor available. */
    public boolean hasUnavailable() {
        return !held.isEmpty();
    }

    public long weight() {
        return early.weight() - releasedWeight + heldWeight;
    }
}
