// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EmbeddedRocketMqTest {

    @TempDir
    Path folder;

    @Test
    void sharedOneIsTheSameForEverybodyAndServesLightQueues() throws Exception {
        EmbeddedRocketMq rocketMq = SharedRocketMq.get();
        try (LightQueueClient client = new LightQueueClient(rocketMq, "Shared")) {
            client.send("hello", "%LMQ%Shared%a");

            assertThat(client.readFirst("%LMQ%Shared%a").getBody()).isEqualTo("hello".getBytes(UTF_8));
        }
        assertThat(SharedRocketMq.get()).isSameAs(rocketMq);
    }

    @Test
    @Tag("slow")
    void keepsMessagesAndOffsetsWhenItsLightQueuesMoveFromFilesToRocksDb() throws Exception {
        EmbeddedOptions options = EmbeddedOptions.in(folder).withBrokerName("kept");
        EmbeddedRocketMq first = EmbeddedRocketMq.start(options.withProperty(Settings.IN_ROCKSDB, "false"));
        EmbeddedOptions samePorts = new EmbeddedOptions(
                options.dataFolder(),
                first.nameServerPort(),
                first.brokerPort(),
                options.brokerName(),
                options.properties());
        try (LightQueueClient client = new LightQueueClient(first, "Kept")) {
            client.send("before", "%LMQ%Kept%a");
            client.readFirst("%LMQ%Kept%a");
            client.commit("%LMQ%Kept%a", 1);
            assertThat(client.setting(first.brokerAddr(), "mqttLightQueueIndex"))
                    .isEmpty();
            assertThatThrownBy(() -> EmbeddedRocketMq.start(options)).hasMessageEndingWith("in use by another broker");
        } finally {
            first.close();
        }
        Path files = folder.resolve("store/consumequeue/%LMQ%Kept%a");
        assertThat(files).exists();

        EmbeddedRocketMq second = EmbeddedRocketMq.start(samePorts);
        try (LightQueueClient client = new LightQueueClient(second, "Kept")) {
            assertThat(client.runtimeInfo(second.brokerAddr())).containsKey("commitLogMaxOffset");
            assertThat(second.namesrvAddr()).isEqualTo(first.namesrvAddr());
            assertThat(second.brokerAddr()).isEqualTo(first.brokerAddr());
            assertThat(client.readFirst("%LMQ%Kept%a").getBody()).isEqualTo("before".getBytes(UTF_8));
            assertThat(client.committed("%LMQ%Kept%a")).isEqualTo(1);
            assertThat(second.consumedQueues()).contains("%LMQ%Kept%a");
            client.send("after", "%LMQ%Kept%a");
            assertThat(client.read("%LMQ%Kept%a", 1).getBody()).isEqualTo("after".getBytes(UTF_8));
            assertThat(files).doesNotExist();
            assertThat(client.setting(second.brokerAddr(), "mqttLightQueueIndex"))
                    .isEqualTo("true");
        } finally {
            second.close();
        }
    }

    @Test
    @SuppressWarnings("deprecation") // maxOffset: the client has no other way to ask for it
    void isIdleAfterATransactionalMessage() throws Exception {
        EmbeddedRocketMq rocketMq = SharedRocketMq.get();
        TransactionMQProducer producer = new TransactionMQProducer("TransactionTest");
        producer.setTransactionListener(new Committing());
        SdkClients.start(producer, rocketMq.namesrvAddr());
        try {
            assertThat(producer.sendMessageInTransaction(new Message("Transaction", "hello".getBytes(UTF_8)), null)
                            .getLocalTransactionState())
                    .isEqualTo(LocalTransactionState.COMMIT_MESSAGE);
            MessageQueue ended = new MessageQueue("RMQ_SYS_TRANS_OP_HALF_TOPIC", rocketMq.brokerName(), 0);
            await().atMost(Duration.ofMinutes(1)).until(() -> producer.maxOffset(ended) > 0);
        } finally {
            SdkClients.inBackground(producer::shutdown);
        }

        // One that is busy waits for no time at all, thousands of times a second.
        await().atMost(Duration.ofMinutes(1))
                .during(Duration.ofSeconds(1))
                .until(() -> Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> thread.getName().contains("TransactionalOpBatchService"))
                        .allMatch(thread -> thread.getState() == Thread.State.TIMED_WAITING));
    }

    private static final class Committing implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }
    }

    /** RocketMQ only logs such a cause. */
    @Test
    @Tag("slow")
    void processEndsAndNamesTheFileThatItCannotOpen() throws Exception {
        Path checkpoint = Files.createDirectories(folder.resolve("data/store/checkpoint"));
        try (EmbeddedProcess process = new EmbeddedProcess(folder).withRocksDb()) {
            assertThatThrownBy(process::start)
                    .hasMessageMatching("(?s).*cannot start: [^\n]*" + checkpoint.getFileName() + " \\(.*");
            assertThat(process.exitCode()).isEqualTo(1);
        }
    }

    @Test
    void namesThePortThatIsTaken() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            EmbeddedOptions options = new EmbeddedOptions(folder, taken.getLocalPort(), 0, "broker-a", Map.of());

            assertThatThrownBy(() -> EmbeddedRocketMq.start(options))
                    .isInstanceOf(EmbeddedStartException.class)
                    .hasMessageContaining("name server: port " + taken.getLocalPort());
        }
    }
}
