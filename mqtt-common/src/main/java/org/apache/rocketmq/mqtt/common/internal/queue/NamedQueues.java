// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.queue;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.jspecify.annotations.Nullable;

/**
 * The queues of AMQP, for operators. A named queue is a shared group with several filters, which keeps messages of each
 * QoS until it is deleted. Names are qualified. Each answer is empty if there is no such queue. Any thread; no method blocks.
 */
public interface NamedQueues {

    /** Drops the waiting messages. Answers with the status from before. */
    CompletionStage<Optional<Status>> purge(String name);

    /** Cancels the consumers. Answers with the status from before. */
    CompletionStage<Optional<Status>> delete(String name);

    /** Deletes the queues of a tenant, one at a time. The sessions of deleted queues may stay for a moment. */
    default CompletionStage<Void> deleteAll(Tenant tenant, ClientDirectory sessions) {
        return deleteAll(sessions, new ClientDirectory.Selection(QueueIds.prefixOf(tenant), null, null), null);
    }

    private CompletionStage<Void> deleteAll(
            ClientDirectory sessions, ClientDirectory.Selection queues, @Nullable String after) {
        return sessions.list(queues, after, 100)
                .thenCompose(page -> Stages.inTurn(
                                page.entries(), each -> delete(Objects.requireNonNull(QueueIds.nameOf(each.client()))))
                        .thenCompose(all -> page.next() == null
                                ? CompletableFuture.completedStage(null)
                                : deleteAll(sessions, queues, page.next())));
    }

    /** @param waiting messages that no consumer has; a lower bound if they are many */
    record Status(QueueDefinition definition, int consumers, long waiting, int unacknowledged) {}
}
