// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Several nodes read the topics of backend services, each a share, and take over the share of a node that stops. */
final class BackendReaderShardsTest {

    private static final int TOPICS = 8;

    private final String prefix = "t" + UUID.randomUUID().toString().replace("-", "");
    private final TestGateways gateways = new TestGateways();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();
    private final DefaultMQProducer service = new DefaultMQProducer("backend-service-" + prefix);

    @BeforeEach
    void startService() throws MQClientException {
        SdkClients.start(service, SharedRocketMq.get().namesrvAddr());
    }

    @AfterEach
    void stop() {
        subscribers.forEach(Subscriber::close);
        gateways.close();
        SdkClients.inBackground(service::shutdown);
    }

    @Test
    void deliversEachMessageOnceFromAnyNode() throws Exception {
        Gateway a = gateways.start("gateway-a");
        Gateway b = gateways.start("gateway-b");
        subscribe(a);
        subscribe(b);
        send(40);
        awaitEachMessageOnce();
        // once, by the node that reads the topic
        await().atMost(20, SECONDS)
                .untilAsserted(() -> assertThat(
                                a.meters.count("mqtt_store_dispatched") + b.meters.count("mqtt_store_dispatched"))
                        .isEqualTo(40));
    }

    @Test
    void continuesOnAnotherNodeAfterTheLeaseOfOneExpired() throws Exception {
        Gateway a = gateways.start("gateway-a");
        Gateway b = gateways.start("gateway-b");
        subscribe(b);
        send(40);
        a.member.leaseIsSure(false);
        send(40);
        gateways.cluster().kill(a.name);
        send(40);
        awaitEachMessageOnce();
    }

    @Test
    void continuesAtTheSamePositionOnANewNode() throws Exception {
        Gateway a = gateways.start("gateway-a");
        subscribe(a);
        send(40);
        Gateway b = gateways.start("gateway-b");
        send(40);
        Gateway c = gateways.start("gateway-c");
        send(40);
        b.close();
        gateways.cluster().kill(b.name);
        send(40);
        awaitEachMessageOnce();
        await().atMost(20, SECONDS)
                .untilAsserted(() ->
                        assertThat(c.meters.count("mqtt_store_dispatched")).isPositive());
    }

    /** The producer rotates over the queues. One of the two nodes does not read the topic itself. */
    @Test
    void keepsTheOrderOfPlainSendsAcrossTopicsAndToOneClient() throws Exception {
        Gateway a = gateways.start("gateway-a");
        Gateway b = gateways.start("gateway-b");
        subscribers.addAll(List.of(a.subscribe(prefix + "/cmd/+"), b.subscribe(prefix + "/cmd/+"), b.connect(prefix)));

        for (int i = 0; i < 100; i++) {
            sent.add(Integer.toString(i));
            sendTo(prefix + "/cmd/" + i % 3, sent.get(i));
        }
        for (String body : sent) {
            sendTo(prefix + "/p2p/" + prefix, body);
        }

        for (Subscriber subscriber : subscribers) {
            await().atMost(60, SECONDS).until(() -> subscriber.payloads().size() >= sent.size());
            assertThat(subscriber.payloads()).isEqualTo(sent);
        }
    }

    private void sendTo(String mqttTopic, String body) throws Exception {
        MessageExt message = new MessageExt();
        message.setTopic(prefix);
        message.putUserProperty("originMqttTopic", mqttTopic);
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        service.send(message);
    }

    private void subscribe(Gateway gateway) throws Exception {
        for (int i = 0; i < TOPICS; i++) {
            subscribers.add(gateway.subscribe(prefix + i));
        }
    }

    private void awaitEachMessageOnce() {
        for (int i = 0; i < subscribers.size(); i++) {
            Subscriber subscriber = subscribers.get(i);
            String topic = prefix + i % TOPICS;
            List<String> expected =
                    sent.stream().filter(body -> body.startsWith(topic + ":")).toList();
            await().atMost(60, SECONDS)
                    .untilAsserted(() -> assertThat(subscriber.payloads()).containsExactlyElementsOf(expected));
        }
    }

    private void send(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            String topic = prefix + i % TOPICS;
            String body = topic + ":" + sent.size();
            MessageExt message = new MessageExt();
            message.setTopic(topic);
            message.setBody(body.getBytes(StandardCharsets.UTF_8));
            service.send(message);
            sent.add(body);
        }
    }
}
