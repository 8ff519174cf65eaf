// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.Backoff;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.port.SharedQueue.Slice;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.bucket.FedBuckets.Sighting;
import org.apache.rocketmq.mqtt.ds.bucket.UnconfirmedEntries;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader.ReadResult;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;
import org.apache.rocketmq.mqtt.ds.read.QueueWindow.Start;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the latest messages of one light queue at one broker for all its subscribers on this node. It takes them from the
 * gateway's {@link Feed} as long as their offsets follow each other, and pulls the others. With buckets, the entries also
 * have to be {@linkplain UnconfirmedEntries confirmed}. One thread at a time owns the state: see {@link ReadDemand}.
 */
final class SharedQueueReader implements SharedQueue {

    private static final Logger LOG = LoggerFactory.getLogger(SharedQueueReader.class);
    private static final int MAX_MESSAGES_PER_PULL = 256;
    /** Entries that are left out cost a second look at the broker's index. */
    private static final int MAX_SHARED_MESSAGES = 1_024;
    /** Before a pull, while subscribers get the messages from memory. */
    private static final long MEMORY_PAUSE_MILLIS = 250;

    /** Messages from memory that share a confirmation. A session stores their positions with each commit. */
    static final int MOST_UNCONFIRMED = 32;
    /** Fewer are confirmed after so long without a further one. */
    static final long QUIET_MILLIS = 30_000;

    /** Between pulls for a message that the broker has not indexed yet. */
    private static final Backoff INDEX_PAUSES = new Backoff(1, 2_000);
    /** Three minutes. Then the sweeps go on looking. */
    private static final int MAX_EMPTY_PULLS = 100;
    /** An hour of the usual sweeps: the index of a broker can stand still until an operator helps. */
    private static final int CHECKS_FOR_LATE_MESSAGE = 120;

    private static final Backoff RETRIES = new Backoff(50, 1_000);

    private final SubscribedQueue queue;
    private final QueueReader reader;
    private final QueueReaderContext context;
    private final long earliest;
    private final ReadDemand demand = new ReadDemand();
    private final QueueWindow window;
    private final CatchUpReader catchUp;

    private final AtomicInteger readsWithMessages = new AtomicInteger();
    /** Log position. Unlike the demand, it leaves out what other readers have found. */
    private final AtomicLong latestAnnounced = new AtomicLong(-1);
    /** Messages. The window leaves out a longer backlog, because subscribers would not take it from there. */
    private final AtomicLong longestBacklog = new AtomicLong(Long.MAX_VALUE);

    private volatile boolean closed;
    private volatile boolean hadArrival; // since the last sweep
    private volatile @Nullable Executor loop; // of the first publisher, so that the pulls spread over the loops

    // Owned by the reading thread:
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
    /** What the feed has shown behind the window; null without buckets, and after a pull. */
    private @Nullable UnconfirmedEntries unconfirmed;

    /** @param earliest log position; no subscriber needs earlier messages */
    SharedQueueReader(SubscribedQueue queue, QueueReader reader, long earliest, QueueReaderContext context) {
        this.queue = queue;
        this.reader = reader;
        this.earliest = earliest;
        this.context = context;
        this.window = new QueueWindow(context.memory());
        this.catchUp = new CatchUpReader(reader, context.meters(), this::check, context.host());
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

    @Override
    public @Nullable Passed passed() {
        return window.passed();
    }

    /** Whether the queue has or may have messages from a log position on. */
    boolean mayHaveMessagesFrom(long position) {
        return window.unreadFrom() != Long.MAX_VALUE || !window.hasNothingFrom(position);
    }

    /** The queue has a message at a log position, which may not be announced yet. */
    void expect(long position) {
        if (!window.isUnconfirmed(position)) {
            read(position);
        }
    }

    @Override
    public void read(long position) {
        if (position >= earliest && demand.arrived(position, context.host().nanos())) {
            window.announce(position, null);
            want(position);
        }
    }

    /** For a new subscriber: the messages that it needs may be there already. */
    void signalIfStarted(SubscribedQueue.Subscriber subscriber) {
        if (window.start() != null && !window.hasNothingFrom(subscriber.from.at(broker()))) {
            subscriber.signal(this);
        }
    }

    /**
     * False if the reader is closed. For the other parameters see {@link ArrivalListener}.
     *
     * @param feed null if the message is not in this gateway's feed
     */
    boolean onArrival(long announced, @Nullable Content content, @Nullable Feed feed) {
        long position = isLost(announced) ? ArrivalListener.UNKNOWN : announced;
        noteArrival(position);
        if (loop == null) {
            loop = context.loops().current();
        }
        if (position < earliest) { // the reader may start behind the message
            queue.checks.add(1, context.host().nanos()); // the broker may not have indexed it yet
            check();
        } else if (demand.arrived(position, context.host().nanos())) {
            if (window.announce(position, content)) {
                queue.signal(this);
            } else {
                queue.signalChange();
            }
            if (feed == null) {
                want(position);
            } else {
                expectFrom(feed, position);
            }
        }
        return !closed; // read last: SubscribedQueue.remove closes the reader before it asks for the latest arrival
    }

    private void noteArrival(long position) {
        hadArrival = true;
        latestAnnounced.accumulateAndGet(position, Math::max);
    }

    private void expectFrom(Feed feed, long position) {
        if (demand.awaitFeed()) {
            await(feed, position);
        }
        if (isAwaited()) {
            feed.hurry(position);
        }
    }

    private void await(Feed feed, long position) {
        feed.await(position, passed -> {
            long next = demand.endWaitForFeed(passed); // first, so that no announcement falls in between
            if (!isLost(passed) && passed <= demand.latest() && (passed > window.unconfirmedTo() || isAwaited())) {
                want(passed);
            }
            if (next >= 0 && !closed) {
                await(feed, next);
            }
        });
    }

    /** The feed has an entry, and {@link #onFed} follows. False if the reader is closed. */
    boolean expect(FeedEntry entry) {
        noteArrival(entry.position());
        if (entry.position() >= earliest
                && demand.arrived(entry.position(), context.host().nanos())
                && !window.hasEarly(entry.lastOwn())) {
            window.announce(entry.position(), null);
            queue.signalChange();
        }
        return !closed;
    }

    /** @param entries all that one pull of the feed has for this queue */
    void onFed(List<FeedEntry> entries, long logGeneration) {
        long last = entries.get(entries.size() - 1).position();
        if (last < earliest) {
            check();
        } else if (last > demand.readTo() && (demand.begin() || demand.want(last, true))) {
            onStepDone(() -> take(entries, logGeneration), null);
        }
    }

    /** Appends the entries that follow the window without a gap. */
    private void take(List<FeedEntry> entries, long logGeneration) {
        if (mayHaveEntriesOfOthers()) {
            takeWithBucket(entries, logGeneration);
            return;
        }
        boolean unused = demand.want(entries.get(entries.size() - 1).position(), true);
        Start known = window.start() == null ? knownStart(entries.get(0), logGeneration) : null;
        if (known != null) {
            begin(known);
            caughtUp();
        }
        // A broker that cannot open the file of a new queue drops its entry, but not that of the feed.
        if (window.end() == 0 && reader.queue().broker().opensFilesForLightQueues()) {
            step();
        } else {
            appendFed(entries, logGeneration, false);
        }
    }

    /** @param isConfirmed whether the offsets in between are those of other queues */
    private void appendFed(List<FeedEntry> entries, long logGeneration, boolean isConfirmed) {
        List<MessageExt> next = new ArrayList<>(entries.size());
        for (FeedEntry each : entries) {
            if (isConfirmed && next.isEmpty() && each.offset() > window.end()) {
                passOthersBefore(each);
            }
            if (each.offset() == window.end() + next.size()) {
                next.add(each.stored());
            }
        }
        if (next.isEmpty() || logGeneration != reader.logGeneration() || !isStartValid()) {
            step();
            return;
        }
        long first = window.end();
        long end = first + next.size();
        PullResponse response = new PullResponse(PullResponse.Outcome.FOUND, next, end, 0, end);
        decode(CompletableFuture.completedStage(response), first, Integer.MAX_VALUE, result -> {
            context.meters().confirmed.add(result.messages().size());
            append(result.messages(), false, keptMillis(result));
            if (window.end() < (isConfirmed ? entries.get(entries.size() - 1).offset() + 1 : end)) {
                appendFed(entries, logGeneration, isConfirmed);
            } else {
                endTurn(false);
            }
        });
    }

    /** Confirms the entries at once only if subscribers wait for them. */
    private void takeWithBucket(List<FeedEntry> entries, long logGeneration) {
        long last = entries.get(entries.size() - 1).position();
        Start start = window.start() == null ? presumedStart(entries.get(0), logGeneration) : window.start();
        if (start == null || start.logGeneration() != logGeneration || !queue.isReadBySessionsOnly()) {
            pullTo(last);
            return;
        }
        boolean isFirst = unconfirmed == null;
        UnconfirmedEntries shown = unconfirmed != null
                ? unconfirmed
                : reader.queue().unconfirmedFrom(window.start() == null ? start.offset() : window.end());
        List<FeedEntry> unread = new ArrayList<>(entries.size());
        for (FeedEntry each : entries) {
            if (each.sighting() == null || each.position() < earliest) {
                pullTo(last);
                return;
            } else if (each.position() > demand.readTo()) {
                unread.add(each.at(shown.add(each.sighting())));
            }
        }
        if (unread.isEmpty()) {
            endTurn(false);
        } else if (shown.lacksMessage() || !mayStayEarly(unread)) {
            boolean unused = demand.want(last, true);
            confirm(shown, start, unread);
        } else {
            unconfirmed = shown;
            unread.forEach(each -> window.leaveUnconfirmed(each.position()));
            context.quietWindows().keep(window, QuietWindows.TICK_MILLIS);
            if (isFirst) {
                confirmWhenQuiet(last);
            }
            endTurn(false);
        }
    }

    /** Where a new reader starts if the entry is confirmed; null if it has to search. */
    private @Nullable Start presumedStart(FeedEntry first, long logGeneration) {
        Start rest = queue.restAt(reader.queue().broker());
        Sighting sighting = first.sighting();
        return rest != null || sighting == null || sighting.clearSince() > earliest || queue.hasResumedSubscriber()
                ? rest
                : new Start(sighting.offsetIfFirst(), sighting.clearSince(), logGeneration);
    }

    /** Whether subscribers can get all messages of the entries from memory, and probably take them at once. */
    private boolean mayStayEarly(List<FeedEntry> entries) {
        return !isAwaited()
                && window.messages().early().size() < MOST_UNCONFIRMED
                && hasFastSubscriber()
                && entries.stream().allMatch(this::isEarly);
    }

    private boolean isEarly(FeedEntry entry) {
        Reference reference = Reference.decode(entry.stored(), name().value());
        return reference == null
                ? window.hasEarly(entry.position())
                : reference.numbersIn(name().value()).stream()
                        .allMatch(number -> window.hasEarly(startOf(entry) + number));
    }

    private long startOf(FeedEntry entry) {
        return reader.queue().broker().positionOf(entry.stored().getCommitLogOffset());
    }

    /** @param last log position of the latest unconfirmed entry */
    private void confirmWhenQuiet(long last) {
        after(QUIET_MILLIS, () -> {
            if (closed || last <= demand.readTo() || last > window.unconfirmedTo()) {
                return; // later entries have a timer of their own
            }
            if (last < window.unconfirmedTo() || !demand.begin()) {
                confirmWhenQuiet(window.unconfirmedTo());
            } else if (unconfirmed == null) {
                endTurn(false);
            } else {
                confirm(unconfirmed, Objects.requireNonNull(window.start()), List.of());
            }
        });
    }

    /** @param unread the last of the entries, which go into the window. Subscribers have got the others early */
    private void confirm(UnconfirmedEntries entries, Start start, List<FeedEntry> unread) {
        boolean hasEarly = unconfirmed != null;
        Runnable ifConfirmed = () -> {
            unconfirmed = null;
            if (window.start() == null) {
                begin(start);
                caughtUp();
            }
            if (unread.isEmpty()) {
                passTo(entries.end(), window.unconfirmedTo());
                endTurn(false);
                return;
            }
            if (hasEarly) {
                passTo(unread.get(0).offset(), startOf(unread.get(0)) - 1);
            }
            appendFed(unread, start.logGeneration(), true);
        };
        reader.queue().broker().queuePulls().run(entries::confirm).whenComplete((isConfirmed, fault) -> {
            boolean isValid = fault == null
                    && isConfirmed
                    && !closed
                    && queue.isReadBySessionsOnly()
                    && start.logGeneration() == reader.logGeneration();
            onStepDone(isValid ? ifConfirmed : this::step, null);
        });
    }

    /** Keeps the messages in the window, for subscribers that have yet to take them. */
    private void passOthersBefore(FeedEntry entry) {
        long position = startOf(entry) - 1;
        if (window.messages().size() == 0 || entry.offset() - window.end() > MAX_MESSAGES_PER_PULL) {
            passTo(entry.offset(), position);
            return;
        }
        reader.copies().pass(reader.queue(), window.end(), entry.offset(), position + 1);
        window.append(LongStream.range(window.end(), entry.offset())
                .mapToObj(offset -> StoredMessage.undeliverable(
                        offset, position, entry.stored().getStoreTimestamp()))
                .toList());
    }

    private void passTo(long offset, long position) {
        reader.copies().pass(reader.queue(), window.end(), offset, position + 1);
        int messages = window.passTo(offset, position);
        context.meters().messages.add(messages);
        context.meters().confirmed.add(messages);
        long unused = demand.readTo(position, context.host().nanos());
        context.quietWindows().keep(window, QuietWindows.TICK_MILLIS);
        queue.signal(this);
    }

    private void pullTo(long position) {
        boolean unused = demand.want(position, true);
        step();
    }

    /** The start of the reader, if it is at this entry and all later messages are announced; otherwise null. */
    private @Nullable Start knownStart(FeedEntry first, long logGeneration) {
        Start rest = queue.restAt(reader.queue().broker());
        if (rest != null) {
            return rest.offset() == first.offset() && rest.logGeneration() == logGeneration ? rest : null;
        }
        return first.offset() == 0 && first.position() >= earliest && !queue.hasResumedSubscriber()
                ? new Start(0, 0, logGeneration)
                : null;
    }

    /** The reader and its subscribers must not wait for such a message. */
    private boolean isLost(long position) {
        return reader.queue().broker().isOfEarlierGeneration(position);
    }

    /** Log position of the latest message that was read or announced; {@link ArrivalListener#UNKNOWN} if none. */
    long latestArrival() {
        return demand.latest();
    }

    /** Whether subscribers wait for the next read, or soon will. */
    private boolean isAwaited() {
        return window.unreadFrom() != Long.MAX_VALUE
                || window.messages().early().size() >= MAX_MESSAGES_PER_PULL;
    }

    private void want(long position) {
        if (demand.want(position, isAwaited())) {
            endTurn(false);
        }
    }

    /** Reads messages that were not announced, or those of a new log. A pull that was sent before is followed by another. */
    void check() {
        checkFrom(null);
    }

    /** @param found where the messages start; null if that is not known */
    void checkFrom(@Nullable Start found) {
        if (demand.check()) {
            if (found != null && window.start() == null) {
                begin(found);
            }
            step();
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

    private void step() {
        if (closed) {
            return;
        }
        if (unconfirmed != null) {
            unconfirmed = null;
            boolean unused = !isLost(window.unconfirmedTo()) && demand.want(window.unconfirmedTo(), true);
        }
        if (isStartValid()) {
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
        long position = Math.max(earliest, demand.readTo() + 1);
        isChecking |= demand.takeCheck();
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
        if (isLost(demand.latest())) {
            demand.forget();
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
            onEnd(false);
        } else {
            isChecking = true;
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
        isChecking |= demand.takeCheck();
        long wanted = demand.wanted();
        if (backlog > longestBacklog.get()) {
            backlog = 0; // until the next read
            pullEndOfBacklog();
        } else if (sharesEntries) {
            sharesEntries = false; // until the entries are there
            pullShared();
        } else {
            long offset = window.end();
            CompletionStage<PullResponse> pull = inTurn(() -> reader.pull(offset, MAX_MESSAGES_PER_PULL));
            decode(pull, offset, MAX_MESSAGES_PER_PULL, result -> handle(result, wanted));
        }
    }

    private CompletionStage<PullResponse> inTurn(Supplier<CompletionStage<PullResponse>> pull) {
        return reader.queue().broker().queuePulls().run(() -> {
            if (closed) {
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
        Broker broker = reader.queue().broker();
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
                inTurn(() -> reader.pullShared(context.sharedEntries(), offset, () -> !closed));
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
    private void decode(CompletionStage<PullResponse> pull, long offset, int max, Consumer<ReadResult> then) {
        pull.thenCompose(response -> reader.decode(response, offset, max, window::announced))
                .whenComplete((result, fault) -> onStepDone(
                        isStartValid() && !closed ? () -> then.accept(result) : this::step, closed ? null : fault));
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
        append(result.messages(), result.isAtEnd(), keptMillis(result));
        if (result.isAtEnd()) {
            onEnd(wanted > demand.readTo());
        } else if (isChecking || window.isCatchingUp() || demand.wanted() >= 0) {
            step();
        } else {
            endTurn(false); // the feed brings the others
        }
    }

    /** A device takes a single message at once, unless it has shown to be slow. */
    private long keptMillis(ReadResult result) {
        boolean isTakenAtOnce = result.messages().size() == 1
                && result.messages().get(0).parts().size() <= 1
                && hasFastSubscriber();
        return isTakenAtOnce ? QuietWindows.TICK_MILLIS : context.holdMillis();
    }

    private boolean hasFastSubscriber() {
        return queue.hasOneSubscriber() && longestBacklog.get() == Long.MAX_VALUE;
    }

    /** @param keptMillis subscribers that have not taken the messages by then fetch them on their own */
    private void append(List<StoredMessage> messages, boolean isAtEnd, long keptMillis) {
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
        queue.signal(this);
        if (messages.stream()
                .anyMatch(each -> each.commitLogOffset() > window.unconfirmedTo()
                        && each.firstMessage().isDeliverable())) {
            readsWithMessages.incrementAndGet();
        }
        context.quietWindows().keep(window, keptMillis);
        if (window.end() == 1) {
            reader.watchForDeadLetter(context.holdMillis());
        }
    }

    private void after(long millis, Runnable task) {
        EventLoops.after(millis, task, loop, context.scheduler());
    }

    private void tellOtherQueues(ReadResult result) {
        long announced = latestAnnounced.get();
        List<StoredMessage> entries = result.messages();
        context.otherQueues()
                .tellOf(
                        result.response().messages().subList(0, entries.size()),
                        i -> result.unannounced().contains(i)
                                || hasQos2(entries.get(i))
                                || (entries.get(i).isDeliverable()
                                        && entries.get(i).commitLogOffset() > announced),
                        reader.queue().broker(),
                        name());
    }

    /** The announcement may be that of a later message, and a session must pass this one in all its queues at once. */
    private static boolean hasQos2(StoredMessage entry) {
        return entry.isDeliverable() && entry.message().qos() == Qos.EXACTLY_ONCE;
    }

    /** The messages at the offset have expired, or the queue now ends before it because the broker lost messages. */
    private void onOffsetMoved(long next) {
        LOG.warn("queue={} broker={} offset={} is gone, the next is {}", name(), broker(), window.end(), next);
        context.meters().offsetResets.increment();
        if (next >= window.end()) {
            window.skipTo(next);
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

    /** @param lacksWanted whether the broker has yet to index a message that was wanted before the request */
    private void onEnd(boolean lacksWanted) {
        isChecking = false;
        caughtUp();
        if (lacksWanted && ++emptyPulls > MAX_EMPTY_PULLS) {
            context.meters().arrivalsNotFound.increment();
            LOG.warn(
                    "queue={} broker={} offset={} an announced message does not appear",
                    name(),
                    broker(),
                    window.end());
            emptyPulls = 0;
            demand.forget();
            window.forgetAnnounced();
            queue.checks.add(CHECKS_FOR_LATE_MESSAGE, context.host().nanos());
            queue.signalNothingNew();
        }
        endTurn(lacksWanted);
    }

    /** Pulls what is wanted: at once, or after a pause in which another thread can take the turn. */
    private void endTurn(boolean awaitsIndex) {
        boolean polls = awaitsIndex && isAwaited();
        long pauseMillis = Math.max(
                polls ? 0 : MEMORY_PAUSE_MILLIS,
                awaitsIndex ? INDEX_PAUSES.pauseMillis(Math.max(0, emptyPulls - 1)) : 0);
        long turn = demand.turn();
        switch (demand.endTurn(() -> !polls && isAwaited())) {
            case PULL -> step();
            case PAUSE ->
                after(pauseMillis, () -> {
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
        long position = demand.readTo() + 1;
        return demand.countSweep() >= sweeps ? position : -1;
    }

    /** Where the next reader of a queue that was idle starts; null if this one has not started. */
    @Nullable
    Start rest() {
        Start start = window.start();
        return start == null || !hasReadMessages()
                ? start
                : new Start(window.end(), demand.readTo() + 1, start.logGeneration());
    }

    boolean isClosed() {
        return closed;
    }

    /** Like {@link #close}. Returns false if the reader had work within so many sweeps, which another must then repeat. */
    boolean closeAfter(int sweeps) {
        closed = true; // first: whoever brings work later sees this
        boolean isIdle = demand.idleSweeps() >= sweeps;
        close();
        return isIdle;
    }

    /** Stops reading. The current pull is ignored when it returns. */
    void close() {
        closed = true;
        window.close();
    }
}
