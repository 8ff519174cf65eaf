// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient.Mqtt3Publishes;
import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Takes the steps in the README of rocketmq-mqtt, and then uses a device and a service like its examples. */
@Tag("slow")
@Tag("packaged")
@EnabledOnOs(OS.LINUX)
final class PredecessorSetUpTest {

    private static final String SECRET_KEY = "the-key-of-this-fleet";

    @TempDir
    private Path folder;

    private final int mqttPort = FreePorts.one();
    private final Map<String, String> freePorts = Map.of(
            "MQTT_EXPORTER_PORT", Integer.toString(FreePorts.one()),
            "MQTT_META_EXPORTER_PORT", Integer.toString(FreePorts.one()),
            "MQTT_CS_RPC_PORT", "0");
    private EmbeddedProcess rocketMq;

    @BeforeEach
    void unpack() throws Exception {
        rocketMq = new EmbeddedProcess(folder.resolve("rocketmq"));
        rocketMq.begin();
        Files.createDirectory(folder.resolve("bin"));
        succeed("""
            cp -Rp "$FOLDER/bin" "$FOLDER/conf" ..
            ln -s "$FOLDER/lib" "$FOLDER/lib-example" ..
            """);
    }

    @AfterEach
    void kill() throws Exception {
        try {
            run(
                    "export MQTT_STOP_TIMEOUT=0; sh mqtt.sh stop || true; sh meta.sh stop || true; rm ../lib ../lib-example");
        } finally {
            rocketMq.close();
        }
    }

    @Test
    void devicesAndServicesReachEachOtherInTheListedTopics() throws Exception {
        String member = FreePorts.address();
        write("connect.conf", "mqttPort=" + mqttPort, "enablePrometheus=true");
        write("meta.conf", "selfAddress=" + member, "membersAddress=" + member);
        write(
                "service.conf",
                "username=fleet",
                "secretKey=" + SECRET_KEY,
                "NAMESRV_ADDR=" + rocketMq.namesrvAddr(),
                "eventNotifyRetryTopic=notify-retry",
                "clientRetryTopic=client-retry",
                "metaAddr=" + member);
        for (String script : List.of("meta.sh", "mqtt.sh")) {
            Outcome refused = run("sh " + script + " start");
            assertThat(refused.exitCode()).as(refused.output()).isEqualTo(2);
            assertThat(refused.output()).contains("conf/service.conf", "clusterSecret=SECRET");
        }
        Files.writeString(
                folder.resolve("conf/service.conf"), "clusterSecret=" + "5e".repeat(32), StandardOpenOption.APPEND);
        rocketMq.awaitReady();

        succeed("""
            for topic in cars trucks notify-retry client-retry; do
                sh mqadmin updatetopic -c DefaultCluster -t $topic -n $NAMES
            done
            sh mqadmin updateKvConfig -s LMQ -k LMQ_CONNECT_NODES -v 127.0.0.1 -n $NAMES
            sh mqadmin updateKvConfig -s LMQ -k ALL_FIRST_TOPICS -v cars -n $NAMES
            sh mqadmin updateKvConfig -s LMQ -k cars -v cars/+ -n $NAMES
            sh meta.sh start
            sh mqtt.sh start
            """);

        List<String> readings = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer consumer = consumer(readings);
        DefaultMQProducer producer = new DefaultMQProducer("commands");
        SdkClients.start(producer, rocketMq.namesrvAddr());
        Mqtt3BlockingClient device = connect("car-7");
        try (Mqtt3Publishes commands = device.publishes(MqttGlobalPublishFilter.ALL)) {
            device.subscribeWith()
                    .topicFilter("cars/+")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .send();
            device.subscribeWith()
                    .topicFilter("trucks")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .send();
            publish(device, "cars/7/speed");
            await().atMost(60, SECONDS).until(() -> readings.contains("cars: cars/7/speed"));
            producer.send(command("stop", "%LMQ%cars%all%,%LMQ%cars%+%"));
            assertThat(next(commands)).isEqualTo("stop");
            producer.send(command("lock", "%LMQ%%p2p%car-7%"));
            assertThat(next(commands)).isEqualTo("lock");

            succeed("sh mqadmin updateKvConfig -s LMQ -k ALL_FIRST_TOPICS -v cars,trucks -n $NAMES");
            producer.send(new Message("trucks", "load".getBytes(UTF_8)));
            assertThat(next(commands)).isEqualTo("load");
            publish(device, "trucks/1/speed");
            await().atMost(60, SECONDS).until(() -> readings.contains("trucks: trucks/1/speed"));
        } finally {
            device.disconnect();
            consumer.shutdown();
            producer.shutdown();
        }
    }

    private void write(String file, String... lines) throws Exception {
        Files.write(folder.resolve("conf").resolve(file), List.of(lines));
    }

    private DefaultMQPushConsumer consumer(List<String> readings) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("readings");
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("cars", "MQTT_COMMON");
        consumer.subscribe("trucks", "MQTT_COMMON");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(each -> readings.add(each.getTopic() + ": " + each.getProperty("originMqttTopic")));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        SdkClients.start(consumer, rocketMq.namesrvAddr());
        return consumer;
    }

    private static Message command(String text, String queues) {
        Message message = new Message("cars", "MQ2MQTT", text.getBytes(UTF_8));
        message.putUserProperty("INNER_MULTI_DISPATCH", queues);
        return message;
    }

    private Mqtt3BlockingClient connect(String id) throws Exception {
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(SECRET_KEY.getBytes(UTF_8), "HmacSHA1"));
        Mqtt3BlockingClient device = Mqtt3Client.builder()
                .identifier(id)
                .serverHost("127.0.0.1")
                .serverPort(mqttPort)
                .simpleAuth()
                .username("fleet")
                .password(Base64.getEncoder().encode(mac.doFinal(id.getBytes(UTF_8))))
                .applySimpleAuth()
                .buildBlocking();
        device.connect();
        return device;
    }

    private static void publish(Mqtt3BlockingClient device, String topic) {
        device.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("50".getBytes(UTF_8))
                .send();
    }

    private static String next(Mqtt3Publishes commands) throws InterruptedException {
        return new String(commands.receive(60, SECONDS).orElseThrow().getPayloadAsBytes(), UTF_8);
    }

    private void succeed(String commands) throws Exception {
        Outcome outcome = run(commands);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }

    private Outcome run(String commands) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-e", "-c", commands)
                .directory(folder.resolve("bin").toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("MQTT_"));
        environment.putAll(freePorts);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("FOLDER", PackagedGateway.FOLDER.toString());
        environment.put("NAMES", rocketMq.namesrvAddr());
        // With an option for class sharing, the scripts write no archive of classes, which would only cost time.
        environment.put("JAVA_TOOL_OPTIONS", "-Xshare:auto " + String.join(" ", EmbeddedProcess.SHORT_LIVED));
        return Outcome.of(builder);
    }
}
