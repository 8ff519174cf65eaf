// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send.keys;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.jspecify.annotations.Nullable;

/**
 * Searches ranges of consume queues for messages with given keys. Searches that arrive during a scan of their queue
 * share the next one, since thousands of sends may be unanswered when a broker dies. Any thread.
 */
public final class KeyScanner {

    /** Keys in one filter expression. */
    static final int MOST_KEYS = 128;

    private static final int MAX_MESSAGES_PER_PULL = 32;

    /** Pulls from a queue: {@link BrokerCalls#pullFromMaster}. */
    public interface Source {
        CompletionStage<PullResponse> pull(QueueAddress queue, PullFilter filter, long offset, int max);
    }

    private record Search(String key, long from, long to, CompletableFuture<Optional<Long>> position) {}

    private final Executor owner;
    private final Source source;

    /** Searches that wait for the running scan of their queue. Only the owner uses them. */
    private final Map<QueueAddress, ArrayDeque<Search>> waiting = new HashMap<>();

    public KeyScanner(Source source, Executor owner) {
        this.owner = owner;
        this.source = source;
    }

    /** The log position of the message with the key at an offset from {@code from} to before {@code to}, if any. */
    public CompletionStage<Optional<Long>> find(QueueAddress queue, String key, long from, long to) {
        if (from >= to) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        Search search = new Search(key, from, to, new CompletableFuture<>());
        owner.execute(() -> {
            ArrayDeque<Search> others = waiting.putIfAbsent(queue, new ArrayDeque<>());
            if (others == null) {
                scan(queue, List.of(search));
            } else {
                others.add(search);
            }
        });
        return search.position();
    }

    private void scan(QueueAddress queue, List<Search> batch) {
        Set<String> keys = batch.stream().map(Search::key).collect(Collectors.toCollection(HashSet::new));
        long from = batch.stream().mapToLong(Search::from).min().orElseThrow();
        long to = batch.stream().mapToLong(Search::to).max().orElseThrow();
        Map<String, Long> found = new HashMap<>();
        CompletionStage<Void> scan = CompletableFuture.completedFuture(queue)
                .thenCompose(begun -> scan(queue, filter(keys), keys, from, to, found));
        CompletionStage<Void> _ = scan.whenCompleteAsync(
                (done, fault) -> {
                    List<Search> next = nextBatch(queue);
                    if (next != null) {
                        scan(queue, next);
                    }
                    for (Search search : batch) {
                        if (fault == null) {
                            search.position().complete(Optional.ofNullable(found.get(search.key())));
                        } else {
                            search.position().completeExceptionally(fault);
                        }
                    }
                },
                owner);
    }

    private @Nullable List<Search> nextBatch(QueueAddress queue) {
        ArrayDeque<Search> others = waiting.getOrDefault(queue, new ArrayDeque<>());
        if (others.isEmpty()) {
            waiting.remove(queue);
            return null;
        }
        List<Search> next = new ArrayList<>();
        while (!others.isEmpty() && next.size() < MOST_KEYS) {
            next.add(others.remove());
        }
        return next;
    }

    private static PullFilter filter(Set<String> keys) {
        return PullFilter.sql(keys.stream()
                .sorted()
                .collect(Collectors.joining("', '", MessageProperties.UNIQUE_KEY + " IN ('", "')")));
    }

    private CompletionStage<Void> scan(
            QueueAddress queue, PullFilter filter, Set<String> missing, long from, long to, Map<String, Long> found) {
        if (from >= to || missing.isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        return source.pull(queue, filter, from, MAX_MESSAGES_PER_PULL).thenCompose(response -> {
            for (MessageExt message : response.messages()) {
                String key = MessageCodec.uniqueKey(message);
                if (key != null && missing.remove(key)) {
                    found.put(key, queue.broker().positionOf(message.getCommitLogOffset()));
                }
            }
            if (response.outcome() == PullResponse.Outcome.NOTHING_NEW) {
                return CompletableFuture.completedStage(null);
            }
            if (response.next() <= from && !missing.isEmpty()) {
                throw new GatewayException(Category.RETRY, "the broker does not return " + queue + " at " + from);
            }
            return scan(queue, filter, missing, response.next(), to, found);
        });
    }
}
