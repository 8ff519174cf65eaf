// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Operators see and change the queue of a real AMQP client. */
@Tag("any-index")
final class QueueOperationTest extends DeviceFixture {
    private final String path = "/queues/" + first;
    private final BlockingQueue<Delivery> received = new LinkedBlockingQueue<>();
    private final CompletableFuture<String> cancelled = new CompletableFuture<>();
    private Connection connection;
    private Channel channel;

    @BeforeEach
    void declareAQueueWithThreeMessages() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(url());
        connection = factory.newConnection();
        channel = connection.createChannel();
        channel.queueDeclare(first, true, false, false, Map.of());
        channel.queueBind(first, "amq.topic", first + ".*");
        List.of("one", "two", "three").forEach(this::publish);
    }

    @AfterEach
    void close() throws Exception {
        send("DELETE", path, "");
        connection.close();
    }

    private static String url() {
        return "amqp://127.0.0.1:" + gateway.address("amqp").getPort();
    }

    private void publish(String payload) {
        done("POST", "/publish?topic=" + first + "/a", payload);
    }

    private void consume() throws Exception {
        channel.basicQos(1);
        channel.basicConsume(
                first, false, (tag, delivery) -> received.add(delivery), (String tag) -> cancelled.complete(tag));
    }

    /** Returns the delivery tag. */
    private long expect(String payload) throws InterruptedException {
        Delivery next = Objects.requireNonNull(received.poll(PATIENCE_SECONDS, TimeUnit.SECONDS), payload);
        assertThat(next.getBody()).asString(UTF_8).isEqualTo(payload);
        return next.getEnvelope().getDeliveryTag();
    }

    private void awaitShown(String... parts) {
        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(get(path).body().toString().replace("\"", ""))
                        .contains(parts));
    }

    @Test
    void showsTheListenerTheQueueAndItsConsumer() throws Exception {
        awaitShown(first + "/+", "consumers:0,waiting:3,waitingBound:exact,unacknowledged:0");
        consume();

        awaitShown("consumers:1,waiting:2,waitingBound:exact,unacknowledged:1", "protocol:AMQP 0-9-1");
        assertThat(get("/queues").items().toString()).contains(first);
        for (String list : List.of("/groups", "/clients", "/topics")) {
            assertThat(get(list).items().toString()).doesNotContain("/queue/", "$queue-mark");
        }
        assertThat(get("/listeners").body().toString()).contains(url());
        assertThat(gateway.admin("/status")).contains("amqp " + url());
    }

    @Test
    void purgesRedeliversAndDeletes() throws Exception {
        awaitShown("waiting:3");
        assertThat(done("DELETE", path + "/messages", "").text("messages")).isEqualTo("3");
        publish("four");
        consume();
        channel.basicReject(expect("four"), false);
        awaitShown("deadLetters:1");

        done("POST", "/clients/" + encoded("$share//queue/" + first) + "/deadletters/redeliver", "");
        channel.basicAck(expect("four"), false);
        done("DELETE", path, "");

        assertThat(cancelled).succeedsWithin(Duration.ofSeconds(PATIENCE_SECONDS));
        assertThat(get(path).status()).isEqualTo(404);
    }
}
