// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The behaviour of queues, with RabbitMQ's Java client. */
@Tag(RocketMqUnderTest.ANY)
final class AmqpQueuesTest extends AmqpFixture {
    @BeforeEach
    void declare() throws Exception {
        channel.queueDeclare(first, true, false, false, null);
        channel.queueBind(first, "amq.topic", first + ".#");
    }

    private void send(String... bodies) throws Exception {
        for (String body : bodies) {
            publish("amq.topic", first + ".a", properties().deliveryMode(1), body);
        }
    }

    private static String text(Delivery delivery) {
        return new String(delivery.getBody(), StandardCharsets.UTF_8)
                + (delivery.getEnvelope().isRedeliver() ? " again" : "");
    }

    private List<String> take(int count) throws Exception {
        BlockingQueue<Delivery> received = consume(first, Map.of());
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            texts.add(text(next(received)));
        }
        return texts;
    }

    @Test
    void keepsQos0WithoutAConnectionOnceForSeveralBindings() throws Exception {
        channel.queueBind(first, "amq.topic", first + ".*");
        channel.getConnection().close();
        channel = open(factory());
        send("1", "2", "3");
        assertThat(take(3)).containsExactly("1", "2", "3");
    }

    @Test
    void keepsTheBacklogOfARemovedBinding() throws Exception {
        send("before");
        channel.queueUnbind(first, "amq.topic", first + ".#");
        send("between");
        channel.queueBind(first, "amq.topic", first + ".#");
        send("after");
        assertThat(take(2)).containsExactly("before", "after");
    }

    @Test
    void requeuesRejectsAndKeepsThePrefetchCount() throws Exception {
        send("1", "2", "3");
        Channel worker = open(factory());
        worker.basicQos(1);
        BlockingQueue<Delivery> received = new LinkedBlockingQueue<>();
        worker.basicConsume(first, false, (tag, delivery) -> received.add(delivery), tag -> {});
        assertThat(text(next(received))).isEqualTo("1");
        worker.basicNack(1, false, true);
        assertThat(text(next(received))).isEqualTo("1 again");
        worker.basicReject(2, false);
        assertThat(text(next(received))).isEqualTo("2");
        worker.close();
        assertThat(take(2)).containsExactly("2 again", "3");
    }

    @Test
    void countsGetsAndPurges() throws Exception {
        send("1", "2", "3");
        assertThat(channel.messageCount(first)).isEqualTo(3);
        assertThat(channel.basicGet(first, true).getBody()).containsExactly('1');
        assertThat(channel.queuePurge(first).getMessageCount()).isEqualTo(2);
        assertThat(channel.basicGet(first, true)).isNull();
    }

    @Test
    void deletionCancelsConsumers() throws Exception {
        BlockingQueue<String> cancelled = new LinkedBlockingQueue<>();
        String consumer = channel.basicConsume(first, true, (tag, delivery) -> {}, tag -> cancelled.add(tag));
        channel.queueDelete(first);
        assertThat(next(cancelled)).isEqualTo(consumer);
        assertThatThrownBy(() -> channel.queueDeclarePassive(first)).hasStackTraceContaining("reply-code=404");
    }

    @Test
    void keepsTheOrderOfAlternatingDeliveryModes() throws Exception {
        List<String> sent = IntStream.range(0, 100).mapToObj(String::valueOf).toList();
        for (int i = 0; i < sent.size(); i++) {
            channel.basicPublish(
                    "",
                    first,
                    properties().deliveryMode(1 + i % 2).build(),
                    sent.get(i).getBytes(StandardCharsets.UTF_8));
        }

        assertThat(channel.waitForConfirms(PATIENCE_SECONDS * 1_000L)).isTrue();
        assertThat(take(sent.size())).isEqualTo(sent);
    }

    @Test
    void thePrefetchCountOfAChannelChangesForItsConsumersAndIgnoresGets() throws Exception {
        send("1", "2", "3", "4", "5");
        channel.basicQos(1, true);
        channel.basicGet(first, false);
        BlockingQueue<Delivery> received = new LinkedBlockingQueue<>();
        channel.basicConsume(first, false, (tag, delivery) -> received.add(delivery), tag -> {});
        assertThat(text(next(received))).isEqualTo("2");

        channel.basicQos(2, true);
        assertThat(text(next(received))).isEqualTo("3");
        channel.close();

        channel = open(factory());
        assertThat(take(5)).containsExactly("1 again", "2 again", "3 again", "4", "5");
    }
}
