// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.state.WildcardSearch;

/**
 * Owns the threads that answer queries. A search that needs more than one short step continues on a separate thread, in
 * rotation with other such searches, so that ordinary queries never wait for it. Safe for any thread.
 */
record QueryThreads(ExecutorService readers, ExecutorService searcher) implements AutoCloseable {

    /** For each of the two pools. Further queries fail with category RETRY. */
    private static final int MAX_WAITING = 10_000;

    /** In topics that do not match. */
    private static final int FIRST_STEP = 200;

    /** Long enough for most searches to end: with short steps, all of a burst would be answered last. */
    private static final int LATER_STEP = 50_000;

    QueryThreads(Host host) {

        this(host.newPool("mqtt-meta-reader", 2, MAX_WAITING), host.newPool("mqtt-meta-search", 1, MAX_WAITING));
    }

    CompletableFuture<Answer> answer(Supplier<Answer> query) {
        return on(readers, () -> CompletableFuture.completedFuture(query.get()));
    }

    CompletableFuture<Answer> search(Supplier<WildcardSearch> start) {
        return on(readers, () -> {
            WildcardSearch search = start.get();
            return CompletableFuture.completedFuture(search)
                    .thenCompose(started -> step(started, FIRST_STEP))
                    .whenComplete((answer, fault) -> search.close());
        });
    }

    private CompletableFuture<Answer> step(WildcardSearch search, int maxMisses) {
        Answer answer = search.step(maxMisses);
        return answer == null
                ? on(searcher, () -> step(search, LATER_STEP))
                : CompletableFuture.completedFuture(answer);
    }

    private static CompletableFuture<Answer> on(ExecutorService pool, Supplier<CompletableFuture<Answer>> work) {
        try {
            CompletableFuture<Void> started = new CompletableFuture<>();
            CompletableFuture<Answer> answer = started.thenCompose(now -> work.get());
            pool.execute(() -> started.complete(null));
            return answer;
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new GatewayException(Category.RETRY, MAX_WAITING + " queries are waiting, or closed", e));
        }
    }

    @Override
    public void close() {
        readers.shutdownNow();
        searcher.shutdownNow();
    }
}
