// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.forward;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.OrderedRequests;
import org.apache.rocketmq.mqtt.common.internal.forward.Requests;
import org.jspecify.annotations.Nullable;

/**
 * Passes each message at once to a receiver that keeps the order and repeats by itself, so that no round trip is idle. The
 * caller limits the messages. The thread of its executor owns the state.
 */
final class StreamedRequests<T> implements Requests<T> {
    /** Single refusals are faults of their messages. */
    private static final int REFUSALS_FOR_PROBLEM = 3;

    private final Function<T, CompletionStage<Answer>> target;
    private final OrderedRequests.Receiver<T> results;
    private final Executor owner;
    private int refusedInARow;
    private boolean isStopped;
    private boolean isClosed;

    /** @param target accepts a message or refuses it for good */
    StreamedRequests(Function<T, CompletionStage<Answer>> target, OrderedRequests.Receiver<T> results, Executor owner) {
        this.target = target;
        this.results = results;
        this.owner = owner;
    }

    @Override
    public void add(Object key, T message) {
        CompletionStage<Void> _ = target.apply(message).thenAcceptAsync(answer -> settle(message, answer), owner);
    }

    private void settle(T message, Answer answer) {
        if (isClosed) {
            return;
        }
        if (answer.kind() == Answer.Kind.ACCEPTED) {
            refusedInARow = 0;
            results.accepted(message);
        } else {
            refusedInARow++;
            results.givenUp(message, answer.reason());
        }
        results.answered();
    }

    @Override
    public void flush() {}

    @Override
    public boolean wantsMessages() {
        return !isStopped;
    }

    @Override
    public boolean hasFailingMessages() {
        return false;
    }

    @Override
    public @Nullable String problem() {
        return refusedInARow < REFUSALS_FOR_PROBLEM ? null : "it has refused the last " + refusedInARow + " messages";
    }

    /** The target itself waits for its last answers when it stops. */
    @Override
    public CompletionStage<Void> stop() {
        isStopped = true;
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
