// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.LogPositions;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.internal.HostTicker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pulls an entry that is in many light queues once for all their readers. A reference is in up to 64 queues, and is larger
 * than the messages that it has for one of them. So the reader of a backlog asks only for the log positions of its entries,
 * and pulls those that no other reader has pulled. Thread-safe.
 */
public final class SharedEntries {

    private static final Logger LOG = LoggerFactory.getLogger(SharedEntries.class);

    private static final int FEWEST_QUEUES = 8;
    private static final int FEWEST_ENTRIES = 8;
    private static final int MOST_ENTRIES = 128;

    /** Brokers return at most so many at once. */
    private static final int ENTRIES_PER_PULL = 32;

    private static final long MOST_BYTES =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 32);
    private static final int BYTES_OF_OBJECTS = 1_024;

    /** Of a body that is not compressed. Readers pull larger entries themselves. */
    private static final int MOST_BYTES_OF_ENTRY = 64 << 10;

    private final BrokerCalls calls;
    private final OtherQueues otherQueues;
    private final Map<Place, CompletableFuture<Optional<MessageExt>>> pulling = new ConcurrentHashMap<>();
    private final Cache<Place, MessageExt> pulled;

    private record Place(Broker broker, long logGeneration, long position) {}

    public SharedEntries(BrokerCalls calls, OtherQueues otherQueues) {
        this.pulled = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .ticker(new HostTicker(calls.host()))
                .maximumWeight(MOST_BYTES)
                .<Place, MessageExt>weigher(
                        (place, entry) -> entry.getStoreSize() + bodyBytes(entry) + BYTES_OF_OBJECTS)
                .expireAfterWrite(Duration.ofSeconds(10))
                .softValues() // the cache expires only while it is used
                .build();
        this.calls = calls;
        this.otherQueues = otherQueues;
    }

    /** Whether the entries that follow this one are likely to be worth the request for their positions. */
    static boolean areLikelyBehind(MessageExt entry, long following) {
        return following >= FEWEST_ENTRIES
                && Reference.sizeOf(entry) > 0
                && MessageCodec.indexedQueues(entry).size() >= FEWEST_QUEUES;
    }

    /**
     * Like a pull that is not held. All queues of the entries {@linkplain OtherQueues know} of them. The caller must not
     * change them.
     *
     * @param isWanted asked when it is the turn of this request
     * @return a response without messages if only a pull of the caller can tell what the queue has
     */
    CompletionStage<PullResponse> pull(QueueAddress queue, long offset, BooleanSupplier isWanted) {
        return queue.broker()
                .offsetSearches()
                .run(() -> isWanted.getAsBoolean()
                        ? pullNow(queue, offset)
                        : CompletableFuture.completedStage(response(offset, List.of(), LogPositions.UNKNOWN)));
    }

    private CompletionStage<PullResponse> pullNow(QueueAddress queue, long offset) {
        long generation = queue.broker().logGeneration();
        return calls.logPositions(queue, offset, MOST_ENTRIES).thenCompose(found -> {
            List<Place> places = found.positions().stream()
                    .map(position -> new Place(queue.broker(), generation, position))
                    .toList();
            List<CompletableFuture<Optional<MessageExt>>> entries = new ArrayList<>(places.size());
            for (int first = 0; first < places.size(); first += ENTRIES_PER_PULL) {
                int end = Math.min(places.size(), first + ENTRIES_PER_PULL);
                entries.addAll(entriesAt(queue, offset + first, places.subList(first, end)));
            }
            return Stages.all(entries)
                    .thenApply(done -> response(
                            offset, queue.broker().logGeneration() == generation ? entries : List.of(), found));
        });
    }

    private static PullResponse response(
            long offset, List<CompletableFuture<Optional<MessageExt>>> entries, LogPositions found) {
        List<MessageExt> messages = entries.stream()
                .map(CompletableFuture::join)
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
        return new PullResponse(PullResponse.Outcome.FOUND, messages, offset + messages.size(), offset, found.end());
    }

    /** Takes at most one pull. */
    private List<CompletableFuture<Optional<MessageExt>>> entriesAt(
            QueueAddress queue, long offset, List<Place> places) {
        List<CompletableFuture<Optional<MessageExt>>> entries = new ArrayList<>(places.size());
        SortedMap<Long, Place> mine = new TreeMap<>();
        for (Place place : places) {
            MessageExt known = pulled.getIfPresent(place);
            CompletableFuture<Optional<MessageExt>> entry =
                    known == null ? new CompletableFuture<>() : CompletableFuture.completedFuture(Optional.of(known));
            CompletableFuture<Optional<MessageExt>> earlier = known == null ? pulling.putIfAbsent(place, entry) : entry;
            if (earlier == null) {
                mine.put(offset + entries.size(), place);
            }
            entries.add(earlier == null ? entry : earlier);
        }
        if (!mine.isEmpty()) {
            pullForAll(queue, mine);
        }
        return entries;
    }

    /** Completes the entries in any case. Readers pull those themselves that are missing, and so learn the cause. */
    private void pullForAll(QueueAddress queue, SortedMap<Long, Place> byOffset) {
        long first = byOffset.firstKey();
        int count = (int) (byOffset.lastKey() - first + 1);
        CompletionStage<?> _ = Stages.invoke(() -> calls.pull(queue, PullFilter.ALL, first, count, 0))
                .thenApply(response -> keep(queue.broker(), response, byOffset))
                .whenComplete((found, fault) -> {
                    if (fault != null) {
                        LOG.debug("queue={} offset={} pull for several readers failed", queue, first, fault);
                    }
                    for (Place place : byOffset.values()) {
                        Objects.requireNonNull(pulling.remove(place))
                                .complete(Optional.ofNullable(fault == null ? found.get(place) : null));
                    }
                });
    }

    private Map<Place, MessageExt> keep(Broker broker, PullResponse response, SortedMap<Long, Place> byOffset) {
        long first = response.firstFrom(byOffset.firstKey());
        Map<Place, MessageExt> found = new HashMap<>();
        for (int i = 0; i < response.messages().size(); i++) {
            Place place = byOffset.get(first + i);
            if (place != null) {
                MessageExt entry = response.messages().get(i);
                if (!canBeKept(entry, place)) {
                    break;
                }
                found.put(place, entry);
            }
        }
        List<MessageExt> entries = List.copyOf(found.values());
        // First, since readers rely on it. A queue that gets its first subscriber later is searched anyway.
        otherQueues.tellOf(entries, index -> true, broker, null);
        pulled.putAll(found);
        return found;
    }

    /** Raises the broker's mark: only below it does the loss of an entry start a new log generation. */
    private static boolean canBeKept(MessageExt entry, Place place) {
        Broker broker = place.broker();
        long last = broker.positionOf(Reference.lastOffsetOf(entry));
        if (broker.positionOf(entry.getCommitLogOffset()) != place.position()
                || broker.logGeneration() != place.logGeneration()
                || MessageCodec.mayHaveCopiedOffsets(entry) // in another queue, it may hide a message
                || bodyBytes(entry) > MOST_BYTES_OF_ENTRY) {
            return false;
        }
        broker.sawMessageAt(last);
        return broker.mark() > last;
    }

    private static int bodyBytes(MessageExt entry) {
        return entry.getBody() == null ? 0 : entry.getBody().length;
    }
}
