// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sync master without its slave stores each message. Before RocketMQ 5.0 it returns SLAVE_NOT_AVAILABLE. */
@Tag("slow")
@Tag(RocketMqUnderTest.ANY)
final class SyncMasterTest {

    @Test
    void acknowledgesAndDeliversEachMessageOnceWithoutTheSlave(@TempDir Path folder) throws Exception {
        try (RocketMqUnderTest.Killable broker = RocketMqUnderTest.killable(folder, "brokerRole=SYNC_MASTER")) {
            broker.start();
            try (GatewayUnderTest gateway = GatewayUnderTest.beside(broker.nameServer())) {
                List<String> received = new CopyOnWriteArrayList<>();
                MqttClient subscriber = gateway.paho();
                subscriber.subscribe("sync/+", 1, (topic, message) -> received.add(message.toString()));
                MqttClient publisher = gateway.paho();
                for (String payload : List.of("first", "second", "last")) {
                    publisher.publish("sync/x", payload.getBytes(StandardCharsets.UTF_8), 1, false); // waits for PUBACK
                }
                await().atMost(20, SECONDS)
                        .until(() ->
                                received.contains("last")); // messages arrive in order, so all copies would be there
                assertThat(received).containsExactly("first", "second", "last");
                assertThat(gateway.metric("mqtt_store_retries_total")).isZero();
                publisher.disconnect();
                subscriber.disconnect();
            }
        }
    }
}
