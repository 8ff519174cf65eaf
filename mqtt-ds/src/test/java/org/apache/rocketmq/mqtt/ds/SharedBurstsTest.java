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
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Publishers that get messages in one turn of an event loop, beside a real broker. */
final class SharedBurstsTest {

    private static final TestGateways GATEWAYS = new TestGateways();
    private static final EventLoopGroup LOOP = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private static Gateway a;
    private static Gateway b;

    private final String parent = "t" + UUID.randomUUID().toString().replace("-", "");
    private Subscriber here;
    private Subscriber there;
    private long referencesBefore;

    @BeforeAll
    static void start() {
        a = GATEWAYS.start("a");
        b = GATEWAYS.start("b");
        a.server.eventLoops().use(LOOP, NioSocketChannel.class);
    }

    @BeforeEach
    void subscribe() throws Exception {
        done(a.server.store().append(message(-1, 0))); // creates the RocketMQ topic
        here = a.subscribe(parent + "/#");
        there = b.subscribe(parent + "/+/+");
        referencesBefore = a.meters.count("mqtt_store_references");
    }

    @AfterEach
    void unsubscribe() {
        here.close();
        there.close();
    }

    @AfterAll
    static void stop() {
        GATEWAYS.close();
        LOOP.shutdownGracefully(0, 5, SECONDS).syncUninterruptibly();
    }

    @Test
    void shareReferences() throws Exception {
        done(Stages.all(inOneTurn(messages(50, 0, 2))));

        assertThat(references()).isEqualTo(2);
        awaitEachInOrder(50, 2);
    }

    @Test
    void storeTheirMessagesAloneIfThereAreFew() throws Exception {
        done(Stages.all(inOneTurn(messages(15, 0, 1))));

        assertThat(references()).isZero();
        awaitEachInOrder(15, 1);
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

    private List<CompletionStage<Void>> inOneTurn(List<Message> messages) throws Exception {
        return LOOP.submit(() -> messages.stream().map(a.server.store()::append).toList())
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
        return a.meters.count("mqtt_store_references") - referencesBefore;
    }

    private static void done(CompletionStage<?> stage) throws Exception {
        stage.toCompletableFuture().get(30, SECONDS);
    }
}
