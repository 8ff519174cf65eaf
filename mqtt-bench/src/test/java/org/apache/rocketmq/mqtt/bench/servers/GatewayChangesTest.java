// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class GatewayChangesTest {

    @Test
    void gatewaysAreBalancedIfAllConnectionsHaveArrivedInSimilarShares() {
        assertThat(GatewayChanges.isBalanced(List.of(310L, 340L, 350L), 1_000)).isTrue();
        assertThat(GatewayChanges.isBalanced(List.of(380L, 380L, 240L), 1_000)).isFalse();
        assertThat(GatewayChanges.isBalanced(List.of(999L), 1_000)).isFalse();
    }
}
