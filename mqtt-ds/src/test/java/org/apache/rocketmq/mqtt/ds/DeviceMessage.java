// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** Messages of devices, for tests that also use the messages of the RocketMQ SDK. */
final class DeviceMessage {
    private DeviceMessage() {}

    static Message of(String topic, String text, Qos qos) {
        return new Message(new TopicName(topic), Payload.ofUtf8(text), qos, false, new ClientId("device"));
    }

    static Message of(TopicName topic, String text, PublishProperties properties) {
        return new Message(topic, Payload.ofUtf8(text), Qos.AT_LEAST_ONCE, false, new ClientId("device"))
                .with(properties);
    }
}
