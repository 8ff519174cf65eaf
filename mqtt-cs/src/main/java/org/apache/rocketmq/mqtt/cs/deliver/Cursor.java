// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.backlog.QueueTally;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRun;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.port.SharedQueue.Passed;
import org.apache.rocketmq.mqtt.common.port.SharedQueue.Slice;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Expiry;
import org.apache.rocketmq.mqtt.cs.deliver.position.EarlyScan;
import org.apache.rocketmq.mqtt.cs.deliver.position.FetchedMessages;
import org.apache.rocketmq.mqtt.cs.deliver.position.PositionHeap;
import org.apache.rocketmq.mqtt.cs.deliver.position.SentAhead;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The position of one session in one light queue at one broker. It reads from the window that all subscribers share, and
 * fetches messages of its own if it falls behind. Event loop only; created when the first messages arrive from the
 * broker, ends with its subscription or when the queue is idle.
 */
final class Cursor {

    /** The position of the next message if there is none. */
    static final long NONE = PositionHeap.NONE;

    private static final Logger LOG = LoggerFactory.getLogger(Cursor.class);
    private static final int MAX_PER_FETCH = 32;
    private static final int INITIAL_MESSAGE_SIZE = 512;

    private final DeliveryContext context;
    private final SentAhead sentAhead;
    private final Listener listener;
    private final EarlyScan early = new EarlyScan();
    private final long from;

    private SharedQueue queue;
    private State state = State.UNLOCATED;
    /** Queue offset of the next entry. */
    private long offset;
    /** The window generation in which the offset is valid. */
    private long generation;

    private long sentUpTo = -1;
    /** The queue offset that belongs to {@link #sentUpTo}. */
    private long sentUpToOffset;
    /** Log position where the subscription starts; 0 as soon as a message behind it was passed. */
    private long startPosition;

    /** The log position of the next message, if it was seen. It stays known when the message leaves the memory. */
    private long seenNext = -1;
    /** Whether the next message was not read from the broker yet, so that its queue offset is not known. */
    private boolean isEarly;
    /** The log position of the next message if it is early and has left the memory; otherwise {@link #NONE}. */
    private long released = NONE;
    /** The early message that the queue was last asked to read. */
    private long expected = -1;
    /** Whether the entry of the next message has further ones. */
    private boolean hasFurtherParts;

    /** The last log position of the entry of the next message. */
    private long entryPosition;

    /** Whether some messages of the entry at the offset are passed. */
    private boolean isInEntry;

    private @Nullable FetchedMessages slice;
    private boolean hasOffset;
    /** Whether the offset is before the window, so that the next entry must be fetched. */
    private boolean behind;
    /** Whether {@link #request} is running, so that an answer has come at once. */
    private boolean requesting;

    private boolean skipping;
    private boolean hasPassedEntry;

    private int lastMessageSize = INITIAL_MESSAGE_SIZE;
    private Duration retryDelay;
    private @Nullable Future<?> retry;

    private enum State {
        /** The offset of the first message is not known yet. */
        UNLOCATED,
        LOCATED,
        /** Waits for an answer from the store, or for the next retry. */
        READING,
        CLOSED
    }

    interface Listener {

        /** The store has answered, or can be asked again. */
        void onReady();

        /** The cursor has passed a message that was sent before, or is for others. */
        void onMoved();

        /** The cursor is about to pass its first entry since it has found its offset. The log may be a new one. */
        void beforeFirstEntry();

        /** The cursor has passed all entries of the window. */
        void onEndOfWindow(SharedQueue queue, long offset);
    }

    /** @param from log position of the first message */
    Cursor(DeliveryContext context, SharedQueue queue, long from, SentAhead sentAhead, Listener listener) {
        this.context = context;
        this.queue = queue;
        this.from = from;
        this.startPosition = from;
        this.sentAhead = sentAhead;
        this.listener = listener;
        this.retryDelay = context.loop.settings.retryMin();
    }

    void use(SharedQueue latest) {
        queue = latest;
    }

    /** Log position behind the last message that was passed in the queue; -1 if there is none. */
    long sentUpTo() {
        return sentUpTo;
    }

    SharedQueue queue() {
        return queue;
    }

    /** The queue offset of the entry of the last {@link #seekNext}; the end of the window if that message is early. */
    long offset() {
        return offset;
    }

    /**
     * The offset behind the last entry that was passed, from which the next connection counts expired messages. It is
     * -1 until the cursor has passed an entry at or behind its start. It is also -1 with a bucket, because the offsets
     * of a bucket also count the entries of other light queues.
     * See {@code QueueDeliveryTest#storesThePositionBehindTheEntriesOfOthersInABucket}.
     */
    long reachedOffset() {
        return sentUpTo > from && !queue.mayHaveEntriesOfOthers() ? sentUpToOffset : -1;
    }

    /** Shows a count the messages that the cursor has yet to pass, as far as they are in memory. */
    void show(QueueTally tally) {
        locateIfNew();
        boolean isCatchingUp = queue.unreadFrom() != Long.MAX_VALUE;
        MessageWindow window = queue.window();
        long first = window.firstFrom(lowestPosition());
        // The window has all unsent messages if it begins with an older entry, or if the cursor is inside it. Otherwise
        // the count must ask the broker (UnreadTest#theBrokersCountWhatHasLeftTheMemory).
        boolean isInWindow =
                first > window.first() || (hasOffset && generation == window.generation() && offset >= window.first());
        if (isCatchingUp || !isInWindow) {
            tally.leaveOut(0);
        }
        for (long at = first; at < window.end(); at++) {
            StoredMessage entry = window.get(at);
            (entry.isDeliverable() ? List.of(entry) : entry.parts()).forEach(message -> tally.add(runOf(message)));
        }
        for (long number = window.early().first(); number < window.early().end(); number++) {
            StoredMessage message = window.early().get(number);
            if (message.isDeliverable()) {
                tally.add(runOf(message));
            } else if (!hasTaken(message.commitLogOffset())) {
                tally.leaveOut(0);
            }
        }
    }

    /** The log position of the last unsent message in memory that expires before a time; -1 if there is none. */
    long lastExpiringBefore(long millis) {
        MessageWindow window = queue.window();
        return Stream.of(window, window.early())
                .flatMap(each -> LongStream.range(each.first(), each.end()).mapToObj(each::get))
                .flatMap(entry -> entry.isDeliverable() ? Stream.of(entry) : entry.parts().stream())
                .filter(each -> Expiry.isBefore(each.message(), millis) && !hasTaken(each.commitLogOffset()))
                .mapToLong(StoredMessage::commitLogOffset)
                .max()
                .orElse(-1);
    }

    private static MessageRun runOf(StoredMessage stored) {
        return MessageRun.of(stored.message(), stored.commitLogOffset(), stored.storedAtMillis());
    }

    /** See {@link SessionDelivery#backlog}. Entries before the window are taken to have as many messages as those in it. */
    long backlog() {
        locateIfNew();
        MessageWindow window = queue.window();
        // An offset from before the broker lost messages says nothing about the present window
        // (QueueDeliveryTest#countsNoBacklogFromAnOffsetOfAnEarlierGeneration).
        long entries = hasOffset && generation == window.generation() ? Math.max(0, window.end() - offset) : 0;
        long known = Math.min(entries, window.size());
        long messages = 0;
        for (long at = window.end() - known; at < window.end(); at++) {
            List<StoredMessage> parts = window.get(at).parts();
            messages += window.get(at).isDeliverable()
                    ? 1
                    : parts.stream()
                            .filter(part -> part.commitLogOffset() >= lowestPosition())
                            .count();
        }
        return (known == 0 ? entries : messages * entries / known) + untakenIn(window.early());
    }

    /** With buckets, messages stay early for long. */
    private long untakenIn(MessageWindow messages) {
        return !queue.mayHaveEntriesOfOthers()
                ? 0
                : LongStream.range(messages.first(), messages.end())
                        .filter(number -> !hasTaken(messages.get(number).commitLogOffset()))
                        .count();
    }

    private boolean hasTaken(long position) {
        return position < lowestPosition() || sentAhead.contains(position);
    }

    /**
     * {@linkplain #seekNext Seeks} the next message, and returns a log position. No message that the cursor has yet to
     * return is before that position; it is {@link #NONE} if the cursor knows of no message.
     */
    long seekNextPosition() {
        // This must precede the look at the window. Another thread may move a message from the unread ones into the
        // window; in the opposite order, neither would show it
        // (QueueDeliveryTest#aMessageThatIsReadWhileTheCursorLooksIsNotMissed).
        long unread = queue.unreadFrom();
        StoredMessage next = seekNext();
        if (next != null && !isEarly) {
            return next.commitLogOffset();
        }
        // The next message is still at the broker. It may be anywhere behind the last one
        // (BrokerMergeTest#aQueueWhoseNextPositionIsKnownFetchesOnlyInItsTurn).
        if (state != State.LOCATED || behind) {
            return Math.max(lowestPosition(), seenNext);
        }
        // An early message may have overtaken an entry that is not read yet
        // (BrokerMergeTest#anEarlyMessageDoesNotHideAnUnreadOneOfItsQueue).
        return Math.min(Math.max(unread, lowestPosition()), next == null ? released : next.commitLogOffset());
    }

    /**
     * With buckets, a message stays early until a session needs its entry. {@link #indexedEnd} would then never reach
     * it, so the queue is asked to read the entry.
     * See {@code BrokerMergeTest#readsAnEarlyMessageOfABucketSoThatAQueueWithoutItsRouteCanBeChecked}.
     */
    void readIfEarly() {
        StoredMessage next = queue.mayHaveEntriesOfOthers() ? seekNext() : null;
        if (next != null && isEarly) {
            expect(next);
        }
    }

    /** The log position behind the latest message that is known from the broker's index. */
    long indexedEnd() {
        MessageWindow window = queue.window();
        return 1 + (window.size() == 0 ? seenNext : window.get(window.end() - 1).commitLogOffset());
    }

    private long lowestPosition() {
        return Math.max(startPosition, sentUpTo);
    }

    /** Whether the queue may have another message behind that of the last {@link #seekNext}. */
    boolean mayHaveFurther() {
        MessageWindow window = queue.window();
        return behind
                || hasFurtherParts
                || window.end() - offset + window.early().size() > 1;
    }

    /**
     * Like {@link #seekNextPosition}, if only messages of QoS 0 from a log position on count. If the queue has had
     * none, only an unread entry can have such a message, and the backlog of QoS 1 and 2 holds up no other queue.
     * See {@code BrokerMergeTest#aMessageOfQos0WakesAMergeThatWaitsForTheWindow}.
     */
    long seekNextPositionAtMostOnce(long position) {
        long unread = queue.unreadFrom();
        long lowest = Math.max(position, lowestPosition());
        return queue.latestAtMostOnce() >= lowest ? seekNextPosition() : Math.max(unread, lowest);
    }

    /**
     * Moves the cursor to its next message, past those that were sent already or are for others. It never passes a
     * message that the session has yet to get, so each method that speaks of the next message may call it first.
     *
     * @return null if there is no next message, or if it {@linkplain #needsFetch must be fetched} or is being read
     */
    @Nullable
    StoredMessage seekNext() {
        isEarly = false;
        released = NONE;
        locateIfNew();
        while (state == State.LOCATED) {
            MessageWindow window = queue.window();
            // The broker has lost messages, and gives their offsets to new ones. With its old offset, the cursor would
            // skip these (CursorTest#missesNothingAfterTheBrokerHasLostItsQueue).
            if (window.generation() != generation || offset > window.end()) {
                restart();
                continue;
            }
            if (offset < window.first()) {
                passIfTaken(queue.passed(), window);
            }
            StoredMessage entry = entryIn(window);
            if (entry == null) {
                // The cursor is behind the window or at its end. Only at the end may it send early messages: they would
                // overtake the entries that it has yet to fetch
                // (QueueDeliveryTest#anEarlyMessageDoesNotOvertakeEntriesThatMustBeFetched).
                if (!behind && window.size() > 0) {
                    listener.onEndOfWindow(queue, offset);
                }
                isEarly = !behind;
                return behind ? null : firstEarly(window);
            }
            StoredMessage next = messageOf(entry);
            if (next == null) {
                pass(entry.commitLogOffset(), false);
                // A bucket can have long runs of entries for others. Unless the position behind them is stored, each
                // connection reads them again (QueueDeliveryTest#storesThePositionBehindTheEntriesOfOthersInABucket).
                // An entry before the start would move the stored position back
                // (QueueDeliveryTest#storesNoPositionBeforeTheStartOfItsSubscription).
                if (queue.mayHaveEntriesOfOthers() && sentUpTo > startPosition) {
                    listener.onMoved();
                }
            } else if (sentAhead.contains(next.commitLogOffset())) {
                // The client has got the message from memory, as an offer or for another filter
                // (OfferedMessagesTest#sendsAnOfferAtOnceAndNotAgainFromItsQueue).
                passInQueue(next);
                listener.onMoved();
            } else {
                seenNext = next.commitLogOffset();
                return next;
            }
        }
        return null;
    }

    /**
     * The window has left entries out, because their messages were delivered from memory. The cursor jumps over them if
     * it is exactly at the first, and the session has taken them all.
     * See {@code QueueDeliveryTest#passesEntriesThatTheWindowHasLeftOutWithoutAFetch}. A session that was slow lacks
     * some, and must fetch them.
     * See {@code QueueDeliveryTest#fetchesAMessageThatItLacksAmongOrBeforeTheEntriesThatWereLeftOut}.
     */
    private void passIfTaken(@Nullable Passed passed, MessageWindow window) {
        if (passed != null
                && passed.generation() == generation
                && passed.from() == offset
                && passed.to() <= window.end()
                && passed.positions().stream().allMatch(this::hasTaken)) {
            offset = passed.to() - 1;
            pass(passed.lastPosition(), false);
            if (sentUpTo > startPosition) {
                listener.onMoved();
            }
        }
    }

    private @Nullable StoredMessage firstEarly(MessageWindow window) {
        StoredMessage first = early.first(window.early(), lowestPosition(), sentAhead);
        if (first == null || first.isDeliverable()) {
            return first;
        }
        // The queue has freed the content, and kept only the position. Later messages must wait until the entry is read
        // (BrokerMergeTest#waitsForAnEarlyMessageThatHasLeftTheMemory).
        released = first.commitLogOffset();
        expect(first);
        return null;
    }

    private void expect(StoredMessage message) {
        if (expected != message.commitLogOffset()) {
            expected = message.commitLogOffset();
            queue.read(expected);
        }
    }

    /** Whether the last {@link #seekNext} returned a message that was not read from the broker yet. */
    boolean isEarly() {
        return isEarly;
    }

    /** Passes the message of the last {@link #seekNext}. */
    void advance(StoredMessage message) {
        lastMessageSize = message.message().weight();
        // Unread entries may be before an early message, so the position must stay. The cursor skips the message when
        // it meets its entry (QueueDeliveryTest#anEarlyMessageDoesNotMoveThePositionPastAnUnreadOne).
        if (isEarly) {
            sentAhead.add(message.commitLogOffset());
        } else {
            passInQueue(message);
        }
    }

    private void passInQueue(StoredMessage message) {
        startPosition = 0;
        // After the last message of a burst for this queue, the rest of the entry is for others. From a position inside
        // the entry, each connection would read it again (CursorTest#passesTheWholeBurstWithItsLastMessageOfTheQueue).
        pass(hasFurtherParts ? message.commitLogOffset() : entryPosition, hasFurtherParts);
        // The next look may be long away. Until then a slow client would keep the slice beside the shared payload.
        if (slice != null && offset >= slice.end()) {
            dropSlice();
        }
    }

    private void pass(long position, boolean staysInEntry) {
        if (!hasPassedEntry) {
            hasPassedEntry = true;
            listener.beforeFirstEntry();
        }
        offset += staysInEntry ? 0 : 1;
        isInEntry = staysInEntry;
        sentUpTo = position + 1;
        sentUpToOffset = offset;
        seenNext = -1;
        sentAhead.removeBefore(sentUpTo);
    }

    /** The next message of an entry; null if it has none for this session. */
    private @Nullable StoredMessage messageOf(StoredMessage entry) {
        List<StoredMessage> parts = entry.parts();
        int next = firstFrom(parts, lowestPosition());
        hasFurtherParts = next + 1 < parts.size();
        entryPosition = entry.commitLogOffset();
        if (next < parts.size()) {
            return parts.get(next);
        }
        // The cursor may begin before its start position: see locate (CursorTest#skipsMessagesBeforeTheStartPosition).
        return entry.isDeliverable() && entry.commitLogOffset() >= startPosition ? entry : null;
    }

    /** The index of the first part at or after a log position; the number of parts if there is none. */
    private static int firstFrom(List<StoredMessage> parts, long position) {
        int low = 0;
        int high = parts.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (parts.get(middle).commitLogOffset() < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The entry at the offset, from the window or the slice; null if neither has it. */
    private @Nullable StoredMessage entryIn(MessageWindow window) {
        StoredMessage fetched = slice == null || offset >= window.first() ? null : nextOf(slice, window.first());
        setBehind(offset < window.first());
        if (fetched != null) {
            return fetched;
        }
        dropSlice();
        return behind || offset == window.end() ? null : window.get(offset);
    }

    /** The next entry of a slice; null if the slice is used up or the cursor has reached the window. */
    private @Nullable StoredMessage nextOf(FetchedMessages fetched, long windowFirst) {
        StoredMessage next = fetched.firstFrom(offset);
        skipTo(Math.min(next == null ? fetched.end() : next.offset(), windowFirst));
        return offset < windowFirst ? next : null;
    }

    /**
     * Moves over offsets for which a fetch has returned nothing. The broker has deleted their messages.
     * See {@code CursorTest#countsMissingMessages}. In a bucket they may belong to others, and are not counted.
     */
    private void skipTo(long next) {
        if (next > offset) {
            context.meters.expiredAtBroker.add(queue.mayHaveEntriesOfOthers() ? 0 : next - offset);
            offset = next;
        }
    }

    private void dropSlice() {
        if (slice != null) {
            slice.release();
            slice = null;
        }
    }

    /**
     * The broker has lost messages and counts the queue's offsets anew. Log positions stay valid, so the cursor
     * continues behind the last one.
     */
    private void restart() {
        LOG.debug("queue={} broker={} offset={} the broker has lost messages", queue.name(), queue.broker(), offset);
        context.meters.cursorResets.increment();
        startPosition = Math.max(lowestPosition(), from);
        hasOffset = false;
        seenNext = -1;
        dropSlice();
        locate();
    }

    /** A cursor finds its offset at its first use. That may be a count, if the session has had no room for messages. */
    private void locateIfNew() {
        if (state == State.UNLOCATED) {
            locate();
        }
    }

    private void locate() {
        generation = queue.window().generation();
        hasPassedEntry = false;
        // The broker may be ahead of the window. An offset beyond the window would look like a loss of messages, so the
        // cursor begins at its end, and skips the messages before the start position
        // (CursorTest#waitsForItsOffsetIfTheWindowHasNotReachedIt).
        request(
                () -> queue.locate(startPosition),
                found -> continueAt(Math.min(found, queue.window().end())),
                State.UNLOCATED);
    }

    /** Whether the last {@link #seekNext} returned nothing because the cursor is behind the window. */
    boolean needsFetch() {
        return state == State.LOCATED && behind && slice == null;
    }

    /** Like {@link #needsFetch}, but looks again: the window may have changed since the last {@link #seekNext}. */
    boolean stillNeedsFetch() {
        return needsFetch() && seekNext() == null && needsFetch();
    }

    /** Whether the log position of the next message is known, although the message may have to be fetched. */
    boolean hasSeenNext() {
        return seenNext >= 0;
    }

    boolean isReading() {
        return state == State.READING;
    }

    /**
     * Fetches as many messages as the session can probably send at once, or more while there is memory to keep them: a
     * session stops for each request, and its window often has room for only one message.
     */
    void fetch(int maxCount, long maxBytes) {
        MemoryBudget budget = context.loop.cache.budget();
        int wanted = budget.isScarce() ? maxCount : MAX_PER_FETCH;
        int count = (int) Math.max(1, Math.min(Math.min(MAX_PER_FETCH, wanted), maxBytes / lastMessageSize));
        long first = offset;
        request( // the thread that has read the messages counts them at once
                () -> queue.fetch(first, count).thenApply(found -> new FetchedMessages(checked(found, first), budget)),
                this::fetched,
                State.LOCATED);
    }

    /** See {@link SharedQueue#expectSkips}. */
    void expectSkips() {
        queue.expectSkips();
    }

    /** Whether a {@link #skip} is running. It may take many requests, and ends when one of them fails. */
    boolean isSkipping() {
        return skipping;
    }

    /**
     * Only whole entries can be skipped. The store would count the passed messages of this entry a second time.
     * See {@code QueueDeliveryTest#fetchesTheRestOfAnEntryThatItHasBegunToOmit}.
     */
    boolean canSkip() {
        return !isInEntry;
    }

    /**
     * Instead of a fetch, lets the store pass the next entries if they are unwanted.
     *
     * @param onSkipped called before the cursor moves
     */
    void skip(Unwanted unwanted, Consumer<Skipped> onSkipped) {
        skipping = true;
        Consumer<Skipped> move = skipped -> {
            skipping = false;
            onSkipped.accept(skipped);
            if (skipped.entries() > 0) {
                offset += skipped.entries() - 1;
                pass(skipped.lastPosition(), false);
                listener.onMoved();
            }
            continueAt(offset);
        };
        request(() -> queue.skip(offset, queue.window().first(), unwanted), move, State.LOCATED);
    }

    /**
     * Fails a read that has made no progress, so that it is repeated after a pause.
     * See {@code QueueDeliveryTest#aFetchThatMakesNoProgressIsRepeatedOnlyAfterAPause}.
     */
    static Slice checked(Slice found, long first) {
        if (found.next() <= first) {
            throw new IllegalStateException("nothing at or behind offset " + first);
        }
        return found;
    }

    private void fetched(FetchedMessages found) {
        slice = found;
        continueAt(offset);
    }

    private <T> void request(Supplier<CompletionStage<T>> call, Consumer<T> onAnswer, State afterFailure) {
        state = State.READING;
        requesting = true;
        context.call(
                call,
                answer -> {
                    // The subscription may have ended while the store was asked (CursorTest#ignoresAnswersAfterTheEnd).
                    if (state == State.READING) {
                        onAnswer.accept(answer);
                    } else if (answer instanceof FetchedMessages unwanted) {
                        unwanted.release();
                    }
                },
                fault -> retryLater(afterFailure, fault));
        requesting = false;
    }

    private void continueAt(long next) {
        offset = next;
        hasOffset = true;
        state = State.LOCATED;
        retryDelay = context.loop.settings.retryMin();
        // If the store has answered during seekNext or fetch, their caller continues, and needs no onReady.
        if (!requesting) {
            listener.onReady();
        }
    }

    private void retryLater(State retryState, Throwable fault) {
        if (state != State.READING) {
            return;
        }
        LOG.debug(
                "queue={} broker={} offset={} read failed, retry in {} ms",
                queue.name(),
                queue.broker(),
                offset,
                retryDelay.toMillis(),
                fault);
        context.meters.readRetries.increment();
        skipping = false;
        retry = context.schedule(retryDelay, () -> {
            if (state == State.READING) {
                state = retryState;
                listener.onReady();
            }
        });
        retryDelay = context.loop.nextRetry(retryDelay);
    }

    private void setBehind(boolean now) {
        if (behind != now) {
            behind = now;
            context.meters.cursorsBehind.add(now ? 1 : -1);
        }
    }

    void close() {
        state = State.CLOSED;
        Timers.cancel(retry);
        dropSlice();
        setBehind(false);
    }
}
