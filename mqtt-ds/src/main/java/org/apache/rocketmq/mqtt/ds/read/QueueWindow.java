// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.port.SharedQueue.Passed;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.jspecify.annotations.Nullable;

/**
 * The latest messages of a light queue at a broker, followed by the messages that were announced and not read yet. An
 * announced message is <i>early</i> if subscribers can get it from memory. The {@link SharedQueueReader} appends what
 * it reads, and any thread calls {@link #announce}. Any thread reads; writing is guarded by this.
 */
final class QueueWindow {

    static final int MAX_MESSAGES = 4_096;

    /** A queue that never pauses would fill its window, however slow it is. Subscribers fetch older messages. */
    static final long MAX_AGE_MILLIS = 60_000;

    private final Memory memory;
    private final MemoryBudget.Entry cached;
    private volatile MessageWindow messages = MessageWindow.emptyAt(0);
    private volatile @Nullable Start start; // null until the first offset is found
    private final UnreadMessages unread;
    private long weight;
    private long announcedWeight;
    private int ticksLeft;
    private volatile boolean closed;

    /** The log position after the last message that is before the window. */
    private volatile long completeFrom;

    /** Whether the reader has not yet reached the end of the queue since its start. */
    private boolean catchingUp = true;

    /** The log position after the last message that was read. */
    private long readTo;

    /**
     * See {@link SharedQueue#unreadFrom}. Written after the messages: a session that sees nothing unread must also see
     * the message that was just read, or it would send a later message from another queue first.
     */
    private volatile long unreadFrom;

    private volatile long latestAtMostOnce = -1;
    /** The feed has shown the early messages up to this log position, and the reader confirms them later. */
    private volatile long unconfirmedTo = -1;
    /** The log positions of their entries, in ascending order. */
    private long[] unconfirmed = {};
    /** {@link #unconfirmedTo} at the last tick. The next tick releases the contents of the messages up to there. */
    private long agedTo = -1;

    private @Nullable Passed passed;

    /**
     * Where reading started, in one {@linkplain Broker#offsetGeneration generation of offsets}. Messages from the log position on are at or after the offset.
     *
     * @param ownEntries before the offset, without those of the bucket; -1 if that is not known
     */
    record Start(long offset, long position, long offsetGeneration, long ownEntries) {
        Start(long offset, long position, long offsetGeneration) {
            this(offset, position, offsetGeneration, -1);
        }

        /** Whether the entry before the offset was read. */
        boolean isProven() {
            return position != Broker.NOWHERE;
        }

        boolean hasBoundary() {
            return offsetGeneration < 0;
        }

        long logGeneration() {
            return hasBoundary() ? ~offsetGeneration : offsetGeneration;
        }
    }

    QueueWindow(Memory memory) {
        this.unread = new UnreadMessages(memory.clock);
        this.memory = memory;
        this.cached = memory.budget.newEntry(this::clear); // subscribers then fetch for themselves
    }

    MessageWindow messages() {
        cached.touch();
        return messages;
    }

    /** Null until the first offset is found. Must be read before {@link #messages}. */
    @Nullable
    Start start() {
        return start;
    }

    long unreadFrom() {
        return unreadFrom;
    }

    long latestAtMostOnce() {
        return latestAtMostOnce;
    }

    /** The reader is at the end of the queue. Returns false if it was there before. */
    synchronized boolean markCaughtUp() {
        boolean isFirstTime = catchingUp;
        catchingUp = false;
        updateUnread();
        return isFirstTime;
    }

    synchronized boolean isCatchingUp() {
        return catchingUp;
    }

    /**
     * A session sends no message behind {@link #unreadFrom} from its other queues. That holds while this queue may have
     * an earlier message that the session cannot get yet: in its backlog, or announced without content [MQTT-4.6.0-5].
     */
    private void updateUnread() {
        unreadFrom = catchingUp || unread.hasUnavailable() ? readTo : Long.MAX_VALUE;
    }

    private void note(Message message, long position) {
        if (message.qos() == Qos.AT_MOST_ONCE && position > latestAtMostOnce) {
            latestAtMostOnce = position;
        }
    }

    long end() {
        return messages.end();
    }

    /**
     * The offset of the first message at or after a log position, or the {@link #end}. Empty if it may be before the
     * window.
     */
    OptionalLong find(long position) {
        MessageWindow now = messages;
        long offset = now.firstFrom(position);
        // If the first message of the window is the match, an earlier match may have left the window.
        // (QueueWindowTest#knowsWhereRemovedMessagesEnd) completeFrom is read after the messages, and written before
        // they leave, so it is never older than they are.
        return offset > now.first() || position >= completeFrom ? OptionalLong.of(offset) : OptionalLong.empty();
    }

    /** Whether the queue has no message at or after a log position. False if that is not known. */
    boolean hasNothingFrom(long position) {
        OptionalLong found = find(position);
        return found.isPresent()
                && found.getAsLong() == end()
                && messages.early().size() == 0;
    }

    boolean hasReadMessages() {
        Start now = start;
        return now != null && end() > now.offset();
    }

    /**
     * A message was announced. Returns whether subscribers can get it now, before it is read.
     *
     * @param content null if it must be read
     */
    synchronized boolean announce(long position, @Nullable Content content) {
        if (content != null) {
            note(content.message(), position);
        }
        if (closed || !unread.announce(position, content, memory.announcedLimit(announcedWeight))) {
            updateUnread();
            return false;
        }
        replace(messages);
        return true;
    }

    /** See {@link UnreadMessages#contents}. */
    synchronized Map<Long, Message> announced() {
        return unread.contents();
    }

    /** Whether subscribers can get the message at a log position before it is read. */
    boolean hasEarly(long position) {
        MessageWindow early = messages.early();
        for (long number = early.first(); number < early.end(); number++) {
            if (early.get(number).commitLogOffset() == position) {
                return true;
            }
        }
        return false;
    }

    /** Forgets the announced messages: they do not appear in the queue. */
    synchronized void forgetAnnounced() {
        unconfirmedTo = -1;
        unread.clear();
        replace(messages);
    }

    /** Begins a new generation of the window, unless this is the first start. */
    synchronized void startAt(Start next) {
        // The reader starts again because the broker has lost messages or the queue. (If only a boundary has changed
        // the offsets, nothing is lost.) The announced messages may be gone, so subscribers must not wait for them.
        // (QueueWindowTest#aStartInANewLogForgetsTheAnnouncedMessages) Or the broker still has them. So the session's
        // other queues wait until this queue is read to its end, or they would overtake these messages [MQTT-4.6.0-5].
        // (QueueWindowTest#aStartInANewLogHoldsOtherQueuesBackUntilTheEndIsRead_MQTT_4_6_0_5)
        if (start != null
                && (start.logGeneration() != next.logGeneration() || start.hasBoundary() == next.hasBoundary())) {
            unread.clear();
            catchingUp = true;
        }
        completeFrom = next.position();
        // A new generation makes subscribers look up their offsets again. The first start needs that only behind a
        // boundary: a subscriber that came before the start is at offset 0, far from the offsets there.
        // (QueueWindowTest#theFirstStartIsANewGenerationOnlyBehindABoundary)
        replace(MessageWindow.emptyAt(
                next.offset(), start == null && !next.hasBoundary() ? 0 : messages.generation() + 1));
        start = next; // last, so that a thread that reads the start first never finds an older window
    }

    void append(List<StoredMessage> added) {
        add(added);
        memory.budget.trim();
    }

    private synchronized void add(List<StoredMessage> added) {
        if (closed) {
            return;
        }
        for (StoredMessage entry : added) {
            if (entry.isDeliverable()) {
                note(entry.message(), entry.commitLogOffset());
            }
            entry.parts().forEach(part -> note(part.message(), part.commitLogOffset()));
        }
        readTo = added.get(added.size() - 1).commitLogOffset() + 1;
        unread.readTo(readTo - 1);
        MessageWindow next = withoutOld(added).append(added, MAX_MESSAGES, memory.windowLimit());
        removeUntil(next.first());
        replace(next);
    }

    /**
     * Drops old messages, at most two for each new message, and none while the reader catches up. The messages of a
     * backlog are all old, and a subscriber may be about to take them.
     * See {@code QueueWindowTest#queueThatNeverPausesKeepsOnlyItsLastMinute}.
     */
    private MessageWindow withoutOld(List<StoredMessage> added) {
        long oldestMillis = added.get(0).storedAtMillis() - MAX_AGE_MILLIS;
        long first = messages.first();
        long limit = catchingUp ? first : Math.min(messages.end(), first + 2L * added.size());
        while (first < limit && messages.get(first).storedAtMillis() < oldestMillis) {
            first++;
        }
        return messages.from(first);
    }

    /** Continues at a later offset: the messages before it have expired at the broker. */
    synchronized void skipTo(long offset) {
        removeUntil(messages.end());
        replace(MessageWindow.emptyAt(offset, messages.generation()));
    }

    long unconfirmedTo() {
        return unconfirmedTo;
    }

    /**
     * The feed has shown the entry of an early message, and the reader confirms it later. Such messages stay early for
     * long, so they lose their contents after a tick.
     */
    synchronized void leaveUnconfirmed(long position) {
        // If all earlier unconfirmed entries have been read, the list begins again.
        unconfirmed = unconfirmedTo < readTo ? new long[1] : Arrays.copyOf(unconfirmed, unconfirmed.length + 1);
        unconfirmed[unconfirmed.length - 1] = position;
        unconfirmedTo = position;
    }

    /** Whether the feed has shown the entry at a log position, so that subscribers know of its messages. */
    synchronized boolean isUnconfirmed(long position) {
        return position <= unconfirmedTo && Arrays.binarySearch(unconfirmed, position) >= 0;
    }

    synchronized @Nullable Passed passed() {
        return passed;
    }

    /**
     * Continues at a later offset, and returns how many messages are left out. Subscribers could get all of them early.
     *
     * @param position log position between the entries that are left out and the next one
     */
    synchronized int passTo(long offset, long position) {
        List<Long> positions = new ArrayList<>();
        MessageWindow early = unread.early();
        for (long number = early.first(); number < early.end(); number++) {
            if (early.get(number).commitLogOffset() <= position) {
                positions.add(early.get(number).commitLogOffset());
            }
        }
        passed = new Passed(messages.generation(), end(), offset, positions, position);
        readTo = position + 1;
        completeFrom = readTo;
        unread.readTo(position);
        replace(MessageWindow.emptyAt(offset, messages.generation()));
        return positions.size();
    }

    /**
     * Continues at a later entry. Subscribers have to fetch the entries before it. These were not read, so any may be
     * of QoS 0.
     */
    synchronized void leaveOutBefore(StoredMessage entry) {
        completeFrom = entry.commitLogOffset();
        latestAtMostOnce = Math.max(latestAtMostOnce, entry.commitLogOffset() - 1);
        replace(MessageWindow.emptyAt(entry.offset(), messages.generation()));
    }

    synchronized void clear() {
        skipTo(end());
    }

    /**
     * The only subscriber has passed all messages up to an end. Does nothing if the reader has appended entries
     * meanwhile, which the subscriber would have to fetch again.
     * See {@code SharedQueueReaderTest#aWindowKeepsItsMessagesUntilItsOnlySubscriberHasPassedAllOfThem}.
     */
    synchronized void clearAt(long end) {
        if (end == end()) {
            clear();
        }
    }

    /** Returns whether the window is new to the {@link QuietWindows}. */
    synchronized boolean keepFor(int ticks) {
        boolean isNew = ticksLeft == 0;
        ticksLeft = Math.max(ticksLeft, ticks);
        return isNew;
    }

    /** Counts a tick of the {@link QuietWindows}, and returns whether the window was cleared. */
    synchronized boolean clearIfDue() {
        if (agedTo >= readTo) {
            unread.release(agedTo);
            replace(messages);
        }
        agedTo = unconfirmedTo > agedTo ? unconfirmedTo : -1;
        if (--ticksLeft == 0) {
            passed = null;
            clear();
        }
        return ticksLeft == 0;
    }

    boolean isClosed() {
        return closed;
    }

    synchronized void close() {
        closed = true;
        unread.clear();
        clear();
    }

    private void removeUntil(long offset) {
        if (offset > messages.first()) {
            completeFrom = messages.get(offset - 1).commitLogOffset() + 1;
        }
    }

    private void replace(MessageWindow next) {
        long weightBefore = weight;
        weight = next.weight() + unread.weight();
        memory.add(weight - weightBefore);
        memory.budget.add(Use.ANNOUNCED, unread.weight() - announcedWeight);
        announcedWeight = unread.weight();
        cached.resize(next.weightInMemory());
        messages = next.withEarly(unread.early());
        updateUnread();
    }

    /** Counts the memory of all message windows of a node and limits the size of one window. Any thread. */
    static final class Memory {

        /** Bytes of one window while the node has memory left. */
        private static final long LARGE_WINDOW = 4 << 20;

        /** Bytes of one window when the node's memory is scarce. */
        private static final long SMALL_WINDOW = 64 << 10;

        final MemoryBudget budget;
        private final InstantSource clock;
        private final AtomicLong used = new AtomicLong();

        Memory(MemoryBudget budget, InstantSource clock) {
            this.clock = clock;
            this.budget = budget;
        }

        void add(long bytes) {
            used.addAndGet(bytes);
        }

        long windowLimit() {
            return budget.isScarce() ? SMALL_WINDOW : LARGE_WINDOW;
        }

        /** For a window with so many announced bytes. Large messages leave room for the small ones of other queues. */
        long announcedLimit(long present) {
            return Math.min(LARGE_WINDOW, present + budget.room(Use.ANNOUNCED) / 2);
        }

        long used() {
            return used.get();
        }
    }
}
