// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.apache.rocketmq.mqtt.common.internal.topic.ExchangeTopics;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressesTest {

    @ParameterizedTest
    @CsvSource({
        "amq.topic, demo.room.1, demo/room/1",
        "amq.topic, .a., /a/",
        "amq.topic, spBv1.0/g/NDATA, spBv1.0/g/NDATA",
        "'', jobs.eu, $amqp/amq.default/jobs/eu",
        "amq.default, jobs, $amqp/amq%2Edefault/jobs",
        "logs, '', $amqp/logs",
        "logs, ., $amqp/logs//",
        "a/b.c, +#/%.*, $amqp/a%2Fb.c/%2B%23%2F%25/*",
        "p2p, pump, $amqp/p%32p/pump"
    })
    void mapsKeysToTopicsAndBack(String exchange, String key, String topic) {
        assertThat(Addresses.topicOf(exchange, key).value()).isEqualTo(topic);
        assertThat(ExchangeTopics.exchangeOf(topic)).isEqualTo(exchange);
        assertThat(Addresses.routingKeyOf(topic)).isEqualTo(key);
    }

    @Test
    void keepsAnyNameInOtherExchanges() {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            String exchange = name(random);
            String key = name(random);
            TopicName topic = Addresses.topicOf(exchange, key);
            TopicFilter binding = Addresses.filterOf(exchange, false, key);

            assertThat(topic.addressee()).isNull();
            assertThat(binding).isEqualTo(TopicFilter.exactly(topic));
            assertThat(ExchangeTopics.exchangeOf(binding.value())).isEqualTo(exchange);
            assertThat(Addresses.routingKeyOf(topic.value())).isEqualTo(key);
        }
    }

    private static String name(Random random) {
        List<String> parts = List.of("p2p", ".", "/", "+", "#", "*", "%", "2F", "\0", "\u0085", "é", "😀");
        StringBuilder name = new StringBuilder();
        random.ints(random.nextInt(5), 0, parts.size()).forEach(i -> name.append(parts.get(i)));
        return name.toString();
    }

    @ParameterizedTest
    @CsvSource({
        "amq.topic, a.*.c, a.b.c, true",
        "amq.topic, a.#, a, true",
        "amq.topic, a/+, a.b, true",
        "amq.topic, a/*, a.b, false",
        "logs, #, '', true",
        "logs, *, '', false",
        "logs, *, a/b, true",
        "logs, +, a, false",
        "logs, a#, a#, true",
        "logs, a.*, a.b.c, false"
    })
    void bindingsMatchKeys(String exchange, String binding, String key, boolean matches) {
        assertThat(Addresses.filterOf(exchange, true, binding).matches(Addresses.topicOf(exchange, key)))
                .isEqualTo(matches);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$queue-mark.#",
                "$dotted.*.a",
                "$amqp.#",
                "$amqp/amq.default/q",
                "$share/g/$amqp/#",
                "$queue.a",
                "$delayed.1.a",
                "$stream/s/a"
            })
    void refusesBindingsOfDevices(String key) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.filterOf("amq.topic", true, key))
                .withMessageContaining("(expected: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"$amqp.logs.a", "$delayed.1.$amqp.logs.a", "$delayed.x"})
    void refusesKeysOfDevices(String key) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.topicOf("amq.topic", key))
                .withMessageContaining("(expected: ");
        assertThatIllegalArgumentException().isThrownBy(() -> Addresses.topicOf("", "amq.reply-topic." + key));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a/b",
                "/v1.0/%2E/",
                "a",
                "$amqp/amq.default/amq/gen-1",
                "$amqp/amq.default/a%2Fb",
                "$amqp/amq.default/amq/reply-topic/a"
            })
    void bothReplyAddressesLeadToTheResponseTopic(String text) {
        TopicName topic = new TopicName(text);
        String replyTo = Objects.requireNonNull(Addresses.replyToOf(topic));

        assertThat(replyTo).doesNotContain("/");
        assertThat(Addresses.topicOf("", replyTo)).isEqualTo(topic);
        assertThat(Addresses.topicOf("amq.topic", Objects.requireNonNull(Addresses.replyKeyOf(topic))))
                .isEqualTo(topic);
    }

    @Test
    void offersNoReplyAddressThatFails() {
        assertThat(Addresses.replyToOf(new TopicName("$SYS/brokers/a"))).isNull();
        assertThat(Addresses.replyKeyOf(new TopicName("a.b"))).isNull();
        assertThat(Addresses.replyToOf(new TopicName("$amqp/logs/a"))).isNull();
        assertThat(Addresses.replyToOf(new TopicName("a".repeat(250)))).isNull();
    }
}
