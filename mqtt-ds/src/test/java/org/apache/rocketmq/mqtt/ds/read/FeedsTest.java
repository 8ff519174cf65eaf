// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.fetch.LmqMeters;
import org.apache.rocketmq.mqtt.ds.fetch.OffsetFillers;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test hands over the entries of a feed, so no request is sent. */
final class FeedsTest {
    private static final QueueName FEED = LmqNames.ofNodeQueue("n");
    private static final String NOTICES = "notices";

    private final ScriptedServer server = new ScriptedServer();
    private final CountingMeters meters = new CountingMeters();
    private final DelayedTasks timers = new DelayedTasks();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()), TestSettings.OPEN, new InMemoryMetadata(new InMemoryRoutes()), timers, meters);
    private final List<String> told = new ArrayList<>();
    private final Feeds feeds = new Feeds(
            cluster,
            FEED,
            NOTICES,
            new Feeds.Readers() {
                @Override
                public @Nullable SharedQueueReader expect(QueueName queue, Broker broker, FeedEntry entry) {
                    told.add("entry of " + queue.value());
                    return null;
                }

                @Override
                public void check(QueueName queue, Broker broker) {
                    told.add("check of " + queue.value());
                }
            },
            Buckets.unused(),
            new OffsetFillers(cluster.calls(), NOTICES, meters.counter("stored"), meters.counter("displaced")),
            Contexts.of(cluster.calls(), timers, new LmqMeters(meters), cluster.commitLogs()::refresh));

    @AfterEach
    void close() {
        cluster.close();
        server.close();
    }

    @Test
    void takesNoticesOnlyFromTheTopicOfTheGateways() {
        List<String> notices = new ArrayList<>();
        feeds.onNotices(payload -> notices.add(payload.utf8()));

        handOver(entry("of-a-service", FEED.value()), entry(NOTICES, FEED.value()));

        assertThat(notices).containsExactly(NOTICES);
    }

    @Test
    void theCopyOfAConsumerOnlyCausesACheck() {
        handOver(entry("a", "%LMQ%a," + FEED.value()), entry(MixAll.getRetryTopic("group"), "%LMQ%b," + FEED.value()));

        assertThat(told).containsExactly("entry of %LMQ%a", "check of %LMQ%b");
    }

    private void handOver(MessageExt... entries) {
        int end = entries.length;
        feeds.onEntries(
                QueueAddress.ofLightQueue(Brokers.knownTo(1_000), FEED.value()),
                0,
                new PullResponse(PullResponse.Outcome.FOUND, List.of(entries), end, 0, end),
                0);
    }

    /** Its payload is the name of its RocketMQ topic. */
    private static MessageExt entry(String topic, String queues) {
        MessageCodec.Encoded encoded = MessageCodec.encode(
                new Message(new TopicName("a/1"), Payload.ofUtf8(topic), Qos.AT_LEAST_ONCE, false, null), "key");
        MessageExt stored = new MessageExt();
        stored.setTopic(topic);
        stored.setBody(encoded.body().bytes());
        MessageAccessor.setProperties(stored, new HashMap<>(encoded.properties()));
        MessageAccessor.putProperty(stored, MessageProperties.DISPATCH_LIST, queues);
        return stored;
    }
}
