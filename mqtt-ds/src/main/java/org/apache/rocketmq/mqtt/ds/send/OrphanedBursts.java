// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the references that a failover has lost, if their gateway has ended; a running one has {@link Spares}. For each
 * broker, a bookmark has the log generation up to which that is done. One gateway holds this duty.
 */
public final class OrphanedBursts implements Duties.Duty {
    public static final String DUTY = "orphaned-bursts";

    private static final Logger LOG = LoggerFactory.getLogger(OrphanedBursts.class);
    private static final String PREFIX = "feed/restored/";
    private static final long INTERVAL_MILLIS = 1_000;
    /** A gateway that is still listed after this time has restored its own references. A lease lasts at most ten minutes. */
    private static final long PATIENCE_NANOS = Restorer.PATIENCE.plusMinutes(10).toNanos();

    private final Senders senders;
    private final ReferenceWriter references;
    private final LmqMessageStore.Directories directories;
    private final Bookmarks bookmarks;
    private volatile @Nullable Rounds rounds;

    /** A finished search, which has left out the bursts of some gateways. */
    private record Search(long generation, Set<String> livingWriters, long sinceNanos) {}

    OrphanedBursts(ReferenceWriter references, LmqMessageStore.Directories directories, Bookmarks bookmarks) {
        this.senders = references.senders();
        this.references = references;
        this.directories = directories;
        this.bookmarks = bookmarks;
    }

    @Override
    public void begin(BooleanSupplier sure) {
        Rounds begun = new Rounds();
        rounds = begun;
        begun.round();
    }

    /** Two holders do no harm: readers skip a second reference. */
    @Override
    public CompletionStage<Void> end() {
        rounds = null;
        return CompletableFuture.completedStage(null);
    }

    /** Checks all brokers each second, until the duty ends. One step runs at a time and owns the state. */
    private final class Rounds {
        private final Map<String, Long> restored = new HashMap<>();
        private final Map<Broker, Search> searches = new HashMap<>();

        void round() {
            if (rounds != this) {
                return;
            }
            List<Broker> brokers = List.copyOf(senders.cluster().masters());
            CompletionStage<Void> _ = Stages.inTurn(
                            brokers,
                            broker -> Stages.invoke(() -> check(broker)).exceptionally(fault -> {
                                LOG.debug(
                                        "broker={} is searched for bursts without a reference again: {}",
                                        broker,
                                        fault.toString());
                                return null;
                            }))
                    .thenRun(() -> senders.context().scheduler().after(INTERVAL_MILLIS, this::round));
        }

        private CompletionStage<Void> check(Broker broker) {
            String name = PREFIX + broker.name();
            long generation = broker.logGeneration();
            Long done = restored.get(name);
            if (!broker.takesMessages() || broker.mayHaveOtherLog() || (done != null && done >= generation)) {
                return CompletableFuture.completedStage(null);
            }
            if (done == null) {
                return bookmarks
                        .saveIf(Map.of(name, -1L), Map.of(name, generation))
                        .thenCompose(isFirst -> bookmarks.load(PREFIX))
                        .thenAccept(restored::putAll);
            }
            // A SYNC_MASTER is not enough. When its slave is late, it still stores the reference and says so, and the
            // gateway acknowledges the burst. A failover to that slave then loses the reference
            // (BrokerFailuresTest#aBurstArrivesIfASynchronousSlaveLacksItsReferenceAndItsGatewayEnds).
            boolean acknowledgesAtSlave = senders.settings().awaitSlave() || broker.showsOnlyCopiedMessages();
            Set<String> living = BurstIds.livingWriters(directories.nodes());
            Search last = searches.get(broker);
            long now = broker.host().nanos();
            long since = last != null && last.generation == generation ? last.sinceNanos : now;
            if (!acknowledgesAtSlave
                    && (last == null || last.generation != generation || !living.containsAll(last.livingWriters))) {
                return Stages.inTurn(
                                broker.startsOfGenerationsAfter(done), start -> restoreBefore(start, broker, living))
                        .thenRun(() -> searches.put(broker, new Search(generation, living, since)));
            }
            return acknowledgesAtSlave || now - since > PATIENCE_NANOS
                    ? bookmarks.save(DUTY, Map.of(name, generation)).thenRun(() -> restored.put(name, generation))
                    : CompletableFuture.completedStage(null);
        }
    }

    private CompletionStage<Void> restoreBefore(long position, Broker broker, Set<String> living) {
        LastBursts last = new LastBursts(
                senders.cluster(), broker, position, senders.settings().storeTimeout(), living);
        return last.find(directories.parents(), senders.settings()::dispatchTopicFor)
                .thenCompose(bursts -> Stages.inTurn(
                        bursts.values(),
                        parts -> whenRoutesAreKnown(parts).thenCompose(known -> restore(broker, parts, last))));
    }

    private CompletionStage<Void> whenRoutesAreKnown(List<LastBursts.Part> parts) {
        long unknown = parts.stream()
                .filter(each -> !directories.queues().knows(each.topic(), List.of()))
                .count();
        return unknown == 0
                ? CompletableFuture.completedStage(null)
                : directories.queues().learnClients();
    }

    private CompletionStage<Void> restore(Broker broker, List<LastBursts.Part> found, LastBursts last) {
        Set<String> seen = new HashSet<>(); // a batch without an answer was sent again
        List<LastBursts.Part> parts = found.stream()
                .filter(each -> seen.add(each.uniqueKey()))
                .sorted(Comparator.comparingInt(LastBursts.Part::index))
                .limit(Reference.MOST)
                .toList();
        // A second entry would add a message to the subscriptions that have begun since the first.
        Map<String, Long> bits = ReferenceWriter.bitsOf(parts.stream()
                .map(each -> last.hasEntry(each)
                        ? Set.<QueueName>of()
                        : directories.queues().queuesFor(each.topic()))
                .toList());
        Reference reference = new Reference(
                parts.get(0).burst(),
                parts.stream().map(LastBursts.Part::target).toList(),
                bits);
        List<String> keys = IntStream.range(0, parts.size())
                .mapToObj(number -> parts.get(number).qos() == Qos.EXACTLY_ONCE
                        ? parts.get(number).uniqueKey()
                        : reference.keyOfMessage(number, broker.name()))
                .toList();
        long first = broker.positionOf(found.getFirst().target().logOffset());
        return storeIfMissing(
                broker, reference, new Outgoing.Identity(() -> keys, StartPoint.EARLIEST.with(broker.name(), first)));
    }

    private CompletionStage<Void> storeIfMissing(Broker broker, Reference reference, Outgoing.Identity identity) {
        if (reference.queues().isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        long generation = broker.logGeneration();
        Outgoing outgoing = references.outgoing(reference, broker, true, () -> broker.logGeneration() == generation);
        outgoing.identify(identity);
        return senders.submit(ReferenceWriter.senderOf(reference), outgoing).thenAccept(stored -> {
            if (!stored.wasFound()) {
                LOG.info("broker={} reference={} was lost, and is stored again", broker, reference.id());
            }
            senders.announce(outgoing.queues(), broker, ArrivalListener.UNKNOWN, null);
        });
    }
}
