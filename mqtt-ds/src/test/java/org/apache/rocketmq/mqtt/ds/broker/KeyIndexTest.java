// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class KeyIndexTest {

    private final String topic = "t" + UUID.randomUUID().toString().replace("-", "");
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final Cluster cluster = TestClusters.of(
            List.of(SharedRocketMq.get().namesrvAddr()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            new CountingMeters());

    @AfterEach
    void close() {
        cluster.close();
        scheduler.close();
    }

    @Test
    void learnsWhereTheIndexEndsFromASearchForAnEarlierMessage() throws Exception {
        done(cluster.start(500));
        Broker broker =
                Objects.requireNonNull(cluster.broker(SharedRocketMq.get().brokerName()));
        await().atMost(30, SECONDS).until(broker::hasFirstMark);
        done(cluster.calls().admin().createTopic(broker, topic, 1));
        KeyIndex keys = cluster.calls().keys();
        send(broker, "earlier");
        long last = send(broker, "last");
        await().atMost(30, SECONDS)
                .until(() -> done(keys.find(broker, topic, "last")).isPresent());
        assertThat(done(keys.lastIndexed(broker))).isZero();

        keys.stored(broker, topic, "earlier", 1);

        assertThat(done(keys.lastIndexed(broker))).isGreaterThanOrEqualTo(broker.logOffsetOf(last));
    }

    private long send(Broker broker, String key) throws Exception {
        Content message = new Content(
                Map.of(MessageProperties.UNIQUE_KEY, key, MessageProperties.GATEWAY, "1"), Payload.ofUtf8("x"));
        return done(cluster.calls().sends().send(new QueueAddress(broker, topic, 0), message, 20_000))
                .position();
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, SECONDS);
    }
}
