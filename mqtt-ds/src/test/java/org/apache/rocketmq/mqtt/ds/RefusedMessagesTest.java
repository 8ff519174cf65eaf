// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.embedded.EmbeddedRocketMq;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages that a real broker rejects or that need other properties. */
@Tag("any-index")
final class RefusedMessagesTest {

    private static final EmbeddedRocketMq ROCKETMQ = SharedRocketMq.get();
    private static final TestGateways GATEWAYS =
            new TestGateways(settings -> settings.refreshInterval(Duration.ofSeconds(1)));
    private static final Gateway GATEWAY = GATEWAYS.start("gateway");
    private static final DefaultMQAdminExt ADMIN = SdkClients.admin();

    private final String topic = "t" + UUID.randomUUID().toString().replace("-", "");

    @BeforeAll
    static void connect() throws Exception {
        SdkClients.start(ADMIN, ROCKETMQ.namesrvAddr());
    }

    @AfterAll
    static void close() {
        SdkClients.inBackground(ADMIN::shutdown);
        GATEWAYS.close();
    }

    @Test
    void propertiesCountForTheSizeOfAMessageWithLightQueues() throws Exception {
        Subscriber subscriber = GATEWAY.subscribe(topic + "/x");
        assertThatThrownBy(() -> append(Payload.of(new byte[4 << 20])).get(20, SECONDS))
                .hasMessageContainingAll("message of 4194304 bytes", "with its properties");
        subscriber.close();
    }

    @Test
    void refusesAMessageAboveTheSizeLimitAndStoresTheNext() throws Exception {
        Subscriber subscriber = GATEWAY.subscribe(topic + "/x");
        CompletableFuture<Void> tooLarge = append(Payload.of(new byte[(4 << 20) + 1]));
        assertThatThrownBy(() -> tooLarge.get(20, SECONDS))
                .hasMessageContaining("message of 4194305 bytes (expected: at most 4194304, the maxMessageSize of ")
                .cause()
                .isInstanceOfSatisfying(GatewayException.class, fault -> {
                    assertThat(fault.category()).isEqualTo(Category.REFUSED);
                    assertThat(fault.isTooLarge()).isTrue();
                });
        append(Payload.ofUtf8("small")).get(20, SECONDS);
        await().atMost(20, SECONDS).until(() -> subscriber.payloads().equals(List.of("small")));
        subscriber.close();
    }

    @Test
    void storesDeviceMessagesInACompactionTopic() throws Exception {
        TopicConfig compacted = new TopicConfig(topic, 1, 1);
        compacted.setAttributes(Map.of("+cleanup.policy", "COMPACTION"));
        ADMIN.createAndUpdateTopicConfig(ROCKETMQ.brokerAddr(), compacted);
        Subscriber subscriber = GATEWAY.subscribe(topic + "/x");
        append(Payload.ofUtf8("one")).get(20, SECONDS);
        append(Payload.ofUtf8("two")).get(20, SECONDS);
        await().atMost(20, SECONDS).until(() -> subscriber.payloads().equals(List.of("one", "two")));
        subscriber.close();
    }

    /** With {@code enableCompaction}, pulls do not show the offset in the commit log that a reference would need. */
    @Test
    void copiesALargeMessageOfAServiceInACompactionTopic() throws Exception {
        TopicConfig compacted = new TopicConfig(topic, 1, 1);
        compacted.setAttributes(Map.of("+cleanup.policy", "COMPACTION"));
        ADMIN.createAndUpdateTopicConfig(ROCKETMQ.brokerAddr(), compacted);
        Subscriber subscriber = GATEWAY.subscribe(topic + "/x");
        long references = GATEWAY.meters.count("mqtt_store_references");
        DefaultMQProducer service = service();
        try {
            service.send(keyed("first"));
            await().atMost(20, SECONDS).until(() -> subscriber.payloads().equals(List.of("first")));
            String large = "x".repeat(40_000);

            service.send(keyed(large));

            await().atMost(20, SECONDS).until(() -> subscriber.payloads().contains(large));
            assertThat(GATEWAY.meters.count("mqtt_store_references")).isEqualTo(references);
        } finally {
            SdkClients.inBackground(service::shutdown);
            subscriber.close();
        }
    }

    @Test
    void storesTheCopiesOfACompactionTopicAsOneBurst() throws Exception {
        TopicConfig compacted = new TopicConfig(topic, 1, 1);
        compacted.setAttributes(Map.of("+cleanup.policy", "COMPACTION"));
        ADMIN.createAndUpdateTopicConfig(ROCKETMQ.brokerAddr(), compacted);
        DefaultMQProducer service = service();
        try (Subscriber subscriber = GATEWAY.subscribe(topic + "/x")) {
            service.send(keyed("0"));
            await().atMost(20, SECONDS).until(() -> subscriber.payloads().equals(List.of("0")));
            long references = GATEWAY.meters.count("mqtt_store_references");
            List<String> ids = new ArrayList<>();
            GATEWAY.member.leaseIsSure(false); // the messages gather
            try {
                for (String payload : List.of("1", "2", "3", "4", "5")) {
                    ids.add(topic + '.' + service.send(keyed(payload)).getMsgId());
                }
            } finally {
                GATEWAY.member.leaseIsSure(true);
            }

            await().atMost(20, SECONDS).until(() -> subscriber.payloads().size() == 6);

            assertThat(subscriber.payloads()).containsExactly("0", "1", "2", "3", "4", "5");
            await().atMost(20, SECONDS)
                    .untilAsserted(() -> assertThat(GATEWAY.meters.count("mqtt_store_references"))
                            .isGreaterThan(references));
            for (String id : ids) {
                await().atMost(20, SECONDS)
                        .untilAsserted(() -> assertThat(GATEWAY.server
                                        .archive()
                                        .find(id)
                                        .toCompletableFuture()
                                        .join())
                                .hasValueSatisfying(
                                        found -> assertThat(found.queues()).hasSize(1)));
            }
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
    }

    private MessageExt keyed(String body) {
        MessageExt message = new MessageExt();
        message.setTopic(topic);
        message.setKeys("key");
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        message.putUserProperty("originMqttTopic", topic + "/x");
        return message;
    }

    /** Else the topic would keep the last message of each request. */
    @Test
    void usesTheMqttTopicAsKeyEvenIfTheFirstMessageHasCorrelationData() throws Exception {
        TopicConfig compacted = new TopicConfig(topic, 1, 1);
        compacted.setAttributes(Map.of("+cleanup.policy", "COMPACTION"));
        ADMIN.createAndUpdateTopicConfig(ROCKETMQ.brokerAddr(), compacted);
        Subscriber subscriber = GATEWAY.subscribe(topic + "/x");
        GATEWAY.server
                .store()
                .append(new Message(new TopicName(topic + "/x"), Payload.ofUtf8("one"), Qos.AT_LEAST_ONCE, false, null)
                        .with(new PublishProperties(false, 0, null, null, Payload.ofUtf8("request-1"), List.of())))
                .toCompletableFuture()
                .get(20, SECONDS);
        await().atMost(20, SECONDS).until(() -> subscriber.received().size() == 1);
        await().atMost(20, SECONDS)
                .ignoreExceptions() // the index has no message yet
                .until(() -> ADMIN.queryMessage(topic, topic + "/x", 1, 0, Long.MAX_VALUE)
                        .getMessageList()
                        .get(0)
                        .getKeys()
                        .equals(topic + "/x"));
        subscriber.close();
    }

    @Test
    void deliversMessagesOfABatchTopicWhichHasNoLightQueues() throws Exception {
        createBatchTopic();
        append(Payload.ofUtf8("for services alone")).get(20, SECONDS);
        Subscriber subscriber = GATEWAY.subscribe(topic + "/x");
        append(Payload.ofUtf8("of a device")).get(20, SECONDS);
        MessageExt single = messageTo("", "of a service");
        single.putUserProperty("originMqttTopic", topic + "/x");
        single.putUserProperty("INNER_MULTI_DISPATCH", "%LMQ%" + topic + "%x%");
        DefaultMQProducer service = service();
        try {
            service.send(single);
            await().atMost(30, SECONDS)
                    .untilAsserted(() ->
                            assertThat(subscriber.payloads()).containsExactlyInAnyOrder("of a device", "of a service"));
        } finally {
            SdkClients.inBackground(service::shutdown);
            subscriber.close();
        }
    }

    @Test
    void deliversTheMessagesOfABatchToSingleClients() throws Exception {
        createBatchTopic();
        String client = "client-" + topic;
        Subscriber direct = GATEWAY.connect(client);
        DefaultMQProducer service = service();
        try {
            service.send(List.of(messageTo(client, "one"), messageTo(client, "two")));
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(direct.payloads()).containsExactlyInAnyOrder("one", "two"));
        } finally {
            SdkClients.inBackground(service::shutdown);
            direct.close();
        }
    }

    private DefaultMQProducer service() throws Exception {
        DefaultMQProducer service = new DefaultMQProducer("service-" + topic);
        SdkClients.start(service, ROCKETMQ.namesrvAddr());
        return service;
    }

    private void createBatchTopic() throws Exception {
        TopicConfig batches = new TopicConfig(topic, 1, 1);
        batches.setAttributes(Map.of("+queue.type", "BatchCQ"));
        ADMIN.createAndUpdateTopicConfig(ROCKETMQ.brokerAddr(), batches);
    }

    private MessageExt messageTo(String client, String body) {
        MessageExt message = new MessageExt();
        message.setTopic(topic);
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        message.putUserProperty("INNER_MULTI_DISPATCH", "%LMQ%%p2p%" + client + "%");
        return message;
    }

    @Test
    void holdsBackOnlyMessagesThatNeedANewLightQueueWhileTheQuotaIsReached() throws Exception {
        Subscriber known = GATEWAY.subscribe(topic + "/x");
        append(Payload.ofUtf8("one")).get(20, SECONDS);
        await().atMost(20, SECONDS).until(() -> known.received().size() == 1);
        configure("enableLmqQuota", "true", "maxLmqConsumeQueueNum", "1");
        Subscriber added;
        CompletableFuture<Void> third;
        try {
            append(Payload.ofUtf8("two")).get(20, SECONDS);
            added = GATEWAY.subscribe(topic + "/+");
            third = append(Payload.ofUtf8("three"));
            await().atMost(20, SECONDS)
                    .untilAsserted(() -> assertThat(GATEWAY.server.problems())
                            .extracting(BrokerProblem::cause)
                            .contains(BrokerProblem.Cause.LIGHT_QUEUE_QUOTA));
            assertThat(third).isNotCompleted();
        } finally {
            configure("enableLmqQuota", "false", "maxLmqConsumeQueueNum", "2000000");
        }
        third.get(20, SECONDS);
        await().atMost(20, SECONDS)
                .until(() -> known.received().size() == 3 && !added.received().isEmpty());
        added.close();
        known.close();
    }

    private static void configure(String key, String value, String other, String itsValue) throws Exception {
        Properties properties = new Properties();
        properties.setProperty(key, value);
        properties.setProperty(other, itsValue);
        ADMIN.updateBrokerConfig(ROCKETMQ.brokerAddr(), properties);
    }

    private CompletableFuture<Void> append(Payload payload) {
        return GATEWAY.server
                .store()
                .append(new Message(new TopicName(topic + "/x"), payload, Qos.AT_LEAST_ONCE, false, null))
                .toCompletableFuture();
    }
}
