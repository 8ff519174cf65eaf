// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Serial;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;

final class PublishHistoryTest {

    private final PublishHistory history = new PublishHistory();

    @Test
    void subscribersReadTheFirstMessageToATopicAtABroker() {
        assertThat(history.stored(message("a", 1), "broker-a")).isFalse();
        assertThat(history.stored(message("a", 1), "broker-a")).isTrue();
        assertThat(history.stored(message("a", 1), "broker-b")).isFalse();
        assertThat(history.stored(message("b", 1), "broker-b")).isFalse();
        assertThat(history.stored(message("a", 0), "broker-b")).isTrue();
    }

    @Test
    void aForgottenTopicBeginsAnotherSeries() {
        TopicName topic = new TopicName("a");
        assertThat(history.nextSerial(topic, "first")).isEqualTo(new Serial("first", 0));
        assertThat(history.afterDelivery(true).nextSerial(topic, "second")).isEqualTo(new Serial("first", 1));
        for (int i = 0; i < PublishHistory.MOST; i++) {
            assertThat(history.nextSerial(new TopicName("b" + i), "k" + i).number())
                    .isZero();
        }
        assertThat(history.nextSerial(topic, "third")).isEqualTo(new Serial("third", 0));
    }

    @Test
    void subscribersReadMessagesOfQos2() {
        history.stored(message("a", 2), "broker-a");
        assertThat(history.stored(message("a", 2), "broker-a")).isFalse();
        assertThat(history.stored(message("a", 1), "broker-a")).isTrue();
    }

    @Test
    void subscribersReadTheMessageAfterAFailure() {
        history.failed(new TopicName("a"));
        history.stored(message("a", 1), "broker-a");
        history.failed(new TopicName("a"));
        assertThat(history.stored(message("a", 1), "broker-a")).isFalse();
    }

    @Test
    void forgetsTheOldestTopics() {
        for (int i = 0; i <= PublishHistory.MOST; i++) {
            history.stored(message("t" + i, 1), "broker-a");
        }
        assertThat(history.stored(message("t1", 1), "broker-a")).isTrue();
        assertThat(history.stored(message("t0", 1), "broker-a")).isFalse();
    }

    private static Message message(String topic, int qos) {
        return new Message(new TopicName(topic), Payload.EMPTY, Qos.of(qos), false, null);
    }
}
