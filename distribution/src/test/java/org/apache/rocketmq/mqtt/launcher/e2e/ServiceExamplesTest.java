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
import java.util.HashMap;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The examples for the gRPC SDK, behind RocketMQ's proxy, and for rocketmq-spring. Both copy all properties of a device's
 * message into theirs. One test runs both, so that their processes start at the same time.
 */
@Tag("slow")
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
    void theExamplesAnswerADeviceWithEachTypeOfMessage() throws Exception {
        try (GatewayUnderTest gateway = GatewayUnderTest.beside(
                RocketMqUnderTest.nameServer(), Map.of("MQTT_AUTH", "file", "MQTT_USERS_FILE", "none"))) {
            runExamples(gateway);
        }
    }

    private void runExamples(GatewayUnderTest gateway) throws Exception {
        Team ofDefault = new Team(gateway, "default");
        Team tenant = new Team(gateway, "shop");
        String ofGrpc = GatewayUnderTest.fresh();
        String ofTenant = tenant.name + "%" + ofGrpc;
        String ofSpring = GatewayUnderTest.fresh();
        createTopicsAndGroups(gateway, ofGrpc, ofTenant, ofSpring);
        Device grpcDevice = new Device(gateway, ofDefault, ofGrpc);
        Device tenantDevice = new Device(gateway, tenant, ofGrpc);
        Device springDevice = new Device(gateway, ofDefault, ofSpring);

        ModuleProcess spring = start(
                "mqtt-example/spring",
                EXAMPLES + "SpringService",
                "--topic=" + ofSpring,
                "--rocketmq.name-server=" + gateway.nameServer());
        String proxy = startProxy(gateway);
        ModuleProcess grpc = start("mqtt-example/grpc", EXAMPLES + "GrpcService", proxy, ofGrpc);
        ModuleProcess inTenant = start("mqtt-example/grpc", EXAMPLES + "GrpcService", proxy, ofTenant);

        grpcDevice.expectAnswers(grpc, true);
        springDevice.expectAnswers(spring, false);
        tenantDevice.expectAnswers(inTenant, true);
        tenantDevice.expectNextOrderToBeTaken(inTenant);
        for (Device each : List.of(grpcDevice, springDevice, tenantDevice)) {
            each.client.disconnect();
        }
    }

    /** Orders tea, and subscribes to the answers and to its own order. */
    private static final class Device {
        private final List<String> received = new CopyOnWriteArrayList<>();
        private final MqttClient client;
        private final String topic;

        Device(GatewayUnderTest gateway, Team team, String topic) throws MqttException {
            this.topic = topic;
            client = gateway.paho(options -> {
                options.setUserName(team.login());
                options.setPassword(Team.PASSWORD.toCharArray());
            });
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
        }

        /** An ordered group gets the next message of a queue only after the broker has its acknowledgement of the last. */
        void expectNextOrderToBeTaken(ModuleProcess service) throws Exception {
            publish("milk");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(received)
                            .as(service.output())
                            .anyMatch(each -> each.endsWith(" received milk")));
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
    private static void createTopicsAndGroups(GatewayUnderTest gateway, String ofGrpc, String ofTenant, String ofSpring)
            throws Exception {
        Map<String, String> types = new HashMap<>(Map.of(ofSpring, "NORMAL", ofSpring + "_archive", "NORMAL"));
        for (String topic : List.of(ofGrpc, ofTenant)) {
            types.put(topic, "NORMAL");
            types.put(topic + "_archive", "NORMAL");
            types.put(topic + "_delay", "DELAY");
            types.put(topic + "_transaction", "TRANSACTION");
            types.put(topic + "_fifo", "FIFO");
        }
        String broker = SharedRocketMq.get().brokerAddr();
        DefaultMQAdminExt admin = SdkClients.admin();
        SdkClients.start(admin, gateway.nameServer());
        try {
            for (Map.Entry<String, String> each : types.entrySet()) {
                int queues = each.getKey().equals(ofTenant) ? 1 : 2;
                TopicConfig topic = new TopicConfig(each.getKey(), queues, queues);
                topic.setAttributes(Map.of("+message.type", each.getValue()));
                admin.createAndUpdateTopicConfig(broker, topic);
            }
            for (String topic : List.of(ofGrpc, ofTenant)) {
                SubscriptionGroupConfig group = new SubscriptionGroupConfig();
                group.setGroupName(topic + "_service");
                group.setConsumeMessageOrderly(topic.equals(ofTenant));
                admin.createAndUpdateSubscriptionGroupConfig(broker, group);
            }
            await().atMost(PATIENCE)
                    .until(() -> admin.fetchAllTopicList().getTopicList().containsAll(types.keySet()));
        } finally {
            SdkClients.inBackground(admin::shutdown);
        }
    }
}
