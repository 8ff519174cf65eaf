// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;

/**
 * Stands in for the handler of filters at a retained message from before its start. The first subscriber of a topic may have read the
 * retained messages while this one was still on its way, so {@link RetainedBatch} routes it if it becomes the topic's value.
 */
record EarlierRetained(BackendMessageHandler ofFilters) implements QueueDispatcher.Router {

    static boolean concerns(ReaderJob job, Broker broker, MessageExt stored) {
        return job.handler().name().equals(RoutedMessageHandler.NAME)
                && MessageCodec.isRetained(stored)
                && broker.positionOf(stored.getCommitLogOffset()) < job.start();
    }

    @Override
    public String name() {
        return ofFilters.name();
    }

    @Override
    public PullFilter filter() {
        return ofFilters.filter();
    }

    @Override
    public QueueHandler begin(Broker broker, ShardAssignment assignment) {
        return ofFilters.begin(broker, assignment);
    }

    @Override
    public CompletionStage<Void> handle(MessageExt stored, boolean again, QueueDispatcher queue) {
        queue.searchFor(name(), stored);
        return CompletableFuture.completedStage(null);
    }
}
