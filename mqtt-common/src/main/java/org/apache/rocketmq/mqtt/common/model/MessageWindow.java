// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The latest messages of one light queue, in offset order without gaps: {@code first() <= offset < end()}. Behind them
 * come the {@link #early} messages.
 *
 * <p>Immutable and safe for any number of reading threads. One writer creates each window from the previous one with
 * {@link #append}. Windows share an array, and each reads only the part before its own {@link #end}.
 */
public final class MessageWindow {

    private static final StoredMessage[] NO_SLOTS = {};
    private static final MessageWindow NO_MESSAGES = emptyAt(0);

    private final long generation;
    private final StoredMessage[] slots;
    private final int start;
    private final int size;
    private final long first;
    private final long weight;

    /** The total weight of removed messages that are still in the array, before {@link #start}. */
    private final long removedWeight;

    /** Null if there are none. */
    private final @Nullable MessageWindow early;

    private MessageWindow(
            long generation,
            StoredMessage[] slots,
            int start,
            int size,
            long first,
            long weight,
            long removedWeight,
            @Nullable MessageWindow early) {
        this.generation = generation;
        this.slots = slots;
        this.start = start;
        this.size = size;
        this.first = first;
        this.weight = weight;
        this.removedWeight = removedWeight;
        this.early = early;
    }

    /** An empty window. The next message has the given offset. */
    public static MessageWindow emptyAt(long offset) {
        return emptyAt(offset, 0);
    }

    public static MessageWindow emptyAt(long offset, long generation) {
        return new MessageWindow(generation, NO_SLOTS, 0, 0, offset, 0, 0, null);
    }

    /** The generation of the queue. Offsets of different generations cannot be compared. */
    public long generation() {
        return generation;
    }

    /** The offset of the oldest message in the window; equal to {@link #end} if the window is empty. */
    public long first() {
        return first;
    }

    /** The offset after the newest message in the window. */
    public long end() {
        return first + size;
    }

    public int size() {
        return size;
    }

    /** The total weight of the messages, without the early ones. */
    public long weight() {
        return weight;
    }

    /** The weight of all messages that the window keeps in memory, including removed ones. */
    public long weightInMemory() {
        return weight + removedWeight;
    }

    /**
     * The messages that a reader of the whole window may take next, although their queue offsets are not known yet: see
     * {@link UnreadMessages}. In this inner window, the offset of a message is its number. A reader that has taken a
     * message meets it again behind {@link #end}, at the same commit log offset. A message that is not {@linkplain
     * StoredMessage#isDeliverable deliverable} has left the memory, and must be read.
     */
    public MessageWindow early() {
        return early == null ? NO_MESSAGES : early;
    }

    /** The same window with other {@link #early} messages. */
    public MessageWindow withEarly(MessageWindow messages) {
        MessageWindow next = messages.size == 0 ? null : messages;
        return next == early
                ? this
                : new MessageWindow(generation, slots, start, size, first, weight, removedWeight, next);
    }

    /** @throws IndexOutOfBoundsException unless {@code first() <= offset < end()} */
    public StoredMessage get(long offset) {
        if (offset < first || offset >= end()) {
            throw new IndexOutOfBoundsException(
                    "offset: " + offset + " (expected: " + first + ".." + (end() - 1) + ")");
        }
        return slots[start + (int) (offset - first)];
    }

    /** The offset of the first message at or after a commit log offset; {@link #end} if there is none. */
    public long firstFrom(long commitLogOffset) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (slots[start + middle].commitLogOffset() < commitLogOffset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return first + low;
    }

    /**
     * Returns a window with messages added at the end. Removes the oldest messages while the window exceeds its limits,
     * but never the added ones. Only the writer calls this, and only on the newest window.
     *
     * <p>Removed messages stay in the shared array until they weigh more than the new window.
     *
     * @param more consecutive messages, the first at {@link #end}
     * @param maxCount maximum number of messages
     * @param maxWeight maximum total weight, in bytes
     */
    public MessageWindow append(List<StoredMessage> more, int maxCount, long maxWeight) {
        long weightAfter = weight;
        long next = end();
        for (StoredMessage message : more) {
            if (message.offset() != next) {
                throw new IllegalArgumentException("offset: " + message.offset() + " (expected: " + next + ")");
            }
            next++;
            weightAfter += message.weight();
        }
        int drop = 0;
        long removed = 0;
        while (drop < size && (size - drop + more.size() > maxCount || weightAfter - removed > maxWeight)) {
            removed += slots[start + drop++].weight();
        }
        return replace(drop, more, weightAfter - removed, removedWeight + removed);
    }

    /** Returns a window without the messages before an offset. Only the writer calls this. */
    public MessageWindow from(long offset) {
        int drop = 0;
        long removed = 0;
        while (drop < size && first + drop < offset) {
            removed += slots[start + drop++].weight();
        }
        return drop == 0 ? this : replace(drop, List.of(), weight - removed, removedWeight + removed);
    }

    /** Removes the oldest messages and adds others at the end. */
    private MessageWindow replace(int drop, List<StoredMessage> more, long weightAfter, long removed) {
        long removedWeightAfter = removed;
        int kept = size - drop;
        int total = kept + more.size();
        StoredMessage[] target = slots;
        int from = start + drop;
        if (from + total > slots.length || removedWeightAfter > weightAfter) {
            target = total == 0 ? NO_SLOTS : new StoredMessage[total * 2];
            System.arraycopy(slots, from, target, 0, kept);
            from = 0;
            removedWeightAfter = 0;
        }
        for (int i = 0; i < more.size(); i++) {
            target[from + kept + i] = more.get(i);
        }
        return new MessageWindow(generation, target, from, total, first + drop, weightAfter, removedWeightAfter, early);
    }
}
