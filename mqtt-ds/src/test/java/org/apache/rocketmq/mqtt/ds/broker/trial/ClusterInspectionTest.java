// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts.Server;
import org.apache.rocketmq.mqtt.ds.capability.LightQueuePull;
import org.apache.rocketmq.mqtt.ds.capability.Requirement;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.mqtt.embedded.EmbeddedRocketMq;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.junit.jupiter.api.Test;

final class ClusterInspectionTest {

    @Test
    void findsNoProblemOnABrokerWithLightQueues() throws Exception {
        EmbeddedRocketMq rocketMq = SharedRocketMq.get();
        try (ClusterInspection cluster = new ClusterInspection(
                Host.system(), Network.system(), List.of(rocketMq.namesrvAddr()), TestSettings.OPEN)) {
            List<Server> servers = done(cluster.servers());
            assertThat(servers)
                    .containsExactly(new Server("DefaultCluster", rocketMq.brokerName(), 0, rocketMq.brokerAddr()));

            BrokerFacts facts = done(cluster.facts(servers.get(0)));

            assertThat(facts.versionText()).isEqualTo("5.5.1");
            assertThat(facts.isOn("enableLmq")).isTrue();
            assertThat(facts.pull()).isEqualTo(LightQueuePull.ANSWERED);
            assertThat(Requirement.checkAll(facts)).isEmpty();
        }
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(10, TimeUnit.SECONDS);
    }
}
