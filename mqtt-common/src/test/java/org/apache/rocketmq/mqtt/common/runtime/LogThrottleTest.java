// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogThrottleTest {

    private final AtomicLong clock = new AtomicLong();

    @ParameterizedTest
    @ValueSource(longs = {-7, 0, Long.MAX_VALUE - 1_000})
    void isDueAtOnceAndThenAfterAPause(long begin) {
        clock.set(begin);
        LogThrottle throttle = LogThrottle.everyTenSeconds(clock::get);
        assertThat(throttle.isDue()).isTrue();
        assertThat(throttle.suppressed()).isZero();
        assertThat(throttle.isDue()).isFalse();
        clock.addAndGet(Duration.ofSeconds(10).toNanos() - 1);
        assertThat(throttle.isDue()).isFalse();
        clock.incrementAndGet();
        assertThat(throttle.isDue()).isTrue();
        assertThat(throttle.suppressed()).isEqualTo(2);
        assertThat(throttle.isDue()).isFalse();
        assertThat(throttle.suppressed()).isEqualTo(1);
    }

    @Test
    void eachSubjectIsDueOnceAMinute() {
        LogThrottle throttle = new LogThrottle(clock::get);
        assertThat(throttle.isDue("a")).isTrue();
        clock.addAndGet(Duration.ofSeconds(59).toNanos());
        assertThat(throttle.isDue("a")).isFalse();
        assertThat(throttle.isDue("b")).isTrue();
        clock.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(throttle.isDue("a")).isTrue();
        assertThat(throttle.isDue("b")).isFalse();
    }
}
