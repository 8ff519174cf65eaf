// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.ds.LaggingRoutes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class QueueDirectoryTest {

    @Test
    void readsTheClientIdAfterTheSecondLevelP2p() {
        assertThat(addressee("first/p2p/device")).isEqualTo(new ClientId("device"));
        assertThat(addressee("first/p2p/dev/1")).isEqualTo(new ClientId("dev/1"));
        assertThat(addressee("/p2p/device")).isEqualTo(new ClientId("device"));
    }

    @Test
    void findsNoClientIdInOtherTopics() {
        for (String topic :
                new String[] {"first/p2p", "first/p2p/", "p2p/device", "first/x/p2p/device", "first", "first/P2P/a"}) {
            assertThat(addressee(topic)).as(topic).isNull();
        }
    }

    @Test
    void keepsMessagesToOneClientFromSubscribersOnlyIfTheyArePrivate() {
        InMemoryRoutes routes = new InMemoryRoutes();
        TopicFilter all = new TopicFilter("#");
        routes.add(all).toCompletableFuture().join();
        TopicName addressed = new TopicName("first/p2p/device");

        assertThat(new QueueDirectory(routes, false).queuesFor(addressed)).containsExactly(LmqNames.of(all));
        assertThat(new QueueDirectory(routes, true).queuesFor(addressed)).isEmpty();
        assertThat(new QueueDirectory(routes, true).queuesFor(new TopicName("first/p2p")))
                .containsExactly(LmqNames.of(all));
    }

    @Test
    void needsNoMetadataForAClientOfThisGateway() {
        LaggingRoutes routes = new LaggingRoutes(new InMemoryRoutes());
        routes.onlyListed = new ClientId("own");
        QueueDirectory queues = new QueueDirectory(routes, false);

        assertThat(queues.lacksAddressee(new TopicName("a/p2p/own"))).isFalse();
        assertThat(queues.lacksAddressee(new TopicName("a/p2p/other"))).isTrue();
        assertThat(queues.lacksClientOf(LmqNames.ofDirectQueue(new ClientId("own"))))
                .isFalse();
        assertThat(queues.lacksClientOf(LmqNames.ofDirectQueue(new ClientId("other"))))
                .isTrue();
    }

    private static @Nullable ClientId addressee(String topic) {
        return new TopicName(topic).addressee();
    }
}
