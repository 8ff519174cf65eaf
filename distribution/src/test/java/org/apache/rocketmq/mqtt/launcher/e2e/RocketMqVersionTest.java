// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.remoting.protocol.body.ClusterInfo;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the tests really use the RocketMQ version of this run. */
@Tag(RocketMqUnderTest.ANY)
@Tag(RocketMqUnderTest.SECURED)
final class RocketMqVersionTest {

    @Test
    void brokerHasTheExpectedVersion() throws Exception {
        DefaultMQAdminExt admin = SdkClients.admin(RocketMqUnderTest.service());
        SdkClients.start(admin, RocketMqUnderTest.nameServer());
        try {
            ClusterInfo cluster = admin.examineBrokerClusterInfo();
            assertThat(cluster.getBrokerAddrTable()).hasSize(1);
            BrokerData broker = cluster.getBrokerAddrTable().values().iterator().next();
            // A broker that has just started cannot report its version yet.
            await().atMost(30, SECONDS)
                    .ignoreException(MQBrokerException.class)
                    .untilAsserted(() -> assertThat(admin.fetchBrokerRuntimeStats(broker.selectBrokerAddr())
                                    .getTable()
                                    .get("brokerVersionDesc"))
                            .startsWith(RocketMqUnderTest.version()));
        } finally {
            SdkClients.inBackground(admin::shutdown);
        }
    }
}
