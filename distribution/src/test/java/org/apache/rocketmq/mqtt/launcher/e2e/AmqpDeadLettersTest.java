// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Delivery;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Dead-letter exchanges and the other arguments of queues, with RabbitMQ's Java client. */
final class AmqpDeadLettersTest extends AmqpFixture {
    private static final String EXCHANGE = "x-dead-letter-exchange";
    private static final String KEY = "x-dead-letter-routing-key";

    private final String second = GatewayUnderTest.fresh();

    private void declare(String queue, Map<String, Object> arguments) throws Exception {
        channel.queueDeclare(queue, true, false, false, arguments);
    }

    private BlockingQueue<Delivery> work(String queue) throws Exception {
        BlockingQueue<Delivery> received = new LinkedBlockingQueue<>();
        channel.basicConsume(queue, false, (tag, delivery) -> received.add(delivery), tag -> {});
        return received;
    }

    private static List<String> deathsOf(Delivery delivery) {
        return ((List<?>) Objects.requireNonNull(
                        delivery.getProperties().getHeaders().get("x-death")))
                .stream()
                        .map(each -> (Map<?, ?>) each)
                        .map(death -> Stream.of(
                                        "queue", "reason", "count", "exchange", "routing-keys", "original-expiration")
                                .filter(death::containsKey)
                                .map(field -> String.valueOf(death.get(field)))
                                .collect(Collectors.joining(" ")))
                        .toList();
    }

    @Test
    void retriesARejectedMessageOfADeviceThroughAQueueWithoutConsumers() throws Exception {
        declare(first, Map.of(EXCHANGE, "", KEY, second));
        declare(second, Map.of(EXCHANGE, "", KEY, first, "x-message-ttl", 50));
        channel.queueBind(first, "amq.topic", first + ".#");
        BlockingQueue<Delivery> received = work(first);
        device.publish(first + "/a", "job");

        for (int round = 0; round < 2; round++) {
            channel.basicReject(next(received).getEnvelope().getDeliveryTag(), false);
        }

        Delivery third = next(received);
        assertThat(new String(third.getBody(), UTF_8)).isEqualTo("job");
        assertThat(deathsOf(third))
                .containsExactly(
                        second + " expired 2  [" + second + "]", first + " rejected 2 amq.topic [" + first + ".a]");
        assertThat(headersOf(third))
                .containsEntry("x-first-death-queue", first)
                .containsEntry("x-first-death-reason", "rejected")
                .containsEntry("x-first-death-exchange", "amq.topic")
                .containsEntry("x-last-death-queue", second)
                .containsEntry("x-last-death-reason", "expired")
                .containsEntry("originMqttTopic", first + "/a")
                .containsEntry("clientId", deviceId);
    }

    @Test
    void expiredMessageKeepsItsKeyAndLosesItsExpiration() throws Exception {
        channel.exchangeDeclare(first, "direct");
        declare(first, Map.of(EXCHANGE, first));
        declare(second, Map.of());
        channel.queueBind(second, first, first);

        publish("", first, properties().expiration("0").messageId("m-1"), "job");

        Delivery dead = next(work(second));
        assertThat(deathsOf(dead)).containsExactly(first + " expired 1  [" + first + "] 0");
        assertThat(dead.getProperties().getExpiration()).isNull();
        assertThat(dead.getProperties().getMessageId()).isEqualTo("m-1");
    }

    @Test
    void keepsTheHiddenKeysOfAMessage() throws Exception {
        String from = GatewayUnderTest.fresh();
        String to = GatewayUnderTest.fresh();
        channel.exchangeDeclare(from, "direct");
        channel.exchangeDeclare(to, "direct");
        declare(first, Map.of(EXCHANGE, to));
        declare(second, Map.of());
        channel.queueBind(first, from, "hidden");
        channel.queueBind(second, to, "hidden");
        publish(from, "shown", properties().headers(Map.of("BCC", List.of("hidden"))), "job");

        channel.basicReject(channel.basicGet(first, false).getEnvelope().getDeliveryTag(), false);

        assertThat(channel.basicGet(second, true).getProps().getHeaders())
                .containsKey("x-death")
                .doesNotContainKey("BCC");
    }

    @Test
    void requestAfterARejectionFindsItsDeadLetter() throws Exception {
        declare(first, Map.of(EXCHANGE, "", KEY, second));
        declare(second, Map.of());
        publish("", first, properties(), "job");

        channel.basicReject(channel.basicGet(first, false).getEnvelope().getDeliveryTag(), false);

        assertThat(drain(second)).containsExactly("job");
    }

    @Test
    void countsDeliveriesUpToTheLimit() throws Exception {
        declare(first, Map.of(EXCHANGE, "", KEY, second, "x-delivery-limit", 1, "x-queue-type", "quorum"));
        declare(second, Map.of());
        BlockingQueue<Delivery> received = work(first);
        publish("", first, properties(), "poison");

        channel.basicReject(next(received).getEnvelope().getDeliveryTag(), true);
        Delivery again = next(received);
        channel.basicReject(again.getEnvelope().getDeliveryTag(), true);

        assertThat(headersOf(again)).containsEntry("x-delivery-count", "1");
        assertThat(deathsOf(next(work(second)))).containsExactly(first + " delivery_limit 1  [" + first + "]");
    }

    @Test
    void dropsTheOldestAndSortsTheRest() throws Exception {
        declare(first, Map.of("x-max-length", 3, "x-overflow", "drop-head", "x-max-priority", 200));
        for (int priority : List.of(9, 1, 200, 5)) {
            publish("", first, properties().priority(priority), "p" + priority);
        }

        assertThat(channel.messageCount(first)).isEqualTo(3);
        assertThat(drain(first)).containsExactly("p200", "p5", "p1");
    }

    @Test
    void refusesInvalidAndInequivalentArguments() throws Exception {
        for (Map<String, Object> invalid : List.<Map<String, Object>>of(
                Map.of(EXCHANGE, 133),
                Map.of(KEY, "alone"),
                Map.of("x-max-length", -1),
                Map.of("x-max-length", 1, "x-overflow", "reject-publish"),
                Map.of("x-overflow", "other"),
                Map.of("x-max-priority", 256),
                Map.of("x-single-active-consumer", "true"))) {
            assertRefused(406, () -> declare(first, invalid));
        }
        declare(first, Map.of(EXCHANGE, "", "x-message-ttl", 0));
        declare(first, Map.of(EXCHANGE, "", "x-message-ttl", 0L));

        assertRefused(
                406,
                () -> channel.basicConsume(first, true, Map.of("x-priority", "high"), (tag, got) -> {}, tag -> {}));
        assertRefused(403, () -> declare(second, Map.of(EXCHANGE, "", KEY, "closed.queue")));
        assertThatThrownBy(() -> declare(first, Map.of(EXCHANGE, "")))
                .hasStackTraceContaining(
                        "inequivalent arg 'x-message-ttl' for queue '" + first + "': received none but current is '0'");
    }
}
