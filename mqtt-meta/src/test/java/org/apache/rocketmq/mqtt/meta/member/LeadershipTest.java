// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class LeadershipTest {

    private final Leadership leadership = new Leadership(Host.system());

    @Test
    void clockContinuesFromTheTimeOfTheState() {
        assertThat(leadership.clockMillis(5_000)).isEqualTo(5_000);

        Awaitility.await().until(() -> leadership.clockMillis(5_000) >= 5_020);
        assertThat(leadership.clockMillis(5_000)).isLessThan(1_000_000);
    }

    @Test
    void clockIsNeverBehindTheState() {
        leadership.clockMillis(5_000);

        assertThat(leadership.clockMillis(900_000_000)).isEqualTo(900_000_000);
        assertThat(leadership.clockMillis(5_000)).isGreaterThanOrEqualTo(900_000_000);
    }

    @Test
    void nextLeaderContinuesFromTheTimeOfTheState() {
        leadership.clockMillis(900_000_000);

        leadership.changed(true);

        assertThat(leadership.clockMillis(700_000_000)).isEqualTo(700_000_000);
    }
}
