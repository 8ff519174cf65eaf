// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Test;

final class DeviceMessageTest {

    @Test
    void findsThePayloadBehindTheTopicAndTheProperties() {
        assertThat(read("21.5", Map.of("originMqttTopic", "a/b"))).isEqualTo(new DeviceMessage("a/b", "21.5"));
        assertThat(read("{}21.5", Map.of("originMqttTopic", "a/b", "mqttPropertiesInBody", "2")))
                .isEqualTo(new DeviceMessage("a/b", "21.5"));
        assertThat(read("a/é{}21.5", Map.of("mqttTopicInBody", "4", "mqttPropertiesInBody", "2")))
                .isEqualTo(new DeviceMessage("a/é", "21.5"));
        assertThat(read("a/b\0", Map.of("mqttTopicInBody", "3", "IS_EMPTY_MSG", "true")))
                .isEqualTo(new DeviceMessage("a/b", ""));
    }

    private static DeviceMessage read(String body, Map<String, String> properties) {
        Message message = new Message("a", body.getBytes(StandardCharsets.UTF_8));
        properties.forEach(message::putUserProperty);
        return DeviceMessage.of(message);
    }
}
