// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** How queues, exchanges and bindings are declared, and when they end. */
final class AmqpTopologyTest extends AmqpFixture {
    private String boundTo(String key) throws IOException {
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, first, key);
        return queue;
    }

    private void send(String... keys) throws Exception {
        for (String key : keys) {
            publish(first, key, properties(), key);
        }
    }

    @Test
    void aDirectExchangeComparesWholeKeysAndReturnsMandatoryMessages() throws Exception {
        channel.exchangeDeclare(first, "direct");
        String plain = boundTo("a.b");
        String star = boundTo("a.*");
        BlockingQueue<String> returned = new LinkedBlockingQueue<>();
        channel.addReturnListener(message -> returned.add(message.getRoutingKey()));

        send("a.b", "a/b", "a.*", "a.b.c");
        channel.basicPublish(first, "a.c", true, null, new byte[0]);

        assertThat(drain(plain)).containsExactly("a.b");
        assertThat(drain(star)).containsExactly("a.*");
        assertThat(next(returned)).isEqualTo("a.c");
    }

    @Test
    void aTopicExchangeMatchesWords() throws Exception {
        channel.exchangeDeclare(first, "topic");
        String one = boundTo("a.*");
        String any = boundTo("a.#");

        send("a", "a.b", "a.b.c", "b.a");

        assertThat(drain(one)).containsExactly("a.b");
        assertThat(drain(any)).containsExactly("a", "a.b", "a.b.c");
    }

    @Test
    void aDeletedExchangeLosesItsBindings() throws Exception {
        channel.exchangeDeclare(first, "direct");
        channel.queueDeclare(first, true, false, false, null);
        channel.queueBind(first, first, "a");
        send("a");
        assertRefused(406, () -> channel.exchangeDeclare(first, "topic"));
        assertRefused(406, () -> channel.exchangeDelete(first, true));

        channel.exchangeDelete(first);

        assertRefused(404, () -> send("a"));
        channel.exchangeDeclare(first, "topic");
        send("a");
        assertThat(drain(first)).containsExactly("a");
    }

    @Test
    void anAutoDeleteQueueEndsWithItsLastConsumerAndItsExchangeWithIt() throws Exception {
        channel.exchangeDeclare(first, "direct", false, true, null);
        channel.queueDeclare(first, false, false, true, null);
        channel.queueBind(first, first, "a");
        Channel other = open(factory());
        other.basicConsume(first, new DefaultConsumer(other));
        channel.basicCancel(channel.basicConsume(first, new DefaultConsumer(channel)));
        assertThat(channel.consumerCount(first)).isOne();

        other.close();

        assertRefused(404, () -> channel.queueDeclarePassive(first));
        assertRefused(404, () -> channel.exchangeDeclarePassive(first));
    }

    @Test
    void anExclusiveConsumerKeepsOthersOutUntilItEnds() throws Exception {
        Channel owner = open(factory());
        owner.queueDeclare(first, true, false, false, null);
        owner.basicConsume(first, true, "only", false, true, null, new DefaultConsumer(owner));
        assertRefused(403, () -> consume(first, Map.of()));

        owner.basicCancel("only");

        publish("", first, properties(), "1");
        assertThat(next(consume(first, Map.of())).getBody()).containsExactly('1');
    }

    @Test
    void removesLineBreaksFromNames() throws Exception {
        String line = first + "\r\n";
        channel.exchangeDeclare(line, "direct");
        channel.queueDeclare(line, false, true, false, null);
        channel.queueBind(line, line, "a");

        send("a");

        assertThat(drain(first)).containsExactly("a");
    }

    @Test
    void refusesALifetimeWithAFraction() throws Exception {
        assertRefused(406, () -> channel.queueDeclare(first, true, false, false, Map.of("x-message-ttl", 1.5)));
    }

    @Test
    void anExclusiveQueueIsLockedAndEndsWithItsConnection() throws Exception {
        String queue = channel.queueDeclare().getQueue();
        assertThatThrownBy(() -> open(factory()).queueDeclarePassive(queue)).hasStackTraceContaining("reply-code=405");
        channel.getConnection().close();
        assertThatThrownBy(() -> open(factory()).queueDeclarePassive(queue)).hasStackTraceContaining("reply-code=404");
    }

    @Test
    void refusesWhatIsNotBuiltAndNamesTheAlternative() {
        assertThatThrownBy(() -> open(factory()).exchangeDeclare(first, "x-delayed-message"))
                .hasStackTraceContaining("$delayed/SECONDS");
        assertThatThrownBy(() -> open(factory()).queueDeclare("", false, true, true, Map.of("x-consumer-timeout", 5)))
                .hasStackTraceContaining("reply-code=406")
                .hasStackTraceContaining("amqpConsumerTimeoutSeconds");
    }
}
