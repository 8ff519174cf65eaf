// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LogStartTest {
    private static final long RENEWAL = LogStart.RENEWAL_NANOS;

    private final LogStart start = new LogStart();

    @Test
    void keepsOnlyWhatARecentAnswerHasShown() {
        assertThat(start.keeps(100, 0)).isFalse();

        start.reported(0, 100);

        assertThat(start.keeps(99, 0)).isFalse();
        assertThat(start.keeps(100, RENEWAL)).isTrue();
        assertThat(start.keeps(100, 2 * RENEWAL)).isFalse();
    }

    @Test
    void oneCallerRenewsTheAnswerWhileItStillHolds() {
        start.reported(0, 100);

        assertThat(start.takeRenewal(RENEWAL - 1)).isFalse();
        assertThat(start.takeRenewal(RENEWAL)).isTrue();
        assertThat(start.takeRenewal(RENEWAL + 1)).isFalse();
    }
}
