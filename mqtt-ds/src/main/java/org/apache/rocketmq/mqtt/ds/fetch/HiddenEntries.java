// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse.Outcome;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.RequestQueue;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts messages back into the answers from a light queue in RocksDB if the broker has recorded a start that is too high.
 *
 * <p>RocketMQ up to 5.5.1 searches for the start at the first read, and again after messages have expired. During a write, it
 * can see the new end before the new entries, and then takes these and all earlier ones for expired (apache/rocketmq#11495).
 * That start stays for good, but the messages are still in their topics.
 *
 * <p>Most starts are right, and a search is costly. So it needs a sign: the log has never lost its beginning, the start
 * is behind an end that the queue had just before, or its entry is young. These last two signs do not last, so a gateway that finds
 * hidden entries tells the others in a bookmark.
 *
 * <p>Any thread. Owns a cache of the results.
 */
public final class HiddenEntries implements BrokerCalls.Repair {

    private static final Logger LOG = LoggerFactory.getLogger(HiddenEntries.class);

    /** Followed by the names of the broker and the queue. The value is the wrong start. */
    private static final String PREFIX = "hidden/";

    /** Enough for a search, and for its report to reach the other gateways. */
    private static final long REPORT_MILLIS = 60_000;

    private static final int MOST_KNOWN = 10 * HiddenEntrySearch.MOST_ENTRIES;

    private final Cluster cluster;
    private final Originals originals;
    private final Bookmarks bookmarks;

    /** One at a time, so that the readers of the same entries share the result. */
    private final RequestQueue searches = new RequestQueue(1);

    private final Cache<Start, NavigableMap<Long, Long>> known = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(MOST_KNOWN)
            .<Start, NavigableMap<Long, Long>>weigher((start, positions) -> 1 + positions.size())
            .build();

    private volatile Map<String, Long> reported = Map.of();

    private record Start(QueueAddress queue, long logGeneration, long offset) {
        String bookmark() {
            return PREFIX + queue.broker().name() + '/' + queue.topic();
        }
    }

    public HiddenEntries(Cluster cluster, ParentTopics parents, String dispatchTopic, Bookmarks bookmarks) {
        this.cluster = cluster;
        this.originals = new Originals(cluster, parents, dispatchTopic);
        this.bookmarks = bookmarks;
    }

    /** Learns what other gateways have found. To be called before the first read, and then regularly. Never fails. */
    public CompletionStage<Void> refresh() {
        if (cluster.allBrokers().stream().noneMatch(Broker::keepsLightQueuesInRocksDb)) {
            return CompletableFuture.completedStage(null);
        }
        return bookmarks.load(PREFIX).thenAccept(loaded -> reported = loaded).exceptionally(HiddenEntries::notShared);
    }

    /** A feed needs no repair: each gap in it makes the gateway read the light queues themselves. */
    @Override
    public CompletionStage<PullResponse> of(QueueAddress queue, long offset, PullResponse pulled, long earlierEnd) {
        Broker broker = queue.broker();
        // The fault leaves at least the last entry, so a queue without entries has really expired.
        if (offset >= pulled.min()
                || pulled.min() == pulled.max()
                || !broker.keepsLightQueuesInRocksDb()
                || LmqNames.isOfNode(queue.topic())) {
            return CompletableFuture.completedStage(pulled);
        }
        Start start = new Start(queue, broker.logGeneration(), pulled.min());
        NavigableMap<Long, Long> positions = known.getIfPresent(start);
        if (positions != null) {
            return answer(queue, offset, pulled, positions);
        }
        boolean hasSign = start.offset > earlierEnd
                || broker.logStart().keeps(broker.positionOf(0), broker.host().nanos())
                || isReported(start);
        return (hasSign ? CompletableFuture.completedStage(true) : isYoung(start))
                .thenCompose(mayBeWrong -> mayBeWrong
                        ? searches.run(() -> search(start)).thenCompose(found -> answer(queue, offset, pulled, found))
                        : CompletableFuture.completedStage(pulled));
    }

    /** A wrong start is an entry of the write that the broker's search has met. Its report may still be on its way. */
    private CompletionStage<Boolean> isYoung(Start start) {
        return cluster.calls()
                .pullUnrepaired(start.queue, start.offset, 1)
                .thenApply(first -> first.messages().stream()
                        .anyMatch(each -> cluster.host().millis() - each.getStoreTimestamp() < REPORT_MILLIS));
    }

    /** A start moves on when its own entry expires, and the report is then outdated. */
    private boolean isReported(Start start) {
        long wrong = reported.getOrDefault(start.bookmark(), -1L);
        if (wrong >= 0 && wrong < start.offset) {
            report(Map.of(start.bookmark(), wrong), Map.of(start.bookmark(), -1L));
        }
        return wrong == start.offset;
    }

    private CompletionStage<NavigableMap<Long, Long>> search(Start start) {
        NavigableMap<Long, Long> earlier = known.getIfPresent(start);
        if (earlier != null) {
            return CompletableFuture.completedStage(earlier);
        }
        return new HiddenEntrySearch(originals, start.queue, start.offset).run().thenApply(found -> {
            if (start.queue.broker().logGeneration() != start.logGeneration) {
                throw new GatewayException(Category.RETRY, start.queue + ": the entries may be from a former log");
            }
            known.put(start, found);
            if (!found.isEmpty()) {
                LOG.info(
                        "queue={} offset={} RocketMQ hides {} entries before this start: they are read from their"
                                + " topics",
                        start.queue,
                        start.offset,
                        found.size());
                report(Map.of(), Map.of(start.bookmark(), start.offset));
            }
            return found;
        });
    }

    /** Readers do not wait for the metadata. */
    private void report(Map<String, Long> expected, Map<String, Long> changes) {
        CompletionStage<Void> _ = bookmarks
                .saveIf(expected, changes)
                .thenCompose(saved -> refresh())
                .exceptionally(HiddenEntries::notShared);
    }

    private static @Nullable Void notShared(Throwable fault) {
        LOG.debug("gateways cannot tell each other of hidden entries: {}", fault.toString());
        return null;
    }

    /** Has one message, because the broker's answer does not tell how many were wanted. */
    private CompletionStage<PullResponse> answer(
            QueueAddress queue, long offset, PullResponse pulled, NavigableMap<Long, Long> positions) {
        Map.Entry<Long, Long> next = positions.ceilingEntry(offset);
        if (next == null) {
            return CompletableFuture.completedStage(pulled);
        }
        long min = positions.firstKey();
        long max = Math.max(pulled.max(), pulled.min() + 1); // the answer that causes the fault can have the former end
        if (next.getKey() > offset) {
            return CompletableFuture.completedStage(
                    new PullResponse(Outcome.OFFSET_MOVED, List.of(), next.getKey(), min, max));
        }
        Broker broker = queue.broker();
        return broker.referenceReads()
                .run(() -> cluster.calls().messageAt(broker, next.getValue(), queue.topic()))
                .thenApply(message -> message.isPresent()
                        ? new PullResponse(Outcome.FOUND, List.of(message.get()), offset + 1, min, max)
                        : new PullResponse(Outcome.OFFSET_MOVED, List.of(), offset + 1, offset + 1, max));
    }
}
