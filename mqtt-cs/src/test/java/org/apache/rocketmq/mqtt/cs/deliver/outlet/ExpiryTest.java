// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.outlet;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExpiryTest {

    @ParameterizedTest
    @CsvSource({
        "never, 0, 0, 0",
        "interval 0, 99990, 0, 101990",
        "interval 1, 100990, 0, 102000",
        "a longer interval is not extended, 103000, 0, 103000",
        "stored late, 99000, 0, 101000",
        "added to its queue too late, 96000, 0, 98000",
        "stored after an outage, 40000, 0, 42000",
        "copy in the retry queue, 99990, 1, 99990"
    })
    void aConnectedSubscriberHasTimeToTakeAMessage(String what, long expiresAt, int attempts, long expected) {
        Message message = new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null)
                .with(PublishProperties.NONE.expiringAt(expiresAt));
        assertThat(Expiry.whileConnected(new StoredMessage(message, 0, 0, 100_000, attempts)))
                .as(what)
                .isEqualTo(expected);
    }
}
