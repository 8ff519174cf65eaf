// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import static org.apache.rocketmq.mqtt.simulation.rocketmq.Servers.bodies;
import static org.apache.rocketmq.mqtt.simulation.rocketmq.Servers.pull;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.remoting.protocol.EpochEntry;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.EpochEntryCache;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The faults of the model, which the contract does not cover. */
class BrokerFaultsTest {
    private static final String QUEUE = "%LMQ%a";
    private static final Duration TIME = Duration.ofSeconds(4);

    private final List<String> destroyed = new ArrayList<>();

    @ParameterizedTest
    @EnumSource
    void healsAfterOverlappingFaultsAndReportsEachLoss(Replication replication) {
        try (ModelServers servers = start(replication)) {
            servers.cluster.createTopic("t", 1);
            RandomGenerator random = servers.world.random("faults");
            List<BrokerFault> faults = List.of(BrokerFault.values());
            List<String> acknowledged = new ArrayList<>();
            for (int i = 0; i < 1_000; i++) {
                String body = "m" + i;
                Future<?> _ = servers.cluster
                        .send("t", Map.of(), body.getBytes(StandardCharsets.UTF_8))
                        .thenRun(() -> acknowledged.add(body));
                if (i % 5 == 0) {
                    servers.broker.inject(
                            faults.get(random.nextInt(faults.size())), Duration.ofMillis(random.nextInt(12_000)));
                }
                servers.world.runFor(Duration.ofMillis(random.nextInt(2_000)));
            }
            heal(servers);

            acknowledged.removeAll(destroyed);
            assertThat(acknowledged).hasSizeGreaterThan(100);
            assertThat(servers.cluster.bodies("t"))
                    .map(body -> new String(body, StandardCharsets.UTF_8))
                    .containsAll(acknowledged);
        }
    }

    @Test
    void failoverDestroysWhatTheSlaveLacksAndWhatTheOldMasterStillTakes() {
        try (ModelServers servers = start(Replication.CONTROLLER_ASYNC)) {
            InetSocketAddress old = servers.master();
            send(servers, old, "kept");
            heal(servers);
            servers.broker.inject(BrokerFault.REPLICATION_LAG, TIME);
            send(servers, old, "behind");
            servers.broker.inject(BrokerFault.FAILOVER, TIME);
            assertThat(send(servers, old, "late")).isEqualTo(ResponseCode.SUCCESS);
            heal(servers);

            assertThat(destroyed).containsExactly("behind", "late");
            RemotingCommand ofOld = servers.call(old, pull(QUEUE, 0, 0));
            assertThat(bodies(ofOld)).containsExactly("kept");
            byte[] epochs = servers.call(servers.master(), Servers.request(RequestCode.GET_BROKER_EPOCH_CACHE))
                    .getBody();
            assertThat(RemotingSerializable.decode(epochs, EpochEntryCache.class)
                            .getEpochList())
                    .map(EpochEntry::getStartOffset)
                    .endsWith((long) ofOld.getBody().length);
        }
    }

    @Test
    void aRouteRequestDoesNotReplaceALostMessage() {
        try (ModelServers servers = start(Replication.CONTROLLER_ASYNC)) {
            servers.cluster.createTopic("MQTT_NOTIFY_RETRY", 1);
            servers.call(servers.master(), Servers.send("MQTT_NOTIFY_RETRY", 0, "message", Map.of()));
            heal(servers);
            servers.broker.inject(BrokerFault.REPLICATION_LAG, TIME);
            send(servers, servers.master(), "message");
            servers.broker.inject(BrokerFault.FAILOVER, TIME);
            heal(servers);

            assertThat(destroyed).containsExactly("message");
        }
    }

    @Test
    void reportsALossBeforeTheNextMessageThatMayRepairIt() {
        try (ModelServers servers = start(Replication.CONTROLLER_ASYNC)) {
            InetSocketAddress old = servers.master();
            servers.broker.inject(BrokerFault.FAILOVER, TIME);
            servers.world.runFor(Duration.ofMillis(2_100));
            send(servers, old, "late");
            send(servers, servers.master(), "next");

            assertThat(destroyed).containsExactly("late");
        }
    }

    @Test
    void replacedMasterThatWaitsForItsSlaveConfirmsNothing() {
        try (ModelServers servers = start(Replication.CONTROLLER)) {
            InetSocketAddress old = servers.master();
            servers.broker.inject(BrokerFault.FAILOVER, TIME);
            servers.world.runFor(Duration.ofSeconds(2));
            assertThat(send(servers, old, "late")).isEqualTo(ResponseCode.FLUSH_SLAVE_TIMEOUT);
        }
    }

    @Test
    void onlyAPowerLossDestroysTheUnflushedTail() {
        try (ModelServers servers = start(Replication.NONE)) {
            for (BrokerFault fault : List.of(BrokerFault.RESTART, BrokerFault.POWER_LOSS)) {
                send(servers, servers.master(), fault.name());
                servers.broker.inject(fault, TIME);
                heal(servers);
            }
            assertThat(read(servers)).containsExactly("RESTART");
            assertThat(destroyed).containsExactly("POWER_LOSS");
        }
    }

    @Test
    void storesASlowSendAfterItsConnectionHasEnded() {
        try (ModelServers servers = start(Replication.NONE)) {
            servers.broker.inject(BrokerFault.SLOW_SENDS, TIME);
            CompletableFuture<RemotingCommand> answer =
                    servers.begin(servers.master(), Servers.send(QUEUE, 0, "late", Map.of()));
            servers.world.runFor(Duration.ofSeconds(2));
            servers.network.reset(servers.client, servers.broker.master());
            assertThat(send(servers, servers.master(), "refused")).isEqualTo(ResponseCode.SYSTEM_BUSY);
            assertThat(answer).isCompletedExceptionally();
            assertThat(read(servers)).isEmpty();
            heal(servers);
            assertThat(read(servers)).containsExactly("late");
        }
    }

    @Test
    void laggingIndexHidesAcknowledgedMessages() {
        try (ModelServers servers = start(Replication.NONE)) {
            servers.broker.inject(BrokerFault.INDEX_LAG, TIME);
            assertThat(send(servers, servers.master(), "a")).isEqualTo(ResponseCode.SUCCESS);
            servers.world.runFor(Duration.ofSeconds(3));
            assertThat(read(servers)).isEmpty();
            assertThat(bodies(servers.call(servers.master(), pull(QUEUE, 0, 15_000))))
                    .containsExactly("a");
        }
    }

    private ModelServers start(Replication replication) {
        ModelServers servers = new ModelServers(new BrokerSetup(Flavour.V5, replication, false, true, false));
        servers.cluster.onDestroyed(
                body -> destroyed.add(new String(body, StandardCharsets.UTF_8)), body -> destroyed.add("an entry"));
        return servers;
    }

    private static void heal(ModelServers servers) {
        servers.awaitUntil(servers.cluster::isHealthy);
        servers.world.runFor(Duration.ofSeconds(1));
    }

    private static int send(Servers servers, InetSocketAddress server, String body) {
        return servers.call(server, Servers.send(QUEUE, 0, body, Map.of())).getCode();
    }

    private static List<String> read(Servers servers) {
        return bodies(servers.call(servers.master(), pull(QUEUE, 0, 0)));
    }
}
