// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;

/** What named queues need from AMQP, which knows exchanges and the properties of messages. Any thread. */
public interface QueueProtocol {
    QueueProtocol NONE = new QueueProtocol() {
        @Override
        public int priorityOf(Message message) {
            return 0;
        }

        @Override
        public CompletionStage<List<Message>> route(DeadLetter letter) {
            return Stages.failed(GatewayException.Category.REFUSED, "this gateway has no exchanges");
        }
    };

    /** From 0 to 255. */
    int priorityOf(Message message);

    /**
     * Returns what must be stored to publish a dead letter. Checks the rights only in the exchanges behind the first.
     *
     * @return fails with REFUSED if the exchange does not exist, or cannot take the message
     */
    CompletionStage<List<Message>> route(DeadLetter letter);

    /**
     * Completes when all gateways know the stored bindings, and have stored the tenant's messages that rely on former ones. Fails
     * with RETRY.
     */
    default CompletionStage<Void> awaitPublishers(Tenant tenant) {
        return CompletableFuture.completedStage(null);
    }

    /**
     * @param queue qualified, like all topics here
     * @param mayPublish the rights of the user who declared the queue; any thread
     * @param ended completes when this attempt to store the letter has ended
     */
    record DeadLetter(
            String queue,
            QueuePolicy.Target target,
            Message message,
            Delivery.Queued source,
            Death death,
            Predicate<TopicName> mayPublish,
            CompletionStage<Void> ended) {}
}
