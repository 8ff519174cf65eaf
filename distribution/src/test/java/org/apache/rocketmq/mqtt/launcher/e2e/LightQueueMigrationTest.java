// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.launcher.check.CheckOutput;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Switches on light queues at a broker with active consumer groups, with the commands of {@code bin/mqtt.sh check}. */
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
        try (RocketMqUnderTest.Killable broker = RocketMqUnderTest.killable(
                folder, "enableLmq=false", "enableMultiDispatch=false", "flushConsumerOffsetInterval=200")) {
            broker.start();
            makeTopic(broker.nameServer());
            send(broker.nameServer(), 0, 10);
            assertThat(consumeUntil(broker.nameServer(), "9")).containsExactlyElementsOf(numbers(0, 10));
            send(broker.nameServer(), 10, 20);
            awaitStoredPosition(10);

            CheckOutput check = CheckOutput.of(broker.nameServer());
            assertThat(check.status()).isEqualTo(1);
            commands = check.copiedLines("cp ");
            settings = check.copiedLines("enable");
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

    /** Creates the topic with one queue, so that all messages have one order. */
    private static void makeTopic(String nameServer) throws Exception {
        DefaultMQAdminExt admin = new DefaultMQAdminExt();
        admin.setNamesrvAddr(nameServer);
        admin.setInstanceName("migration-" + nameServer);
        admin.start();
        String address = admin.examineBrokerClusterInfo()
                .getBrokerAddrTable()
                .values()
                .iterator()
                .next()
                .selectBrokerAddr();
        admin.createAndUpdateTopicConfig(address, new TopicConfig(TOPIC, 1, 1));
        await().atMost(20, SECONDS)
                .until(() -> admin.fetchAllTopicList().getTopicList().contains(TOPIC));
        SdkClients.inBackground(admin::shutdown);
    }

    private static void send(String nameServer, int from, int to) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("shop");
        producer.setNamesrvAddr(nameServer);
        producer.setSendMsgTimeout(30_000);
        producer.start();
        for (String number : numbers(from, to)) {
            producer.send(new Message(TOPIC, number.getBytes(StandardCharsets.UTF_8)));
        }
        SdkClients.inBackground(producer::shutdown);
    }

    /** Consumes until a message, like a backend service that is stopped. */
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

    /** Waits until the broker has written the position, because the test kills it. */
    private void awaitStoredPosition(long position) {
        Pattern stored = Pattern.compile("\"" + TOPIC + "@" + GROUP + "\":\\s*\\{\\s*0:" + position + "\\b");
        await().atMost(30, SECONDS)
                .ignoreExceptions() // the file is missing while the broker replaces it
                .until(() -> stored.matcher(Files.readString(positions())).find());
    }

    private Path positions() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.endsWith("config/consumerOffset.json"))
                    .findAny()
                    .orElseThrow();
        }
    }
}
