// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** RocketMQ stores copies of messages, also in light queues. Devices receive only the original, and only once. */
@Tag(RocketMqUnderTest.ANY)
@Tag(RocketMqUnderTest.SECURED)
@ExtendWith(GatewayExtension.class)
final class OriginalMessagesTest {

    @Test
    void deliversOnlyOriginalMessages(GatewayUnderTest gateway) throws Exception {
        String first = GatewayUnderTest.fresh();
        String group = "service-" + UUID.randomUUID();
        MqttClient device = gateway.paho();
        List<String> received = new CopyOnWriteArrayList<>();
        device.setCallback(new Collecting(received));
        device.subscribe(first + "/door", 1);
        TransactionMQProducer service = producer(gateway);
        DefaultMQAdminExt admin = admin(gateway);
        try {
            service.send(toDoor(
                    first, "first")); // not the message that becomes a dead letter: see docs/start/existing-cluster.md
            SendResult failing = service.send(toDoor(first, "retried"));
            service.sendMessageInTransaction(toDoor(first, "rolled back"), LocalTransactionState.ROLLBACK_MESSAGE);
            // The SDK rolls back as long as a synchronous master has no slave.
            await().atMost(60, SECONDS)
                    .until(() -> service.sendMessageInTransaction(
                                            toDoor(first, "committed"), LocalTransactionState.COMMIT_MESSAGE)
                                    .getLocalTransactionState()
                            == LocalTransactionState.COMMIT_MESSAGE);
            Message delayed = toDoor(first, "delayed");
            delayed.setDelayTimeLevel(1);
            service.send(delayed);
            service.send(List.of(toDoor(first, "batch 1"), toDoor(first, "batch 2")));
            failOn(failing, gateway, group);
            for (String copies : List.of("%RETRY%" + group, "%DLQ%" + group)) {
                await().atMost(60, SECONDS)
                        .ignoreExceptions()
                        .until(() -> admin.maxOffset(new MessageQueue(
                                        copies, failing.getMessageQueue().getBrokerName(), 0))
                                > 0);
            }
            service.send(toDoor(first, "last"));
            await().atMost(60, SECONDS)
                    .untilAsserted(() -> assertThat(received)
                            .containsExactlyInAnyOrder(
                                    first + "/door first",
                                    first + "/door retried",
                                    first + "/door committed",
                                    first + "/door delayed",
                                    first + "/door batch 1",
                                    first + "/door batch 2",
                                    first + "/door last"));
        } finally {
            SdkClients.inBackground(service::shutdown);
            SdkClients.inBackground(admin::shutdown);
        }
        device.disconnect();
    }

    @Test
    void deliversEachMessageOfABatchThatIsStoredAsOne(GatewayUnderTest gateway) throws Exception {
        assumeThat(RocketMqUnderTest.version()).as("4.9 has no such topics").isEqualTo("V5_");
        String first = GatewayUnderTest.fresh();
        DefaultMQAdminExt admin = admin(gateway);
        TransactionMQProducer service = producer(gateway);
        try {
            TopicConfig topic = new TopicConfig(first, 1, 1);
            topic.setAttributes(Map.of("+queue.type", "BatchCQ"));
            for (var broker :
                    admin.examineBrokerClusterInfo().getBrokerAddrTable().values()) {
                admin.createAndUpdateTopicConfig(broker.selectBrokerAddr(), topic);
            }
            MqttClient device = gateway.paho();
            List<String> received = new CopyOnWriteArrayList<>();
            device.setCallback(new Collecting(received));
            device.subscribe(first + "/#", 1);
            service.send(List.of(toDoor(first, "1"), toDoor(first, "2"), toDoor(first, "3")));
            service.send(toDoor(first, "last"));
            await().atMost(60, SECONDS)
                    .untilAsserted(() -> assertThat(received)
                            .containsExactlyInAnyOrder(
                                    first + "/door 1", first + "/door 2", first + "/door 3", first + "/door last"));
            device.disconnect();
        } finally {
            SdkClients.inBackground(service::shutdown);
            SdkClients.inBackground(admin::shutdown);
        }
    }

    private static Message toDoor(String first, String body) {
        Message message = new Message(first, body.getBytes(StandardCharsets.UTF_8));
        message.putUserProperty("originMqttTopic", first + "/door");
        message.putUserProperty("INNER_MULTI_DISPATCH", "%LMQ%" + first + "%door%");
        return message;
    }

    private static DefaultMQAdminExt admin(GatewayUnderTest gateway) throws Exception {
        DefaultMQAdminExt admin = SdkClients.admin(RocketMqUnderTest.service());
        SdkClients.start(admin, gateway.nameServer());
        return admin;
    }

    /** Rejects a message twice: for a retry after one second, and as a dead letter. */
    @SuppressWarnings("deprecation") // the pull consumer alone lets a test say so at once
    private static void failOn(SendResult sent, GatewayUnderTest gateway, String group) throws Exception {
        DefaultMQPullConsumer consumer = new DefaultMQPullConsumer(group, RocketMqUnderTest.service());
        consumer.setNamesrvAddr(gateway.nameServer());
        consumer.setInstanceName(group);
        consumer.start();
        try {
            MessageExt message = consumer.pullBlockIfNotFound(sent.getMessageQueue(), "*", sent.getQueueOffset(), 1)
                    .getMsgFoundList()
                    .get(0);
            String broker = sent.getMessageQueue().getBrokerName();
            consumer.sendMessageBack(message, 1, broker, group);
            consumer.sendMessageBack(message, -1, broker, group);
        } finally {
            SdkClients.inBackground(consumer::shutdown);
        }
    }

    private static TransactionMQProducer producer(GatewayUnderTest gateway) throws Exception {
        TransactionMQProducer producer =
                new TransactionMQProducer("service-" + UUID.randomUUID(), RocketMqUnderTest.service());
        producer.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object end) {
                return (LocalTransactionState) end;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                // A busy broker can ask before it has processed the result.
                return new String(message.getBody(), StandardCharsets.UTF_8).equals("committed")
                        ? LocalTransactionState.COMMIT_MESSAGE
                        : LocalTransactionState.ROLLBACK_MESSAGE;
            }
        });
        SdkClients.start(producer, gateway.nameServer());
        return producer;
    }
}
