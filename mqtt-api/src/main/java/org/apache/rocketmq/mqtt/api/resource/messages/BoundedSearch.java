// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** Runs two searches at a time, because each loads the brokers and may hold many megabytes. Safe for any thread. */
public final class BoundedSearch implements MessageSearch {

    static final int RUNNING = 2;
    static final int MAX_WAITING = 32;

    private final MessageSearch search;

    // guarded by this object
    private final ArrayDeque<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private int running;

    public BoundedSearch(MessageSearch search) {
        this.search = search;
    }

    @Override
    public Optional<String> keyThatOpens(String firstLevel) {
        return search.keyThatOpens(firstLevel);
    }

    @Override
    public CompletionStage<Page> ofTopic(TopicName topic, long beforeMillis, int most) {
        return inTurn(() -> search.ofTopic(topic, beforeMillis, most));
    }

    @Override
    public CompletionStage<Page> inQueue(QueueName queue, long beforeMillis, int most) {
        return inTurn(() -> search.inQueue(queue, beforeMillis, most));
    }

    private CompletionStage<Page> inTurn(Supplier<CompletionStage<Page>> start) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        synchronized (this) {
            if (running < RUNNING) {
                running++;
                turn.complete(null);
            } else if (waiting.size() < MAX_WAITING) {
                waiting.add(turn);
            } else {
                return CompletableFuture.failedStage(new RejectedExecutionException());
            }
        }
        return turn.thenCompose(given -> start.get()).whenComplete((page, fault) -> passTurn());
    }

    private void passTurn() {
        CompletableFuture<Void> next;
        synchronized (this) {
            next = waiting.poll();
            running -= next == null ? 1 : 0;
        }
        if (next != null) {
            next.complete(null);
        }
    }
}
