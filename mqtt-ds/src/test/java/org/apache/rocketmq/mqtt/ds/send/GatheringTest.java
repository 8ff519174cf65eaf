// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class GatheringTest {

    private static final long SECOND = 1_000_000_000;

    private final Gathering gathering = new Gathering(SharedBursts.WAIT_MILLIS, 0);
    private long now;

    @Test
    void messagesWaitOnlyAtAHighRate() {
        publishForASecond(1_500);
        assertThat(gathering.isWorthAWait()).isFalse();

        publishForASecond(2_500);
        assertThat(gathering.isWorthAWait()).isTrue();
    }

    @Test
    void theFirstMessageAfterAQuietTimeDoesNotWait() {
        publishForASecond(2_500);
        now += SECOND;

        gathering.count(now);

        assertThat(gathering.isWorthAWait()).isFalse();
    }

    @Test
    void messagesDoNotWaitForTwoSecondsAfterAWaitInVain() {
        publishForASecond(2_500);
        gathering.waitedInVain();

        publishForASecond(2_500);
        assertThat(gathering.isWorthAWait()).isFalse();

        publishForASecond(2_500);
        publishForASecond(2_500);
        assertThat(gathering.isWorthAWait()).isTrue();
    }

    private void publishForASecond(int messages) {
        for (int i = 0; i < messages; i++) {
            now += SECOND / messages;
            gathering.count(now);
        }
    }
}
