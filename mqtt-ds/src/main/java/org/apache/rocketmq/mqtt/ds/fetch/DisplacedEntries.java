// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.RequestQueue;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts messages back into the answers from light queues where copies have taken their places.
 *
 * <p>A consumer gets a message with its offsets in light queues. If it sends the message again in a batch, or gives it up as
 * a dead letter, the broker indexes the copy with these offsets. RocksDB replaces the entry there, and lets the queue end with
 * it. A file appends some copies, and then drops the message that gets this offset. Either way, the message to which the
 * broker has assigned the offset is still in its topic. So the result follows from the log, and is the same at all gateways.
 *
 * <p>Any thread. Owns a cache of the results.
 */
public final class DisplacedEntries {

    private static final Logger LOG = LoggerFactory.getLogger(DisplacedEntries.class);
    private static final int MOST_KNOWN = 20_000;

    /** So many entries are read on each side, to limit a search. */
    private static final int NEIGHBOURS = 32;

    private static final int MOST_STEPS_BACK = 32;

    private final Cluster cluster;
    private final BrokerCalls calls;
    private final Originals originals;
    private final OffsetFillers fillers;

    /** One at a time, so that the readers of the same entries share the result. */
    private final RequestQueue searches = new RequestQueue(1);

    private final Cache<Place, Result> known =
            CacheBuilder.newBuilder().maximumSize(MOST_KNOWN).build();

    private record Place(QueueAddress queue, long logGeneration, long offset, long positionOfCopy) {}

    /** What belongs at an offset: the message at a log position, or else the copy, which then counts as being there. */
    private record Result(long position, boolean isMessage) {}

    public DisplacedEntries(Cluster cluster, ParentTopics parents, OffsetFillers fillers) {
        this.cluster = cluster;
        this.calls = cluster.calls();
        this.originals = new Originals(cluster, parents, fillers.topic());
        this.fillers = fillers;
    }

    /** A feed needs no repair: each copy in it makes the gateway read the light queues themselves. */
    public CompletionStage<PullResponse> of(QueueAddress queue, long offset, PullResponse pulled) {
        Broker broker = queue.broker();
        if (!LmqNames.isOfNode(queue.topic())
                && (broker.opensFilesForLightQueues() || broker.keepsLightQueuesInRocksDb())) {
            for (MessageExt entry : pulled.messages()) {
                if (MessageCodec.mayHaveCopiedOffsets(entry)) {
                    return new Answer(queue, offset, pulled).repair();
                }
            }
        }
        return CompletableFuture.completedStage(pulled);
    }

    /** The repair of one answer. Its steps follow each other; within a step, requests only write to the concurrent maps. */
    private final class Answer {
        private final QueueAddress queue;
        private final Broker broker;
        private final long logGeneration;
        private final boolean isInFile;
        private final PullResponse pulled;

        // By offset:
        private final NavigableMap<Long, MessageExt> copies = new TreeMap<>();
        private final NavigableMap<Long, MessageExt> others = new TreeMap<>();
        private final NavigableMap<Long, Result> results = new ConcurrentSkipListMap<>();
        private final Set<Long> withoutOriginal = ConcurrentHashMap.newKeySet();
        private final Map<Long, MessageExt> restored = new ConcurrentHashMap<>();

        private final long first;
        private long end;

        Answer(QueueAddress queue, long offset, PullResponse pulled) {
            this.queue = queue;
            this.broker = queue.broker();
            this.logGeneration = broker.logGeneration();
            this.isInFile = broker.opensFilesForLightQueues();
            this.pulled = pulled;
            this.first = pulled.firstFrom(offset);
            this.end = pulled.max();
            long at = first;
            for (MessageExt entry : pulled.messages()) {
                (MessageCodec.mayHaveCopiedOffsets(entry) ? copies : others).put(at++, entry);
            }
        }

        CompletionStage<PullResponse> repair() {
            return Stages.all(copies.keySet().stream().map(this::findByKey).toList())
                    .thenCompose(asked -> repairEnd())
                    .thenCompose(repaired -> unresolved().isEmpty()
                            ? CompletableFuture.completedStage(null)
                            : searches.run(this::searchRest))
                    .thenCompose(searched -> Stages.all(
                            copies.keySet().stream().map(this::restore).toList()))
                    .thenApply(read -> result());
        }

        private MessageExt copyAt(long offset) {
            return Objects.requireNonNull(copies.get(offset));
        }

        private long positionOf(MessageExt stored) {
            return broker.positionOf(stored.getCommitLogOffset());
        }

        private boolean takeKnownResult(long offset, MessageExt copy) {
            Result earlier = known.getIfPresent(new Place(queue, logGeneration, offset, positionOf(copy)));
            if (earlier != null) {
                results.put(offset, earlier);
            }
            return results.containsKey(offset);
        }

        private void resolve(long offset, long position, boolean isMessage) {
            Result result = new Result(position, isMessage);
            results.put(offset, result);
            known.put(new Place(queue, logGeneration, offset, positionOf(copyAt(offset))), result);
        }

        private NavigableSet<Long> unresolved() {
            NavigableSet<Long> offsets = new TreeSet<>(copies.keySet());
            offsets.removeIf(offset -> takeKnownResult(offset, copyAt(offset)));
            return offsets;
        }

        private boolean hasItsOffset(MessageExt entry, long offset) {
            return MessageCodec.offsetIn(entry, queue.topic()) == offset;
        }

        /** Finds the position for an offset, unless that needs a search. A copy that was sent alone has got new offsets. */
        private CompletionStage<Void> findByKey(long offset) {
            MessageExt copy = copyAt(offset);
            if (takeKnownResult(offset, copy)) {
                return CompletableFuture.completedStage(null);
            } else if (isInFile
                    && (offset == 0
                            || (hasItsOffset(copy, offset)
                                    && cluster.allBrokers().size() == 1))) {
                resolve(offset, positionOf(copy), false); // a file never drops offset 0, and replaces nothing
            } else if (hasItsOffset(copy, offset)) {
                return originals.find(copy, broker).thenAccept(found -> {
                    if (found.isEmpty()) {
                        withoutOriginal.add(offset);
                    } else if (!hasItsOffset(found.get().message(), offset)) {
                        resolve(offset, positionOf(copy), false);
                    } else if (found.get().broker().equals(broker)) { // with a file, the queue was deleted since
                        resolve(offset, positionOf(isInFile ? copy : found.get().message()), !isInFile);
                    }
                });
            }
            return CompletableFuture.completedStage(null);
        }

        private boolean mayHideMessage(long offset) {
            return !new Result(positionOf(copyAt(offset)), false).equals(results.get(offset));
        }

        /** In RocksDB, only a further message shows the entries behind a copy again. */
        private CompletionStage<Void> repairEnd() {
            return !isInFile && copies.containsKey(end - 1) && mayHideMessage(end - 1)
                    ? fill(1, end)
                    : CompletableFuture.completedStage(null);
        }

        /** Stores fillers, and reads the entries from an offset on when the broker has indexed them. */
        private CompletionStage<Void> fill(long count, long readFrom) {
            return broker.takesMessages()
                    ? fillers.store(queue, count)
                            .thenCompose(stored -> calls.markers().storeAndRead(broker))
                            .thenCompose(indexed -> readNeighbours(readFrom))
                    : CompletableFuture.completedStage(null);
        }

        private CompletionStage<Void> readNeighbours(long from) {
            return calls.pullUnrepaired(queue, from, NEIGHBOURS).thenAccept(more -> {
                end = Math.max(end, more.max());
                long at = more.firstFrom(from);
                for (MessageExt entry : more.messages()) {
                    if (!MessageCodec.mayHaveCopiedOffsets(entry)) {
                        others.put(at, entry);
                    } else {
                        var _ = takeKnownResult(at, entry);
                    }
                    at++;
                }
            });
        }

        /** The log position of the nearest known entry before an offset; -1 if there is none. */
        private long positionBefore(long offset) {
            Map.Entry<Long, MessageExt> other = others.lowerEntry(offset);
            Map.Entry<Long, Result> result = results.lowerEntry(offset);
            return Math.max(
                    other == null ? -1 : positionOf(other.getValue()),
                    result == null ? -1 : result.getValue().position);
        }

        private CompletionStage<Void> readBack(long offset, int step) {
            long from = Math.max(pulled.min(), offset - (long) step * NEIGHBOURS);
            return readNeighbours(from)
                    .thenCompose(read ->
                            isInFile || positionBefore(offset) >= 0 || from == pulled.min() || step == MOST_STEPS_BACK
                                    ? CompletableFuture.completedStage(null)
                                    : readBack(offset, step + 1));
        }

        /** No reader may pass an offset that the broker has yet to assign, so fillers take these first. */
        private CompletionStage<Void> searchRest() {
            NavigableSet<Long> offsets = unresolved();
            if (offsets.isEmpty()) {
                return CompletableFuture.completedStage(null);
            }
            long behind = offsets.last() + 1;
            return readBack(offsets.first(), 1)
                    .thenCompose(read -> readNeighbours(behind))
                    .thenCompose(read -> others.ceilingKey(behind) == null
                            ? fill(behind - firstUnassigned() + 1, behind)
                            : CompletableFuture.completedStage(null))
                    .thenCompose(filled -> queuesToSearch(offsets.first()))
                    .thenCompose(queues -> {
                        AssignedOffsetSearch search = newSearch(offsets);
                        return search.run(queues.iterator()).thenAccept(found -> {
                            found.forEach((offset, position) -> resolve(offset, position, true));
                            unresolved().forEach(offset -> giveUp(offset, search.isCutShort()));
                        });
                    });
        }

        private long firstUnassigned() {
            return others.isEmpty() ? first : others.lastKey() + 1;
        }

        private AssignedOffsetSearch newSearch(NavigableSet<Long> offsets) {

            Map.Entry<Long, MessageExt> later = others.higherEntry(offsets.last());
            long from = Math.max(0, positionBefore(offsets.first()));
            return new AssignedOffsetSearch(
                    calls,
                    queue,
                    offsets,
                    isInFile ? positionOf(copyAt(offsets.first())) : from,
                    later == null ? Long.MAX_VALUE : positionOf(later.getValue()));
        }

        /** Those of the neighbours come first, because a publisher stays with one queue. */
        private CompletionStage<Set<QueueAddress>> queuesToSearch(long offset) {
            Set<QueueAddress> queues = new LinkedHashSet<>();
            Stream.concat(others.tailMap(offset).values().stream(), others.descendingMap().values().stream())
                    .forEach(each -> queues.add(new QueueAddress(broker, each.getTopic(), each.getQueueId())));
            List<String> topics = Stream.concat(
                            queues.stream().map(QueueAddress::topic), originals.topicsOf(copyAt(offset)).stream())
                    .distinct()
                    .toList();
            Set<QueueAddress> readable = new LinkedHashSet<>();
            CompletionStage<Void> listed = CompletableFuture.completedStage(null);
            for (String topic : topics) {
                listed = listed.thenCompose(done -> cluster.routes().queues(topic))
                        .thenAccept(route -> route.ifPresent(found -> readable.addAll(found.readable())));
            }
            return listed.thenApply(done -> {
                readable.removeIf(each -> !each.broker().equals(broker));
                queues.retainAll(readable);
                queues.addAll(readable);
                return queues;
            });
        }

        /** A later entry with its own offset shows that the broker has assigned this one. */
        private void giveUp(long offset, boolean isCutShort) {
            MessageExt copy = copyAt(offset);
            Map.Entry<Long, MessageExt> later = others.higherEntry(offset);
            if (later == null) {
                if (!isInFile && (isCutShort || !withoutOriginal.contains(offset))) { // readers pass it
                    count(offset);
                }
                return;
            }
            // Readers rely on rising positions.
            boolean isInOrder =
                    positionOf(copy) > positionBefore(offset) && positionOf(copy) < positionOf(later.getValue());
            resolve(offset, isInOrder ? positionOf(copy) : Math.max(0, positionBefore(offset)), false);
            if ((isCutShort || !isInOrder || !withoutOriginal.contains(offset))
                    && hasItsOffset(later.getValue(), later.getKey())) {
                count(offset);
            }
        }

        private void count(long offset) {
            fillers.displaced().increment();
            LOG.warn(
                    "queue={} offset={} a message was not found: a consumer has copied another one to topic {}, as a dead letter or in a batch, and RocketMQ has put the copy in its place",
                    queue,
                    offset,
                    copyAt(offset).getTopic());
        }

        private CompletionStage<Void> restore(long offset) {
            Result result = results.get(offset);
            return result == null || !result.isMessage
                    ? CompletableFuture.completedStage(null)
                    : broker.referenceReads()
                            .run(() -> calls.messageAt(broker, result.position, queue.topic()))
                            .thenAccept(found -> found.ifPresent(message -> restored.put(offset, message)));
        }

        private PullResponse result() {
            if (broker.logGeneration() != logGeneration) {
                throw new GatewayException(Category.RETRY, queue + ": the entries may be from a former log");
            }
            List<MessageExt> entries = new ArrayList<>(pulled.messages());
            restored.forEach((offset, message) -> entries.set((int) (offset - first), message));
            NavigableSet<Long> unassigned = unresolved();
            copies.forEach((offset, copy) -> {
                Result result = results.get(offset);
                if (result != null) {
                    copy.setCommitLogOffset(broker.logOffsetOf(result.position));
                }
            });
            if (isInFile && !unassigned.isEmpty() && !broker.takesMessages()) { // so far, the queue ends before them
                long last = unassigned.first();
                return new PullResponse(
                        last == first ? PullResponse.Outcome.NOTHING_NEW : pulled.outcome(),
                        entries.subList(0, (int) (last - first)),
                        last,
                        pulled.min(),
                        last);
            }
            return new PullResponse(pulled.outcome(), entries, pulled.next(), pulled.min(), end);
        }
    }
}
