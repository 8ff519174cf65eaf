// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;

/** Hands over the messages of up to two batches of each queue, before the earlier ones are done. */
public record ReadAheadHandler(String name, Target target) implements BackendMessageHandler {

    /** Keeps the order of each queue itself. */
    @FunctionalInterface
    public interface Target {
        /**
         * Handles a message, and retries until it succeeds.
         *
         * @param queue equal for the messages of one queue
         * @param isWanted false if another node handles the message; then the stage must fail soon
         */
        CompletionStage<Void> handle(Object queue, MessageExt message, BooleanSupplier isWanted);
    }

    @Override
    public PullFilter filter() {
        return PullFilter.ALL;
    }

    @Override
    public boolean mergesQueues() {
        return false;
    }

    @Override
    public QueueHandler begin(Broker broker, ShardAssignment assignment) {
        return new QueueHandler() {
            @Override
            public CompletionStage<Void> handle(MessageExt stored, boolean again) {
                QueueAddress queue = new QueueAddress(broker, stored.getTopic(), stored.getQueueId());
                return target.handle(queue, stored, assignment::isActive);
            }

            @Override
            public int mostAhead() {
                return BatchLimit.FEWEST;
            }
        };
    }
}
