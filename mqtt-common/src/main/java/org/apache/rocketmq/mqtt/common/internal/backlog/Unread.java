// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What waits for a session that is in use, as its event loop has seen it. Immutable.
 *
 * @param inMemory the result of the query for the messages that the gateway has in memory
 * @param held further messages, which the session has read and keeps for its receiver
 */
public record Unread(BacklogQuery query, BacklogCount inMemory, Count held) {

    /** For a number that needs no query. */
    public static Unread of(Count messages) {
        return new Unread(new BacklogQuery(List.of(), BacklogLimits.NONE, false, 0), BacklogCount.NONE, messages);
    }

    public Unread plus(Count more) {
        return new Unread(query, inMemory, held.plus(more));
    }

    /** Without a request to a broker. */
    public Count known() {
        return inMemory.messages().plus(held);
    }

    /** Asks the counter if the memory may lack messages. Never fails. */
    public CompletionStage<BacklogCount> count(BacklogCounter counter, BacklogCounter.Effort effort) {
        if (!inMemory.messages().isOpen()) {
            return CompletableFuture.completedStage(inMemory.plus(held));
        }
        return counter.count(query, effort).thenApply(stored -> {
            boolean isWorse = stored.messages().isOpen()
                    && stored.messages().atLeast() < inMemory.messages().atLeast();
            return (isWorse ? inMemory : stored).plus(held);
        });
    }
}
