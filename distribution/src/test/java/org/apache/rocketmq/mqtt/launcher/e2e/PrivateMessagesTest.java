// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.junit.jupiter.api.Test;

/** A message to one client reaches it once, and reaches no other subscriber. */
final class PrivateMessagesTest {

    private final String first = GatewayUnderTest.fresh();
    private final List<String> own = new CopyOnWriteArrayList<>();
    private final List<String> others = new CopyOnWriteArrayList<>();

    @Test
    void deliversMessagesOfAllSendersOnlyToTheAddressee() throws Exception {
        try (GatewayUnderTest gateway =
                GatewayUnderTest.beside(RocketMqUnderTest.nameServer(), Map.of("MQTT_FEED_TOPICS", first))) {
            MqttClient addressee = subscriber(gateway, own);
            String topic = first + "/p2p/" + addressee.getClientId();
            MqttClient other = subscriber(gateway, others);
            other.subscribe(new String[] {topic, "$share/g/" + first + "/#"});

            addressee.publish(topic, "device".getBytes(UTF_8), 1, false);
            publishByHttp(gateway, topic);
            leaveAWill(gateway, topic);
            await().atMost(20, SECONDS).until(() -> own.size() == 3);
            publishAsService(gateway, topic);

            String end = first + "/end end";
            await().atMost(60, SECONDS).untilAsserted(() -> {
                assertThat(others).containsExactly(end, end);
                assertThat(own)
                        .containsExactlyInAnyOrder(
                                topic + " device", topic + " http", topic + " will", topic + " service", end);
            });
            addressee.disconnect();
            other.disconnect();
        }
    }

    private MqttClient subscriber(GatewayUnderTest gateway, List<String> received) throws Exception {
        MqttClient client = gateway.paho();
        client.setCallback(new Collecting(received));
        client.subscribe(first + "/#", 1);
        return client;
    }

    private static void publishByHttp(GatewayUnderTest gateway, String topic) throws Exception {
        String json = "{\"topic\":\"" + topic + "\",\"payload\":\"http\",\"qos\":1}";
        gateway.api().done("POST", "/publish", json, "Content-Type", "application/json");
    }

    /** The gateway publishes the will when another connection takes the client id. */
    private void leaveAWill(GatewayUnderTest gateway, String topic) {
        gateway.hive(first)
                .connectWith()
                .willPublish()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("will".getBytes(UTF_8))
                .applyWillPublish()
                .send();
        Mqtt3BlockingClient successor = gateway.hive(first);
        successor.connect();
        successor.disconnect();
    }

    /** An ordinary message follows in the same queue, so that subscribers get it last. */
    private void publishAsService(GatewayUnderTest gateway, String topic) throws Exception {
        DefaultMQProducer service = new DefaultMQProducer("service-" + first, RocketMqUnderTest.service());
        SdkClients.start(service, gateway.nameServer());
        try {
            Message addressed = new Message(first, "service".getBytes(UTF_8));
            addressed.putUserProperty("originMqttTopic", topic);
            Message end = new Message(first, "end".getBytes(UTF_8));
            end.putUserProperty("originMqttTopic", first + "/end");
            service.send(end, service.send(addressed).getMessageQueue());
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
    }
}
