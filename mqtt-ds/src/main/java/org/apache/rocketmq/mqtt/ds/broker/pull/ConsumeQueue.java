// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.pull;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;

/** The requests that read one consume queue. Thread-safe. */
public interface ConsumeQueue {

    /** Pulls messages. The broker holds the request until there are some. */
    CompletionStage<PullResponse> pull(PullFilter filter, long offset, int max);

    /**
     * Pulls messages with a request of its own, which the broker answers at once.
     *
     * @param end an offset that the queue is known to have reached
     */
    CompletionStage<PullResponse> pullNow(PullFilter filter, long offset, int max, long end);

    /** The offset after the newest message. */
    CompletionStage<Long> end();

    CompletionStage<Found> firstAtOrAfter(long position);

    /** The log position of the entry at offset 0; empty if the master does not tell it. */
    CompletionStage<Optional<Long>> firstEntry();

    /** Queues at brokers, which may hold a pull for the given time. */
    static Function<QueueAddress, ConsumeQueue> at(BrokerCalls calls, long holdMillis) {
        return queue -> new ConsumeQueue() {
            @Override
            public CompletionStage<PullResponse> pull(PullFilter filter, long offset, int max) {
                return calls.messagesWithKnownBoundary(
                        queue.broker(), calls.pullTogether(queue, filter, offset, max, holdMillis));
            }

            @Override
            public CompletionStage<PullResponse> pullNow(PullFilter filter, long offset, int max, long end) {
                return calls.messagesWithKnownBoundary(
                        queue.broker(), calls.pullTogether(queue, filter, offset, max, 0));
            }

            @Override
            public CompletionStage<Long> end() {
                return calls.maxOffset(queue);
            }

            @Override
            public CompletionStage<Found> firstAtOrAfter(long position) {
                return new QueueOffsetSearch(calls, queue, position).run();
            }

            @Override
            public CompletionStage<Optional<Long>> firstEntry() {
                return calls.logPositions(queue, 0, 1)
                        .thenApply(found -> found.positions().stream().findFirst());
            }
        };
    }
}
