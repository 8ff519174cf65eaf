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
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.jspecify.annotations.Nullable;

/**
 * Starts the publishers that got messages in one turn of an event loop. If there are many, they share bursts: a request
 * costs a broker several times as much as a message in a batch. No message waits for others, so bursts form only when
 * the loop is busy. Any thread; each loop owns its set of publishers.
 */
final class SharedBursts {

    /** A burst takes a request for each consume queue, and one for its reference. */
    static final int FEWEST_MESSAGES = 16;

    private final Senders senders;
    private final BurstWriter writer;
    private final Meters.Counter stored;
    private final Map<SendLoop, Set<PublisherSequence>> ready = new ConcurrentHashMap<>();

    /** A topic or broker that cannot store must not hold back the messages for others. */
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
        SendLoop loop = sequence.loop;
        if (loop == senders.context().loops().main) { // it has no input of clients to share
            loop.post(sequence::run);
            return;
        }
        Set<PublisherSequence> sequences = ready.computeIfAbsent(loop, first -> new LinkedHashSet<>());
        if (sequences.add(sequence) && sequences.size() == 1) {
            loop.post(() -> run(ready.remove(loop)));
        }
    }

    private void run(Set<PublisherSequence> sequences) {
        if (sequences.size() > 1
                && count(sequences) >= FEWEST_MESSAGES
                && senders.arrivals().allReadReferences()) {
            Map<Destination, List<Share>> offered = new HashMap<>();
            for (PublisherSequence each : sequences) {
                Share share = each.offer();
                if (share != null) {
                    offered.computeIfAbsent(share.destination(), first -> new ArrayList<>())
                            .add(share);
                }
            }
            offered.values().forEach(this::storeIfMany);
        }
        sequences.forEach(PublisherSequence::run);
    }

    private static int count(Set<PublisherSequence> sequences) {
        int messages = 0;
        for (PublisherSequence each : sequences) {
            messages += each.waiting();
        }
        return messages;
    }

    private void storeIfMany(List<Share> shares) {
        if (shares.stream().mapToInt(each -> each.messages().size()).sum() < FEWEST_MESSAGES) {
            return;
        }
        List<Share> burst = new ArrayList<>();
        BurstSize size = new BurstSize();
        for (Share share : shares) {
            if (!size.addAll(share.messages())) {
                store(burst);
                burst = new ArrayList<>();
                size = new BurstSize();
                if (!size.addAll(share.messages())) {
                    size = new BurstSize();
                    continue;
                }
            }
            share.sequence().take(share);
            burst.add(share);
        }
        store(burst);
    }

    private void store(List<Share> shares) {
        if (shares.isEmpty()) {
            return;
        }
        stored.increment();
        List<Publication> burst = new ArrayList<>();
        shares.forEach(each -> burst.addAll(each.messages()));
        CompletionStage<Void> result = Stages.start(() -> writer.store(burst), Runnable::run);
        result.whenCompleteAsync(
                (done, fault) -> {
                    burst.forEach(each -> each.finish(fault));
                    shares.forEach(each -> each.sequence().stored(each));
                },
                shares.get(0).sequence().loop);
    }

    /** Where a message can be stored in a burst with those of other publishers; null if it has to go alone. */
    @Nullable
    Destination destinationOf(Publication publication) {
        Publication.Send send = publication.original();
        if (!publication.hasSubscribers()
                || publication.fitsNoBurst()
                || publication.deduplication() != null // its permit would decide about the whole reference
                || publication.weight() > BurstSize.MOST_BYTES_OF_SMALL_MESSAGE) {
            return null;
        }
        Broker broker = new SendAttempts(send.sender(), senders.context()).brokerForBatch(send.outgoing());
        return broker == null || broker.hasReachedQuota()
                ? null
                : new Destination(
                        senders.context().topics().storedIn(send.sender().parent()), broker);
    }
}
