// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.pull;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/**
 * Finds the queue offset for a log position: messages have the same order in a consume queue as in the commit log. Goes
 * back from the end in growing steps and then bisects, since the result is usually near the end.
 */
public record QueueOffsetSearch(BrokerCalls calls, QueueAddress queue, long sought) {

    /**
     * An offset, and the end of the queue when the search started.
     *
     * @param from messages from this log position on are at or after the offset; {@link Broker#NOWHERE} if not known
     * @param entries what a pull at the offset would have returned, if the search has read that
     */
    public record Found(
            long offset, long end, long from, @Nullable PullResponse entries) {
        public Found(long offset, long end, long from) {
            this(offset, end, from, null);
        }

        public Found(long offset, long end) {
            this(offset, end, Broker.NOWHERE);
        }

        public boolean isAtEnd() {
            return offset >= end;
        }
    }

    /**
     * Finds the first message at or after the sought position; the end of the queue if there is none, 0 if there is no queue. Fails
     * with RETRY without the master: the end of a slave that is behind would lead back to earlier messages.
     */
    public CompletionStage<Found> run() {
        return calls.endAtMaster(queue).thenCompose(this::runBefore);
    }

    /** The same up to a known end. If it is that of a slave, the caller must skip later messages before the sought position. */
    public CompletionStage<Found> runBefore(long end) {
        return stepBack(end, end, 1);
    }

    /** @param above offset at or after the sought position, or the end */
    private CompletionStage<Found> stepBack(long end, long above, long step) {
        if (above == 0) {
            return CompletableFuture.completedStage(new Found(0, end, 0));
        }
        long probe = Math.max(0, above - step);
        return positionAfter(probe)
                .thenCompose(
                        after -> after <= sought ? bisect(end, probe, after, above) : stepBack(end, probe, step * 2));
    }

    /**
     * The message at {@code below} is before the sought position, the one at {@code above} is not.
     *
     * @param from log position after the former
     */
    private CompletionStage<Found> bisect(long end, long below, long from, long above) {
        if (above - below <= 1) {
            return CompletableFuture.completedStage(new Found(above, end, from));
        }
        long middle = below + (above - below) / 2;
        return positionAfter(middle)
                .thenCompose(after ->
                        after <= sought ? bisect(end, middle, after, above) : bisect(end, below, from, middle));
    }

    /** The log position after the message at an offset; the sought position if the message has expired. */
    private CompletionStage<Long> positionAfter(long offset) {
        if (MixAll.isLmq(queue.topic())) {
            return positionAfterPulled(offset); // only a reference itself tells how many positions it takes
        }
        // Pulls from a compaction topic show offsets in other files than the commit log.
        return calls.logPositions(queue, offset, 1)
                .thenCompose(index -> index.positions().isEmpty()
                        ? positionAfterPulled(offset)
                        : CompletableFuture.completedStage(index.positions().get(0) + 1));
    }

    private CompletionStage<Long> positionAfterPulled(long offset) {
        return calls.pull(queue, PullFilter.ALL, offset, 1, 0).thenApply(pulled -> {
            if (pulled.messages().isEmpty()) {
                if (pulled.max() <= offset && !queue.broker().answers()) {
                    throw new GatewayException(
                            Category.RETRY,
                            queue + " ends at " + pulled.max() + " at a slave (expected: > " + offset + ")");
                }
                // Expired messages are before all others.
                return offset < pulled.min() || pulled.next() > offset ? sought : Broker.NOWHERE;
            }
            return queue.broker()
                            .positionOf(Reference.lastOffsetOf(pulled.messages().get(0)))
                    + 1;
        });
    }
}
