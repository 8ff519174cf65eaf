// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;

/** Handles the messages that backend services sent. */
public interface BackendMessageHandler {

    /** Selects messages at the broker. Brokers that cannot filter return others, too. */
    PullFilter filter();

    /** Name in the saved checkpoints. */
    String name();

    /** Whether the queues that a topic has at a broker are read together, in the order of its log. */
    default boolean mergesQueues() {
        return true;
    }

    /** False for a message that is skipped at once, so that it needs no place in the order. */
    default boolean needs(MessageExt stored) {
        return true;
    }

    /** Completes when the messages of a batch can be handled. After a failure, they are pulled again. */
    default CompletionStage<Void> prepare(List<MessageExt> pulled) {
        return CompletableFuture.completedStage(null);
    }

    /** Begins to handle consume queues of a broker, from their checkpoints on. */
    QueueHandler begin(Broker broker, ShardAssignment assignment);
}
