// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.Backoff;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.port.SharedQueue.Slice;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.LogPositions;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;
import org.apache.rocketmq.mqtt.ds.read.QueueReader.ReadResult;
import org.apache.rocketmq.mqtt.ds.read.QueueWindow.Start;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one light queue at one broker for all its subscribers on this node, from an arrival until a held pull returns
 * nothing. One thread at a time owns the state: the one that started the reader, or that ended the current pull in the
 * {@link PullMonitor}.
 */
final class SharedQueueReader implements SharedQueue {

    private static final Logger LOG = LoggerFactory.getLogger(SharedQueueReader.class);
    private static final int MAX_MESSAGES_PER_PULL = 256;

    /** Entries that are left out cost a second look at the broker's index. */
    private static final int MAX_SHARED_MESSAGES = 1_024;

    /** Fewer announced messages cost as little to pull. */
    private static final int FEWEST_TO_CONFIRM = 3;

    private static final int MAX_EMPTY_PULLS = 12;
    /** A broker can miss the message that it indexes while it begins to hold a pull. So these come first, 2 to 8 ms apart. */
    private static final int UNHELD_PULLS = 3;

    /** An hour of the usual sweeps: the index of a broker can stand still until an operator helps. */
    private static final int CHECKS_FOR_LATE_MESSAGE = 120;

    /** Between pulls, while subscribers get the messages from memory. */
    private static final long MEMORY_PAUSE_MILLIS = 250;

    private static final int MAX_PAUSES = 20;
    /** A broker holds a pull whose message is not indexed yet, and that must not hold up other queues. */
    private static final long LONGEST_TURN_MILLIS = 1_000;

    private static final Backoff RETRIES = new Backoff(50, 1_000);

    private final SubscribedQueue queue;
    private final QueueReader reader;
    private final QueueReaderContext context;
    private final long earliest;
    private final PullMonitor monitor = new PullMonitor();
    private final QueueWindow window;
    private final CatchUpReader catchUp;
    private final AtomicInteger readsWithMessages = new AtomicInteger();

    /** Log position. Unlike the monitor, it leaves out what other readers have found. */
    private final AtomicLong latestAnnounced = new AtomicLong(-1);

    /** Messages. The window leaves out a longer backlog, because subscribers would not take it from there. */
    private final AtomicLong longestBacklog = new AtomicLong(Long.MAX_VALUE);

    private volatile boolean closed;
    private volatile boolean hadArrival; // since the last sweep
    private volatile boolean checking; // pulls are not held: the queue may well be empty
    private volatile @Nullable Executor loop; // of the first publisher, so that the pulls spread over the loops

    // Owned by the reading thread:
    private int failures;
    private int emptyPulls;
    /** The log positions were not enough, or did not come: a broker tells them on other threads than it pulls on. */
    private boolean needsMessages;

    /** The next entries are probably in many other queues, too. */
    private boolean sharesEntries;

    /** The last pull has reached the end of a bucket, where the next one would not be held. */
    private boolean rests;
    /** The end of the queue at the first read; -1 before it. */
    private long backlogEnd = -1;

    /** About how many messages before that end are not read yet. */
    private long backlog;

    /** @param earliest log position; no subscriber needs earlier messages */
    SharedQueueReader(SubscribedQueue queue, QueueReader reader, long earliest, QueueReaderContext context) {
        this.queue = queue;
        this.reader = reader;
        this.earliest = earliest;
        this.context = context;
        this.window = new QueueWindow(context.memory());
        this.catchUp = new CatchUpReader(reader, context.meters(), this::onCommitLogLoss, context.host());
    }

    @Override
    public QueueName name() {
        return queue.name();
    }

    @Override
    public String broker() {
        return reader.queue().broker().name();
    }

    @Override
    public MessageWindow window() {
        return window.messages();
    }

    @Override
    public long unreadFrom() {
        return window.unreadFrom();
    }

    @Override
    public long latestAtMostOnce() {
        return window.latestAtMostOnce();
    }

    @Override
    public boolean mayHaveEntriesOfOthers() {
        return reader.queue().mayHaveEntriesOfOthers();
    }

    /** Whether the queue has or may have messages from a log position on. */
    boolean mayHaveMessagesFrom(long position) {
        return window.unreadFrom() != Long.MAX_VALUE || !window.hasNothingFrom(position);
    }

    /** The queue has a message at a log position, which may not be announced yet. */
    void expect(long position) {
        if (position >= earliest && position > monitor.readTo()) {
            readIfIdle(position, !window.announce(position, null));
        }
    }

    /** For a new subscriber: the messages that it needs may be there already. */
    void signalIfStarted(SubscribedQueue.Subscriber subscriber) {
        if (window.start() != null && !window.hasNothingFrom(subscriber.from.at(broker()))) {
            subscriber.signal(this);
        }
    }

    /** False if the reader is closed. For the parameters see {@link ArrivalListener}. */
    boolean onArrival(long announced, @Nullable Content content) {
        long position = isLost(announced) ? ArrivalListener.UNKNOWN : announced;
        hadArrival = true;
        latestAnnounced.accumulateAndGet(position, Math::max);
        if (loop == null) {
            loop = context.loops().current();
        }
        if (position < earliest) {
            readIfIdle(ArrivalListener.UNKNOWN, true); // the reader may start behind the message
        } else {
            boolean isAvailable = window.announce(position, content);
            if (isAvailable) {
                queue.signal(this);
            } else {
                queue.signalChange();
            }
            readIfIdle(position, !isAvailable || window.messages().early().size() >= MAX_MESSAGES_PER_PULL);
        }
        return !closed; // read last: SubscribedQueue.remove closes the reader before it asks for the latest arrival
    }

    /** The reader and its subscribers must not wait for such a message. */
    private boolean isLost(long position) {
        return reader.queue().broker().isOfEarlierGeneration(position);
    }

    /** Log position of the latest message that was read or announced; {@link ArrivalListener#UNKNOWN} if none. */
    long latestArrival() {
        return monitor.latest();
    }

    private void readIfIdle(long arrival, boolean urgent) {
        switch (monitor.arrived(arrival, urgent, context.host().nanos())) {
            case PULL -> step();
            case PAUSE -> stepAfterPause(1);
            case NOTHING -> planOverdueCheck();
        }
    }

    private void stepAfterPause(int pauses) {
        EventLoops.after(MEMORY_PAUSE_MILLIS, () -> endPause(pauses), loop, context.scheduler());
    }

    /** At a busy broker, those readers come first whose subscribers wait. The others then need fewer pulls. */
    private void endPause(int pauses) {
        if (pauses < MAX_PAUSES
                && !closed
                && reader.queue().broker().queuePulls().hasWaiting()) {
            stepAfterPause(pauses + 1);
        } else if (monitor.endPause(context.host().nanos())) {
            if (rests && monitor.isQuiet()) {
                stopOrContinue();
            } else {
                step();
            }
        }
    }

    /** The broker lost part of its commit log: offsets have changed, and the current pull is worthless. */
    void onCommitLogLoss() {
        if (monitor.cancel()) {
            step();
        } else {
            onArrival(ArrivalListener.UNKNOWN, null); // the next step sees the new log generation
        }
    }

    /** Reads messages that were not announced. A pull that was sent before is followed by another. */
    void check() {
        checkFrom(null);
    }

    /** @param found where the messages start; null if that is not known */
    void checkFrom(@Nullable Start found) {
        if (monitor.startIfIdle()) {
            checking = true;
            if (found != null && window.start() == null) {
                begin(found);
            }
            step();
        } else {
            readIfIdle(ArrivalListener.UNKNOWN, true);
        }
    }

    /** Whether an arrival was announced since the last call. */
    boolean takeHadArrival() {
        boolean had = hadArrival;
        hadArrival = false;
        return had;
    }

    boolean isBehind(long end) {
        return window.start() != null && window.end() < end;
    }

    boolean hasReadTo(long end) {
        return isStartValid() && window.end() >= end;
    }

    /** Changes whenever something to deliver is read. */
    int readsWithMessages() {
        return readsWithMessages.get();
    }

    boolean hasReadMessages() {
        return window.hasReadMessages();
    }

    private void planOverdueCheck() {
        long inMillis = monitor.planCheck(context.host().nanos());
        if (inMillis >= 0) {
            EventLoops.after(inMillis, this::replaceOverduePull, loop, context.scheduler());
        }
    }

    private void replaceOverduePull() {
        if (closed) {
            return;
        }
        if (monitor.replaceOverdue(context.host().nanos())) {
            context.meters().pullsReplaced.increment();
            LOG.debug("queue={} broker={} offset={} replaces an overdue pull", name(), broker(), window.end());
            pull();
        } else {
            planOverdueCheck();
        }
    }

    private void step() {
        if (closed) {
            window.close(); // a closed reader never starts again
        } else if (isStartValid()) {
            pull();
        } else {
            findStart();
        }
    }

    /** Whether offsets still have the meaning that they had when reading started. */
    private boolean isStartValid() {
        Start start = window.start();
        return start != null && start.logGeneration() == reader.logGeneration();
    }

    /** Finds the first offset to read; after a commit-log loss, the one behind the last message read. */
    private void findStart() {
        long generation = reader.logGeneration();
        long position = Math.max(earliest, monitor.readTo() + 1);
        reader.locate(position)
                .thenAccept(found -> {
                    if (reader.logGeneration() == generation) {
                        startAt(found, generation);
                    } else {
                        step();
                    }
                })
                .exceptionally(this::pauseAfter);
    }

    private void begin(Start start) {
        boolean isFirst = window.start() == null;
        window.startAt(start);
        if (isLost(monitor.latest())) {
            monitor.clear();
            window.forgetAnnounced();
        }
        if (isFirst) {
            queue.signalOlder(this, start.position());
        } else {
            queue.signal(this);
        }
    }

    private void startAt(Found found, long generation) {
        begin(new Start(found.offset(), found.from(), generation));
        if (found.isAtEnd()) {
            caughtUp();
        }
        if (checking && found.isAtEnd()) {
            stopOrContinue();
        } else {
            pull();
        }
    }

    private void caughtUp() {
        if (window.caughtUp()) {
            queue.signalNothingNew();
        }
    }

    /** Takes turns with other readers: the pulls of a whole fleet would be overdue, and be repeated without end. */
    private void pull() {
        if (holds() && !monitor.isAnyUnread()) {
            pullNow();
            return;
        }
        long askedAt = context.host().nanos();
        reader.queue()
                .broker()
                .queuePulls()
                .run(() -> {
                    if (closed) {
                        step();
                        return CompletableFuture.completedStage(null);
                    }
                    long now = context.host().nanos();
                    monitor.waited(now - askedAt, now);
                    CompletableFuture<Void> answered = pullNow().answered;
                    EventLoops.after(LONGEST_TURN_MILLIS, () -> answered.complete(null), loop, context.scheduler());
                    return answered;
                })
                .exceptionally(this::pauseAfter);
    }

    /** Messages of other queues end a held pull at a bucket, and would keep all its readers going. */
    private boolean holds() {
        return !checking && !awaitsIndex() && (!reader.queue().expectsBucket() || monitor.isAnyUnread());
    }

    /** With buckets, a held pull follows an empty one, which is just when the broker indexes the message. */
    private boolean awaitsIndex() {
        return emptyPulls < UNHELD_PULLS && mayHaveEntriesOfOthers() && monitor.isAnyUnread();
    }

    private PullMonitor.Pull pullNow() {
        context.meters().pulls.increment();
        PullMonitor.Pull mine = monitor.begin();
        planOverdueCheck();
        if (!needsMessages && window.messages().early().size() >= FEWEST_TO_CONFIRM && !window.isCatchingUp()) {
            needsMessages = true; // until the positions are there
            confirmAnnounced(mine);
        } else if (backlog > longestBacklog.get()) {
            backlog = 0; // until the next read
            pullEndOfBacklog(mine);
        } else if (sharesEntries) {
            sharesEntries = false; // until the entries are there
            pullShared(mine);
        } else {
            needsMessages = false;
            pullMessages(mine);
        }
        return mine;
    }

    private void pullEndOfBacklog(PullMonitor.Pull mine) {
        long last = backlogEnd - 1;
        decode(mine, last, reader.pull(last, 1, 0), 1, result -> {
            if (!isStartValid() || result.messages().isEmpty() || result.first() <= window.end()) {
                step();
            } else {
                window.leaveOutBefore(result.messages().get(0));
                handle(result);
            }
        });
    }

    private void pullShared(PullMonitor.Pull mine) {
        long offset = window.end();
        CompletionStage<PullResponse> pull =
                reader.pullShared(context.sharedEntries(), offset, () -> !closed && monitor.isCurrent(mine));
        decode(mine, offset, pull, MAX_SHARED_MESSAGES, result -> {
            if (!isStartValid() || result.messages().isEmpty()) {
                step();
            } else {
                failures = 0;
                emptyPulls = 0;
                needsMessages = false;
                context.meters().shared.add(result.messages().size());
                append(result);
            }
        });
    }

    /** The messages are in memory, so the broker only has to tell their order, and that there are no others. */
    private void confirmAnnounced(PullMonitor.Pull mine) {
        long offset = window.end();
        reader.queue().logPositions(offset, MAX_MESSAGES_PER_PULL).whenComplete((found, fault) -> {
            mine.answered.complete(null);
            if (monitor.end(mine)) {
                onStepDone(() -> onPositions(offset, found), fault);
            }
        });
    }

    private void onPositions(long offset, LogPositions found) {
        if (!isStartValid()) {
            step();
            return;
        }
        List<StoredMessage> entries = window.announcedEntries(offset, found.positions());
        if (entries.isEmpty()) {
            step();
            return;
        }
        needsMessages = entries.size() < found.positions().size();
        failures = 0;
        emptyPulls = 0;
        reader.queue().broker().sawMessageAt(entries.get(entries.size() - 1).commitLogOffset());
        context.meters().confirmed.add(entries.size());
        reader.copies().pass(reader.queue(), offset, entries.size());
        append(entries, offset + entries.size() >= found.end());
    }

    private void pullMessages(PullMonitor.Pull mine) {
        long holdMillis = holds() ? context.holdMillis() : 0;
        long offset = window.end();
        decode(
                mine,
                offset,
                reader.pull(offset, MAX_MESSAGES_PER_PULL, holdMillis),
                MAX_MESSAGES_PER_PULL,
                this::handle);
    }

    private void decode(
            PullMonitor.Pull mine,
            long offset,
            CompletionStage<PullResponse> pull,
            int max,
            Consumer<ReadResult> then) {
        pull.whenComplete((response, fault) -> {
            mine.answered.complete(null);
            if (monitor.end(mine)) { // before references are read: that is no reason to replace the pull
                CompletionStage<PullResponse> pulled = fault == null
                        ? CompletableFuture.completedStage(response)
                        : CompletableFuture.failedStage(fault);
                pulled.thenCompose(each -> reader.decode(each, offset, max, window::announced))
                        .whenComplete((result, failure) -> onStepDone(() -> then.accept(result), failure));
            }
        });
    }

    private void onStepDone(Runnable ifSuccessful, @Nullable Throwable fault) {
        try {
            if (fault == null) {
                ifSuccessful.run();
            } else {
                pauseAfter(fault);
            }
        } catch (RuntimeException e) {
            LOG.error("queue={} broker={} reading failed", name(), broker(), e);
            pauseAfter(e);
        }
    }

    private void handle(ReadResult result) {
        if (!isStartValid()) {
            step();
            return;
        }
        PullResponse response = result.response();
        if (response.outcome() != PullResponse.Outcome.NOTHING_MATCHED) {
            failures = 0;
        }
        if (response.outcome() != PullResponse.Outcome.NOTHING_NEW) {
            emptyPulls = 0;
        }
        switch (response.outcome()) {
            case FOUND -> onMessages(result);
            case OFFSET_MOVED -> onOffsetMoved(response.next());
            case NOTHING_MATCHED -> {
                if (response.next() > window.end()) {
                    onOffsetMoved(response.next());
                } else {
                    pauseAfter(
                            new GatewayException(Category.RETRY, "the broker returned no messages and no next offset"));
                }
            }
            case NOTHING_NEW -> {
                caughtUp();
                stopOrContinue();
            }
        }
    }

    private void onMessages(ReadResult result) {
        List<StoredMessage> messages = result.messages();
        if (messages.isEmpty()) {
            throw new IllegalStateException("a pull response with outcome FOUND has no messages");
        }
        tellOtherQueues(result);
        append(result);
    }

    private void append(ReadResult result) {
        backlogEnd = backlogEnd < 0 ? result.response().max() : backlogEnd;
        backlog = result.estimateMessagesBefore(backlogEnd);
        // Later, the other queues have the messages in memory, and would stop to read them.
        sharesEntries = window.isCatchingUp() && result.isBeforeSharedEntries();
        append(result.messages(), result.isAtEnd());
    }

    private void append(List<StoredMessage> messages, boolean isAtEnd) {
        long waited = monitor.readTo(
                messages.get(messages.size() - 1).commitLogOffset(),
                context.host().nanos());
        if (waited >= 0) {
            context.meters().arrivalToRead.recordNanos(waited);
        }
        context.meters().pullsWithMessages.increment();
        context.meters().messages.add(messages.size());
        if (messages.get(0).offset() > window.end()) {
            window.skipTo(messages.get(0).offset());
        }
        window.append(messages);
        if (isAtEnd) {
            window.caughtUp();
        }
        queue.signal(this);
        checking = false;
        boolean hasMessages =
                messages.stream().anyMatch(each -> each.firstMessage().isDeliverable());
        if (hasMessages) {
            readsWithMessages.incrementAndGet();
        }
        // Without a held pull, only a pause keeps the window until the subscribers have read it.
        rests = hasMessages && isAtEnd && reader.queue().expectsBucket();
        if (!closed && !needsMessages && !window.isCatchingUp() && (rests ? monitor.rest() : monitor.pause())) {
            stepAfterPause(1);
        } else {
            step();
        }
    }

    private void tellOtherQueues(ReadResult result) {
        long announced = latestAnnounced.get();
        List<StoredMessage> entries = result.messages();
        context.otherQueues()
                .tellOf(
                        result.response().messages().subList(0, entries.size()),
                        i -> result.unannounced().contains(i)
                                || (entries.get(i).isDeliverable()
                                        && entries.get(i).commitLogOffset() > announced),
                        reader.queue().broker(),
                        name());
    }

    /** The messages at the offset have expired, or the queue now ends before it because the broker lost messages. */
    private void onOffsetMoved(long next) {
        LOG.warn("queue={} broker={} offset={} is gone, the next is {}", name(), broker(), window.end(), next);
        context.meters().offsetResets.increment();
        if (next >= window.end()) {
            window.skipTo(next);
            window.caughtUp(); // the next pull may be held
            queue.signal(this);
            step();
        } else {
            // The refresh makes the new log generation known, so that the search starts behind all messages read.
            context.refresh()
                    .apply(reader.queue().broker())
                    .thenAccept(refreshed -> findStart())
                    .exceptionally(this::pauseAfter);
        }
    }

    private void stopOrContinue() {
        checking = false;
        if (!closed && monitor.isAnyUnread()) {
            if (awaitsIndex()) {
                EventLoops.after(2L << emptyPulls++, this::step, loop, context.scheduler());
                return;
            }
            if (emptyPulls < MAX_EMPTY_PULLS) {
                emptyPulls++; // the broker has the message but has not indexed it yet
                step();
                return;
            }
            context.meters().arrivalsNotFound.increment();
            LOG.warn(
                    "queue={} broker={} offset={} an announced message does not appear",
                    name(),
                    broker(),
                    window.end());
            window.forgetAnnounced();
            queue.checks.add(CHECKS_FOR_LATE_MESSAGE, context.host().nanos());
            queue.signalNothingNew();
        }
        emptyPulls = 0;
        monitor.clear();
        window.clear(); // subscribers that did not read within one held pull fetch on their own
        if (closed || !monitor.stop()) {
            step();
        }
    }

    /** @return null, as {@link CompletableFuture#exceptionally} needs a value */
    private @Nullable Void pauseAfter(Throwable fault) {
        context.meters().pullFailures.increment();
        LOG.debug(
                "queue={} broker={} pull failed, retry in {} ms: {}",
                name(),
                broker(),
                RETRIES.pauseMillis(failures),
                fault.toString());
        context.scheduler().after(RETRIES.pauseMillis(failures++), this::step);
        return null;
    }

    @Override
    public CompletionStage<Long> locate(long position) {
        long from = position > 0 ? position : defaultStart();
        Start start = window.start();
        if (start != null && start.logGeneration() == reader.logGeneration()) {
            OptionalLong found = window.find(from);
            if (found.isPresent()) {
                return CompletableFuture.completedStage(found.getAsLong());
            }
        }
        return catchUp.locate(start, from);
    }

    /** The log position at which subscribers start that have none at this broker. */
    long defaultStart() {
        return queue.defaultStart(reader.queue().broker(), earliest);
    }

    @Override
    public CompletionStage<Slice> fetch(long offset, int max) {
        longestBacklog.accumulateAndGet(2L * QueueWindow.MAX_MESSAGES, Math::min);
        return catchUp.fetch(window.start(), offset, max);
    }

    @Override
    public CompletionStage<Skipped> skip(long offset, long end, Unwanted unwanted) {
        return catchUp.skip(window.start(), offset, end, unwanted);
    }

    @Override
    public void expectSkips() {
        longestBacklog.set(MAX_MESSAGES_PER_PULL);
    }

    /** Counts a sweep. After so many without work, returns the log position behind the last message read; else -1. */
    long idlePosition(int sweeps) {
        long position = monitor.readTo() + 1;
        monitor.countSweep();
        return monitor.idleSweeps() >= sweeps ? position : -1;
    }

    boolean isClosed() {
        return closed;
    }

    /** Like {@link #close}. Returns false if the reader had work within so many sweeps, which another must then repeat. */
    boolean closeAfter(int sweeps) {
        closed = true; // first: whoever brings work later sees this
        boolean isIdle = monitor.idleSweeps() >= sweeps;
        close();
        return isIdle;
    }

    /** Stops reading. The current pull is ignored when it returns. */
    void close() {
        closed = true;
        if (monitor.startIfIdle()) {
            step();
        }
    }
}
