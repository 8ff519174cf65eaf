// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.internal.OwnerLoop;
import org.jspecify.annotations.Nullable;

/**
 * Lets the publishers of one event loop share bursts, because a request costs a broker several times as much as a
 * message in a batch. The publishers that got messages in one turn of the loop start together. At a high rate they also
 * {@linkplain Gathering wait} for further publishers, and for the broker's answer to the last bursts. Any thread; each
 * loop owns its publishers.
 */
final class SharedBursts {

    /** Worth a burst, which takes a request for each consume queue and one for its reference. */
    static final int FEWEST_MESSAGES = 16;
    /** For messages that a subscriber waits for. */
    static final long WAIT_MILLIS = 8;
    /** For messages that were {@linkplain Offers offered}: only their acknowledgement is late. */
    static final long DEFERRED_WAIT_MILLIS = 50;
    /** Still cheaper as a burst, for messages that have waited. */
    private static final int FEWEST_AFTER_WAIT = 8;

    private final Senders senders;
    private final BurstWriter writer;
    private final Meters.Counter stored;
    private final Map<OwnerLoop, Ready> ready = new ConcurrentHashMap<>();
    private final Map<OwnerLoop, Ready> deferred = new ConcurrentHashMap<>();

    /**
     * Only messages for the same topic and broker share a burst. A burst waits for all its messages, so a topic or
     * broker that cannot store would hold back the messages for others.
     */
    record Destination(String parent, Broker broker) {}

    /** All waiting messages of a publisher. */
    record Share(PublisherSequence sequence, Destination destination, List<Publication> messages) {}

    SharedBursts(Senders senders, BurstWriter writer, Meters meters) {
        this.senders = senders;
        this.writer = writer;
        this.stored = meters.counter("mqtt_store_shared_bursts");
    }

    /** Runs a sequence when its loop, which calls this, has handled all input that is there. */
    void runAfterInput(PublisherSequence sequence) {
        OwnerLoop loop = sequence.loop;
        if (loop == senders.context().loops().main) { // it has no input of clients to share
            loop.post(sequence::run);
            return;
        }
        ready.computeIfAbsent(loop, first -> new Ready(first, WAIT_MILLIS, FEWEST_MESSAGES, PublisherSequence::run))
                .add(sequence);
    }

    /** Like {@link #runAfterInput}, with a longer wait for a full burst. A later call of that method ends the wait. */
    void defer(PublisherSequence sequence) {
        deferred.computeIfAbsent(
                        sequence.loop,
                        first -> new Ready(first, DEFERRED_WAIT_MILLIS, Reference.MOST, PublisherSequence::endDeferral))
                .add(sequence);
    }

    /** The publishers on one event loop that wait to store a message. */
    private final class Ready {
        private final OwnerLoop loop;
        private final Gathering gathering;
        /** Messages that end a wait. */
        private final int enough;

        private final Consumer<PublisherSequence> withoutBurst;

        private Set<PublisherSequence> sequences = new LinkedHashSet<>();
        private boolean isTurnEnding;
        private boolean isWaiting;
        private boolean hasWaited;

        /**
         * Whether bursts have begun and none is stored yet. The next start waits, so a busy broker gets fewer and
         * fuller bursts.
         */
        private boolean isStoring;

        /** Counts the calls of {@link #start}, so that the timers and answers of an earlier start have no effect. */
        private long starts;

        Ready(OwnerLoop loop, long longestWaitMillis, int enough, Consumer<PublisherSequence> withoutBurst) {
            this.withoutBurst = withoutBurst;
            this.loop = loop;
            this.gathering =
                    new Gathering(longestWaitMillis, senders.cluster().host().nanos());
            this.enough = enough;
        }

        void add(PublisherSequence sequence) {
            gathering.count(senders.cluster().host().nanos());
            sequences.add(sequence);
            if (!isTurnEnding) {
                isTurnEnding = true;
                loop.post(this::endTurn);
            }
        }

        private void endTurn() {
            isTurnEnding = false;
            startIfDue();
        }

        private void startIfDue() {
            if (sequences.isEmpty()) {
                return;
            }
            if (hasWaited || !gathering.isWorthAWait() || count(sequences) >= enough) {
                if (!isStoring) {
                    start();
                }
            } else if (!isWaiting) {
                isWaiting = true;
                loop.postAfter(gathering.longestWaitMillis, beforeNextStart(() -> hasWaited = true));
            }
        }

        private Runnable beforeNextStart(Runnable change) {
            long startsThen = starts;
            return () -> {
                if (starts == startsThen) {
                    change.run();
                    startIfDue();
                }
            };
        }

        private void start() {
            Set<PublisherSequence> all = sequences;
            boolean haveGathered = isWaiting;
            sequences = new LinkedHashSet<>();
            isWaiting = false;
            hasWaited = false;
            starts++;
            Runnable stored = beforeNextStart(() -> isStoring = false);
            isStoring = share(all, haveGathered ? FEWEST_AFTER_WAIT : FEWEST_MESSAGES, () -> loop.post(stored));
            if (isStoring) {
                // If the broker of these bursts hangs, the loop's messages for other brokers must still go on.
                // (PublisherSequenceTest#aSharedBurstThatIsNotStoredDoesNotHoldUpItsLoop)
                loop.postAfter(DEFERRED_WAIT_MILLIS, stored);
            } else if (haveGathered) {
                gathering.waitedInVain();
            }
            // Sequences whose messages a burst has taken have nothing left to start.
            all.forEach(withoutBurst);
        }
    }

    /**
     * Returns whether there is a burst.
     *
     * @param afterEach runs on the loop when a burst has ended
     */
    private boolean share(Set<PublisherSequence> sequences, int fewest, Runnable afterEach) {
        // A burst costs two round trips, which few messages do not repay.
        // (SharedBurstsTest#storeTheirMessagesAloneIfThereAreFew)
        if (sequences.size() < 2 || count(sequences) < fewest) {
            return false;
        }
        Map<Destination, List<Share>> byDestination = new HashMap<>();
        for (PublisherSequence each : sequences) {
            Share share = each.waitingShare();
            if (share != null) {
                byDestination
                        .computeIfAbsent(share.destination(), first -> new ArrayList<>())
                        .add(share);
            }
        }
        byDestination
                .values()
                .removeIf(shares ->
                        shares.stream().mapToInt(each -> each.messages().size()).sum() < fewest);
        byDestination.values().forEach(shares -> storeInBursts(shares, afterEach));
        return !byDestination.isEmpty();
    }

    private static int count(Set<PublisherSequence> sequences) {
        int messages = 0;
        for (PublisherSequence each : sequences) {
            messages += each.waiting();
        }
        return messages;
    }

    private void storeInBursts(List<Share> shares, Runnable afterEach) {
        List<Share> burst = new ArrayList<>();
        BurstSize size = new BurstSize();
        for (Share share : shares) {
            if (!size.addAll(share.messages())) {
                store(burst, afterEach);
                burst = new ArrayList<>();
                size = new BurstSize();
                if (!size.addAll(share.messages())) {
                    // This share fits no burst as a whole. Its sequence keeps it, and stores it in parts.
                    size = new BurstSize();
                    continue;
                }
            }
            share.sequence().take(share);
            burst.add(share);
        }
        store(burst, afterEach);
    }

    private void store(List<Share> shares, Runnable afterEach) {
        if (shares.isEmpty()) {
            return;
        }
        stored.increment();
        List<Publication> burst = new ArrayList<>();
        shares.forEach(each -> burst.addAll(each.messages()));
        CompletionStage<Void> result = Stages.invoke(() -> writer.store(burst));
        result.whenCompleteAsync(
                (done, fault) -> {
                    burst.forEach(each -> each.finish(fault));
                    shares.forEach(each -> each.sequence().stored(each));
                    afterEach.run();
                },
                shares.get(0).sequence().loop);
    }

    /** Where a message can be stored in a burst with those of other publishers; null if it has to go alone. */
    @Nullable
    Destination destinationOf(Publication publication) {
        Publication.Send send = publication.original();
        // A message with a key goes alone. A reference is stored only while all its messages have their permits, so the
        // end of one client's connection would fail the reference for all publishers.
        // (SharedBurstsTest#storeMessagesWithAKeyAlone)
        if (!publication.hasSubscribers()
                || publication.fitsNoBurst()
                || publication.deduplication() != null
                || publication.weight() > BurstSize.MOST_BYTES_OF_SMALL_MESSAGE) {
            return null;
        }
        Broker broker = new SendAttempts(send.sender(), senders.context()).brokerForBatch(send.outgoing());
        // At its quota, a broker refuses the whole reference if one message needs a new light queue.
        // (PublisherSequenceTest#publishersShareNoBurstAtABrokerThatHasReachedItsQuota)
        return broker == null || broker.hasReachedQuota()
                ? null
                : new Destination(
                        senders.context().topics().storedIn(send.sender().parent()), broker);
    }
}
