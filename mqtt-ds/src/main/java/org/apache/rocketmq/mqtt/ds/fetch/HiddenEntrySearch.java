// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the messages before the start of a light queue in their topics: see {@link HiddenEntries}. It goes back from the first
 * entry in growing steps. One request runs at a time, and owns the state.
 */
final class HiddenEntrySearch {

    private static final Logger LOG = LoggerFactory.getLogger(HiddenEntrySearch.class);

    static final int MOST_ENTRIES = 10_000;

    /** Of one write to RocksDB. A start that is wrong was written together with the entry before it. */
    private static final int MESSAGES_PER_WRITE = 256;

    private static final long BYTES_PER_WRITE = MESSAGES_PER_WRITE * (4L << 20);
    private static final long FIRST_STEP_BYTES = 1 << 20;
    private static final int GROWTH = 32;

    private final Cluster cluster;
    private final BrokerCalls calls;
    private final Originals originals;
    private final QueueAddress queue;
    private final Broker broker;
    private final long start;
    private final NavigableSet<Long> missing = new TreeSet<>();
    private final NavigableMap<Long, Long> found = new TreeMap<>();
    private final Set<QueueAddress> consumeQueues = new LinkedHashSet<>();
    private long passed;

    HiddenEntrySearch(Originals originals, QueueAddress queue, long start) {
        this.cluster = originals.cluster();
        this.calls = cluster.calls();
        this.originals = originals;
        this.queue = queue;
        this.broker = queue.broker();
        this.start = start;
        LongStream.range(Math.max(0, start - MOST_ENTRIES), start).forEach(missing::add);
    }

    /** The log positions by their offsets; none if the start is right. Fails with RETRY. */
    CompletionStage<NavigableMap<Long, Long>> run() {
        return calls.pullUnrepaired(queue, start, 1)
                .thenCompose(pulled -> {
                    if (pulled.messages().isEmpty()) {
                        throw new GatewayException(Category.RETRY, queue + " does not show its first entry");
                    }
                    MessageExt first = pulled.messages().getFirst();
                    return Stages.inTurn(topicsBeside(first), this::addQueuesOf)
                            .thenCompose(added -> calls.admin().logStart(broker))
                            .thenCompose(
                                    logStart -> searchBefore(first.getCommitLogOffset(), FIRST_STEP_BYTES, logStart));
                })
                .thenApply(done -> found);
    }

    /** A bucket, and the queue of a client, can have messages of each open topic. */
    private List<String> topicsBeside(MessageExt first) {
        Stream<String> likely = Stream.concat(Stream.of(first.getTopic()), originals.topicsOf(first).stream());
        Stream<String> open = cluster.routes().listed().stream().filter(cluster.openTopics()::isOpen);
        return Stream.concat(likely, open.sorted()).distinct().toList();
    }

    private CompletionStage<Void> addQueuesOf(String topic) {
        return cluster.routes()
                .queues(topic)
                .thenAccept(route -> route.stream()
                        .flatMap(queues -> queues.readable().stream())
                        .filter(each -> each.broker().equals(broker))
                        .forEach(consumeQueues::add));
    }

    private CompletionStage<Void> searchBefore(long logOffset, long bytes, long logStart) {
        long fromOffset = Math.max(0, logOffset - bytes);
        long from = broker.positionOf(fromOffset);
        AssignedOffsetSearch search =
                new AssignedOffsetSearch(calls, queue, new TreeSet<>(missing), from, broker.positionOf(logOffset));
        return search.run(consumeQueues.iterator()).thenCompose(more -> {
            found.putAll(more);
            missing.removeAll(more.keySet());
            passed += search.passed();
            boolean isStartRight = found.isEmpty() && (passed >= MESSAGES_PER_WRITE || bytes >= BYTES_PER_WRITE);
            if (isStartRight || missing.isEmpty() || from <= logStart || fromOffset == 0) {
                return CompletableFuture.completedStage(null);
            }
            if (search.isCutShort()) {
                LOG.warn(
                        "queue={} offset={} earlier messages are too far back in their topics, and are skipped if they have not expired",
                        queue,
                        found.isEmpty() ? start : found.firstKey());
                return CompletableFuture.completedStage(null);
            }
            return searchBefore(fromOffset, bytes * GROWTH, logStart);
        });
    }
}
