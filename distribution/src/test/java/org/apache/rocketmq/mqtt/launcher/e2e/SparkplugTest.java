// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.tahu.SparkplugInvalidTypeException;
import org.eclipse.tahu.edge.EdgeClient;
import org.eclipse.tahu.edge.api.MetricHandler;
import org.eclipse.tahu.exception.TahuException;
import org.eclipse.tahu.host.HostApplication;
import org.eclipse.tahu.host.api.MultiHostApplicationEventHandler;
import org.eclipse.tahu.message.SparkplugBPayloadDecoder;
import org.eclipse.tahu.message.SparkplugBPayloadEncoder;
import org.eclipse.tahu.message.model.DeviceDescriptor;
import org.eclipse.tahu.message.model.EdgeNodeDescriptor;
import org.eclipse.tahu.message.model.MessageType;
import org.eclipse.tahu.message.model.Metric;
import org.eclipse.tahu.message.model.MetricDataType;
import org.eclipse.tahu.message.model.SparkplugBPayloadMap;
import org.eclipse.tahu.message.model.SparkplugDescriptor;
import org.eclipse.tahu.message.model.StatePayload;
import org.eclipse.tahu.message.model.Topic;
import org.eclipse.tahu.model.MqttServerDefinition;
import org.eclipse.tahu.mqtt.ClientCallback;
import org.eclipse.tahu.mqtt.MqttClientId;
import org.eclipse.tahu.mqtt.MqttServerName;
import org.eclipse.tahu.mqtt.MqttServerUrl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An edge node with devices and a host application of Eclipse Tahu. */
@Tag("slow")
@ExtendWith(GatewayExtension.class)
final class SparkplugTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String NAMESPACE = "spBv1.0";
    private static final String HOST = "scada";
    private static final EdgeNodeDescriptor NODE = new EdgeNodeDescriptor("plant", "line");
    private static final List<String> DEVICES = List.of("pump", "valve", "fan");

    /** More than 256, where the sequence numbers begin again. */
    private static final int READINGS = 300;

    private final List<String> hostEvents = new CopyOnWriteArrayList<>();
    private final List<Object> hostReadings = new CopyOnWriteArrayList<>();

    @Test
    void aHostFollowsANodeFromBirthToDeath(GatewayUnderTest gateway) throws Exception {
        HostApplication host = new HostApplication(
                hostHandler(),
                HOST,
                List.of(NAMESPACE + "/plant/#"),
                servers(gateway, "host"),
                null,
                new SparkplugBPayloadDecoder(),
                true);
        Node node = new Node(servers(gateway, "node"));
        try {
            host.start(true);
            node.thread.start();
            await().atMost(PATIENCE).until(node.client::isConnectedToPrimaryHost);

            for (int i = 0; i < READINGS; i++) {
                node.client.publishDeviceData(DEVICES.get(i % DEVICES.size()), payload("level", i));
            }
            await().atMost(PATIENCE).until(() -> hostReadings.size() >= READINGS);
            assertThat(hostReadings)
                    .isEqualTo(
                            IntStream.range(0, READINGS).mapToObj(i -> (long) i).toList());

            // A gap in the sequence numbers would have made the host ask for a new birth before.
            Topic command = new Topic(NAMESPACE, new DeviceDescriptor(NODE, "pump"), MessageType.DCMD);
            host.publishCommand(command, payload("level", 0));
            await().atMost(PATIENCE).until(() -> !node.commands.isEmpty());
            assertThat(node.commands).containsExactly(command.toString());

            node.client.disconnect(false); // without DISCONNECT, so that the gateway publishes NDEATH
            await().atMost(PATIENCE).until(() -> hostEvents.contains("onNodeDeathComplete"));
        } finally {
            node.stop();
            host.shutdown();
        }
    }

    private static List<MqttServerDefinition> servers(GatewayUnderTest gateway, String client) throws TahuException {
        return List.of(new MqttServerDefinition(
                new MqttServerName("gateway"),
                new MqttClientId("tahu-" + client, false),
                new MqttServerUrl(gateway.url()),
                null,
                null,
                30,
                null));
    }

    /** Records which of the many methods are called. */
    private MultiHostApplicationEventHandler hostHandler() {
        Class<MultiHostApplicationEventHandler> type = MultiHostApplicationEventHandler.class;
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, with) -> {
            hostEvents.add(method.getName());
            if (method.getName().equals("onDataMetric")) {
                hostReadings.add(((Metric) with[2]).getValue());
            }
            return null;
        }));
    }

    @SuppressWarnings("JavaUtilDate") // the type of Tahu
    private static SparkplugBPayloadMap payload(String metric, long value) throws SparkplugInvalidTypeException {
        return new SparkplugBPayloadMap.SparkplugBPayloadMapBuilder()
                .setTimestamp(new Date())
                .addMetric(new Metric.MetricBuilder(metric, MetricDataType.Int64, value).createMetric())
                .createPayload();
    }

    /** What an application adds to the edge client of Tahu. */
    private static final class Node implements MetricHandler, ClientCallback {
        final List<String> commands = new CopyOnWriteArrayList<>();
        final EdgeClient client;
        final Thread thread;

        Node(List<MqttServerDefinition> servers) {
            client = new EdgeClient(this, NODE, DEVICES, HOST, false, 0L, servers, this, null);
            thread = new Thread(client, "edge-node");
        }

        void stop() throws InterruptedException {
            if (thread.isAlive()) {
                client.shutdown();
                thread.join();
            }
        }

        @Override
        public Topic getDeathTopic() {
            return new Topic(NAMESPACE, NODE, MessageType.NDEATH);
        }

        @Override
        public byte[] getDeathPayloadBytes() throws IOException, SparkplugInvalidTypeException {
            return new SparkplugBPayloadEncoder().getBytes(payload("bdSeq", 0), false);
        }

        @Override
        public void publishBirthSequence() {
            try {
                client.publishNodeBirth(payload("bdSeq", 0));
                for (String device : DEVICES) {
                    client.publishDeviceBirth(device, payload("level", 0));
                }
            } catch (SparkplugInvalidTypeException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public boolean hasMetric(SparkplugDescriptor descriptor, String metric) {
            return true;
        }

        @Override
        public void messageArrived(
                MqttServerName server, MqttServerUrl url, MqttClientId id, String topic, MqttMessage message) {
            if (topic.contains("CMD/")) {
                commands.add(topic);
            } else if (topic.contains("/STATE/")) {
                JsonObject state = JsonParser.parseString(new String(message.getPayload(), UTF_8))
                        .getAsJsonObject();
                StatePayload payload = new StatePayload(
                        state.get("online").getAsBoolean(),
                        state.get("timestamp").getAsLong());
                // On another thread, because the client holds its lock while it waits for SUBACK.
                new Thread(() -> client.handleStateMessage(HOST, payload), "host-state").start();
            }
        }

        @Override
        public void connectionLost(MqttServerName server, MqttServerUrl url, MqttClientId id, Throwable cause) {}

        @Override
        public void connectComplete(boolean again, MqttServerName server, MqttServerUrl url, MqttClientId id) {}

        @Override
        public void shutdown() {}
    }
}
