// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The examples for the gRPC SDK, behind RocketMQ's proxy, and for rocketmq-spring. Both copy all properties of a device's
 * message into theirs. One test runs both, so that their processes start at the same time.
 */
@ExtendWith(GatewayExtension.class)
final class ServiceExamplesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(150);
    private static final String EXAMPLES = "org.apache.rocketmq.mqtt.example.";

    private final List<ModuleProcess> processes = new CopyOnWriteArrayList<>();

    @TempDir
    private Path home;

    @AfterEach
    void stop() {
        processes.forEach(ModuleProcess::close);
    }

    @Test
    void theExamplesAnswerADeviceWithEachTypeOfMessage(GatewayUnderTest gateway) throws Exception {
        String ofGrpc = GatewayUnderTest.fresh();
        String ofSpring = GatewayUnderTest.fresh();
        createTopicsAndGroup(gateway, ofGrpc, ofSpring);
        Device grpcDevice = new Device(gateway, ofGrpc);
        Device springDevice = new Device(gateway, ofSpring);

        ModuleProcess spring = start(
                "mqtt-example/spring",
                EXAMPLES + "SpringService",
                "--topic=" + ofSpring,
                "--rocketmq.name-server=" + gateway.nameServer());
        ModuleProcess grpc = start("mqtt-example/grpc", EXAMPLES + "GrpcService", startProxy(gateway), ofGrpc);

        grpcDevice.expectAnswers(grpc, true);
        springDevice.expectAnswers(spring, false);
    }

    /** Orders tea, and subscribes to the answers and to its own order. */
    private static final class Device {
        private final List<String> received = new CopyOnWriteArrayList<>();
        private final MqttClient client;
        private final String topic;

        Device(GatewayUnderTest gateway, String topic) throws MqttException {
            this.topic = topic;
            client = gateway.paho();
            client.setCallback(new Collecting(received));
            client.subscribe(topic + "/#", 1);
            publish("tea");
        }

        private void publish(String item) throws MqttException {
            client.publish(topic + "/orders", item.getBytes(StandardCharsets.UTF_8), 1, false);
        }

        void expectAnswers(ModuleProcess service, boolean hasTopicPerStep) throws Exception {
            String answers = topic + "/answers/" + client.getClientId();
            String order = topic + "/orders tea";
            List<String> steps = List.of("packed", "shipped", "delivered").stream()
                    .map(step -> answers + (hasTopicPerStep ? "/" + step : "") + " " + step + " tea")
                    .toList();
            List<String> expected = new ArrayList<>(steps);
            expected.addAll(
                    List.of(order, answers + " received tea", answers + " remember tea", answers + " paid tea"));
            await().atMost(PATIENCE)
                    .failFast(() -> assertThat(service.process().isAlive())
                            .as(service.output())
                            .isTrue())
                    .untilAsserted(
                            () -> assertThat(received).as(service.output()).containsAll(expected));

            // The archived copy came before the answers. These may repeat: SDKs send again after a time-out.
            assertThat(received).isSubsetOf(expected).containsOnlyOnce(order);
            assertThat(received.stream().filter(steps::contains).distinct()).containsExactlyElementsOf(steps);
            client.disconnect();
        }
    }

    private ModuleProcess start(String module, String main, String... arguments) throws IOException {
        ModuleProcess started = ModuleProcess.start(module, home, main, arguments);
        processes.add(started);
        return started;
    }

    /** Returns its address. The proxy listens on all addresses of the host; this cannot be changed. */
    private String startProxy(GatewayUnderTest gateway) throws IOException {
        int port = FreePorts.one();
        Path settings = Files.writeString(
                home.resolve("proxy.json"),
                new Gson()
                        .toJson(Map.of(
                                "rocketMQClusterName",
                                "DefaultCluster",
                                "namesrvAddr",
                                gateway.nameServer(),
                                "localServeAddr",
                                "127.0.0.1",
                                "grpcServerPort",
                                port,
                                "remotingListenPort",
                                FreePorts.one())));
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> { // it ends if a busy name server needs three seconds
                            ModuleProcess proxy = start(
                                    "mqtt-embedded/proxy",
                                    "org.apache.rocketmq.proxy.ProxyStartup",
                                    "-pm",
                                    "cluster",
                                    "-pc",
                                    settings.toString());
                            await().atMost(PATIENCE)
                                    .until(() -> !proxy.process().isAlive()
                                            || proxy.output().contains("startup successfully"));
                            assertThat(proxy.output()).contains("startup successfully");
                        });
        return "127.0.0.1:" + port;
    }

    /** As in docs/guides/sdks.md. */
    private static void createTopicsAndGroup(GatewayUnderTest gateway, String ofGrpc, String ofSpring)
            throws Exception {
        Map<String, String> types = Map.of(
                ofGrpc,
                "NORMAL",
                ofGrpc + "_archive",
                "NORMAL",
                ofGrpc + "_delay",
                "DELAY",
                ofGrpc + "_transaction",
                "TRANSACTION",
                ofGrpc + "_fifo",
                "FIFO",
                ofSpring,
                "NORMAL",
                ofSpring + "_archive",
                "NORMAL");
        String broker = SharedRocketMq.get().brokerAddr();
        DefaultMQAdminExt admin = new DefaultMQAdminExt(PATIENCE.toMillis());
        admin.setNamesrvAddr(gateway.nameServer());
        admin.setInstanceName(ofGrpc);
        admin.start();
        try {
            for (Map.Entry<String, String> each : types.entrySet()) {
                TopicConfig topic = new TopicConfig(each.getKey(), 2, 2);
                topic.setAttributes(Map.of("+message.type", each.getValue()));
                admin.createAndUpdateTopicConfig(broker, topic);
            }
            SubscriptionGroupConfig group = new SubscriptionGroupConfig();
            group.setGroupName(ofGrpc + "_service");
            admin.createAndUpdateSubscriptionGroupConfig(broker, group);
            await().atMost(PATIENCE)
                    .until(() -> admin.fetchAllTopicList().getTopicList().containsAll(types.keySet()));
        } finally {
            SdkClients.inBackground(admin::shutdown);
        }
    }
}
