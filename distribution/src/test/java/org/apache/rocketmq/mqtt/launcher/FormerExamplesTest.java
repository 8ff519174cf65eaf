// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.launcher.e2e.ExampleStore;
import org.apache.rocketmq.mqtt.launcher.e2e.RestApi;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the plug-ins that the manual of 2.2.0 shows, as they were compiled against 2.2.0. */
final class FormerExamplesTest {

    private static final String EXAMPLES = "examples-of-2.2.0.jar";

    @TempDir
    private Path home;

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    @Test
    void theAuthenticatorTheAuthorizerAndTheStoreServeClients() throws Exception {
        Path properties = Files.writeString(home.resolve("plugin.properties"), "prefix=car-\n");
        Map<String, String> keys = Map.of(
                "MQTT_AUTH",
                "org.example.SerialNumbers",
                "MQTT_AUTH_PLUGIN_FILE",
                properties.toString(),
                "MQTT_ACL_CLASS",
                "org.example.OwnTopics",
                "MQTT_STORE_CLASS",
                ExampleStore.NAME);
        try (RecordedJar jar = new RecordedJar(EXAMPLES);
                Gateway gateway = jar.start(home, keys);
                MqttClient car = client(gateway, "car-7")) {
            assertThat(refusalOf(car, "8")).isEqualTo(MqttException.REASON_CODE_FAILED_AUTHENTICATION);
            car.connect(login("7"));
            assertThat(car.subscribeWithResponse(new String[] {"car-7/#", "news/#", "car-8/#"}, new int[] {1, 1, 1})
                            .getGrantedQos())
                    .containsExactly(1, 1, 0x80);

            car.publish("car-7/speed", "50".getBytes(UTF_8), 2, false);
            assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo("car-7/speed 50");

            car.disconnect();
            RestApi.of(gateway, home).done("POST", "/publish?topic=news/roads&qos=1", "ice");
            car.connect(login("7"));
            assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo("news/roads ice");
            car.disconnect();
        }
    }

    @Test
    void theExtensionReplacesTheAuthenticator() throws Exception {
        Map<String, String> keys = Map.of(
                "MQTT_AUTH", "org.example.SerialNumbers", // it would refuse the password
                "MQTT_EXTENSION", "org.example.OurGateway",
                "MQTT_STORE_CLASS", ExampleStore.NAME);
        try (RecordedJar jar = new RecordedJar(EXAMPLES);
                Gateway gateway = jar.start(home, keys);
                MqttClient device = client(gateway, "sn-7")) {
            device.connect(login("8"));

            assertThat(RestApi.of(gateway, home).done("GET", "/clients/sn-7", ""))
                    .contains("\"anna\"");
            device.disconnect();
        }
    }

    private MqttClient client(Gateway gateway, String clientId) throws MqttException {
        MqttClient client =
                new MqttClient("tcp://127.0.0.1:" + gateway.mqttAddress().getPort(), clientId, new MemoryPersistence());
        client.setTimeToWait(30_000);
        client.setCallback(new MqttCallback() {
            @Override
            public void messageArrived(String topic, MqttMessage message) {
                received.add(topic + " " + new String(message.getPayload(), UTF_8));
            }

            @Override
            public void connectionLost(Throwable cause) {
                received.add("lost: " + cause);
            }

            @Override
            public void deliveryComplete(IMqttDeliveryToken token) {}
        });
        return client;
    }

    private static int refusalOf(MqttClient client, String password) {
        return catchThrowableOfType(MqttException.class, () -> client.connect(login(password)))
                .getReasonCode();
    }

    private static MqttConnectOptions login(String password) {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
        options.setCleanSession(false);
        options.setUserName("anna");
        options.setPassword(password.toCharArray());
        return options;
    }
}
