// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;
import org.junit.jupiter.api.Test;

final class FrontReadinessTest {
    private int gateways;
    private long now;
    private final FrontReadiness readiness = new FrontReadiness(() -> gateways, Duration.ofNanos(60), () -> now);

    @Test
    void isReadyFromItsFirstGatewayUntilItsClientsStopWaiting() {
        assertThat(readiness.check().ready()).isFalse();
        gateways = 1;
        assertThat(readiness.check()).isEqualTo(Readiness.READY);

        gateways = 0;
        now = 59;
        assertThat(readiness.check()).isEqualTo(new Readiness(true, "ready, but clients wait for a gateway"));
        now = 60;
        assertThat(readiness.check()).isEqualTo(Readiness.notYet("no gateway is ready"));
    }
}
