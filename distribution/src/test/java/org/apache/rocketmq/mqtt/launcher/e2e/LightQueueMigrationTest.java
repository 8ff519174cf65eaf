// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.launcher.check.CheckOutput;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Switches on light queues at a broker with active consumer groups, with the commands of {@code bin/mqtt.sh check}. */
@Tag("slow")
@Tag(RocketMqUnderTest.ANY)
final class LightQueueMigrationTest {

    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";

    @TempDir
    private Path folder;

    @Test
    void consumerGroupKeepsItsPositionAndItsBacklog() throws Exception {
        List<String> commands;
        List<String> settings;
        try (RocketMqUnderTest.Killable broker =
                RocketMqUnderTest.killable(folder, "enableLmq=false", "enableMultiDispatch=false")) {
            broker.start();
            makeGroupWithBacklog(broker.nameServer(), 10, 20);

            CheckOutput check = CheckOutput.of(broker.nameServer());
            assertThat(check.status()).isEqualTo(1);
            commands = check.copiedLines("cp ");
            settings = check.copiedLines("enable");
            broker.stop();
        }
        assertThat(commands).hasSize(1);
        assertThat(settings).contains("enableLmq=true", "enableMultiDispatch=true");
        assertThat(new ProcessBuilder("sh", "-c", commands.get(0))
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();

        try (RocketMqUnderTest.Killable broker = RocketMqUnderTest.killable(folder, settings.toArray(String[]::new))) {
            broker.start();
            assertThat(consumeUntil(broker.nameServer(), "19")).containsExactlyElementsOf(numbers(10, 20));
            assertThat(CheckOutput.of(broker.nameServer()).status()).isZero();
        }
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    /**
     * The topic has one queue, so that all messages have one order. An administrator sets the position, because the
     * reports of a consumer can reach the broker in any order.
     */
    private static void makeGroupWithBacklog(String nameServer, long position, int messages) throws Exception {
        DefaultMQAdminExt admin = SdkClients.admin();
        SdkClients.start(admin, nameServer);
        BrokerData broker = admin.examineBrokerClusterInfo()
                .getBrokerAddrTable()
                .values()
                .iterator()
                .next();
        String address = broker.selectBrokerAddr();
        admin.createAndUpdateTopicConfig(address, new TopicConfig(TOPIC, 1, 1));
        await().atMost(20, SECONDS)
                .until(() -> admin.fetchAllTopicList().getTopicList().contains(TOPIC));
        send(nameServer, messages);
        SubscriptionGroupConfig group = new SubscriptionGroupConfig();
        group.setGroupName(GROUP);
        admin.createAndUpdateSubscriptionGroupConfig(address, group);
        admin.updateConsumeOffset(address, GROUP, new MessageQueue(TOPIC, broker.getBrokerName(), 0), position);
        SdkClients.inBackground(admin::shutdown);
    }

    private static void send(String nameServer, int messages) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("shop");
        SdkClients.start(producer, nameServer);
        for (String number : numbers(0, messages)) {
            producer.send(new Message(TOPIC, number.getBytes(StandardCharsets.UTF_8)));
        }
        SdkClients.inBackground(producer::shutdown);
    }

    private static List<String> consumeUntil(String nameServer, String last) throws Exception {
        List<String> consumed = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(GROUP);
        consumer.setNamesrvAddr(nameServer);
        consumer.setConsumeThreadMin(1);
        consumer.setConsumeThreadMax(1);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> consumed.add(new String(message.getBody(), StandardCharsets.UTF_8)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        await().atMost(60, SECONDS).until(() -> consumed.contains(last));
        consumer.shutdown();
        return consumed;
    }
}
