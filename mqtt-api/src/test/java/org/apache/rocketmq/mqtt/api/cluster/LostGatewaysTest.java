// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.junit.jupiter.api.Test;

final class LostGatewaysTest {

    private final InMemoryCluster cluster = new InMemoryCluster();
    private Instant now = Instant.EPOCH;
    private final LostGateways lost = new LostGateways(cluster.join("one"), () -> now);

    @Test
    void namesAFailedGatewayForALimitedTime() {
        cluster.join("two");
        cluster.kill("two");

        now = now.plus(LostGateways.NAMED_FOR);
        assertThat(lost.failed()).extracting(Unreached::gateway).containsExactly("two");
        now = now.plusSeconds(1);
        assertThat(lost.failed()).isEmpty();
    }

    @Test
    void aStopExcusesOnlyOneRunOfAGateway() {
        cluster.join("two");
        lost.expectStop("two");
        cluster.kill("two");
        assertThat(lost.failed()).isEmpty();

        cluster.join("two");
        cluster.kill("two");
        assertThat(lost.failed()).extracting(Unreached::gateway).containsExactly("two");
    }
}
