// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.protocol.body.BrokerReplicasInfo.ReplicasInfo;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the master of an unmodified RocketMQ 5 in controller mode while a client publishes with QoS 1. The gateway
 * needs no setting for this; see docs/start/existing-cluster.md.
 */
@Tag("slow")
final class ControllerFailoverTest {

    private static final Path LIBRARIES = Path.of("../mqtt-embedded/proxy/target/lib");
    private static final String BROKER_NAME = "broker-a";
    private static final String TOPIC = "failover/data";
    private static final int MESSAGES = 400;
    private static final int WINDOW = 20;
    private static final int PATIENCE_SECONDS = 60;

    private final String controller = FreePorts.address();
    private final DefaultMQAdminExt admin = SdkClients.admin();

    @AfterEach
    void stopAdmin() {
        SdkClients.inBackground(admin::shutdown);
    }

    @Test
    void deliversEachAcknowledgedMessageInOrder(@TempDir Path folder) throws Exception {
        try (RocketMqProcess master = RocketMqProcess.withController(LIBRARIES, folder, controller)) {
            master.start();
            SdkClients.start(admin, master.nameServer());
            try (RocketMqProcess slave = master.electableSlave(controller)) {
                slave.start();
                try (GatewayUnderTest gateway = GatewayUnderTest.beside(master.nameServer())) {
                    failOver(gateway, master, slave);
                }
            }
        }
    }

    private void failOver(GatewayUnderTest gateway, RocketMqProcess master, RocketMqProcess slave) throws Exception {
        try (Device leaving = new Device(gateway, "absent", true)) {
            leaving.subscribe(TOPIC);
        }
        try (Device connected = new Device(gateway).subscribe(TOPIC)) {
            awaitMasterAndReplicasInSync(master, 2); // the controller elects only a slave that is in sync
            connected.publish("failover/first", "creates the topic");
            awaitTopicsAtSlave(master, slave);

            publishThroughAKill(gateway, master);

            awaitMasterAndReplicasInSync(slave, 1);
            assertReceivesAllInOrder(connected, "the connected subscriber");
        }
        try (Device returned = new Device(gateway, "absent", true)) {
            assertReceivesAllInOrder(returned, "the subscriber that was absent");
        }
    }

    private void awaitMasterAndReplicasInSync(RocketMqProcess master, int count) {
        await().atMost(PATIENCE_SECONDS, SECONDS)
                .ignoreExceptionsInstanceOf(RemotingException.class)
                .untilAsserted(() -> {
                    ReplicasInfo replicas =
                            Objects.requireNonNull(admin.getInSyncStateData(controller, List.of(BROKER_NAME))
                                    .getReplicasInfoTable()
                                    .get(BROKER_NAME));
                    assertThat(replicas.getMasterAddress()).isEqualTo(master.brokerAddress());
                    assertThat(replicas.getInSyncReplicas()).hasSize(count);
                });
    }

    /** A slave copies them only every few seconds, also while its log is in sync. */
    private void awaitTopicsAtSlave(RocketMqProcess master, RocketMqProcess slave) {
        await().atMost(PATIENCE_SECONDS, SECONDS)
                .untilAsserted(() -> assertThat(topicsOf(slave)).containsAll(topicsOf(master)));
    }

    private Set<String> topicsOf(RocketMqProcess broker) throws Exception {
        return admin.getAllTopicConfig(broker.brokerAddress(), SECONDS.toMillis(PATIENCE_SECONDS))
                .getTopicConfigTable()
                .keySet();
    }

    /** Returns when all messages are acknowledged. The kill comes halfway, while messages are in flight. */
    private static void publishThroughAKill(GatewayUnderTest gateway, RocketMqProcess master) throws Exception {
        // If the failover takes longer than storeTimeoutMs, the publisher must connect and send again.
        Mqtt3AsyncClient publisher = Mqtt3Client.builder()
                .identifier("publisher")
                .serverAddress(gateway.address())
                .automaticReconnect()
                .maxDelay(1, SECONDS)
                .applyAutomaticReconnect()
                .buildAsync();
        publisher.connectWith().cleanSession(false).send().get(PATIENCE_SECONDS, SECONDS);
        Queue<Future<?>> inFlight = new ArrayDeque<>();
        for (int number = 0; number < MESSAGES; number++) {
            if (inFlight.size() == WINDOW) {
                inFlight.remove().get(PATIENCE_SECONDS, SECONDS);
            }
            inFlight.add(publisher
                    .publishWith()
                    .topic(TOPIC)
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload(Integer.toString(number).getBytes(UTF_8))
                    .send());
            if (number == MESSAGES / 2) {
                master.kill();
            }
        }
        for (Future<?> acknowledgement : inFlight) {
            acknowledgement.get(PATIENCE_SECONDS, SECONDS);
        }
        publisher.disconnect().get(PATIENCE_SECONDS, SECONDS);
    }

    /** QoS 1 allows a message to arrive again, so the order is that of the first copies. */
    private static void assertReceivesAllInOrder(Device subscriber, String description) throws InterruptedException {
        Set<Integer> received = new LinkedHashSet<>();
        while (!received.contains(MESSAGES - 1)) {
            received.add(Integer.valueOf(Device.payloadOf(subscriber.next())));
        }
        assertThat(received)
                .as(description)
                .containsExactlyElementsOf(IntStream.range(0, MESSAGES).boxed().toList());
    }
}
