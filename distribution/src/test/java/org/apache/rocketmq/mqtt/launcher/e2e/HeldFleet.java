// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.MqttClientBuilder;
import com.hivemq.client.mqtt.MqttClientSslConfig;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A clean and a stored session on each transport of a front, and a client of MQTT 3.1.1 that waits for their wills. */
final class HeldFleet implements AutoCloseable {
    static final int CONNECTIONS = 7;
    private static final long PAUSE_MILLIS = 30;

    private final String root = GatewayUnderTest.fresh();
    private final List<HeldDevice> devices = new ArrayList<>();
    private final List<String> wills = new CopyOnWriteArrayList<>();
    private final Mqtt3AsyncClient watcher;

    /** What happens to the gateways. */
    interface Change {
        void run() throws Exception;
    }

    HeldFleet(FrontUnderTest front, MqttClientSslConfig tls) {
        watcher = to(front, "mqtt").identifier("watcher").useMqttVersion3().buildAsync();
        watcher.connect().join();
        watcher.subscribeWith()
                .topicFilter(root + "/will")
                .callback(will -> wills.add(new String(will.getPayloadAsBytes(), StandardCharsets.UTF_8)))
                .send()
                .join();
        for (String kind : List.of("clean", "stored")) {
            boolean isStored = kind.equals("stored");
            devices.add(new HeldDevice(to(front, "mqtt"), root, "tcp-" + kind, isStored));
            devices.add(new HeldDevice(to(front, "mqtt-tls").sslConfig(tls), root, "tls-" + kind, isStored));
            devices.add(
                    new HeldDevice(to(front, "mqtt-ws").webSocketWithDefaultConfig(), root, "ws-" + kind, isStored));
        }
        exchange();
    }

    private static MqttClientBuilder to(FrontUnderTest front, String listener) {
        return MqttClient.builder()
                .serverHost("localhost")
                .serverPort(front.address(listener).getPort());
    }

    /** The devices publish all the time. None is disconnected, loses a message, gets one twice or has its will published. */
    void assertUndisturbedBy(Change change) throws Exception {
        ScheduledExecutorService publisher = Executors.newSingleThreadScheduledExecutor();
        Future<?> publishing = publisher.scheduleWithFixedDelay(
                () -> devices.forEach(HeldDevice::publish), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        try {
            change.run();
            assertThat(publishing).isNotDone();
        } finally {
            publisher.shutdown();
        }
        assertThat(publisher.awaitTermination(FrontUnderTest.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        devices.forEach(HeldDevice::assertHasAllOnceAndInOrder);
        exchange(); // a repeat would arrive before these messages
        assertNoWill();
    }

    private void exchange() {
        devices.forEach(HeldDevice::publish);
        devices.forEach(HeldDevice::assertHasAllOnceAndInOrder);
    }

    private void assertNoWill() {
        watcher.publishWith()
                .topic(root + "/will")
                .qos(MqttQos.EXACTLY_ONCE)
                .payload("end".getBytes(StandardCharsets.UTF_8))
                .send()
                .join();
        await().atMost(FrontUnderTest.PATIENCE).until(() -> wills.remove("end"));
        assertThat(wills).isEmpty();
    }

    @Override
    public void close() {
        devices.forEach(HeldDevice::close);
        if (watcher.getState().isConnected()) {
            watcher.disconnect().join();
        }
    }
}
