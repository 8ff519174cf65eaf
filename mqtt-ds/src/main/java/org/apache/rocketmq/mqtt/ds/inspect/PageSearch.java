// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch.Page;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Entry;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.RequestQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds one page of messages in several queues. The page goes back only as far as all queues were read, so each round
 * reads those that are behind. Any thread; a round begins when the last one has ended.
 */
final class PageSearch {

    private static final Logger LOG = LoggerFactory.getLogger(PageSearch.class);

    /** Each step may hold a message of the largest size twice: as it came, and decoded. */
    private static final int STEPS_AT_ONCE = 4;

    private final BrokerCalls calls;
    private final long beforeMillis;
    private final NewestHits hits;
    private final SearchBudget budget = new SearchBudget();
    private final RequestQueue steps = new RequestQueue(STEPS_AT_ONCE);
    private final Set<String> silent = new ConcurrentSkipListSet<>();

    PageSearch(BrokerCalls calls, long beforeMillis, int most) {
        if (most < 1) {
            throw new IllegalArgumentException("most: " + most + " (expected: > 0)");
        }
        this.calls = calls;
        this.beforeMillis = beforeMillis;
        this.hits = new NewestHits(most);
    }

    CompletionStage<Page> run(List<SearchedQueue> queues) {
        return round(queues.stream()
                .map(queue -> new BackwardReader(calls, queue, beforeMillis, budget))
                .toList());
    }

    private CompletionStage<Page> round(List<BackwardReader> all) {
        List<BackwardReader> readers = all.stream()
                .filter(each -> !silent.contains(each.broker().name()))
                .toList();
        long readFrom = Math.max(
                0, readers.stream().mapToLong(BackwardReader::fromMillis).max().orElse(0));
        long fullFrom = hits.fullFromMillis();
        // A page covers at least one millisecond at any cost, or the next one would be the same.
        if (readFrom <= fullFrom || (budget.isSpent() && readFrom < beforeMillis)) {
            return page(hits.startOfPage(readFrom));
        }
        return Stages.all(readers.stream()
                        .filter(each -> each.fromMillis() > fullFrom && !each.isFarBeyond(readFrom))
                        .map(each -> steps.run(() -> step(each)))
                        .toList())
                .thenCompose(done -> round(readers));
    }

    private CompletionStage<Void> step(BackwardReader reader) {
        return budget.isSpent() && reader.fromMillis() < beforeMillis
                ? CompletableFuture.completedStage(null)
                : ask(reader.broker(), () -> reader.step().thenAccept(hits::add));
    }

    /** If the broker does not answer, the page names it, and the search goes on without it. */
    CompletionStage<Void> ask(Broker broker, Supplier<CompletionStage<Void>> question) {
        if (!broker.isListed() || !broker.hasMaster()) { // a slave may lack messages, and is not searched by time
            silent.add(broker.name());
        }
        if (silent.contains(broker.name())) {
            return CompletableFuture.completedStage(null);
        }
        return question.get().exceptionally(fault -> {
            GatewayException why = GatewayException.of(fault);
            if (why.category() != Category.RETRY) {
                throw why;
            }
            LOG.debug("broker={} is left out of a search: {}", broker, why.toString());
            silent.add(broker.name());
            return null;
        });
    }

    private CompletionStage<Page> page(long fromMillis) {
        CompletionStage<List<Entry>> all = CompletableFuture.completedStage(new ArrayList<>());
        for (Hit hit : hits.since(fromMillis)) {
            all = all.thenCombine(hit.read().get(), (newer, older) -> {
                for (int i = older.size() - 1; i >= 0; i--) {
                    newer.add(older.get(i));
                }
                return newer;
            });
        }
        return all.thenApply(entries -> new Page(List.copyOf(entries), fromMillis, List.copyOf(silent)));
    }
}
