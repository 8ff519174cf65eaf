// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.subscription;

import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.RouteTable;

/** A subscription of the console, which keeps the latest messages until they are fetched. Safe for any thread. */
public record LiveSubscription(TopicFilter filter, ReceivedMessages received, FilterWatch watch)
        implements AutoCloseable {
    /**
     * Completes when all new messages are received.
     *
     * @param clock milliseconds
     */
    public static CompletionStage<LiveSubscription> open(
            TopicFilter filter, RouteTable routes, LightQueues queues, LongSupplier clock) {
        ReceivedMessages received = new ReceivedMessages(clock);
        return FilterWatch.open(filter, routes, queues, received::add, received::skip)
                .thenApply(watch -> new LiveSubscription(filter, received, watch));
    }

    @Override
    public void close() {
        watch.close();
    }
}
