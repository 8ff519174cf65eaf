// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.meta.command.Answer.Living;
import org.junit.jupiter.api.Test;

final class LeaderExpiryTest {

    private static final List<Living> NODES =
            List.of(new Living(new Node("a", "", 1), 0), new Living(new Node("b", "", 1), 9_000));

    @Test
    void aLeaseEndsAlsoWhileTheLogGetsNoEntry() {
        assertThat(LeaderExpiry.shortestLease(NODES, 900, 10_000)).isEqualTo(100);
        assertThat(LeaderExpiry.shortestLease(NODES, 1_001, 10_000)).isNegative();
    }

    @Test
    void noLeaseEndsWithoutNodes() {
        assertThat(LeaderExpiry.shortestLease(List.of(), 20_000, 10_000)).isPositive();
    }
}
