// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.port.TopicAdmission;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * Counts a new RocketMQ topic for the user whose message creates it. This precedes the {@link CreationQueue}, so that a
 * refused user sends no first level of others to the default topic. Thread-safe.
 */
public record TopicQuota(ParentTopics parents, TopicDirectory topics, Quotas quotas) implements TopicAdmission {
    @Override
    public @Nullable CompletionStage<Void> admit(Message message) {
        ClientId publisher = publisherOf(message);
        if (publisher == null || !quotas.isCounted(QuotaKind.TOPICS, publisher)) {
            return null;
        }
        String topic = parents.toStore(DelayedTopic.targetOf(message.topic()));
        if (!topics.wouldCreate(topic)) {
            return null;
        }
        CompletionStage<Void> reserved = quotas.reserve(QuotaKind.TOPICS, TopicClaims.CLAIM + topic, publisher)
                .exceptionallyCompose(fault -> unlessItExists(topic, fault));
        // a delayed message cannot be refused at its time, so its topic is created now
        return DelayedTopic.isOne(message.topic())
                ? reserved.thenCompose(done -> topics.resolve(topic)).thenAccept(queues -> {})
                : reserved;
    }

    /** A tenant's message without a publisher gets an ID that no client has, so it counts for the tenant alone. */
    private static @Nullable ClientId publisherOf(Message message) {
        if (message.publisher() != null) {
            return message.publisher();
        }
        Tenant tenant = Tenant.of(message.topic());
        return tenant.isDefault() ? null : new ClientId(tenant.qualify(""));
    }

    /** An administrator may have created the topic since the name server has listed them. */
    private CompletionStage<Void> unlessItExists(String topic, Throwable fault) {
        topics.needRoom();
        return topics.existsOnBroker(topic)
                .thenCompose(exists ->
                        exists ? CompletableFuture.completedStage(null) : CompletableFuture.failedStage(fault));
    }
}
