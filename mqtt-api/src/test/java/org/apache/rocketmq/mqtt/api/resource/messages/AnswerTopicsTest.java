// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AnswerTopicsTest {
    private final Bookmarks cluster = new InMemoryMetadata(new InMemoryRoutes());

    private static TopicName ofNewGateway(Bookmarks cluster, @Nullable String key) {
        return new AnswerTopics(cluster, Host.system())
                .choose(key)
                .toCompletableFuture()
                .join();
    }

    @Test
    void onlyGatewaysOfTheClusterKnowTheTopicOfAKey() {
        TopicName first = ofNewGateway(cluster, "order-7");

        assertThat(ofNewGateway(cluster, "order-7")).isEqualTo(first);
        assertThat(ofNewGateway(cluster, "order-8")).isNotEqualTo(first);
        assertThat(ofNewGateway(new InMemoryMetadata(new InMemoryRoutes()), "order-7"))
                .isNotEqualTo(first);
    }

    @Test
    void requestsWithoutAKeyGetNewTopicsAndStoreNothing() {
        TopicName first = ofNewGateway(cluster, null);

        assertThat(ofNewGateway(cluster, null)).isNotEqualTo(first);
        assertThat(cluster.load("").toCompletableFuture().join()).isEmpty();
    }
}
