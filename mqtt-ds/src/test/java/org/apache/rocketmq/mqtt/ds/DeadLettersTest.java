// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.apache.rocketmq.mqtt.embedded.EmbeddedRocketMq;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/**
 * Messages that consumer groups give up. RocketMQ 5.5 stores their copies at offsets of light queues where later
 * messages belong.
 */
@DisabledIfSystemProperty(named = "embedded.rocksdb", matches = "true") // only light queues in files get these copies
final class DeadLettersTest {

    private static final EmbeddedRocketMq ROCKETMQ = SharedRocketMq.get();
    private static final TestGateways GATEWAYS = new TestGateways();
    private static final Gateway GATEWAY = GATEWAYS.start("gateway");
    private static final DefaultMQAdminExt ADMIN = SdkClients.admin();
    private static final DefaultMQProducer SERVICE = new DefaultMQProducer("service-of-dead-letters");

    private final String topic = "t" + UUID.randomUUID().toString().replace("-", "");
    private final String queue = "%LMQ%" + topic + "%x%";

    @BeforeAll
    static void connect() throws Exception {
        SdkClients.start(ADMIN, ROCKETMQ.namesrvAddr());
        SdkClients.start(SERVICE, ROCKETMQ.namesrvAddr());
    }

    @AfterAll
    static void close() {
        SdkClients.inBackground(SERVICE::shutdown);
        SdkClients.inBackground(ADMIN::shutdown);
        GATEWAYS.close();
    }

    @Test
    void deliversTheMessageAfterADeadLetter() throws Exception {
        Subscriber subscriber = GATEWAY.subscribe(topic + "/x");
        giveUp(send("first"));
        publish("next");
        await().atMost(30, SECONDS)
                .untilAsserted(() -> assertThat(delivered(subscriber)).containsExactly("first", "next"));
        subscriber.close();
    }

    @Test
    void deliversTheMessagesAfterADeadLetterOfADeletedQueue() throws Exception {
        send("one");
        send("two");
        SendResult third = send("three");
        await().atMost(30, SECONDS).ignoreExceptions().until(this::hasThird);
        ADMIN.deleteTopicInBroker(Set.of(ROCKETMQ.brokerAddr()), queue);
        giveUp(third);
        await().atMost(30, SECONDS).ignoreExceptions().until(this::hasThird);
        Subscriber subscriber = GATEWAY.subscribe(topic + "/x");
        long before = GATEWAY.meters.count("mqtt_queue_fillers");
        publish("four");
        await().atMost(30, SECONDS).until(() -> GATEWAY.meters.count("mqtt_queue_fillers") >= before + 3);
        publish("five");
        await().atMost(30, SECONDS)
                .untilAsserted(() -> assertThat(delivered(subscriber)).containsExactly("four", "five"));
        subscriber.close();
    }

    private boolean hasThird() throws Exception {
        return ADMIN.queryConsumeQueue(ROCKETMQ.brokerAddr(), queue, 0, 2, 1, "")
                        .getMaxQueueIndex()
                == 3;
    }

    private SendResult send(String body) throws Exception {
        MessageExt message = new MessageExt();
        message.setTopic(topic);
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        message.putUserProperty("originMqttTopic", topic + "/x");
        message.putUserProperty("INNER_MULTI_DISPATCH", queue);
        return SERVICE.send(message);
    }

    /** Without copies and filler messages, which also have offsets in the queue. */
    private static List<String> delivered(Subscriber subscriber) {
        return subscriber.stored().stream()
                .filter(StoredMessage::isDeliverable)
                .map(stored -> stored.message().payload().utf8())
                .toList();
    }

    private void publish(String payload) throws Exception {
        GATEWAY.server
                .store()
                .append(new Message(
                        new TopicName(topic + "/x"), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, false, null))
                .toCompletableFuture()
                .get(20, SECONDS);
    }

    @SuppressWarnings("deprecation") // only the pull consumer can give up a message at once
    private void giveUp(SendResult sent) throws Exception {
        DefaultMQPullConsumer consumer = new DefaultMQPullConsumer("group-" + topic);
        consumer.setNamesrvAddr(ROCKETMQ.namesrvAddr());
        consumer.setInstanceName(topic);
        consumer.start();
        try {
            MessageExt message = await().atMost(30, SECONDS)
                    .ignoreExceptions() // until the name server knows the topic
                    .until(
                            () -> consumer.pullBlockIfNotFound(sent.getMessageQueue(), "*", sent.getQueueOffset(), 1)
                                    .getMsgFoundList()
                                    .get(0),
                            Objects::nonNull);
            consumer.sendMessageBack(message, -1, sent.getMessageQueue().getBrokerName(), "group-" + topic);
        } finally {
            SdkClients.inBackground(consumer::shutdown);
        }
    }
}
