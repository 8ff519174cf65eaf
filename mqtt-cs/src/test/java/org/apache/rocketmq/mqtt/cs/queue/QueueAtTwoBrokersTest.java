// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import static org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy.UNLIMITED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A queue with messages at two brokers: the topics {@code a} and {@code b} are at different ones. */
final class QueueAtTwoBrokersTest extends QueueTestBase {
    @Override
    int brokers() {
        return 2;
    }

    private User declare(long maxLength) {
        User user = declare(new QueueSettings(
                true, false, "", 0, 0, new QueuePolicy(null, false, maxLength, UNLIMITED, UNLIMITED, 0, false)));
        user.bind("b");
        return user;
    }

    @Test
    void dropsTheOldestMessagesOfAllBrokers() {
        declare(4);
        store("a", "1", "2", "3", "4");
        long stored = System.currentTimeMillis();
        Awaitility.await().until(() -> System.currentTimeMillis() > stored);

        for (String each : List.of("5", "6", "7")) {
            fakes.store.append(new Message(new TopicName("b"), Payload.ofUtf8(each), Qos.AT_LEAST_ONCE, false, null));
        }

        run();

        assertThat(consumer(there, 9).drain()).containsExactlyInAnyOrder("4", "5", "6", "7");
        assertThat(fakes.meters.discarded("queue_max_length")).isEqualTo(3);
    }

    @Test
    void messagesOfOneBrokerExpireWhileThoseOfTheOtherWait() {
        declare(100);
        store("a", "1", "2", "3");

        for (int i = 0; i < 10; i++) {
            fakes.store.append(new Message(new TopicName("b"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null)
                    .with(PublishProperties.NONE.expiringAt(1)));
        }
        run();

        assertThat(fakes.meters.discarded("message_expired")).isEqualTo(10);
    }
}
