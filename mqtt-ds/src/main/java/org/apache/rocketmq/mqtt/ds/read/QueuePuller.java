// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.Backoff;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader.ReadResult;
import org.apache.rocketmq.mqtt.ds.read.QueueWindow.Start;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills the window of a {@link QueueView}: finds its start, and pulls the entries that the feed does not bring. Owned by the
 * thread that has the turn of the {@link ReadDemand}.
 */
final class QueuePuller {

    private static final Logger LOG = LoggerFactory.getLogger(QueuePuller.class);
    /** Entries that are left out cost a second look at the broker's index. */
    private static final int MAX_SHARED_MESSAGES = 1_024;
    /** Before a pull, while subscribers get messages from memory that are in no feed. */
    private static final long MEMORY_PAUSE_MILLIS = 250;

    /** Between pulls for a message that the broker has not indexed yet. */
    private static final Backoff INDEX_PAUSES = new Backoff(1, 2_000);
    /** Three minutes. Then the sweeps go on looking. */
    private static final int MAX_EMPTY_PULLS = 100;
    /** An hour of the usual sweeps: the index of a broker can stand still until an operator helps. */
    private static final int CHECKS_FOR_LATE_MESSAGE = 120;

    private static final Backoff RETRIES = new Backoff(50, 1_000);

    private final QueueView view;
    private final QueueReader reader;
    private final Broker broker;
    private final QueueWindow window;
    private final ReadDemand demand;
    private final QueueReaderContext context;

    /** Log position of the latest message that a pull has brought. Any thread reads it. */
    private volatile long latestPulled = -1;

    /** Null unless the start is being searched. Any thread reads it. */
    private volatile @Nullable CompletionStage<Found> search;

    /** Whether the turn waits for the search of a resumed subscriber, and then reads to the end. Any thread reads it. */
    volatile boolean awaitsSearch;

    private long steps;
    private int failures;
    private int emptyPulls;
    /** Whether the reader goes on to the end of the queue, also beyond the wanted messages. */
    private boolean isChecking;
    /** The next entries are probably in many other queues, too. */
    private boolean sharesEntries;
    /** The end of the queue at the first read; -1 before it. */
    private long backlogEnd = -1;
    /** About how many messages before that end are not read yet. */
    private long backlog;

    QueuePuller(QueueView view, ReadDemand demand, QueueReaderContext context) {
        this.view = view;
        this.reader = view.reader;
        this.broker = reader.queue().broker();
        this.window = view.window;
        this.demand = demand;
        this.context = context;
    }

    long latestPulled() {
        return latestPulled;
    }

    @Nullable
    CompletionStage<Found> search() {
        return search;
    }

    /** Counts the calls of {@link #step}. */
    long steps() {
        return steps;
    }

    /** Goes on with the turn: pulls the next entries, also those that the feed has left unconfirmed. */
    void step() {
        if (window.isClosed()) {
            return;
        }
        steps++;
        if (!view.isLost(window.unconfirmedTo())) {
            demand.add(window.unconfirmedTo());
        }
        if (view.isStartValid()) {
            pull();
        } else if (window.start() == null) {
            awaitsSearch = true;
            view.queue.afterSearchAt(broker, reader, (found, generation) -> {
                awaitsSearch = false;
                onStepDone(() -> startAfterSearch(found, generation), null);
            });
        } else {
            findStart();
        }
    }

    private void startAfterSearch(@Nullable Found found, long generation) {
        Start known = view.knownStart();
        if (found != null
                && found.entries() != null
                && found.from() <= view.earliest
                && generation == reader.offsetGeneration()) {
            startAt(found, generation);
        } else if (known == null || known.position() > view.earliest) {
            findStart();
        } else {
            begin(known);
            isChecking = true;
            pull();
        }
    }

    /** Finds the first offset to read; after a commit-log loss, the one behind the last message read. */
    private void findStart() {
        long generation = reader.offsetGeneration();
        long position = Math.max(view.earliest, demand.readTo() + 1);
        isChecking |= demand.takeCheck();
        CompletionStage<Found> started = reader.locateWithEntries(
                position, window.start() == null ? view.queue.knownEntryAt(broker) : null, true);
        search = started;
        started.whenComplete((found, fault) -> search = null)
                .thenAccept(found -> {
                    if (reader.offsetGeneration() == generation) {
                        startAt(found, generation);
                    } else {
                        step();
                    }
                })
                .exceptionally(this::pauseAfter);
    }

    void begin(Start start) {
        boolean isFirst = window.start() == null;
        window.startAt(start);
        if (view.isLost(demand.latest())) {
            demand.forget();
            window.forgetAnnounced();
        }
        if (isFirst) {
            view.queue.signalOlder(view, start.position());
        } else {
            view.signal();
        }
    }

    void startAt(Found found, long generation) {
        begin(new Start(found.offset(), found.from(), generation));
        PullResponse entries = found.entries();
        isChecking = true;
        if (found.isAtEnd()) {
            onEnd(false);
        } else if (entries == null) {
            pull();
        } else { // a check that became due during the search stays due
            decode(
                    afterEarlierMessages(entries),
                    found.offset(),
                    QueueView.MOST_PER_PULL,
                    result -> handle(result, -1));
        }
    }

    void caughtUp() {
        if (window.caughtUp()) {
            view.queue.signalNothingNew();
        }
    }

    /** Takes turns with other readers: the pulls of a whole fleet would be overdue, and be repeated without end. */
    private void pull() {
        isChecking |= demand.takeCheck();
        long wanted = demand.wanted();
        if (backlog > view.longestBacklog()) {
            backlog = 0; // until the next read
            pullEndOfBacklog();
        } else if (sharesEntries) {
            sharesEntries = false; // until the entries are there
            pullShared();
        } else {
            long offset = window.end();
            CompletionStage<PullResponse> pull =
                    inTurn(() -> reader.pull(context.sharedEntries(), offset, QueueView.MOST_PER_PULL));
            decode(pull, offset, QueueView.MOST_PER_PULL, result -> handle(result, wanted));
        }
    }

    private CompletionStage<PullResponse> inTurn(Supplier<CompletionStage<PullResponse>> pull) {
        boolean isResume = window.isCatchingUp() && view.queue.hasResumedSubscriber();
        return (isResume ? broker.backlogReads() : broker.queuePulls()).run(() -> {
            if (window.isClosed()) {
                throw new GatewayException(Category.UNWANTED, "the queue has no subscriber any more");
            }
            context.meters().pulls.increment();
            return pull.get().thenCompose(this::afterEarlierMessages); // in its turn, which limits the memory
        });
    }

    /** A pull can be faster than the feed, which may have earlier messages of the same publishers for other queues. */
    private CompletionStage<PullResponse> afterEarlierMessages(PullResponse response) {
        List<MessageExt> entries = response.messages();
        if (entries.isEmpty()) {
            return CompletableFuture.completedStage(response);
        }
        long last = broker.positionOf(entries.get(entries.size() - 1).getCommitLogOffset());
        return context.feedReaches().apply(broker, last).thenApply(reached -> response);
    }

    private void pullEndOfBacklog() {
        long last = backlogEnd - 1;
        decode(inTurn(() -> reader.pull(last, 1)), last, 1, result -> {
            if (result.messages().isEmpty() || result.first() <= window.end()) {
                step();
            } else {
                window.leaveOutBefore(result.messages().get(0));
                handle(result, -1);
            }
        });
    }

    private void pullShared() {
        long offset = window.end();
        CompletionStage<PullResponse> pull =
                inTurn(() -> reader.pullShared(context.sharedEntries(), offset, () -> !window.isClosed()));
        decode(pull, offset, MAX_SHARED_MESSAGES, result -> {
            if (result.messages().isEmpty()) {
                step();
            } else {
                failures = 0;
                context.meters().shared.add(result.messages().size());
                appendPulled(result, -1);
            }
        });
    }

    /** @param then is not called if the offsets have changed their meaning meanwhile */
    void decode(CompletionStage<PullResponse> pull, long offset, int max, Consumer<ReadResult> then) {
        long generation = Objects.requireNonNull(window.start()).offsetGeneration();
        pull.thenCompose(response -> reader.decode(response, generation, offset, max, window::announced))
                .whenComplete((result, fault) -> {
                    if (!window.isClosed()) {
                        onStepDone(view.isStartValid() ? () -> then.accept(result) : this::step, fault);
                    }
                });
    }

    void onStepDone(Runnable ifSuccessful, @Nullable Throwable fault) {
        try {
            if (fault == null) {
                ifSuccessful.run();
            } else {
                pauseAfter(fault);
            }
        } catch (RuntimeException e) {
            LOG.error("queue={} broker={} reading failed", view.name(), broker, e);
            pauseAfter(e);
        }
    }

    /** @param wanted log position of the message that the pull was sent for; -1 if none */
    private void handle(ReadResult result, long wanted) {
        PullResponse response = result.response();
        if (response.outcome() != PullResponse.Outcome.NOTHING_MATCHED) {
            failures = 0;
        }
        switch (response.outcome()) {
            case FOUND -> {
                if (result.messages().isEmpty()) {
                    throw new IllegalStateException("a pull response with outcome FOUND has no messages");
                }
                tellOtherQueues(result);
                appendPulled(result, wanted);
            }
            case OFFSET_MOVED -> onOffsetMoved(response.next());
            case NOTHING_MATCHED -> {
                if (response.next() > window.end()) {
                    onOffsetMoved(response.next());
                } else {
                    pauseAfter(
                            new GatewayException(Category.RETRY, "the broker returned no messages and no next offset"));
                }
            }
            case NOTHING_NEW -> onEnd(wanted >= 0);
        }
    }

    private void appendPulled(ReadResult result, long wanted) {
        backlogEnd = backlogEnd < 0 ? result.response().max() : backlogEnd;
        backlog = result.estimateMessagesBefore(backlogEnd);
        // Later, the other queues have the messages in memory, and would stop to read them.
        sharesEntries = window.isCatchingUp() && result.isBeforeSharedEntries();
        context.meters().pullsWithMessages.increment();
        for (StoredMessage each : result.messages()) {
            if (each.firstMessage().isDeliverable()) {
                latestPulled = each.firstMessage().commitLogOffset();
            }
        }
        append(result.messages(), result.isAtEnd());
        if (result.isAtEnd()) {
            onEnd(wanted > demand.readTo());
        } else if (isChecking || window.isCatchingUp() || demand.wanted() >= 0) {
            step();
        } else {
            endTurn(false); // the feed brings the others
        }
    }

    void append(List<StoredMessage> messages, boolean isAtEnd) {
        emptyPulls = 0;
        context.meters().messages.add(messages.size());
        if (messages.get(0).offset() > window.end()) {
            window.skipTo(messages.get(0).offset());
        }
        window.append(messages);
        if (isAtEnd) {
            window.caughtUp();
        }
        // Only now: until the window has a message, its announcement must hold back the other queues of a session.
        long waited = demand.readTo(
                messages.get(messages.size() - 1).commitLogOffset(),
                context.host().nanos());
        boolean wasUnconfirmed = messages.get(0).commitLogOffset() <= window.unconfirmedTo();
        if (waited >= 0 && !wasUnconfirmed) {
            context.meters().arrivalToRead.recordNanos(waited);
        }
        view.signal();
        view.keepMessages();
    }

    private void tellOtherQueues(ReadResult result) {
        long announced = demand.latestAnnounced();
        List<StoredMessage> entries = result.messages();
        context.otherQueues()
                .tellOf(
                        result.response().messages().subList(0, entries.size()),
                        i -> result.unannounced().contains(i)
                                || hasQos2(entries.get(i))
                                || (entries.get(i).isDeliverable()
                                        && entries.get(i).commitLogOffset() > announced),
                        broker,
                        view.name());
    }

    /** The announcement may be that of a later message, and a session must pass this one in all its queues at once. */
    private static boolean hasQos2(StoredMessage entry) {
        return entry.isDeliverable() && entry.message().qos() == Qos.EXACTLY_ONCE;
    }

    /** The messages at the offset have expired, or the queue now ends before it because the broker lost messages. */
    private void onOffsetMoved(long next) {
        LOG.warn("queue={} broker={} offset={} is gone, the next is {}", view.name(), broker, window.end(), next);
        context.meters().offsetResets.increment();
        if (next >= window.end()) {
            window.skipTo(next);
            view.signal();
            step();
        } else {
            // The refresh makes the new log generation known, so that the search starts behind all messages read.
            context.refresh().apply(broker).thenAccept(refreshed -> findStart()).exceptionally(this::pauseAfter);
        }
    }

    /** @param lacksWanted whether the broker has yet to index a message that was wanted before the request */
    private void onEnd(boolean lacksWanted) {
        isChecking = false;
        caughtUp();
        if (lacksWanted && ++emptyPulls > MAX_EMPTY_PULLS) {
            context.meters().arrivalsNotFound.increment();
            LOG.warn(
                    "queue={} broker={} offset={} an announced message does not appear",
                    view.name(),
                    broker,
                    window.end());
            emptyPulls = 0;
            demand.forget();
            window.forgetAnnounced();
            view.queue.checks.add(CHECKS_FOR_LATE_MESSAGE, context.host().nanos());
            view.queue.signalNothingNew();
        }
        endTurn(lacksWanted);
    }

    /** Pulls what is wanted: at once, or after a pause in which another thread can take the turn. */
    void endTurn(boolean awaitsIndex) {
        boolean polls = awaitsIndex && view.isAwaited();
        long pauseMillis = Math.max(
                polls ? 0 : MEMORY_PAUSE_MILLIS,
                awaitsIndex ? INDEX_PAUSES.pauseMillis(Math.max(0, emptyPulls - 1)) : 0);
        long turn = demand.turn();
        switch (demand.endTurn(() -> !polls && view.isAwaited())) {
            case PULL -> step();
            case PAUSE ->
                context.scheduler().after(pauseMillis, () -> {
                    if (demand.endPause(turn)) {
                        step();
                    }
                });
            case NOTHING -> {}
        }
    }

    /** @return null, as {@link CompletableFuture#exceptionally} needs a value */
    private @Nullable Void pauseAfter(Throwable fault) {
        context.meters().pullFailures.increment();
        long millis = RETRIES.pauseMillis(failures++);
        LOG.debug("queue={} broker={} pull failed, retry in {} ms: {}", view.name(), broker, millis, fault.toString());
        context.scheduler().after(millis, this::step);
        return null;
    }
}
