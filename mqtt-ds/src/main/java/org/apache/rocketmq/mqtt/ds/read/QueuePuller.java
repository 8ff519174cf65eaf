// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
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
 * Fills the window of a {@link QueueView}: finds its start, and pulls the entries that the feed does not bring. One turn
 * runs at a time, from {@link #beginTurn} to {@link #endTurn}. The state belongs to the reader's {@link StepExecutor}.
 */
final class QueuePuller {

    private static final Logger LOG = LoggerFactory.getLogger(QueuePuller.class);
    /** Entries that are left out cost a second look at the broker's index. */
    private static final int MAX_SHARED_MESSAGES = 1_024;
    /** Before a pull, while subscribers get messages from memory that are in no feed. */
    private static final long MEMORY_PAUSE_MILLIS = 250;

    /** Between pulls for a message that the broker has not indexed yet. */
    private static final Backoff INDEX_PAUSES = new Backoff(1, 2_000);
    /** Three minutes of pulls for a message that does not appear. Then the sweeps go on looking. */
    private static final int MAX_EMPTY_PULLS = 100;
    /** An hour of the usual sweeps: the index of a broker can stand still until an operator helps. */
    private static final int CHECKS_FOR_LATE_MESSAGE = 120;

    private static final Backoff RETRIES = new Backoff(50, 1_000);

    private final QueueView view;
    private final QueueReader reader;
    private final Broker broker;
    private final QueueWindow window;
    private final ReadProgress progress;
    private final StepExecutor owner;
    private final QueueReaderContext context;

    /** Log position of the latest message that a pull has brought. Any thread reads it. */
    private volatile long latestPulled = -1;

    /** Null unless the start is being searched. Any thread reads it. */
    private volatile @Nullable CompletionStage<Found> search;

    /** Whether the turn waits for the search of a resumed subscriber, and then reads to the end. */
    private boolean awaitsSearch;

    /** Whether a turn is running. Any thread reads it. */
    private volatile boolean isWorking;
    /** Counts the turns, so that the timer of an earlier turn has no effect. */
    private long turns;
    /** Log position of the latest message that the feed does not bring. */
    private long wanted = -1;
    /** Whether the queue must be read to its end, by a pull that has not begun yet. */
    private boolean isCheckDue;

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

    QueuePuller(QueueView view, ReadProgress progress, StepExecutor owner, QueueReaderContext context) {
        this.view = view;
        this.reader = view.reader;
        this.broker = reader.queue().broker();
        this.window = view.window;
        this.progress = progress;
        this.owner = owner;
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

    boolean isWorking() {
        return isWorking;
    }

    /** False if a turn is running. */
    boolean beginTurn() {
        progress.onWork();
        if (isWorking) {
            return false;
        }
        isWorking = true;
        turns++;
        return true;
    }

    /** The running turn, or else the next turn, has to pull a message. */
    void want(long position) {
        wanted = Math.max(wanted, position);
    }

    /** Log position of the latest message that was read, or that a pull is going to bring. */
    long plannedTo() {
        return Math.max(wanted, progress.readTo());
    }

    private boolean lacksWanted() {
        return wanted > progress.readTo();
    }

    /** Pulls a message, after a pause unless subscribers wait for it. */
    void pullSoon(long position) {
        boolean isPaused = lacksWanted();
        want(position);
        // If an earlier message is wanted, a turn or its timer will pull this message too. A new turn would only
        // restart that timer, so that a steady flow would never be pulled. endTurn() chooses between a pull and a
        // pause.
        if (position > progress.readTo() && (view.isAwaited() || !isPaused) && beginTurn()) {
            endTurn(false);
        }
    }

    /** See {@link SharedQueueReader#check}. */
    void check() {
        isCheckDue = true;
        if (beginTurn()) {
            step();
        }
    }

    private void takeCheck() {
        isChecking |= isCheckDue;
        isCheckDue = false;
    }

    /** See {@link SharedQueueReader#startAt}. */
    void onFound(Found found, long generation) {
        // The reader was opened during the search, for example by a reference in another device's queue. Its turn gets
        // this result in startAfterSearch(), and a check would only cost a second pull.
        if (awaitsSearch) {
            return;
        }
        // A subscriber with an earlier position may have joined during the search. The found offset would skip its
        // messages, so the reader searches again.
        // (SharedQueueReaderTest#aSearchThatBeganBehindTheEarliestSubscriberIsRepeated)
        if (found.from() > view.earliest || !beginTurn()) {
            check();
        } else if (window.start() == null) {
            onStepDone(() -> startAt(found, generation), null);
        } else {
            step();
        }
    }

    /** Goes on with the turn: pulls the next entries, also those that the feed has left unconfirmed. */
    void step() {
        if (window.isClosed()) {
            return;
        }
        steps++;
        // This step voids the unconfirmed entries of FedEntries, so it has to read them, unless a failover has lost
        // them.
        if (!view.isLost(window.unconfirmedTo())) {
            want(window.unconfirmedTo());
        }
        if (view.isStartValid()) {
            pull();
        } else if (window.start() == null) {
            awaitsSearch = true;
            view.queue.afterSearchAt(
                    broker,
                    reader,
                    (found, generation) -> owner.execute(() -> {
                        awaitsSearch = false;
                        onStepDone(() -> startAfterSearch(found, generation), null);
                    }));
        } else {
            findStart();
        }
    }

    private void startAfterSearch(@Nullable Found found, long generation) {
        Start known = view.knownStart();
        // A result is used only if it covers the earliest subscriber, and the broker has lost nothing since the search.
        if (found != null
                && found.entries() != null
                && found.from() <= view.earliest
                && generation == reader.offsetGeneration()) {
            startAt(found, generation);
        } else if (known == null || known.position() > view.earliest) {
            findStart();
        } else {
            begin(known);
            // Messages may have been stored since that start was found, so the reader goes on to the end.
            isChecking = true;
            pull();
        }
    }

    /** Finds the first offset to read; after a commit-log loss, the one behind the last message read. */
    private void findStart() {
        long generation = reader.offsetGeneration();
        long position = Math.max(view.earliest, progress.readTo() + 1);
        takeCheck();
        KnownEntry known = window.start() == null ? view.queue.knownEntryAt(broker) : null;
        CompletionStage<Found> started = context.earlyEnds()
                .apply(view.queue.name(), broker)
                .thenSearch(shownEnd -> reader.locateWithEntries(position, known, true, shownEnd));
        search = started;
        started.whenComplete((found, fault) -> search = null)
                .thenAcceptAsync(
                        found -> {
                            if (reader.offsetGeneration() == generation) {
                                startAt(found, generation);
                            } else {
                                step();
                            }
                        },
                        owner)
                .exceptionallyAsync(this::pauseAfter, owner);
    }

    void begin(Start start) {
        boolean isFirst = window.start() == null;
        window.startAt(start);
        // The announced messages are of the lost log. The reader would poll for them, and subscribers would wait.
        // (SharedQueueReaderTest#stopsWaitingForAnAnnouncedMessageThatTheBrokerHasLost)
        if (view.isLost(progress.latest())) {
            forgetAnnounced();
        }
        if (isFirst) {
            view.queue.signalOlder(view, start.position());
        } else {
            view.signal();
        }
    }

    private void forgetAnnounced() {
        wanted = -1;
        progress.forget();
        window.forgetAnnounced();
    }

    private void startAt(Found found, long generation) {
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

    void markCaughtUp() {
        if (window.markCaughtUp()) {
            view.queue.signalNothingNew();
        }
    }

    /** Pulls the next entries. A backlog that is too long for the window is left to the subscribers' own fetches. */
    private void pull() {
        takeCheck();
        long sought = lacksWanted() ? wanted : -1;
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
            decode(pull, offset, QueueView.MOST_PER_PULL, result -> handle(result, sought));
        }
    }

    /**
     * Queues a pull behind the pulls of other readers. If a whole fleet pulled at once, the pulls would time out, and
     * be repeated without end. See {@code SharedQueueReaderTest#waitsWithItsPullWhileTheBrokerIsBusyWithOthers}. The
     * backlogs of resumed subscribers have their own queue, so that they do not delay new messages.
     */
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

    /**
     * A client publishes 1 to queue A and 2 to queue B, at another gateway. Our pull of B finds 2 before the feed has
     * shown 1. A session with both queues knows of nothing in A, and would send 2 first [MQTT-4.6.0-5]. So the entries
     * wait until the feed has passed them.
     * See {@code SharedQueueReaderTest#pulledEntriesWaitUntilTheFeedHasPassedThem_MQTT_4_6_0_5}.
     */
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

    /**
     * Decodes the answer to a pull. If the broker has lost messages meanwhile, the entries belong to other offsets.
     * They are then dropped, and the reader finds its start again without calling {@code then}.
     */
    void decode(CompletionStage<PullResponse> pull, long offset, int max, Consumer<ReadResult> then) {
        long generation = Objects.requireNonNull(window.start()).offsetGeneration();
        pull.thenCompose(response -> reader.decode(response, generation, offset, max, window::announced))
                .whenCompleteAsync(
                        (result, fault) -> {
                            if (!window.isClosed()) {
                                onStepDone(view.isStartValid() ? () -> then.accept(result) : this::step, fault);
                            }
                        },
                        owner);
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

    /** @param sought log position of the message that the pull was sent for; -1 if none */
    private void handle(ReadResult result, long sought) {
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
                appendPulled(result, sought);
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
            case NOTHING_NEW -> onEnd(sought >= 0);
        }
    }

    private void appendPulled(ReadResult result, long sought) {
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
            onEnd(sought > progress.readTo());
        } else if (isChecking || window.isCatchingUp() || lacksWanted()) {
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
            window.markCaughtUp();
        }
        // Only after the append: until the window has a message, its announcement must hold back the other queues of a
        // session.
        long waited = progress.advanceTo(
                messages.get(messages.size() - 1).commitLogOffset(),
                context.host().nanos());
        boolean wasUnconfirmed = messages.get(0).commitLogOffset() <= window.unconfirmedTo();
        if (waited >= 0 && !wasUnconfirmed) {
            context.meters().arrivalToRead.recordNanos(waited);
        }
        view.signal();
        view.keepMessages();
    }

    /**
     * A pull has found messages that were not announced here. The other queues that these messages name may not know of
     * them either, and would deliver them late or only after a sweep. So their readers are told.
     * See {@code SharedQueueReaderTest#tellsOtherQueuesOfAMessageThatWasNotAnnounced}.
     */
    private void tellOtherQueues(ReadResult result) {
        long announced = progress.latestAnnounced();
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

    /**
     * An entry before the latest announcement need not have been announced itself. For QoS 2 that doubt is enough to
     * tell the other queues, because a session must pass such a message in all its queues at once.
     * See {@code SharedQueueReaderTest#tellsOtherQueuesOfAMessageOfQos2AlthoughALaterOneIsAnnounced}.
     */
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
            context.refresh()
                    .apply(broker)
                    .thenAcceptAsync(refreshed -> findStart(), owner)
                    .exceptionallyAsync(this::pauseAfter, owner);
        }
    }

    /** @param awaitsIndex whether the broker has yet to index a message that was wanted before the request */
    private void onEnd(boolean awaitsIndex) {
        isChecking = false;
        markCaughtUp();
        // The broker's index stands still, or has dropped the entry. The announcement holds back the subscribers' other
        // queues, so it is given up. The sweeps find the message if it appears later.
        // (SharedQueueReaderTest#givesUpAnAnnouncedMessageThatNeverAppears)
        if (awaitsIndex && ++emptyPulls > MAX_EMPTY_PULLS) {
            context.meters().arrivalsNotFound.increment();
            LOG.warn(
                    "queue={} broker={} offset={} an announced message does not appear",
                    view.name(),
                    broker,
                    window.end());
            emptyPulls = 0;
            forgetAnnounced();
            view.queue.checks.add(CHECKS_FOR_LATE_MESSAGE, context.host().nanos());
            view.queue.signalNothingNew();
        }
        endTurn(awaitsIndex);
    }

    /**
     * Ends the turn, or goes on at once if a check is due or subscribers wait for a wanted message. Otherwise a wanted
     * message is pulled after a pause, which a new turn can end.
     *
     * @param awaitsIndex whether the last pull has missed a wanted message. The broker confirms a send before it
     *     indexes the message, so the reader polls, with growing pauses.
     *     See {@code SharedQueueReaderTest#pullsUntilAnAnnouncedMessageIsIndexed}.
     */
    void endTurn(boolean awaitsIndex) {
        boolean polls = awaitsIndex && view.isAwaited();
        if (isCheckDue || (lacksWanted() && !polls && view.isAwaited())) {
            step();
            return;
        }
        isWorking = false;
        if (lacksWanted()) {
            long indexMillis = awaitsIndex ? INDEX_PAUSES.pauseMillis(Math.max(0, emptyPulls - 1)) : 0;
            long ended = turns;
            owner.after(Math.max(polls ? 0 : MEMORY_PAUSE_MILLIS, indexMillis), () -> {
                if (turns == ended && beginTurn()) {
                    step();
                }
            });
        }
    }

    /** @return null, as {@link CompletableFuture#exceptionally} needs a value */
    private @Nullable Void pauseAfter(Throwable fault) {
        context.meters().pullFailures.increment();
        long millis = RETRIES.pauseMillis(failures++);
        LOG.debug("queue={} broker={} pull failed, retry in {} ms: {}", view.name(), broker, millis, fault.toString());
        owner.after(millis, this::step);
        return null;
    }
}
