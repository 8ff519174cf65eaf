// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.junit.jupiter.api.Test;

final class GatewayCallsTest {

    @Test
    void gatewayWithoutTheApiIsToldFromOneThatFails() {
        assertThat(reasonOf("peer=g2 failed: no service 5")).isEqualTo(GatewayCalls.WITHOUT_API);
        assertThat(reasonOf("peer=g2 cannot be reached")).isEqualTo("peer=g2 cannot be reached");
    }

    private static String reasonOf(String failure) {
        return GatewayCalls.reasonOf(new CompletionException(new GatewayException(Category.RETRY, failure)));
    }
}
