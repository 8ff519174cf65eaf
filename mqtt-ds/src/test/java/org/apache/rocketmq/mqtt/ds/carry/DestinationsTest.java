// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DestinationsTest {
    @ParameterizedTest
    @CsvSource({"0.74, true", "0.75, false"})
    void aBrokerGetsCopiesUntilThreeQuartersOfItsDiskAreUsed(String used, boolean getsCopies) {
        try (ThreadScheduler scheduler = Host.system().newScheduler("destinations");
                ScriptedServer server = new ScriptedServer().hasEmptyQueues();
                ScriptedServer names = new ScriptedServer().lists(Map.of("broker-a", server.address()));
                Cluster cluster = TestClusters.of(
                        List.of(names.address()),
                        TestSettings.OPEN,
                        new InMemoryMetadata(new InMemoryRoutes()),
                        scheduler,
                        new CountingMeters())) {
            server.reports(
                    Map.of("commitLogMaxOffset", "0", "brokerVersionDesc", "V5_5_0", "commitLogDiskRatio", used),
                    "enableLmq=true\nenableMultiDispatch=true");
            Host.system().join(cluster.start(60_000));
            Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));

            Optional<Broker> chosen = Host.system()
                    .join(new Destinations(cluster, Runnable::run, () -> List.of(broker)).of(new ClientId("car")));

            assertThat(chosen.isPresent()).isEqualTo(getsCopies);
        }
    }
}
