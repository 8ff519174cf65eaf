// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.load.LoadClients;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.load.Topology;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttClient;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Transport;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.net.TestServer;
import org.junit.jupiter.api.Test;

/** Connects the clients of a fault run to one gateway. Its message store and metadata are fakes in memory. */
class VersionChangeTest {
    /** So that each client changes from each version to the other, and also keeps both. */
    private static final int ROUNDS = 6;

    /** To each topic in a round: more than a client may have in flight. */
    private static final int MESSAGES = 30;

    private static final int WINDOW = 20;
    private static final int PATIENCE_SECONDS = 10;

    private final Topology topology = Topology.mixed("a", List.of(0, 1, 2), 2, 4, 2);
    private final Versions versions = new Versions(1);
    private final List<MqttClient> all = new ArrayList<>();
    private final Report report = new Report("versions");

    @Test
    void sessionsGoOnWhenTheirClientsChangeTheVersion() {
        ConnectSettings settings = TestSettings.defaults()
                .with(s -> s.listeners = List.of(Listener.tcp("mqtt", "127.0.0.1", 0)))
                .build();
        try (TestServer gateway = new TestServer(settings, new FakePorts().ports())) {
            gateway.start();
            try (MqttServers servers = new MqttServers(
                            List.of(gateway.address()), MqttServers.Login.ANONYMOUS, Transport.TCP, 10_000, 1, false);
                    LoadClients clients = open(servers)) {
                for (int round = 1; round <= ROUNDS; round++) {
                    publishAndConnectAgain(clients, round);
                }
                clients.describeAfterFaults(report);
            }
        }
        assertThat(report.text()).endsWith("\nok\n").doesNotContain("gave up waiting");
    }

    private LoadClients open(MqttServers servers) {
        LoadClients.Factory factory = (index, node, id, clean, events) -> {
            var connects = versions.next(servers.connect(id, 60, clean), true);
            all.add(new MqttClient(servers, index, () -> node, connects, WINDOW, events));
            return all.get(all.size() - 1);
        };
        return new LoadClients(topology, new LoadClients.Settings(64, false, false), factory).open();
    }

    private void publishAndConnectAgain(LoadClients clients, int round) {
        clients.publishToEachTopic(MESSAGES);
        all.forEach(client -> client.move(round % 2 == 0));
        clients.await(
                PATIENCE_SECONDS,
                () -> clients.published()
                                == (long) round * MESSAGES * topology.topics().size()
                        && clients.connections() >= (round + 1) * all.size()
                        && clients.checker().unacknowledged() == 0
                        && clients.checker().undelivered(1) == 0,
                report);
    }
}
