// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FullDisksTest {
    @ParameterizedTest
    @CsvSource({"0.79, 2000000000, 0", "0.80, 2000000000, 1", "0.95, 1000, 0"})
    void aBrokerWithALongLogOnAFillingDiskIsARisk(String used, String logEnd, int risks) {
        try (ThreadScheduler scheduler = Host.system().newScheduler("disks");
                ScriptedServer server = new ScriptedServer().hasEmptyQueues();
                ScriptedServer names = new ScriptedServer().lists(Map.of("broker-a", server.address()));
                Cluster cluster = TestClusters.of(
                        List.of(names.address()),
                        TestSettings.OPEN,
                        new InMemoryMetadata(new InMemoryRoutes()),
                        scheduler,
                        new CountingMeters())) {
            server.reports(
                    Map.of(
                            "commitLogMinOffset",
                            "0",
                            "commitLogMaxOffset",
                            logEnd,
                            "brokerVersionDesc",
                            "V5_5_0",
                            "commitLogDiskRatio",
                            used),
                    "enableLmq=true\nenableMultiDispatch=true");
            Host.system().join(cluster.start(60_000));

            Risks found = Host.system()
                    .join(FullDisks.among(cluster.answering(), cluster.calls().admin()));

            assertThat(found.texts()).hasSize(risks).allMatch(text -> text.contains("80 % full: broker-a"));
        }
    }
}
