// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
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
        assertThat(addressee("/p2p/p2p/1")).isEqualTo(new ClientId("p2p/1"));
        assertThat(addressee("/first/p2p/device")).isEqualTo(new ClientId("device"));
        assertThat(addressee("//first/p2p/device")).isNull();
        assertThat(addressee("//p2p/device")).isNull();
        Tenant acme = new Tenant("acme");
        assertThat(addressee(acme.qualify("/first/p2p/device"))).isEqualTo(acme.qualify(new ClientId("device")));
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

        assertThat(new QueueDirectory(routes, false, () -> true).queuesFor(addressed))
                .containsExactly(LmqNames.of(all));
        assertThat(new QueueDirectory(routes, true, () -> true).queuesFor(addressed))
                .isEmpty();
        assertThat(new QueueDirectory(routes, true, () -> true).queuesFor(new TopicName("first/p2p")))
                .containsExactly(LmqNames.of(all));
    }

    /** The upgrade ends right after the first question. */
    @Test
    void decidesOnceForAMessage() {
        InMemoryRoutes routes = new InMemoryRoutes();
        ClientId device = new ClientId("device");
        TopicFilter all = new TopicFilter("/first/#");
        routes.add(all).toCompletableFuture().join();
        routes.addPeer(device);
        AtomicBoolean isUpgraded = new AtomicBoolean();
        QueueDirectory queues = new QueueDirectory(routes, true, () -> isUpgraded.getAndSet(true));
        TopicName addressed = new TopicName("/first/p2p/device");

        assertThat(queues.queuesFor(addressed)).containsExactly(LmqNames.of(all));
        assertThat(queues.queuesFor(addressed)).containsExactly(LmqNames.ofDirectQueue(device));
    }

    @Test
    void needsNoMetadataForAClientOfThisGateway() {
        LaggingRoutes routes = new LaggingRoutes(new InMemoryRoutes());
        routes.onlyListed = new ClientId("own");
        QueueDirectory queues = new QueueDirectory(routes, false, () -> true);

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
