// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import java.nio.charset.StandardCharsets;
import org.apache.rocketmq.common.message.Message;

/** The MQTT topic and the payload, as text, of a RocketMQ message from a device. */
record DeviceMessage(String topic, String payload) {

    /** The body is the payload, unless the topic or the properties are too large for RocketMQ: they then come first. */
    static DeviceMessage of(Message message) {
        byte[] body = message.getBody();
        int topicEnd = length(message, DeviceProperty.TOPIC_IN_BODY);
        int start = topicEnd + length(message, DeviceProperty.PROPERTIES_IN_BODY);
        boolean isEmpty = Boolean.parseBoolean(message.getProperty(DeviceProperty.EMPTY));
        return new DeviceMessage(
                topicEnd == 0
                        ? message.getProperty(DeviceProperty.TOPIC)
                        : new String(body, 0, topicEnd, StandardCharsets.UTF_8),
                isEmpty ? "" : new String(body, start, body.length - start, StandardCharsets.UTF_8));
    }

    private static int length(Message message, String property) {
        String length = message.getProperty(property);
        return length == null ? 0 : Integer.parseInt(length);
    }
}
