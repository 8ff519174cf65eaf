// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SpecialTopicsTest {
    @ParameterizedTest
    @CsvSource({
        "$SYS/uploadToken, a JWT",
        "$file/1/init, not supported",
        "$stream/a/b, for subscriptions",
        "$delayed/5, expected: $delayed/SECONDS/TOPIC",
        "$delayed/-1/a, expected: $delayed/SECONDS/TOPIC",
        "$delayed/1.5/a, expected: $delayed/SECONDS/TOPIC",
        "$delayed/42949670/a, at most 42949669",
        "$delayed/1900000000000/a, a Unix time in seconds",
        "$delayed/1/$delayed/1/a, cannot be delayed",
        "$delayed/1/$SYS/uploadToken, a JWT"
    })
    void refusesTopics(String topic, String reason) {
        assertThat(SpecialTopics.faultOf(new TopicName(topic), InstantSource.system()))
                .contains(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "$exclusive/a, a shared subscription",
        "$share/g/$events/#, with a rule that allows it",
        "$delayed/#, for publishers",
        "$amqp/#, are private",
        "$amqp/+/+/+/+, are private",
        "$share/g/$amqp/amq.default/amq/gen/+, are private",
        "$stream/name, expected: $stream/NAME/FILTER",
        "$s/earliest/#, without a wildcard",
        "$s/soon/a, not a start",
        "$share/g/$s/earliest/a, one client",
        "$reply/$api/+, for gateways"
    })
    void refusesFilters(String filter, String reason) {
        assertThat(SpecialTopics.faultOfSubscription(new TopicFilter(filter), null))
                .contains(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/$delayed/1", "$files/a", "$quality", "$SYS/uploadTokens", "$shadow/a", "$aws/things"})
    void leavesOtherNamesAlone(String text) {
        assertThat(SpecialTopics.faultOf(new TopicName(text))).isNull();
        assertThat(SpecialTopics.faultOfSubscription(new TopicFilter(text), null))
                .isNull();
    }
}
