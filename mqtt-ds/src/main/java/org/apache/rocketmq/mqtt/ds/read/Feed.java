// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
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
import org.apache.rocketmq.mqtt.common.internal.Backoff;
import org.apache.rocketmq.mqtt.common.internal.Stages;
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
 * <p>One thread at a time has the turn, and owns the offset. During a pause or a held pull, another one can take it.
 */
final class Feed {

    private static final Logger LOG = LoggerFactory.getLogger(Feed.class);
    private static final int MOST_PER_PULL = 256;
    /** Otherwise the round trip to the broker would limit all messages of the gateway. */
    private static final int MOST_PULLS = 8;
    /** A default broker returns 32 entries for a pull, so a longer pause saves little at 500 messages a second. */
    private static final long PAUSE_MILLIS = 50;
    /** A broker can forget a held pull, or miss the message that it indexes while it begins to hold one. */
    private static final long OVERDUE_MILLIS = 100;
    /** Readers pull for themselves if the feed shows nothing for so long. */
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Backoff RETRIES = new Backoff(50, 1_000);
    private static final long NO_TURN = -1;

    private final BrokerCalls calls;
    private final QueueAddress queue;
    private final Broker broker;
    private final LongSupplier start;
    private final Listener listener;
    private final QueueReaderContext context;

    // Guarded by this:
    private State state = State.WORKING;
    private long turn;
    /** All entries up to this log position were handed over. */
    private long readTo = -1;
    /** The broker has shown the message at this log position in another queue, so it has indexed all before. */
    private long indexedTo = -1;
    /** Subscribers wait for the entry at this log position. */
    private long urgentTo = -1;

    private long progressNanos;
    /** At most one for each reader. */
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();

    /** At most one for each running pull of a reader. */
    private final NavigableMap<Long, CompletableFuture<Void>> reaching = new TreeMap<>();

    private boolean isWatched;

    // Owned by the thread that has the turn:
    private long offset = -1;
    private long generation;
    private long lastEntry = -1;
    private int failures;
    /** Pulls for the next entries, while the feed is behind. */
    private final ArrayDeque<Pull> ahead = new ArrayDeque<>();

    private enum State {
        WORKING,
        PAUSED,
        HOLDING,
        CLOSED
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
    }

    /** To be called once. */
    void start() {
        step(true);
    }

    /**
     * Calls back with the position when the feed has handed over all entries up to it, or is late with that. The caller
     * then pulls what it lacks.
     */
    void await(long position, LongConsumer onEnd) {
        boolean isPassed;
        boolean needsWatch = false;
        synchronized (this) {
            isPassed = position <= readTo;
            if (!isPassed) {
                waiters.addLast(new Waiter(position, context.host().nanos(), onEnd));
                needsWatch = !isWatched;
                isWatched = true;
            }
        }
        if (isPassed) {
            onEnd.accept(position);
        } else if (needsWatch) {
            context.scheduler().after(OVERDUE_MILLIS, this::watch);
        }
    }

    /** Completes when the feed has handed over all entries before a message that another light queue has shown. */
    CompletionStage<Void> reach(long position) {
        CompletableFuture<Void> reached;
        synchronized (this) {
            if (position <= readTo) {
                return CompletableFuture.completedStage(null);
            }
            indexedTo = Math.max(indexedTo, position);
            reached = reaching.computeIfAbsent(position, first -> new CompletableFuture<>());
        }
        restart();
        return reached;
    }

    /** Subscribers wait for the entry at a log position. */
    void hurry(long position) {
        synchronized (this) {
            urgentTo = Math.max(urgentTo, position);
            if (position <= readTo || !takeTurn(State.PAUSED)) {
                return;
            }
        }
        step(true);
    }

    /** Asks the broker now, without waiting for the end of a pause or of a held pull. */
    void restart() {
        if (takeTurn(State.PAUSED) || takeTurn(State.HOLDING)) {
            step(false);
        }
    }

    private synchronized boolean takeTurn(State from) {
        if (state != from) {
            return false;
        }
        state = State.WORKING;
        turn++;
        return true;
    }

    /** Lets another thread take the turn. Returns its number for {@link #resume}. */
    private synchronized long offerTurn(State waiting) {
        state = state == State.CLOSED ? state : waiting;
        return turn;
    }

    private synchronized boolean resume(long offered) {
        return turn == offered && (takeTurn(State.PAUSED) || takeTurn(State.HOLDING));
    }

    private void step(boolean mayHold) {
        if (isClosed()) {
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

    /** Subscribers that need messages from before the start search their own queues. */
    private void locate() {
        offset = -1;
        ahead.clear();
        generation = broker.logGeneration();
        long from = Math.max(start.getAsLong(), lastEntry + 1);
        CompletionStage<Long> end = Stages.start(() -> calls.readableEnd(queue), Runnable::run);
        handle(end.thenCompose(new QueueOffsetSearch(calls, queue, from)::runBefore), found -> {
            offset = found.offset();
            pass(from - 1);
            step(true);
        });
    }

    private void pull(boolean mayHold) {
        Pull early = ahead.pollFirst();
        if (early != null && early.offset == offset) {
            handle(early.response, pulled -> onPulled(pulled, early.indexed));
            return;
        }
        ahead.clear();
        long from = offset;
        long indexed;
        long offered;
        synchronized (this) {
            indexed = indexedTo;
            offered = mayHold && indexed <= readTo ? offerTurn(State.HOLDING) : NO_TURN;
        }
        CompletionStage<PullResponse> pull = request(from, MOST_PER_PULL, offered != NO_TURN);
        pull.whenComplete((response, fault) -> {
            if (offered == NO_TURN || resume(offered)) {
                handle(pull, pulled -> onPulled(pulled, indexed));
            }
        });
    }

    /** A held pull joins the one that was given up at its offset, so that these do not pile up at the broker. */
    private CompletionStage<PullResponse> request(long from, int most, boolean isHeld) {
        context.meters().feedPulls.increment();
        CompletionStage<PullResponse> pull = Stages.start(
                () -> isHeld
                        ? calls.pullTogether(queue, PullFilter.ALL, from, most, context.holdMillis())
                        : calls.pullLatest(queue, from, most, 0),
                Runnable::run);
        return calls.messagesWithKnownBoundary(broker, pull);
    }

    /** @param perPull as many entries as the broker has returned last. If it returns fewer, the later pulls are wasted */
    private void pullAhead(long end, int perPull) {
        if (!ahead.isEmpty() || end - offset <= perPull) {
            return;
        }
        long indexed;
        synchronized (this) {
            indexed = indexedTo;
        }
        for (long from = offset; from < end && ahead.size() < MOST_PULLS; from += perPull) {
            ahead.addLast(new Pull(from, indexed, request(from, perPull, false)));
        }
    }

    private <T> void handle(CompletionStage<T> request, Consumer<T> then) {
        request.thenAccept(then).exceptionally(this::pauseAfter);
    }

    private void onPulled(PullResponse response, long indexed) {
        List<MessageExt> entries = response.messages();
        if (generation != broker.logGeneration()) {
            step(true);
        } else if (!entries.isEmpty()) {
            onEntries(response);
            if (response.max() - offset >= entries.size()) {
                pass(lastEntry);
                pullAhead(response.max(), entries.size());
                step(false);
            } else {
                onEnd(offset < response.max() ? -1 : indexed); // the rest would not fill a pull, so it waits for more
            }
        } else if (response.outcome() == PullResponse.Outcome.NOTHING_NEW) {
            onEnd(indexed);
        } else if (response.next() > offset) {
            offset = response.next();
            listener.onGap();
            step(true);
        } else if (response.outcome() == PullResponse.Outcome.OFFSET_MOVED) {
            // The refresh makes a new log generation known. Without one, the queue was deleted.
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
        if (first > offset) {
            listener.onGap();
        }
        failures = 0;
        offset = first + entries.size();
        context.meters().feedEntries.add(entries.size());
        try {
            listener.onEntries(queue, first, response, generation);
        } catch (RuntimeException e) {
            LOG.error("queue={} offset={} entries cannot be handled", queue, first, e);
            listener.onGap();
        }
        lastEntry = broker.positionOf(Reference.lastOffsetOf(entries.get(entries.size() - 1)));
    }

    private void onEnd(long indexed) {
        failures = 0;
        pass(Math.max(lastEntry, indexed));
        long offered;
        synchronized (this) {
            offered = Math.max(urgentTo, indexedTo) > readTo ? NO_TURN : offerTurn(State.PAUSED);
        }
        if (offered == NO_TURN) {
            step(true);
        } else {
            stepAfter(PAUSE_MILLIS, offered);
        }
    }

    private void pause(long millis) {
        stepAfter(millis, offerTurn(State.PAUSED));
    }

    private void stepAfter(long millis, long offered) {
        context.scheduler().after(millis, () -> {
            if (resume(offered)) {
                step(true);
            }
        });
    }

    /** @return null, as {@code exceptionally} needs a value */
    private @Nullable Void pauseAfter(Throwable fault) {
        context.meters().pullFailures.increment();
        LOG.debug("queue={} pull failed, retry in {} ms: {}", queue, RETRIES.pauseMillis(failures), fault.toString());
        pause(RETRIES.pauseMillis(failures++));
        return null;
    }

    private void pass(long position) {
        List<CompletableFuture<Void>> reached;
        synchronized (this) {
            if (position <= readTo) {
                return;
            }
            readTo = position;
            progressNanos = context.host().nanos();
            Collection<CompletableFuture<Void>> passed =
                    reaching.headMap(position, true).values();
            reached = List.copyOf(passed);
            passed.clear();
        }
        reached.forEach(each -> each.complete(null));
        endWaits();
    }

    private void endWaits() {
        List<Waiter> ended = new ArrayList<>();
        synchronized (this) {
            long now = context.host().nanos();
            boolean isStuck = now - progressNanos > STUCK_NANOS;
            while (!waiters.isEmpty()
                    && (waiters.getFirst().position <= readTo
                            || (isStuck && now - waiters.getFirst().sinceNanos > STUCK_NANOS))) {
                ended.add(waiters.removeFirst());
            }
        }
        ended.forEach(each -> each.onEnd.accept(each.position));
    }

    /** Runs while there are waiters. */
    private void watch() {
        endWaits();
        boolean isOverdue;
        synchronized (this) {
            isWatched = !waiters.isEmpty() && state != State.CLOSED;
            if (!isWatched) {
                return;
            }
            long waited = context.host().nanos() - waiters.getFirst().sinceNanos;
            isOverdue = waited >= TimeUnit.MILLISECONDS.toNanos(OVERDUE_MILLIS) && takeTurn(State.HOLDING);
        }
        context.scheduler().after(OVERDUE_MILLIS, this::watch);
        if (isOverdue) {
            context.meters().pullsReplaced.increment();
            step(false);
        }
    }

    private synchronized boolean isClosed() {
        return state == State.CLOSED;
    }

    synchronized void close() {
        state = State.CLOSED;
    }
}
