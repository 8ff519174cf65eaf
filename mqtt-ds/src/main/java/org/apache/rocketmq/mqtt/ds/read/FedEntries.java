// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.bucket.FedBuckets.Sighting;
import org.apache.rocketmq.mqtt.ds.bucket.UnconfirmedEntries;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.QueueWindow.Start;
import org.jspecify.annotations.Nullable;

/**
 * Takes the entries of one light queue from the gateway's {@link Feed}, as long as their offsets follow each other. With
 * buckets, they also have to be {@linkplain UnconfirmedEntries confirmed}. The state belongs to the reader's
 * {@link StepExecutor}.
 */
final class FedEntries {

    /** Messages from memory that share a confirmation. A session stores their positions with each commit. */
    static final int MOST_UNCONFIRMED = 32;
    /** Fewer messages are confirmed after so long without a further message. */
    private static final long QUIET_MILLIS = 30_000;

    private final QueueView view;
    private final QueueReader reader;
    private final Broker broker;
    private final QueueWindow window;
    private final ReadProgress progress;
    private final StepExecutor owner;
    private final QueuePuller puller;
    private final QueueReaderContext context;

    /** What the feed has shown behind the window. */
    private @Nullable UnconfirmedEntries unconfirmed;

    private long unconfirmedAtStep;

    FedEntries(
            QueueView view, ReadProgress progress, StepExecutor owner, QueuePuller puller, QueueReaderContext context) {
        this.view = view;
        this.reader = view.reader;
        this.broker = reader.queue().broker();
        this.window = view.window;
        this.progress = progress;
        this.owner = owner;
        this.puller = puller;
        this.context = context;
    }

    /** Appends the entries that follow the window without a gap, pulls the others, and ends the turn. */
    void take(List<FeedEntry> entries, long offsetGeneration) {
        if (view.mayHaveEntriesOfOthers()) {
            takeWithBucket(entries, offsetGeneration);
            return;
        }
        // Whatever cannot be appended below is pulled at the end of the turn.
        puller.want(entries.get(entries.size() - 1).position());
        Start known = window.start() == null ? knownStart(entries.get(0), offsetGeneration) : null;
        if (known != null) {
            puller.begin(known);
            puller.markCaughtUp();
        }
        // A broker that cannot open the file of a new queue drops the entry there, but keeps the entry of the feed. The
        // window would then have an offset that the queue lacks. So a queue's first entry is pulled.
        // (SharedQueueReaderTest#anEntryOfTheFeedThatTheBrokerHasDroppedFromANewQueueTakesNoOffset)
        if (window.end() == 0 && broker.opensFilesForLightQueues()) {
            puller.step();
        } else {
            appendFed(entries, offsetGeneration, false);
        }
    }

    /** @param isConfirmed whether the offsets in between are those of other queues */
    private void appendFed(List<FeedEntry> entries, long offsetGeneration, boolean isConfirmed) {
        List<MessageExt> next = new ArrayList<>(entries.size());
        for (FeedEntry each : entries) {
            if (isConfirmed && next.isEmpty() && each.offset() > window.end()) {
                passOthersBefore(each);
            }
            // A gap in the offsets is a message that is in no feed, for example because a service has named the queue.
            // The later entries must not overtake it, so they are pulled with it.
            // (SharedQueueReaderTest#pullsAMessageThatTheFeedLacks)
            if (each.offset() == window.end() + next.size()) {
                next.add(each.stored());
            }
        }
        // If the broker has lost messages since the feed was pulled, equal offsets can mean different messages.
        // (SharedQueueReaderTest#anEntryOfTheFeedFromTheFormerLogIsNotAppended)
        if (next.isEmpty() || offsetGeneration != reader.offsetGeneration() || !view.isStartValid()) {
            puller.step();
            return;
        }
        long first = window.end();
        long end = first + next.size();
        PullResponse response = new PullResponse(PullResponse.Outcome.FOUND, next, end, 0, end);
        puller.decode(CompletableFuture.completedStage(response), first, Integer.MAX_VALUE, result -> {
            context.meters().confirmed.add(result.messages().size());
            puller.append(result.messages(), false);
            if (window.end() < (isConfirmed ? entries.get(entries.size() - 1).offset() + 1 : end)) {
                appendFed(entries, offsetGeneration, isConfirmed);
            } else {
                puller.endTurn(false);
            }
        });
    }

    /**
     * With a bucket, the offsets cannot show a gap, because the entries of other queues lie in between. A request has
     * to confirm that the feed has missed nothing. If subscribers have the messages from memory, many entries share a
     * later request. See {@code ReaderWithBucketTest#oneRequestConfirmsManyMessagesAndTheEntriesOfOthersBetweenThem}.
     */
    private void takeWithBucket(List<FeedEntry> entries, long offsetGeneration) {
        long last = entries.get(entries.size() - 1).position();
        Start start = window.start() == null ? presumedStart(entries.get(0), offsetGeneration) : window.start();
        // Unconfirmed entries never enter the window. A listener that takes no early messages would miss them.
        // (ReaderWithBucketTest#aListenerThatTakesNoEarlyMessagesFindsAllInTheWindow)
        if (start == null || start.offsetGeneration() != offsetGeneration || !view.queue.allTakeEarlyMessages()) {
            pullTo(last);
            return;
        }
        UnconfirmedEntries earlier = unconfirmed();
        UnconfirmedEntries shown = earlier != null
                ? earlier
                : reader.queue().unconfirmedFrom(window.start() == null ? start.offset() : window.end());
        List<FeedEntry> unread = new ArrayList<>(entries.size());
        for (FeedEntry each : entries) {
            // Only a pull can place an entry if its offset in the bucket is unknown, or if it is before the reader's
            // start. (ReaderWithBucketTest#anEntryWithoutItsOffsetIsPulled)
            if (each.sighting() == null || each.position() < view.earliest) {
                pullTo(last);
                return;
            } else if (each.position() > progress.readTo()) {
                unread.add(each.at(shown.add(each.sighting())));
            }
        }
        if (unread.isEmpty()) {
            puller.endTurn(false);
        } else if (shown.lacksMessage() || !mayStayEarly(unread)) {
            // The feed lacks a message of this queue, or subscribers need these entries in the window.
            // (ReaderWithBucketTest#aGapInTheOwnQueueIsPulledAtOnce)
            // (ReaderWithBucketTest#aMessageThatIsNotInMemoryIsConfirmedAtOnce)
            puller.want(last);
            confirm(shown, start, unread);
        } else {
            unconfirmed = shown;
            unconfirmedAtStep = puller.steps();
            unread.forEach(each -> window.leaveUnconfirmed(each.position()));
            view.keepMessages();
            // One timer serves all unconfirmed entries. Without it, the last entries of a queue would never be
            // confirmed. (ReaderWithBucketTest#aQuietQueueIsConfirmedWithoutAPull)
            if (earlier == null) {
                confirmWhenQuiet(last);
            }
            puller.endTurn(false);
        }
    }

    /**
     * Null if there are no such entries. Also null after a step of the puller, which reads them from the broker. That
     * pull can find entries that the feed lacks, so counting on from the old entries would give wrong offsets.
     * See {@code ReaderWithBucketTest#theFeedGoesOnBehindAPullOfItsUnconfirmedEntries}.
     */
    private @Nullable UnconfirmedEntries unconfirmed() {
        return unconfirmedAtStep == puller.steps() ? unconfirmed : null;
    }

    /**
     * Where a new reader starts if the entry is confirmed; null if it has to search. The feed must have shown the
     * bucket without a gap since before the subscribers' start. A resumed subscriber may need older messages, so it
     * needs a search.
     * See {@code ReaderWithBucketTest#aNewReaderSearchesItsStartIfTheFeedLacksEarlierEntriesOfTheBucket}.
     */
    private @Nullable Start presumedStart(FeedEntry first, long offsetGeneration) {
        Start rest = view.knownStart();
        Sighting sighting = first.sighting();
        return rest != null
                        || sighting == null
                        || sighting.clearSince() > view.earliest
                        || view.queue.hasResumedSubscriber()
                ? rest
                : new Start(
                        reader.queue().lowestOffsetFrom(sighting.clearSince()) + sighting.offsetIfFirst(),
                        sighting.clearSince(),
                        offsetGeneration);
    }

    /**
     * Whether subscribers can get all messages of the entries from memory, and probably take them at once.
     * See {@code ReaderWithBucketTest#eachMessageOfASlowSubscriberIsConfirmedWithoutAPull}.
     */
    private boolean mayStayEarly(List<FeedEntry> entries) {
        return !view.isAwaited()
                && window.messages().early().size() < MOST_UNCONFIRMED
                && view.hasFastSubscriber()
                && entries.stream().allMatch(this::isEarly);
    }

    private boolean isEarly(FeedEntry entry) {
        Reference reference = Reference.decode(entry.stored(), view.name().value());
        return reference == null
                ? window.hasEarly(entry.position())
                : reference.numbersIn(view.name().value()).stream()
                        .allMatch(number -> window.hasEarly(startOf(entry) + number));
    }

    private long startOf(FeedEntry entry) {
        return broker.positionOf(entry.stored().getCommitLogOffset());
    }

    /** @param last log position of the latest unconfirmed entry */
    private void confirmWhenQuiet(long last) {
        owner.after(QUIET_MILLIS, () -> {
            if (window.isClosed() || last <= progress.readTo() || last > window.unconfirmedTo()) {
                return; // later entries have a timer of their own
            }
            if (last < window.unconfirmedTo() || !puller.beginTurn()) {
                confirmWhenQuiet(window.unconfirmedTo());
                return;
            }
            UnconfirmedEntries shown = unconfirmed();
            if (shown == null) {
                puller.endTurn(false);
            } else {
                confirm(shown, Objects.requireNonNull(window.start()), List.of());
            }
        });
    }

    /** @param unread the last of the entries, which go into the window. Subscribers have got the others early */
    private void confirm(UnconfirmedEntries entries, Start start, List<FeedEntry> unread) {
        boolean hasEarly = unconfirmed() != null;
        Runnable ifConfirmed = () -> {
            unconfirmed = null;
            if (window.start() == null) {
                puller.begin(start);
                puller.markCaughtUp();
            }
            if (unread.isEmpty()) {
                passTo(entries.end(), window.unconfirmedTo());
                puller.endTurn(false);
                return;
            }
            if (hasEarly) {
                passTo(unread.get(0).offset(), startOf(unread.get(0)) - 1);
            }
            appendFed(unread, start.offsetGeneration(), true);
        };
        broker.queuePulls()
                .run(entries::confirm)
                .whenCompleteAsync(
                        (isConfirmed, fault) -> {
                            // During the request, a subscriber may have joined that takes no early messages, or the
                            // broker may have lost its log. In any doubt, the entries are pulled.
                            // (ReaderWithBucketTest#aListenerThatJoinsDuringAConfirmationFindsAllInTheWindow)
                            // (ReaderWithBucketTest#aMessageInTheBucketThatTheFeedLacksIsNotPassed)
                            boolean isValid = fault == null
                                    && isConfirmed
                                    && !window.isClosed()
                                    && view.queue.allTakeEarlyMessages()
                                    && start.offsetGeneration() == reader.offsetGeneration();
                            puller.onStepDone(isValid ? ifConfirmed : puller::step, null);
                        },
                        owner);
    }

    /**
     * Moves the end of the window over the entries of other queues in the bucket. If the window has messages that
     * subscribers have yet to take, it keeps them, and gets a placeholder for each such entry.
     * See {@code ReaderWithBucketTest#theWindowKeepsItsMessagesWhenItPassesTheEntriesOfOthers}.
     */
    private void passOthersBefore(FeedEntry entry) {
        long position = startOf(entry) - 1;
        if (window.messages().size() == 0 || entry.offset() - window.end() > QueueView.MOST_PER_PULL) {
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
        var _ = progress.advanceTo(position, context.host().nanos());
        view.keepMessages();
        view.signal();
    }

    private void pullTo(long position) {
        puller.want(position);
        puller.step();
    }

    /**
     * The start of a new reader, if that is at this entry, so that no search is needed; otherwise null. Offset 0 proves
     * that the queue has no earlier message. A reader with a resumed subscriber leaves its start to that subscriber's
     * search.
     * See {@code SharedQueueReaderTest#aNewReaderTakesTheFirstEntryOfAQueueWithoutARequest}.
     * See {@code SharedQueueReaderTest#aNewReaderSearchesItsStartIfTheQueueHasEarlierEntries}.
     * See {@code SharedQueueReaderTest#aNewReaderSearchesItsStartIfTheFirstEntryOfTheQueueIsTooOld}.
     */
    private @Nullable Start knownStart(FeedEntry first, long offsetGeneration) {
        Start rest = view.knownStart();
        if (rest != null) {
            return rest.offset() == first.offset() && rest.offsetGeneration() == offsetGeneration ? rest : null;
        }
        return first.offset() == 0 && first.position() >= view.earliest && !view.queue.hasResumedSubscriber()
                ? new Start(0, 0, offsetGeneration)
                : null;
    }
}
