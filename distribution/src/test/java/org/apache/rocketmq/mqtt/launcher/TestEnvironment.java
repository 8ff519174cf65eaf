// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;

/** Environment variables for gateways in tests. */
final class TestEnvironment {

    private TestEnvironment() {}

    /** A gateway on free ports of 127.0.0.1, with the RocketMQ that all tests share. */
    static Map<String, String> ofGateway(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(Map.of(
                "MQTT_AUTH", "anonymous",
                "MQTT_BIND_ADDRESS", "127.0.0.1",
                "MQTT_MQTT_PORT", "0",
                "MQTT_EXPORTER_PORT", "0"));
        if (!more.containsKey("MQTT_STORE_CLASS")) {
            all.put("MQTT_NAMESRV_ADDR", SharedRocketMq.get().namesrvAddr());
            all.put("MQTT_OPEN_TOPICS", "*"); // the gateways of other tests have created topics
        }
        all.putAll(more);
        return all;
    }
}
