// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.internal.OwnerLoop;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;

/**
 * Stores wills in bursts, although they have different publishers: a burst takes a few requests
 * instead of one for each will. Each parent topic has its own queue, so that one that cannot be stored does not hold
 * the others back. The memory limit of the {@link LmqMessageStore} includes waiting wills. The main loop owns them.
 */
final class WillBursts {

    private static final int MOST_FLIGHTS = 2;
    private static final int BURSTS_IN_FLIGHT = 4;

    private final OwnerLoop loop;
    private final Senders senders;
    private final BurstWriter writer;

    /** The topics with wills that wait or are being stored. */
    private final Map<String, Backlog> topics = new HashMap<>();

    private static final class Backlog {
        private final ArrayDeque<Publication> waiting = new ArrayDeque<>();
        private int flights; // each has a few bursts that are being stored
    }

    WillBursts(Senders senders, BurstWriter writer) {
        this.loop = senders.context().loops().main;
        this.senders = senders;
        this.writer = writer;
    }

    /** @return false if the message is no such will, or has to be stored alone */
    boolean takeIfWill(Publication publication) {
        Once once = publication.deduplication();
        if (once == null || !once.isFirstOfWill() || once.mayBeStored() || publication.fitsNoBurst()) {
            return false;
        }
        String parent = publication.original().sender().parent();
        TopicDirectory directory = senders.context().topics();
        String topic = directory.known(parent) == null ? parent : directory.storedIn(parent);
        loop.execute(() -> {
            topics.computeIfAbsent(topic, first -> new Backlog()).waiting.addLast(publication);
            storeWaiting(topic);
        });
        return true;
    }

    private void storeWaiting(String topic) {
        for (List<List<Publication>> flight = take(topic); !flight.isEmpty(); flight = take(topic)) {
            storeTogether(flight)
                    .whenCompleteAsync(
                            (done, fault) -> {
                                ended(topic);
                                storeWaiting(topic);
                            },
                            loop::post); // limits the stack
        }
    }

    /** The wills of all bursts share the batches. */
    private CompletionStage<Void> storeTogether(List<List<Publication>> flight) {
        List<CompletionStage<Void>> results = new ArrayList<>(flight.size());
        senders.context().batches().sendTogether(() -> {
            for (List<Publication> burst : flight) {
                results.add(Stages.invoke(() -> store(burst))
                        .whenComplete((done, fault) -> burst.forEach(each -> each.finish(fault))));
            }
        });
        return Stages.all(results);
    }

    private CompletionStage<Void> store(List<Publication> burst) {
        Publication first = burst.get(0);
        return burst.size() > 1
                ? writer.store(burst)
                : senders.store(first).thenCompose(stored -> writer.addToQueuesIfMissing(first, stored));
    }

    /** Removes the bursts of the next flight; none if it has to wait. Only a full flight follows another at once. */
    private List<List<Publication>> take(String topic) {
        Backlog backlog = topics.get(topic);
        if (backlog == null
                || backlog.flights == MOST_FLIGHTS
                || backlog.waiting.size() < (backlog.flights == 0 ? 1 : BURSTS_IN_FLIGHT * Reference.MOST)) {
            return List.of();
        }
        backlog.flights++;
        List<List<Publication>> flight = new ArrayList<>();
        while (flight.size() < BURSTS_IN_FLIGHT && !backlog.waiting.isEmpty()) {
            flight.add(removeFirstThatFit(backlog.waiting));
        }
        return Collections.unmodifiableList(flight);
    }

    private static List<Publication> removeFirstThatFit(ArrayDeque<Publication> waiting) {
        List<Publication> burst = new ArrayList<>();
        BurstSize size = new BurstSize();
        while (!waiting.isEmpty() && (size.add(waiting.getFirst()) || burst.isEmpty())) {
            burst.add(waiting.removeFirst());
        }
        return burst;
    }

    private void ended(String topic) {
        topics.computeIfPresent(
                topic, (name, backlog) -> --backlog.flights == 0 && backlog.waiting.isEmpty() ? null : backlog);
    }
}
