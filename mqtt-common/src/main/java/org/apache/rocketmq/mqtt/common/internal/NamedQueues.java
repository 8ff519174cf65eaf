// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The queues of AMQP, for operators. A named queue is a shared group with several filters, which keeps messages of each
 * QoS until it is deleted. Each answer is empty if there is no such queue. Any thread; no method blocks.
 */
public interface NamedQueues {

    /** Drops the waiting messages. Answers with the status from before. */
    CompletionStage<Optional<Status>> purge(String name);

    /** Cancels the consumers. Answers with the status from before. */
    CompletionStage<Optional<Status>> delete(String name);

    /** @param waiting messages that no consumer has; a lower bound if they are many */
    record Status(QueueDefinition definition, int consumers, long waiting, int unacknowledged) {}
}
