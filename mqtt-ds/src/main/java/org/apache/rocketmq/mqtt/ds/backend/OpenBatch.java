// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Awaited;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a {@link QueueDispatcher} adds to light queues together. Subscribers of this gateway are offered each
 * one at once, as long as they have all earlier ones. Owned by the reader; any thread may end its wait.
 */
final class OpenBatch {

    final List<Dispatch> messages = new ArrayList<>(0);
    /** Completes when a subscriber waits for the entries. */
    final CompletableFuture<Void> awaited = new CompletableFuture<>();
    /** Completes when all entries are announced, and fails if one is not. */
    final CompletableFuture<Void> done = new CompletableFuture<>();

    /** Null unless the batch has messages to retain. */
    @Nullable
    RetainedBatch retained;

    private final long sinceNanos;
    /** The batch before this one; null for the first batch, and after {@link #end}. */
    private @Nullable OpenBatch earlier;

    /**
     * Whether a subscriber of this gateway was not offered a message of this batch, and waits for its entry.
     */
    private boolean isAwaitedHere;

    OpenBatch(@Nullable OpenBatch earlier, long nowNanos) {
        this.earlier = earlier;
        this.sinceNanos = nowNanos;
    }

    /**
     * Adds a message, and offers it unless it could overtake an earlier message. That is so if a subscriber of this
     * gateway waits for the entry of an earlier message, in this batch
     * ({@code QueueDispatcherTest#offersNoMessageBehindOneOfItsOwnBatchThatASubscriberWaitsFor_MQTT_4_6_0_5}) or in the
     * last ({@code QueueDispatcherTest#offersNoMessageBehindOneThatASubscriberWaitsFor_MQTT_4_6_0_5}). It is also so if
     * the last batch has failed and will be read again
     * ({@code QueueDispatcherTest#offersNoMessageBehindABatchThatHasFailed_MQTT_4_6_0_5}).
     *
     * @param mayOffer false if the message can reach its queues in another way, or another gateway may add it
     */
    void add(Dispatch message, long run, boolean mayOffer, ReferenceStore references) {
        messages.add(message);
        OpenBatch open = earlier == null || earlier.isAnnounced() ? null : earlier;
        boolean isNext = !isAwaitedHere && (open == null || !(open.isAwaitedHere || open.done.isDone()));
        ReferenceStore.Turn turn = mayOffer && isNext
                ? new ReferenceStore.Turn(
                        run, open == null ? sinceNanos : open.sinceNanos, () -> awaited.complete(null), message.done())
                : null;
        Awaited by = references.offer(message.message(), message.queues(), turn);
        isAwaitedHere |= by == Awaited.HERE;
        if (by != Awaited.BY_NOBODY || !mayOffer) {
            awaited.complete(null);
        }
    }

    private boolean isAnnounced() {
        return done.isDone() && !done.isCompletedExceptionally();
    }

    /**
     * No further message follows. Returns the outcome of the batch before, which has ended already.
     */
    CompletionStage<Void> end() {
        CompletableFuture<Void> before = earlier == null ? CompletableFuture.completedFuture(null) : earlier.done;
        earlier = null;
        return before;
    }
}
