// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.request;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link QueueRequest}.
 *
 * @param status null if there is no such queue; from before a purge or a deletion
 */
public record QueueAnswer(Result result, NamedQueues.@Nullable Status status) {
    public static final QueueAnswer AGAIN = new QueueAnswer(Result.AGAIN, null);
    public static final QueueAnswer NOT_FOUND = new QueueAnswer(Result.NOT_FOUND, null);

    /** Gateways exchange the names. */
    public enum Result {
        DONE,
        NOT_FOUND,
        /** Other consumers prevent the deletion, or that the member consumes. */
        IN_USE,
        NOT_EMPTY,
        EMPTY,
        /** Too many bindings, or unacknowledged messages. */
        OVER_LIMIT,
        /** The bindings are not those that the member has seen. */
        CHANGED,
        /** No gateway holds the queue at present. */
        AGAIN
    }

    public static CompletionStage<QueueAnswer> again() {
        return CompletableFuture.completedStage(AGAIN);
    }
}
