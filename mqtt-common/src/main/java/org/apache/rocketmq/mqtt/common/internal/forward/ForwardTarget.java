// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.forward;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.jspecify.annotations.Nullable;

/** The receiver of a {@code Forward}. The session keeps the order and repeats. Safe for any thread; no method blocks. */
public interface ForwardTarget extends AutoCloseable {
    /**
     * This node has claimed the session of the forward. Not called before a {@link #test}.
     *
     * @param isResumed whether the session had filters already, so that messages may wait in it
     */
    default void start(SessionStore.Claim claim, Progress progress, boolean isResumed) {}

    /**
     * Makes one attempt to send messages in their order. A bridge keeps them until it has a final answer for each.
     *
     * @param limit after this time, the session cancels the result
     * @return one answer for the request, or one for each message
     */
    CompletionStage<List<Answer>> send(List<Item> messages, Duration limit);

    /** Sends a message that an operator has made up. A receiver that fails is a result, and no fault. */
    CompletionStage<Trial> test(Item message);

    /** A problem that the answers do not show; null if there is none. */
    default @Nullable String problem() {
        return null;
    }

    /** Null unless it is a bridge. */
    default Bridge.@Nullable State bridge() {
        return null;
    }

    /** The session stops as planned, after its last request. It keeps its claim until the result completes. */
    default CompletionStage<Void> stop() {
        return CompletableFuture.completedStage(null);
    }

    /** The forward is deleted. Called before {@link #close}. */
    default void delete() {}

    @Override
    void close();

    /** How far the session is. Any thread. */
    @FunctionalInterface
    interface Progress {
        /** Whether no message waits that was stored until then, in Unix milliseconds. */
        CompletionStage<Boolean> isDoneUpTo(long millis);
    }

    /** @param position in the log of the broker, which identifies the message */
    record Item(Message message, String broker, long position, long storedAtMillis) {}

    /**
     * @param status null if the receiver did not answer
     * @param text the beginning of its answer, or why there is none
     */
    record Trial(boolean isAccepted, @Nullable Integer status, String text) {}
}
