// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group of an MQTT 3.1.1 client and an MQTT 5.0 client of different makers, at two gateways. */
@Tag("slow")
final class SharedSubscriptionTest {

    private static final int PATIENCE_SECONDS = 60;
    private static final int MESSAGES = 200;

    private final String first = GatewayUnderTest.fresh();
    private final List<String> ofPaho = new CopyOnWriteArrayList<>();
    private final List<String> ofHive = new CopyOnWriteArrayList<>();

    @Test
    void sharesMessagesAndContinuesAtTheOtherGatewayAfterAKill(@TempDir Path folder) throws Exception {
        String nameServer = RocketMqUnderTest.nameServer();
        try (MetaGroup group = MetaGroup.start(folder, 1, Map.of("MQTT_NODE_LEASE_MS", "2000"));
                GatewayProcess one = new GatewayProcess(folder.resolve("one"), nameServer, group.keys());
                GatewayProcess two = new GatewayProcess(folder.resolve("two"), nameServer, group.keys())) {
            one.start();
            two.start();
            MqttClient paho = paho(one, "member");
            paho.setCallback(new Collecting(ofPaho));
            paho.subscribe("$share/workers/" + first + "/#", 1);
            Mqtt5AsyncClient hive = hive(two);
            try (MqttClient publisher = paho(two, "publisher")) {
                publish(publisher, 0);
                await().atMost(PATIENCE_SECONDS, SECONDS).until(() -> all().size() == MESSAGES);
                assertThat(ofPaho.size() + ofHive.size()).isEqualTo(MESSAGES);
                assertThat(ofPaho).isNotEmpty();
                assertThat(ofHive).isNotEmpty();
                assertThat(one.page("/status").text()).contains("group $share/workers/" + first + "/# members=2 ");

                one.kill();
                publish(publisher, MESSAGES);
                await().atMost(PATIENCE_SECONDS, SECONDS).until(() -> all().size() == 2 * MESSAGES);
                publisher.disconnect();
            }
            hive.disconnect().get(PATIENCE_SECONDS, SECONDS);
            paho.close(true);
        }
    }

    private Set<String> all() {
        Set<String> all = new HashSet<>(ofPaho);
        all.addAll(ofHive);
        return all;
    }

    private void publish(MqttClient publisher, int from) throws Exception {
        for (int i = from; i < from + MESSAGES; i++) {
            publisher.publish(first + "/" + i % 7, Integer.toString(i).getBytes(UTF_8), 1, false);
        }
    }

    private static MqttClient paho(GatewayProcess gateway, String clientId) throws Exception {
        MqttClient client = new MqttClient("tcp://127.0.0.1:" + gateway.port(), clientId, new MemoryPersistence());
        MqttConnectOptions options = new MqttConnectOptions();
        options.setConnectionTimeout(PATIENCE_SECONDS);
        client.setTimeToWait(PATIENCE_SECONDS * 1_000L);
        client.connect(options);
        return client;
    }

    private Mqtt5AsyncClient hive(GatewayProcess gateway) throws Exception {
        Mqtt5AsyncClient client = Mqtt5Client.builder()
                .serverHost("127.0.0.1")
                .serverPort(gateway.port())
                .identifier("hive")
                .buildAsync();
        client.connect().get(PATIENCE_SECONDS, SECONDS);
        client.publishes(
                MqttGlobalPublishFilter.ALL,
                publish -> ofHive.add(publish.getTopic() + " " + new String(publish.getPayloadAsBytes(), UTF_8)));
        client.subscribeWith()
                .topicFilter("$share/workers/" + first + "/#")
                .qos(MqttQos.AT_LEAST_ONCE)
                .send()
                .get(PATIENCE_SECONDS, SECONDS);
        return client;
    }
}
