// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits.Rule;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.port.SharedQueue.Slice;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the waiting messages of a {@link Cursor} that newer ones displace, under {@code backlogMaxMessages} and {@code
 * backlogLatestOnly}. It reads the queue from its end, and keeps only log positions: see ADR 042. What it has not read
 * displaces nothing. Event loop only; ends when the cursor has passed what it has found.
 */
final class BacklogTrimmer {

    private static final Logger LOG = LoggerFactory.getLogger(BacklogTrimmer.class);

    /** Brokers return at most so many entries at once. */
    private static final int PAGE = 32;

    /** A scan is repeated when the queue has grown by this part of what it reads. */
    private static final int GROWTH = 4;

    /** The part of the sessions' free memory that the topics of one scan may take. */
    private static final int MEMORY_SHARE = 4;

    private static final int BYTES_PER_TOPIC = 130;

    /** Stands for all rules of {@code backlogLatestOnly}, which share one scan. */
    private static final Rule LATEST = new Rule(new TopicFilter("#"), 0);

    private final DeliveryContext context;
    private final Cursor cursor;
    private final boolean hasOneTopic;
    private final Predicate<StoredMessage> isWanted;
    private final Runnable onRead;

    /** The last scan for each rule. */
    private final Map<Rule, Scan> scans = new HashMap<>(2);

    /** The log position of the newest message that a scan has seen. */
    private long newest = -1;

    private @Nullable Scan running;

    /** @param onRead called when {@link #isReading} has become false */
    BacklogTrimmer(
            DeliveryContext context,
            Cursor cursor,
            boolean hasOneTopic,
            Predicate<StoredMessage> isWanted,
            Runnable onRead) {
        this.context = context;
        this.cursor = cursor;
        this.hasOneTopic = hasOneTopic;
        this.isWanted = isWanted;
        this.onRead = onRead;
    }

    /**
     * A topic of {@code backlogLatestOnly} does not count for a rule of {@code backlogMaxMessages} that matches too.
     * See {@code BacklogLimitsTest#eachRuleCountsItsOwnTopicsOfAQueue}.
     */
    private @Nullable Rule ruleOf(StoredMessage message) {
        TopicName topic = message.message().topic();
        BacklogLimits limits = context.loop.limits;
        return limits.latestOnly().find(topic) == null ? limits.maxMessages().find(topic) : LATEST;
    }

    /** Reads the messages behind the cursor's next one, unless enough is known of them. It may end at once. */
    void lookBehind(StoredMessage next) {
        Rule rule = Objects.requireNonNull(ruleOf(next));
        Scan last = scans.get(rule);
        // Each notification of the queue brings the same message here again. A new scan would discard the running one,
        // and a busy queue might never finish any
        // (BacklogTrimmerTest#startsNoSecondScanWhileTheFirstWaitsForTheBroker). A message that is displaced stays
        // displaced however the queue grows, so it is dropped without a new scan
        // (BacklogTrimmerTest#dropsAllThatAScanHasDisplacedBeforeItScansAgain).
        if (running != null || (last != null && (last.displaces(next) || !last.isOutdated()))) {
            return;
        }
        // The new scan replaces the old scan. Its topics would otherwise stay in the memory budget
        // (BacklogTrimmerTest#freesTheTopicsOfAllScansAtTheFirstMessageBehindThem).
        if (last != null) {
            last.release();
        }
        Scan scan = new Scan(rule, next.commitLogOffset());
        scans.put(rule, scan);
        // The scan may find no later message. When its end wakes the delivery, endsBefore would then close this
        // trimmer, and the next trimmer would scan for the same message
        // (BacklogTrimmerTest#aScanThatFindsNothingIsNotRepeatedForItsMessage).
        newest = Math.max(newest, next.commitLogOffset());
        running = scan;
        scan.start();
    }

    boolean isReading() {
        return running != null;
    }

    /** Why the cursor's next message is not delivered; null if no known message displaces it. */
    @Nullable
    Omission omission(StoredMessage next) {
        Rule rule = ruleOf(next);
        Scan scan = scans.get(rule);
        if (scan == null || !scan.displaces(next)) {
            return null;
        }
        return LATEST.equals(rule) ? Omission.SUPERSEDED : Omission.TOO_MANY;
    }

    /**
     * The displaced messages of a queue with this filter; null unless one scan decides on all its topics. The store
     * skips all entries before a position without reading their topics, so it would also skip the messages that another
     * rule keeps. See {@code BacklogLimitsTest#aSkipPassesNoMessageOfAnotherRule}. The latest message of each topic
     * gives one position only if the queue has one topic.
     * See {@code BacklogLimitsTest#skipsToTheLatestMessageOfAQueueWithOneTopic}.
     */
    @Nullable
    Unwanted displaced(TopicFilter filter) {
        BacklogLimits limits = context.loop.limits;
        List<Rule> rules = limits.latestOnly().mayLimit(filter)
                ? hasOneTopic ? List.of(LATEST) : List.of()
                : limits.maxMessages().ofAll(filter);
        Scan scan = rules.size() == 1 ? scans.get(rules.get(0)) : null;
        return scan == null ? null : Unwanted.all(scan.oldestKept, Long.MAX_VALUE);
    }

    /**
     * Whether nothing is known of this message and the later ones. The message for which a scan began may expire while
     * the scan runs. The scan then serves the next message, although it has not seen that message yet.
     * See {@code BacklogTrimmerTest#aScanGoesOnIfItsMessageExpiresMeanwhile}.
     */
    boolean endsBefore(StoredMessage next) {
        return running == null && next.commitLogOffset() > newest;
    }

    void close() {
        running = null;
        scans.values().forEach(Scan::release);
    }

    /** A message of the rule of a scan that the receiver would get. */
    private record Candidate(TopicName topic, long position) {}

    /** One pass from the end of the queue towards the cursor, for one rule, and its result. */
    private final class Scan {

        private final Rule rule;

        /** The log position of the message for which the scan began. */
        private final long after;

        private final long generation = window().generation();

        /** How many further messages are kept; 0 when the oldest of them is found. */
        private long lacking;

        /** Earlier messages of the rule are displaced. */
        private long oldestKept;

        /** The log position of the latest message of each topic; null if {@link #oldestKept} decides. */
        private final @Nullable Map<TopicName, Long> latest;

        private long bytes;

        /** The entries from this offset to {@link #end} are read. */
        private long from;

        private long end;

        /** The log position of the last candidate. */
        private long before = Long.MAX_VALUE;

        // What the window had when the scan ended.
        private long knownEnd;
        private long knownEarly;

        private boolean isAwaited;
        private Duration retryDelay = context.loop.settings.retryMin();

        Scan(Rule rule, long after) {
            this.rule = rule;
            this.after = after;
            this.latest = rule.equals(LATEST) && !hasOneTopic ? new HashMap<>() : null;
            this.lacking = Math.max(1, rule.limit());
        }

        private MessageWindow window() {
            return cursor.queue().window();
        }

        boolean displaces(StoredMessage message) {
            long kept = latest == null
                    ? oldestKept
                    : latest.getOrDefault(message.message().topic(), 0L);
            return message.commitLogOffset() < kept;
        }

        /**
         * Whether newer messages may displace a message that this scan has kept. A scan after each new message would
         * read a long backlog again and again, so the queue must have grown by a part of what the scan has read.
         * See {@code BacklogTrimmerTest#scansAgainOnlyWhenTheQueueHasGrownByAQuarterOfTheLastScan}. Early messages are
         * new too, but do not move the end of the window. See {@code BacklogTrimmerTest#scansAgainForNewEarlyMessages}.
         *
         * <p>After the broker has lost messages, the offsets begin lower, and do not show that the queue has grown.
         * See {@code BacklogTrimmerTest#scansAgainAfterTheBrokerHasLostMessages}.
         */
        boolean isOutdated() {
            MessageWindow window = window();
            long growth = window.end() - knownEnd;
            long cost = end - Math.max(from, cursor.offset());
            return window.generation() != generation
                    || (growth >= Math.max(0, cost / GROWTH) && (growth > 0 || lastEarly(window) > knownEarly));
        }

        private static long lastEarly(MessageWindow window) {
            MessageWindow early = window.early();
            return early.size() == 0 ? -1 : early.get(early.end() - 1).commitLogOffset();
        }

        void start() {
            request(cursor.queue()::end, this::start, queueEnd -> {
                MessageWindow window = window();
                // After a resume, the window is still catching up, and the newest messages are only at the broker. From
                // the end of the window, the scan would keep messages that they displace
                // (BacklogTrimmerTest#countsTheEntriesThatTheWindowHasYetToRead).
                end = Math.max(queueEnd, window.end());
                from = end;
                MessageWindow early = window.early();
                // Early messages are the newest only if the window has all entries. Otherwise they are among the
                // entries, and an early message that was taken first would hide the newer entries from take
                // (BacklogTrimmerTest#anEarlyMessageHidesNoNewerEntry).
                if (end == window.end()) {
                    for (long number = early.end() - 1; number >= early.first(); number--) {
                        take(candidatesIn(early.get(number)));
                    }
                }
                proceed();
            });
            isAwaited = true;
        }

        private void proceed() {
            MessageWindow window = window();
            // The scan stops at the oldest message to keep, so the store can skip the rest unread
            // (BacklogLimitsTest#keepsTheNewestMessagesWithoutReadingTheOthers). It also stops if the broker has lost
            // messages during a fetch. Its offsets may then be beyond the queue, and each fetch would fail while the
            // delivery waits (BacklogTrimmerTest#aScanEndsWhenTheBrokerHasLostTheEntriesThatItReads).
            while (lacking > 0 && from > cursor.offset() && window.generation() == generation) {
                if (from <= window.first() || from > window.end()) {
                    fetch(Math.max(cursor.offset(), from - PAGE));
                    return;
                }
                take(candidatesIn(window.get(--from)));
            }
            knownEnd = Math.max(end, window.end());
            knownEarly = lastEarly(window);
            running = null;
            // If the scan ends inside lookBehind, its caller goes on. Otherwise the delivery has stopped, and only this
            // call wakes it (BacklogTrimmerTest#aScanThatFindsNothingIsNotRepeatedForItsMessage).
            if (isAwaited) {
                onRead.run();
            }
        }

        private void fetch(long first) {
            fetch(first, first, new ArrayList<>());
        }

        /** Reads the entries from {@code first} to {@link #from}, which can take several requests. */
        private void fetch(long first, long offset, List<Candidate> found) {
            Supplier<CompletionStage<Slice>> read =
                    () -> cursor.queue().fetch(offset, PAGE).thenApply(slice -> Cursor.checked(slice, offset));
            request(read, this::proceed, slice -> {
                slice.messages().stream()
                        .filter(entry -> entry.offset() < from)
                        .forEach(entry -> found.addAll(candidatesIn(entry)));
                // A broker may answer with only the first entries of the page. The rest are newer, and must be taken
                // before these (BacklogTrimmerTest#readsAWholePageAlsoIfTheBrokerAnswersInParts).
                if (slice.next() < from) {
                    fetch(first, slice.next(), found);
                    return;
                }
                take(found);
                from = first;
                // A store may answer at once. A direct call would then read the whole backlog in one task of the event
                // loop, with a deeper stack for each page (BacklogTrimmerTest#otherTasksRunBetweenThePagesOfAScan).
                context.execute(ifRunning(this::proceed));
            });
        }

        private <T> void request(Supplier<CompletionStage<T>> call, Runnable again, Consumer<T> onAnswer) {
            context.call(
                    call, answer -> ifRunning(() -> onAnswer.accept(answer)).run(), fault -> {
                        LOG.debug(
                                "queue={} the newest messages cannot be read yet",
                                cursor.queue().name(),
                                fault);
                        context.meters.readRetries.increment();
                        // The delivery goes on waiting. If the scan ended here, the client would get the messages that
                        // the limit discards (BacklogTrimmerTest#waitsForAFailedReadAndRepeatsItAfterAPause).
                        var _ = context.schedule(retryDelay, ifRunning(again));
                        retryDelay = context.loop.nextRetry(retryDelay);
                    });
        }

        /**
         * The subscription may end while the store is asked. The answer would then add topics to the memory budget that
         * nothing releases. See {@code BacklogTrimmerTest#anAnswerAfterTheEndOfTheSubscriptionTakesNoMemory}.
         */
        private Runnable ifRunning(Runnable step) {
            return () -> {
                if (running == this) {
                    step.run();
                }
            };
        }

        private List<Candidate> candidatesIn(StoredMessage entry) {
            return (entry.isDeliverable() ? List.of(entry) : entry.parts())
                    .stream()
                            .filter(each ->
                                    each.commitLogOffset() > after && rule.equals(ruleOf(each)) && isWanted.test(each))
                            .map(each -> new Candidate(each.message().topic(), each.commitLogOffset()))
                            .toList();
        }

        /** @param found in the order of the queue */
        private void take(List<Candidate> found) {
            for (int i = found.size() - 1; i >= 0 && lacking > 0; i--) {
                Candidate each = found.get(i);
                // A message can be both early and an entry. If it counted twice, one message too few would be kept
                // (BacklogTrimmerTest#anEarlyMessageThatIsAlsoAnEntryCountsOnce).
                if (each.position < before) {
                    before = each.position;
                    newest = Math.max(newest, before);
                    if (latest != null) {
                        remember(latest, each);
                    } else if (--lacking == 0) {
                        oldestKept = before;
                    }
                }
            }
        }

        private void remember(Map<TopicName, Long> positions, Candidate message) {
            MemoryBudget budget = context.loop.cache.budget();
            // A queue can have any number of topics. A topic that is not remembered displaces nothing, so all its
            // messages are delivered (BacklogLimitsTest#deliversTheTopicsForWhichItHasNoMemory).
            boolean hasRoom = bytes < Math.max(MemoryBudget.MIN_ALLOWANCE, budget.room(Use.SESSIONS) / MEMORY_SHARE);
            if (hasRoom && positions.putIfAbsent(message.topic, message.position) == null) {
                int size = BYTES_PER_TOPIC + message.topic.value().length();
                bytes += size;
                budget.add(Use.SESSIONS, size);
            }
        }

        void release() {
            context.loop.cache.budget().add(Use.SESSIONS, -bytes);
            bytes = 0;
        }
    }
}
