// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import java.util.Map;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;

/** Messages for RocketMQ's SDK. */
final class ServiceMessages {
    private ServiceMessages() {}

    /** @param properties may have names that the SDK reserves */
    static Message of(String topic, byte[] body, Map<String, String> properties) {
        Message message = new Message(topic, body);
        properties.forEach((name, value) -> MessageAccessor.putProperty(message, name, value));
        return message;
    }
}
