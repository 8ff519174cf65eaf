// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.rocketmq.mqtt.cs.ClientLimits;
import org.apache.rocketmq.mqtt.cs.ConformanceRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The conformance tests of mqtt-cs over TCP, against a gateway with real metadata and the example store. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "elsewhere, bytes on the loopback interface arrive after their write")
final class OwnStoreConformanceTest {

    @Test
    void passesAllTestsThatSpeakOnlyMqtt() throws Exception {
        GatewayUnderTest gateway = ExampleStore.gateway(Map.of(
                "MQTT_EXTENSION",
                ObservedGateway.class.getName(),
                "MQTT_NETTY_WORKER_THREAD_NUM",
                "1",
                "MQTT_STATISTICS",
                "false", // a subscriber of $SYS/# would get figures
                "MQTT_FLAP_CONNECTS",
                "0",
                "MQTT_MAX_TOPIC_LENGTH",
                Integer.toString(ClientLimits.DEFAULTS.maxTopicLength())));
        try (gateway) {
            ConformanceRun.Result result = ConformanceRun.against(ObservedGateway.STARTED.get());

            assertThat(result.failures()).isEmpty();
            assertThat(result.passed())
                    .as("passed, beside %d left out", result.leftOut())
                    .isGreaterThan(400);
        } finally {
            ObservedGateway.STARTED.remove();
        }
    }
}
