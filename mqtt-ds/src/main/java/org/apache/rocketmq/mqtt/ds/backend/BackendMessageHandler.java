// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;

/** Handles the messages that backend services sent. */
interface BackendMessageHandler {

    /** Selects messages at the broker. Brokers that cannot filter return others, too. */
    PullFilter filter();

    /** Name in the saved checkpoints. */
    String name();

    /** Completes when the messages of a pull can be handled. After a failure, they are pulled again. */
    default CompletionStage<Void> prepare(List<MessageExt> pulled) {
        return CompletableFuture.completedStage(null);
    }

    /** Begins to handle a consume queue of a broker, from its checkpoint on. */
    QueueHandler begin(Broker broker, ShardAssignment assignment);
}
