// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.read.QueueWindow.Start;
import org.jspecify.annotations.Nullable;

/**
 * Reads one light queue at one broker for all its subscribers on this node. It notes each message that the gateway learns
 * of in the {@link ReadProgress} and the window, and leaves the reading to {@link FedEntries} and the {@link QueuePuller},
 * as steps of its {@link StepExecutor}. Thread-safe.
 */
final class SharedQueueReader {

    final QueueView view;
    final QueueWindow window;
    final StepExecutor owner;

    private final ReadProgress progress = new ReadProgress();
    private final QueuePuller puller;
    private final FedEntries fed;
    private final Host host;

    /** The reader waits at the feed for one message at a time. Belongs to the owner. */
    private boolean awaitsFeed;

    /** @param earliest log position; no subscriber needs earlier messages */
    SharedQueueReader(SubscribedQueue queue, QueueReader reader, long earliest, QueueReaderContext context) {
        this.view = new QueueView(queue, reader, earliest, context, this::read, this::check);
        this.window = view.window;
        this.owner = context.newOwner();
        this.puller = new QueuePuller(view, progress, owner, context);
        this.fed = new FedEntries(view, progress, owner, puller, context);
        this.host = context.host();
    }

    /**
     * The queue has a message at a log position, which may not be announced yet. If the feed has shown the entry and
     * has left it unconfirmed, subscribers know of it, and a pull would be wasted.
     * See {@code ReaderWithBucketTest#anUnconfirmedEntryThatAnotherReaderFindsIsNotPulled}.
     */
    void expect(long position) {
        if (!window.isUnconfirmed(position)) {
            read(position);
        }
    }

    /** Like {@link #expect(long)}, also for a message that is unconfirmed. */
    void read(long position) {
        if (position >= view.earliest && progress.arrived(position, false, host.nanos())) {
            window.announce(position, null);
            owner.execute(() -> puller.pullSoon(position));
        }
    }

    /**
     * False if the reader is closed. For the other parameters see {@link ArrivalListener}.
     *
     * @param feed null if the message is not in this gateway's feed
     */
    boolean onArrival(long announced, @Nullable Content content, @Nullable Feed feed) {
        // The position is of a log that a failover has replaced, so its message may never appear. Subscribers would
        // wait for it, and hold back their other queues. So the reader only looks for it.
        // (SharedQueueReaderTest#aNoticeFromTheFormerLogIsNotAwaited)
        long position = view.isLost(announced) ? ArrivalListener.UNKNOWN : announced;
        // The position is unknown, or before the reader's start. So the reader reads to the end of the queue.
        // (SharedQueueReaderTest#readsAllMessagesOfABrokerWithANewDisk) The broker may not have indexed the message
        // yet, so a sweep looks once more.
        if (position < view.earliest) {
            view.queue.checks.add(1, host.nanos());
            check();
        } else if (progress.arrived(position, true, host.nanos())) {
            if (window.announce(position, content)) {
                view.signal();
            } else {
                view.queue.signalChange();
            }
            owner.execute(feed == null ? () -> puller.pullSoon(position) : () -> expectFrom(feed, position));
        }
        // Read last. SubscribedQueue.remove closes the reader, and then asks for the latest arrival. So either it sees
        // this arrival, or our caller sees the close and keeps the arrival for the next subscriber.
        return !isClosed();
    }

    private void expectFrom(Feed feed, long position) {
        if (!awaitsFeed) {
            await(feed, position);
        }
        if (view.isAwaited()) {
            feed.hurry(position);
        }
    }

    private void await(Feed feed, long position) {
        awaitsFeed = true;
        feed.await(position, passed -> owner.execute(() -> onPassed(feed, passed)));
    }

    /**
     * The feed has passed an announced position, or is late. If it has not brought the message, the reader pulls it.
     */
    private void onPassed(Feed feed, long position) {
        awaitsFeed = false;
        // No pull for a message that a failover has lost, or that the puller has given up and removed from the
        // progress. The puller would poll for it in vain. An unconfirmed message is pulled only if subscribers wait.
        if (!view.isLost(position)
                && position <= progress.latest()
                && (position > window.unconfirmedTo() || view.isAwaited())) {
            puller.pullSoon(position);
        }
        long latest = progress.latest();
        // Messages that were announced during the wait have no wait of their own. If the feed lacked them too, they
        // would never be read. (SharedQueueReaderTest#pullsASecondMessageThatWasAnnouncedWhileItWaitedForTheFeed)
        if (latest > Math.max(position, puller.plannedTo()) && !awaitsFeed && !isClosed()) {
            await(feed, latest);
        }
    }

    /** The feed has an entry, and {@link #onFed} follows. False if the reader is closed. */
    boolean expect(FeedEntry entry) {
        // The entry holds back the subscribers' other queues until it is in the window. That is not needed if they can
        // get the message from memory already.
        // (SharedQueueReaderTest#anEntryOfTheFeedHoldsBackOtherQueuesUntilItIsInTheWindow_MQTT_4_6_0_5)
        if (entry.position() >= view.earliest
                && progress.arrived(entry.position(), true, host.nanos())
                && !window.hasEarly(entry.lastOwn())) {
            window.announce(entry.position(), null);
            view.queue.signalChange();
        }
        return !isClosed();
    }

    /** @param entries all that one pull of the feed has for this queue */
    void onFed(List<FeedEntry> entries, long offsetGeneration) {
        long last = entries.get(entries.size() - 1).position();
        // The entries are before the reader's start. But they may have opened this reader, which must then find its
        // start. (SharedQueueReaderTest#aReaderThatAnOldEntryOfTheFeedHasOpenedFindsItsStart)
        if (last < view.earliest) {
            check();
            return;
        }
        owner.execute(() -> {
            // During a turn, the end of the window is about to move, so the entries cannot be appended. That turn pulls
            // them. (SharedQueueReaderTest#pullsAnEntryThatTheFeedShowsDuringAPull)
            if (last > progress.readTo() && puller.beginTurn()) {
                puller.onStepDone(() -> fed.take(entries, offsetGeneration), null);
            } else {
                puller.want(last);
            }
        });
    }

    /**
     * Reads messages that were not announced, or the messages of a new log. A pull that is under way may have been
     * answered before the message was indexed, so another pull follows it.
     * See {@code SharedQueueReaderTest#aCheckDuringAnotherIsNotLost}.
     */
    void check() {
        progress.onWork();
        owner.execute(puller::check);
    }

    /** Starts a new reader at the offset of a search result, which saves a second search. */
    void startAt(Found found, long offsetGeneration) {
        progress.onWork();
        owner.execute(() -> puller.onFound(found, offsetGeneration));
    }

    /** Log position of the latest message that was read or announced; {@link ArrivalListener#UNKNOWN} if none. */
    long latestArrival() {
        return progress.latest();
    }

    /** Log position of the latest message that was pulled, unless it or a later one is announced; otherwise -1. */
    long latestUnannounced() {
        long pulled = puller.latestPulled();
        return pulled > progress.latestAnnounced() ? pulled : -1;
    }

    /** Counts a sweep. After so many without work, returns the log position behind the last message read; else -1. */
    long countSweep(int sweeps) {
        long position = progress.readTo() + 1;
        return progress.countSweep(puller.isWorking()) >= sweeps ? position : -1;
    }

    /** Whether the reader has had work since the sweep before the one that was counted last. */
    boolean isBusy() {
        return progress.idleSweeps() <= 1;
    }

    /** Where the next reader of a queue that was idle starts; null if this one has not started. */
    @Nullable
    Start rest() {
        Start start = window.start();
        if (start == null || !window.hasReadMessages()) {
            return start;
        }
        long end = window.end();
        return new Start(
                end,
                progress.readTo() + 1,
                start.offsetGeneration(),
                view.reader.queue().ownEntriesBefore(end));
    }

    /** Null unless its start is being searched. */
    @Nullable
    CompletionStage<Found> search() {
        return puller.search();
    }

    boolean isClosed() {
        return window.isClosed();
    }

    /**
     * Like {@link #close}. Returns false if the reader had work within so many sweeps, which the next reader must
     * repeat.
     */
    boolean closeAfter(int sweeps) {
        // Close first, and count afterwards. A thread that brings work notes it first, and looks for the close
        // afterwards. So at least one of the two sees the other.
        close();
        return progress.idleSweeps() >= sweeps;
    }

    /** Stops reading. The current pull is ignored when it returns. */
    void close() {
        window.close();
    }
}
