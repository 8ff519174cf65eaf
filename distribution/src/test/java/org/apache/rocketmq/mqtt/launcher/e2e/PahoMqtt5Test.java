// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Eclipse Paho for Java with MQTT 5.0 and its default settings. */
@ExtendWith(GatewayExtension.class)
final class PahoMqtt5Test {

    private static final int PATIENCE_SECONDS = 20;
    private static final int MESSAGES = 40;

    /** More than the gateway has topic aliases. */
    private static final int TOPICS = 20;

    private final String first = GatewayUnderTest.fresh();
    private final List<MqttClient> clients = new ArrayList<>();
    private final GatewayUnderTest gateway;

    PahoMqtt5Test(GatewayUnderTest gateway) {
        this.gateway = gateway;
    }

    @AfterEach
    void close() throws MqttException {
        for (MqttClient client : clients) {
            if (client.isConnected()) {
                client.disconnect();
            }
            client.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void messagesToSeveralTopicsArriveInOrder(int qos) throws Exception {
        Inbox inbox = new Inbox();
        connect(inbox, new MqttConnectionOptions()).subscribe(first + "/#", qos);
        inbox.expect(publish(qos));
    }

    @Test
    void aSessionGetsItsBacklogInOrder() throws Exception {
        MqttConnectionOptions options = new MqttConnectionOptions();
        options.setCleanStart(false);
        options.setSessionExpiryInterval(600L);
        Inbox inbox = new Inbox();
        MqttClient device = connect(inbox, options);
        device.subscribe(first + "/#", 1);
        device.disconnect();
        List<String> backlog = publish(1);
        assertThat(device.connectWithResult(options).getSessionPresent()).isTrue();
        inbox.expect(backlog);
    }

    @Test
    void aRequestGetsItsReply() throws Exception {
        Inbox requests = new Inbox();
        Inbox replies = new Inbox();
        MqttClient service = connect(requests, new MqttConnectionOptions());
        MqttClient device = connect(replies, new MqttConnectionOptions());
        service.subscribe(first + "/time", 1);
        device.subscribe(first + "/reply", 1);
        MqttProperties properties = new MqttProperties();
        properties.setResponseTopic(first + "/reply");
        properties.setCorrelationData(new byte[] {0, 7});
        properties.setUserProperties(List.of(new UserProperty("zone", "UTC")));
        device.publish(first + "/time", new MqttMessage(new byte[0], 1, false, properties));

        MqttProperties request = requests.take().message().getProperties();
        assertThat(request.getUserProperties()).containsExactly(new UserProperty("zone", "UTC"));
        MqttProperties answer = new MqttProperties();
        answer.setCorrelationData(request.getCorrelationData());
        service.publish(request.getResponseTopic(), new MqttMessage("noon".getBytes(UTF_8), 1, false, answer));

        Arrival reply = replies.take();
        assertThat(reply.text()).isEqualTo(first + "/reply noon");
        assertThat(reply.message().getProperties().getCorrelationData()).containsExactly(0, 7);
    }

    @Test
    void aWillFollowsTheRetainedState() throws Exception {
        MqttConnectionOptions options = new MqttConnectionOptions();
        options.setWill(first + "/state", new MqttMessage("off".getBytes(UTF_8), 1, true, new MqttProperties()));
        MqttClient device = connect(new Inbox(), options);
        device.publish(first + "/state", "on".getBytes(UTF_8), 1, true);
        Inbox inbox = new Inbox();
        connect(inbox, new MqttConnectionOptions()).subscribe(first + "/state", 1);
        Arrival state = inbox.take();
        assertThat(state.text()).isEqualTo(first + "/state on");
        assertThat(state.message().isRetained()).isTrue();

        device.disconnectForcibly(0, 1, false);
        inbox.expect(List.of(first + "/state off"));
    }

    private MqttClient connect(Inbox inbox, MqttConnectionOptions options) throws MqttException {
        MqttClient client = new MqttClient(gateway.url(), GatewayUnderTest.fresh(), new MemoryPersistence());
        clients.add(client);
        client.setTimeToWait(SECONDS.toMillis(PATIENCE_SECONDS));
        client.setCallback(inbox);
        client.connect(options);
        return client;
    }

    /** Returns the messages as {@link Arrival#text()} has them. */
    private List<String> publish(int qos) throws MqttException {
        MqttClient publisher = connect(new Inbox(), new MqttConnectionOptions());
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < MESSAGES; i++) {
            String topic = first + "/" + i % TOPICS;
            publisher.publish(topic, Integer.toString(i).getBytes(UTF_8), qos, false);
            sent.add(topic + " " + i);
        }
        return sent;
    }

    private record Arrival(String topic, MqttMessage message) {
        String text() {
            return topic + " " + new String(message.getPayload(), UTF_8);
        }
    }

    /** The messages of one client. */
    private static final class Inbox implements MqttCallback {
        private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
        private volatile String trouble = "no error";

        Arrival take() throws InterruptedException {
            return Objects.requireNonNull(arrivals.poll(PATIENCE_SECONDS, SECONDS), () -> "no message, " + trouble);
        }

        void expect(List<String> messages) throws InterruptedException {
            for (String message : messages) {
                assertThat(take().text()).isEqualTo(message);
            }
        }

        @Override
        public void messageArrived(String topic, MqttMessage message) {
            arrivals.add(new Arrival(topic, message));
        }

        @Override
        public void disconnected(MqttDisconnectResponse response) {
            trouble = response.toString();
        }

        @Override
        public void mqttErrorOccurred(MqttException exception) {
            trouble = exception.toString();
        }

        @Override
        public void deliveryComplete(IMqttToken token) {}

        @Override
        public void connectComplete(boolean reconnect, String server) {}

        @Override
        public void authPacketArrived(int reasonCode, MqttProperties properties) {}
    }
}
