// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class WindowRefillTest {
    private static final long FAR = MILLISECONDS.toNanos(40);

    private final WindowRefill refill = new WindowRefill();
    private final AtomicInteger timeOuts = new AtomicInteger();

    @Test
    void waitsUntilTheWindowIsBack() {
        assertThat(refill.begin(4, 6, FAR)).isEqualTo(10);

        assertThat(refill.isCompleteWith(9)).isFalse();
        assertThat(refill.isCompleteWith(10)).isTrue();
        refill.end();
        assertThat(refill.isAwaited()).isFalse();
    }

    @Test
    void doesNotWaitBesideANearBrokerForAFullBurstOrWithoutAcknowledgements() {
        assertThat(refill.begin(4, 6, MILLISECONDS.toNanos(7))).isZero();
        assertThat(refill.begin(64, 64, FAR)).isZero();
        assertThat(refill.begin(0, 6, FAR)).isZero();
    }

    @Test
    void aWaitInVainIsNotRepeatedSoon() {
        var _ = refill.begin(4, 6, FAR);
        refill.timeOut(timeOuts::incrementAndGet).run();
        assertThat(timeOuts).hasValue(1);

        for (int step = 0; step < WindowRefill.STEPS_WITHOUT_WAIT; step++) {
            assertThat(refill.begin(4, 6, FAR)).isZero();
        }
        assertThat(refill.begin(4, 6, FAR)).isPositive();
    }

    @Test
    void theTimerOfAnEarlierWaitHasNoEffect() {
        var _ = refill.begin(4, 6, FAR);
        Runnable timer = refill.timeOut(timeOuts::incrementAndGet);
        assertThat(refill.isCompleteWith(10)).isTrue();
        refill.end();
        assertThat(refill.begin(10, 0, FAR)).isPositive();

        timer.run();

        assertThat(refill.isAwaited()).isTrue();
        assertThat(timeOuts).hasValue(0);
    }
}
