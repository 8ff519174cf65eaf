// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class BrokerProgressTest {

    private static final long MILLI = 1_000_000;

    @Test
    void hasStartedEarlierSendsIfTheOldestInTheQueueCameLater() {
        assertThat(askedAfter(10, 9).hasStartedSendsBefore(0)).isTrue();
        assertThat(askedAfter(10, 0).hasStartedSendsBefore(0)).isTrue();
        assertThat(askedAfter(10, 11).hasStartedSendsBefore(0)).isFalse();
    }

    @Test
    void isInDoubtIfTheOldestInTheQueueCameAtTheSameTime() {
        assertThat(askedAfter(10, 10).hasStartedSendsBefore(0)).isFalse();
        assertThat(askedAfter(0, 0).hasStartedSendsBefore(0)).isFalse();
    }

    @Test
    void isInDoubtIfTheFirstTaskInTheQueueIsNoSend() {
        Map<String, String> figures =
                Map.of("sendThreadPoolQueueSize", "2", "sendThreadPoolQueueHeadWaitTimeMills", "0");
        assertThat(BrokerProgress.of(10 * MILLI, 0, figures, false).hasStartedSendsBefore(0))
                .isFalse();
        assertThat(BrokerProgress.of(10 * MILLI, 0, Map.of(), false).hasStartedSendsBefore(0))
                .isTrue();
    }

    @Test
    void isInDoubtWhileASendHoldsTheLockOfTheLog() {
        BrokerProgress progress = BrokerProgress.of(10 * MILLI, 0, Map.of("pageCacheLockTimeMills", "4000"), false);

        assertThat(progress.hasStartedSendsBefore(0)).isFalse();
    }

    @Test
    void countsOnlyFlushedMessagesAsIndexedIfTheBrokerFlushesFirst() {
        Map<String, String> figures = Map.of("dispatchBehindBytes", "0", "remainHowManyDataToFlush", "300 B");
        assertThat(BrokerProgress.of(0, 10_000, figures, true).dispatchedTo()).isEqualTo(9_700);
        assertThat(BrokerProgress.of(0, 10_000, figures, false).dispatchedTo()).isEqualTo(10_000);

        Map<String, String> rounded = Map.of("remainHowManyDataToFlush", "1.5 KiB");
        assertThat(BrokerProgress.of(0, 10_000, rounded, true).dispatchedTo()).isLessThanOrEqualTo(10_000 - 1_587);
    }

    private static BrokerProgress askedAfter(long millis, long oldestSendMillis) {
        return new BrokerProgress(millis * MILLI, 0, 0, oldestSendMillis, 0);
    }
}
