// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Publishers that get messages in one turn of an event loop, beside a real broker. */
final class SharedBurstsTest {

    private static final DefaultMQAdminExt ADMIN = SdkClients.admin();

    private final TestGateways gateways = new TestGateways(); // new ones, which do not remember a quota
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Gateway a = gateways.start("a");
    private final Gateway b = gateways.start("b");
    private final String parent = "t" + UUID.randomUUID().toString().replace("-", "");
    private Subscriber here;
    private Subscriber there;

    @BeforeAll
    static void connect() throws Exception {
        SdkClients.start(ADMIN, SharedRocketMq.get().namesrvAddr());
    }

    @BeforeEach
    void subscribe() throws Exception {
        a.server.eventLoops().use(loop, NioSocketChannel::new);
        done(a.server.store().append(message(-1, 0))); // creates the RocketMQ topic
        here = a.subscribe(parent + "/#");
        there = b.subscribe(parent + "/+/+");
    }

    @AfterEach
    void stop() {
        here.close();
        there.close();
        gateways.close();
        loop.shutdownGracefully(0, 5, SECONDS).syncUninterruptibly();
    }

    @AfterAll
    static void disconnect() {
        SdkClients.inBackground(ADMIN::shutdown);
    }

    @Test
    void shareReferences() throws Exception {
        done(Stages.all(inOneTurn(messages(50, 0, 2))));

        assertThat(references()).isEqualTo(2);
        awaitEachInOrder(50, 2);
    }

    @Test
    void shareAReferenceWithSixteenMessagesEach() throws Exception {
        done(Stages.all(inOneTurn(messages(4, 0, 16))));

        assertThat(references()).isEqualTo(1);
        awaitEachInOrder(4, 16);
    }

    @Test
    void storeTheirMessagesAloneIfThereAreFew() throws Exception {
        done(Stages.all(inOneTurn(messages(15, 0, 1))));

        assertThat(references()).isZero();
        awaitEachInOrder(15, 1);
    }

    @Test
    void storeMessagesWithAKeyAlone() throws Exception {
        done(Stages.all(loop.submit(() -> messages(20, 0, 1).stream()
                        .map(each ->
                                a.server.store().appendOnce(each, each.topic().value(), false, () -> true))
                        .toList())
                .get(30, SECONDS)));

        assertThat(references()).isZero();
        awaitEachInOrder(20, 1);
    }

    @Test
    void keepTheOrderOfEachPublisher_MQTT_4_6_0_5() throws Exception {
        List<CompletionStage<Void>> results = new ArrayList<>();
        for (int first = 0; first < 40; first += 2) {
            results.addAll(inOneTurn(messages(20, first, first + 2)));
        }
        done(Stages.all(results));

        awaitEachInOrder(20, 40);
    }

    @Test
    void doNotFailWithAMessageOfAnother() throws Exception {
        List<Message> messages = new ArrayList<>(messages(20, 0, 1));
        Payload tooLarge = Payload.of(new byte[(4 << 20) + 1]);
        messages.add(0, new Message(new TopicName(parent + "/x/0"), tooLarge, Qos.AT_LEAST_ONCE, false, client(99)));
        List<CompletionStage<Void>> results = inOneTurn(messages);

        assertThatThrownBy(() -> done(results.get(0))).hasMessageContaining("maxMessageSize");
        done(Stages.all(results.subList(1, results.size())));
        assertThat(references()).isEqualTo(1);
        awaitEachInOrder(20, 1);
    }

    @Test
    void doNotWaitForTheLightQueueOfAnotherAtTheQuota() throws Exception {
        done(Stages.all(inOneTurn(messages(20, 0, 1))));
        awaitEachInOrder(20, 1);
        Message needsQueue = message(99, 0);
        try (Subscriber added = a.subscribe(needsQueue.topic().value())) {
            List<Message> messages = new ArrayList<>(messages(20, 1, 2));
            messages.add(0, needsQueue);
            CompletionStage<Void> waiting;
            setQuota(true, 1);
            try {
                List<CompletionStage<Void>> results = inOneTurn(messages);
                waiting = results.get(0);
                done(Stages.all(results.subList(1, results.size())));
                assertThat(waiting).isNotDone();
            } finally {
                setQuota(false, 2_000_000);
            }
            done(waiting);
            await().atMost(20, SECONDS).until(() -> added.payloads().equals(List.of("99:0")));
        }
        awaitEachInOrder(20, 2);
    }

    private static void setQuota(boolean isEnabled, int queues) throws Exception {
        Properties properties = new Properties();
        properties.setProperty("enableLmqQuota", Boolean.toString(isEnabled));
        properties.setProperty("maxLmqConsumeQueueNum", Integer.toString(queues));
        ADMIN.updateBrokerConfig(SharedRocketMq.get().brokerAddr(), properties);
    }

    private List<CompletionStage<Void>> inOneTurn(List<Message> messages) throws Exception {
        return loop.submit(() -> messages.stream().map(a.server.store()::append).toList())
                .get(30, SECONDS);
    }

    private List<Message> messages(int publishers, int first, int end) {
        return IntStream.range(first, end)
                .boxed()
                .flatMap(number -> IntStream.range(0, publishers).mapToObj(publisher -> message(publisher, number)))
                .toList();
    }

    private Message message(int publisher, int number) {
        TopicName topic = new TopicName(parent + "/" + publisher + "/" + number % 3);
        return new Message(
                topic, Payload.ofUtf8(publisher + ":" + number), Qos.AT_LEAST_ONCE, false, client(publisher));
    }

    private ClientId client(int publisher) {
        return new ClientId(parent + publisher);
    }

    private void awaitEachInOrder(int publishers, int messages) {
        for (Subscriber subscriber : List.of(here, there)) {
            await().atMost(20, SECONDS).until(() -> subscriber.payloads().size() >= publishers * messages);
            for (int publisher = 0; publisher < publishers; publisher++) {
                String prefix = publisher + ":";
                assertThat(subscriber.payloads().stream().filter(each -> each.startsWith(prefix)))
                        .isEqualTo(IntStream.range(0, messages)
                                .mapToObj(number -> prefix + number)
                                .toList());
            }
        }
    }

    private long references() {
        return a.meters.count("mqtt_store_references");
    }

    private static void done(CompletionStage<?> stage) throws Exception {
        stage.toCompletableFuture().get(30, SECONDS);
    }
}
