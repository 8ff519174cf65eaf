// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows this gateway's feed at one broker: the light queue that senders name in each message for its subscribers. See
 * ADR 012. It pauses between its pulls while subscribers get their messages from memory.
 *
 * <p>Any thread may call it; the state belongs to its {@link StepExecutor}.
 */
final class Feed {

    private static final Logger LOG = LoggerFactory.getLogger(Feed.class);
    private static final int MOST_PER_PULL = 256;
    /**
     * Pulls at a time while the feed is behind. With one, the round trip to the broker would limit all messages of the
     * gateway.
     */
    private static final int MOST_PULLS = 8;
    /** A default broker returns 32 entries for a pull, so a longer pause saves little at 500 messages a second. */
    private static final long PAUSE_MILLIS = 50;
    /** A broker can forget a held pull, or miss the message that it indexes while it begins to hold one. */
    private static final long OVERDUE_MILLIS = 100;
    /** Readers pull for themselves if the feed shows nothing for so long. */
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Backoff RETRIES = new Backoff(50, 1_000);

    private final BrokerCalls calls;
    private final QueueAddress queue;
    private final Broker broker;
    private final LongSupplier start;
    private final Listener listener;
    private final QueueReaderContext context;

    private final StepExecutor owner;

    private Phase phase = Phase.WORKING;
    /** Counts the pauses and held pulls, so that the late end of an earlier wait has no effect. */
    private long waits;

    private boolean isClosed;
    /** All entries up to this log position were handed over. Any thread reads it. */
    private volatile long readTo = -1;
    /**
     * The broker has shown the message at this log position in another queue, so it has indexed all messages before it.
     */
    private long indexedTo = -1;
    /** Subscribers wait for the entry at this log position. */
    private long urgentTo = -1;

    private long progressNanos;
    /** At most one waiter for each reader. */
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();

    /** The calls of {@link #reach}, by log position. At most one for each running pull of a reader. */
    private final NavigableMap<Long, CompletableFuture<Void>> reaching = new TreeMap<>();

    /** The calls of {@link #readOn} whose pull has not begun. {@link EarlyEnds} limits them. */
    private final List<CompletableFuture<Void>> unread = new ArrayList<>(0);

    /** The calls of {@link #readOn} whose pull has begun. They complete at the end of the feed. */
    private final List<CompletableFuture<Void>> reading = new ArrayList<>(0);

    private boolean isWatched;

    private long offset = -1;
    private long generation;
    private long lastEntry = -1;
    private int failures;
    /** The offset at which {@link #preview} continues, if the feed has not passed it. */
    private long previewOffset;

    private boolean isPreviewing;
    /** Pulls for the next entries, while the feed is behind. */
    private final ArrayDeque<Pull> ahead = new ArrayDeque<>();

    private enum Phase {
        WORKING,
        PAUSED,
        HOLDING
    }

    interface Listener {
        /** @param first offset of the entries in the feed */
        void onEntries(QueueAddress feed, long first, PullResponse entries, long logGeneration);

        /** The broker has deleted entries that were not read. */
        void onGap();
    }

    private record Waiter(long position, long sinceNanos, LongConsumer onEnd) {}

    /** @param indexed log position up to which the feed was complete before the request */
    private record Pull(long offset, long indexed, CompletionStage<PullResponse> response) {}

    /** @param start log position of the first entry to read; -1 while it is not known */
    Feed(BrokerCalls calls, QueueAddress queue, LongSupplier start, Listener listener, QueueReaderContext context) {
        this.calls = calls;
        this.queue = queue;
        this.broker = queue.broker();
        this.start = start;
        this.listener = listener;
        this.context = context;
        this.owner = context.newOwner();
    }

    /** To be called once. */
    void start() {
        owner.execute(() -> step(true));
    }

    /**
     * Calls back with the position when the feed has handed over all entries up to it, or is late with that. The caller
     * then pulls what it lacks.
     */
    void await(long position, LongConsumer onEnd) {
        owner.execute(() -> {
            if (position <= readTo) {
                onEnd.accept(position);
                return;
            }
            waiters.addLast(new Waiter(position, context.host().nanos(), onEnd));
            if (!isWatched) {
                isWatched = true;
                owner.after(OVERDUE_MILLIS, this::watch);
            }
        });
    }

    /**
     * Completes when the feed has handed over all entries before a message that another light queue has shown. The feed
     * need not have that message, so it cannot wait for it. It reads to its end with a pull that begins after this
     * call. See {@code FeedTest#reachesAMessageOfAnotherQueueOnlyBehindItsEarlierEntries}.
     */
    CompletionStage<Void> reach(long position) {
        return CompletableFuture.completedFuture(position).thenComposeAsync(this::whenRead, owner);
    }

    private CompletionStage<Void> whenRead(long position) {
        if (position <= readTo) {
            return CompletableFuture.completedStage(null);
        }
        indexedTo = Math.max(indexedTo, position);
        CompletableFuture<Void> reached = reaching.computeIfAbsent(position, first -> new CompletableFuture<>());
        restart();
        return reached;
    }

    /**
     * Begins the pull that {@link #reach} is going to need, for a message that another light queue has just shown
     * without its log position. The result takes that position as soon as it is known. Only a pull that begins after
     * this call counts: an earlier pull may have been answered before the entries were indexed.
     * See {@code FeedTest#passesAShownMessageOnlyAfterAPullThatBeganLater}.
     */
    LongConsumer readOn() {
        CompletableFuture<Void> read = new CompletableFuture<>();
        owner.execute(() -> unread.add(read));
        restart();
        return position -> {
            CompletionStage<Void> _ = read.thenRunAsync(() -> pass(position), owner);
        };
    }

    boolean hasPassed(long position) {
        return position <= readTo;
    }

    /**
     * Subscribers wait for the entry at a log position, so the feed does not pause before it.
     * See {@code FeedTest#endsItsPauseWhenSubscribersWait}.
     */
    void hurry(long position) {
        owner.execute(() -> {
            urgentTo = Math.max(urgentTo, position);
            if (position > readTo && phase == Phase.PAUSED) {
                step(true);
            }
        });
    }

    /** Asks the broker now, without waiting for the end of a pause or of a held pull. */
    void restart() {
        owner.execute(() -> {
            if (phase != Phase.WORKING) {
                step(false);
            }
        });
    }

    /**
     * Shows the entries that are not yet handed over, while they may wait for the broker's boundary. The listener still
     * gets them later. The caller repeats the call to see newer entries, and after a failure.
     *
     * <p>A gateway without the metadata cannot learn the boundary, but must find the notice that its lease has ended.
     */
    void preview(Consumer<MessageExt> viewer) {
        owner.execute(() -> {
            if (isPreviewing || isClosed || offset < 0 || !broker.mayGetBoundary()) {
                return;
            }
            isPreviewing = true;
            CompletionStage<?> _ = Stages.invoke(
                            () -> calls.pullLatest(queue, Math.max(offset, previewOffset), MOST_PER_PULL, 0))
                    .whenCompleteAsync((pulled, fault) -> onPreview(pulled, fault, viewer), owner);
        });
    }

    private void onPreview(PullResponse pulled, @Nullable Throwable fault, Consumer<MessageExt> viewer) {
        isPreviewing = false;
        if (fault != null) {
            LOG.debug("queue={} preview failed: {}", queue, fault.toString());
            return;
        }
        previewOffset = pulled.next();
        pulled.messages().forEach(viewer);
        if (!pulled.messages().isEmpty() && pulled.next() < pulled.max()) {
            preview(viewer);
        }
    }

    /**
     * Begins a wait. Returns the step that ends it, unless the feed has gone on before. The feed gives up a held pull,
     * reads its entries with another pull, and holds the next pull. If the answer to the first pull ended that wait,
     * its entries would be taken for those at the new offset.
     * See {@code FeedTest#ignoresTheLateAnswerToAHeldPullThatItHasGivenUp}.
     */
    private Runnable waitIn(Phase waiting, Runnable then) {
        phase = waiting;
        long own = ++waits;
        return () -> {
            if (waits == own && phase == waiting && !isClosed) {
                phase = Phase.WORKING;
                then.run();
            }
        };
    }

    private void step(boolean mayHold) {
        phase = Phase.WORKING;
        if (isClosed) {
            return;
        }
        if (start.getAsLong() < 0 || !broker.capabilities().hasLightQueues()) {
            pause(RETRIES.longestMillis());
        } else if (offset < 0 || generation != broker.logGeneration()) {
            locate();
        } else {
            pull(mayHold);
        }
    }

    /**
     * Finds the offset of the first entry to read, or after a loss of the log the offset behind the last entry read.
     * Subscribers that need messages from before the start search their own queues.
     */
    private void locate() {
        offset = -1;
        previewOffset = 0;
        ahead.clear();
        generation = broker.logGeneration();
        long from = Math.max(start.getAsLong(), lastEntry + 1);
        CompletionStage<Long> end = Stages.invoke(() -> calls.readableEnd(queue));
        handle(end.thenCompose(new QueueOffsetSearch(calls, queue, from)::runBefore), found -> {
            offset = found.offset();
            pass(from - 1);
            step(true);
        });
    }

    private void pull(boolean mayHold) {
        Pull early = ahead.pollFirst();
        // A pull that was sent ahead fits only if all earlier pulls have returned as many entries as expected.
        // Otherwise its entries would leave a gap. (FeedTest#leavesNoGapIfAPullThatWasSentAheadReturnsFewerEntries)
        if (early != null && early.offset == offset) {
            handle(early.response, pulled -> onPulled(pulled, early.indexed));
            return;
        }
        ahead.clear();
        // Read before the request: the answer says nothing about messages that other queues show later.
        // (FeedTest#doesNotReachAMessageWithAnAnswerFromBeforeTheCall)
        long indexed = indexedTo;
        reading.addAll(unread);
        unread.clear();
        // A caller of reach() or readOn() needs the answer "nothing new", which the broker would hold back.
        // (FeedTest#neitherPausesNorHoldsAPullWhileAReaderWaits)
        // (FeedTest#neitherPausesNorHoldsAPullThatAReaderIsGoingToNeed)
        boolean isHeld = mayHold && indexed <= readTo && reading.isEmpty();
        CompletionStage<PullResponse> pull = request(offset, MOST_PER_PULL, isHeld);
        Runnable take = () -> handle(pull, pulled -> onPulled(pulled, indexed));
        Runnable onAnswer = isHeld ? waitIn(Phase.HOLDING, take) : take;
        pull.whenComplete((response, fault) -> owner.execute(onAnswer));
    }

    /**
     * A held pull that the feed has given up stays at the broker. The next held pull at that offset joins it, so that
     * such pulls do not pile up there. See {@code FeedTest#leavesOneHeldPullAtTheBroker}.
     */
    private CompletionStage<PullResponse> request(long from, int most, boolean isHeld) {
        context.meters().feedPulls.increment();
        CompletionStage<PullResponse> pull = Stages.invoke(() -> isHeld
                ? calls.pullTogether(queue, PullFilter.ALL, from, most, context.holdMillis())
                : calls.pullLatest(queue, from, most, 0));
        return calls.messagesWithKnownBoundary(broker, pull);
    }

    /** @param perPull as many entries as the broker has returned last. If it returns fewer, the later pulls are wasted */
    private void pullAhead(long end, int perPull) {
        if (!ahead.isEmpty() || end - offset <= perPull) {
            return;
        }
        for (long from = offset; from < end && ahead.size() < MOST_PULLS; from += perPull) {
            ahead.addLast(new Pull(from, indexedTo, request(from, perPull, false)));
        }
    }

    private <T> void handle(CompletionStage<T> request, Consumer<T> then) {
        request.thenAcceptAsync(then, owner).exceptionallyAsync(this::pauseAfter, owner);
    }

    private void onPulled(PullResponse response, long indexed) {
        List<MessageExt> entries = response.messages();
        // The broker has lost part of its log since its answer, so the offset means other entries now. The feed would
        // go on behind a lost entry, and skip the new entries before that position.
        // (FeedTest#findsItsOffsetAgainIfTheLogIsCutDuringAPull)
        if (generation != broker.logGeneration()) {
            step(true);
        } else if (!entries.isEmpty()) {
            onEntries(response);
            if (response.max() - offset >= entries.size()) {
                pass(lastEntry);
                pullAhead(response.max(), entries.size());
                step(false);
            } else if (offset < response.max()) {
                // The rest would not fill a pull, so it waits for more. The end is not reached, so indexed does not
                // count. (FeedTest#doesNotReachAMessageBeforeTheEndOfTheFeed)
                onEnd(-1);
            } else {
                onAllRead(indexed);
            }
        } else if (response.outcome() == PullResponse.Outcome.NOTHING_NEW) {
            onAllRead(indexed);
        } else if (response.next() > offset) {
            // The entries before that offset have expired unread, so the queues must be checked.
            // (FeedTest#reportsEntriesThatHaveExpired)
            offset = response.next();
            listener.onGap();
            step(true);
        } else if (response.outcome() == PullResponse.Outcome.OFFSET_MOVED) {
            // The refresh makes a new log generation known. Without one, the queue was deleted.
            // (FeedTest#reportsADeletedFeedAndReadsTheNewOne)
            offset = -1;
            handle(context.refresh().apply(broker), refreshed -> {
                if (generation == broker.logGeneration()) {
                    listener.onGap();
                }
                pause(RETRIES.pauseMillis(failures++));
            });
        } else {
            throw new GatewayException(Category.RETRY, "the broker returned no messages and no next offset");
        }
    }

    private void onEntries(PullResponse response) {
        List<MessageExt> entries = response.messages();
        long first = response.firstFrom(offset);
        // The broker has deleted entries that were not read. Their queues are unknown, so all are checked.
        // (FeedTest#reportsEntriesThatAPullHasSkipped)
        if (first > offset) {
            listener.onGap();
        }
        failures = 0;
        offset = first + entries.size();
        context.meters().feedEntries.add(entries.size());
        try {
            listener.onEntries(queue, first, response, generation);
        } catch (RuntimeException e) {
            // A second pull would fail in the same way, so the feed goes on, and the readers check their queues.
            // (FeedTest#reportsEntriesThatItsListenerCannotHandle)
            LOG.error("queue={} offset={} entries cannot be handled", queue, first, e);
            listener.onGap();
        }
        lastEntry = broker.positionOf(Reference.lastOffsetOf(entries.get(entries.size() - 1)));
    }

    private void onAllRead(long indexed) {
        List<CompletableFuture<Void>> read = List.copyOf(reading);
        reading.clear();
        read.forEach(each -> each.complete(null));
        onEnd(indexed);
    }

    private void onEnd(long indexed) {
        failures = 0;
        pass(Math.max(lastEntry, indexed));
        // A call of hurry(), reach() or readOn() during a pull has found no pause to end. So the feed pauses only while
        // no subscriber and no reader waits for it. (FeedTest#doesNotPauseWhileSubscribersWait)
        // (FeedTest#neitherPausesNorHoldsAPullWhileAReaderWaits)
        if (Math.max(urgentTo, indexedTo) > readTo || !unread.isEmpty() || !reading.isEmpty()) {
            step(true);
        } else {
            pause(PAUSE_MILLIS);
        }
    }

    private void pause(long millis) {
        owner.after(millis, waitIn(Phase.PAUSED, () -> step(true)));
    }

    /** @return null, as {@code exceptionally} needs a value */
    private @Nullable Void pauseAfter(Throwable fault) {
        context.meters().pullFailures.increment();
        reading.clear(); // reach() does without them, and they must not pile up while the broker refuses the feed
        unread.clear();
        LOG.debug("queue={} pull failed, retry in {} ms: {}", queue, RETRIES.pauseMillis(failures), fault.toString());
        pause(RETRIES.pauseMillis(failures++));
        return null;
    }

    private void pass(long position) {
        if (position <= readTo) {
            return;
        }
        readTo = position;
        progressNanos = context.host().nanos();
        while (!reaching.isEmpty() && reaching.firstKey() <= position) {
            reaching.pollFirstEntry().getValue().complete(null);
        }
        endWaits();
    }

    private void endWaits() {
        long now = context.host().nanos();
        boolean isStuck = now - progressNanos > STUCK_NANOS;
        // An announced entry may never reach the feed. If the feed shows nothing for a second, the reader is released
        // and pulls its own queue. A feed that is only behind keeps its waiters, or a whole fleet would pull.
        // (FeedTest#letsAReaderPullAnEntryThatNeverAppears)
        while (!waiters.isEmpty()
                && (waiters.getFirst().position <= readTo
                        || (isStuck && now - waiters.getFirst().sinceNanos > STUCK_NANOS))) {
            Waiter ended = waiters.removeFirst();
            ended.onEnd.accept(ended.position);
        }
    }

    /** Runs while there are waiters. */
    private void watch() {
        endWaits();
        isWatched = !waiters.isEmpty() && !isClosed;
        if (!isWatched) {
            return;
        }
        owner.after(OVERDUE_MILLIS, this::watch);
        long waited = context.host().nanos() - waiters.getFirst().sinceNanos;
        // An entry is announced, but the held pull does not return: the broker may have indexed the entry just while it
        // began to hold the pull. A new pull finds it. (FeedTest#findsAnAnnouncedEntryThatItsHeldPullHasMissed)
        if (waited >= TimeUnit.MILLISECONDS.toNanos(OVERDUE_MILLIS) && phase == Phase.HOLDING) {
            context.meters().pullsReplaced.increment();
            step(false);
        }
    }

    void close() {
        owner.execute(() -> isClosed = true);
    }
}
