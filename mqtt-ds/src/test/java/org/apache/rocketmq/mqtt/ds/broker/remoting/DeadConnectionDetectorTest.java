// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DeadConnectionDetectorTest {

    private final DeadConnectionDetector detector = new DeadConnectionDetector();

    @Test
    void countsConcurrentTimeoutsAsOne() {
        assertThat(detector.timedOut("a", 0, 100)).isFalse();
        assertThat(detector.timedOut("a", 10, 110)).isFalse();
        assertThat(detector.timedOut("a", 99, 199)).isFalse();
        assertThat(detector.timedOut("a", 100, 200)).isTrue();
        assertThat(detector.timedOut("a", 200, 300))
                .as("counts from the start again")
                .isFalse();
    }

    @Test
    void reconnectsLessOftenWhileAServerHangs() {
        List<Long> reconnects = new ArrayList<>();
        for (long second = 5; second <= 160; second += 5) {
            if (detector.timedOut("a", SECONDS.toNanos(second - 5), SECONDS.toNanos(second))) {
                reconnects.add(second);
            }
        }
        assertThat(reconnects).containsExactly(10L, 20L, 40L, 80L, 120L, 160L);
    }

    @Test
    void resetsOnlyTheServerThatAnswered() {
        assertThat(detector.timedOut("a", 0, 100)).isFalse();
        assertThat(detector.timedOut("b", 0, 100)).isFalse();
        detector.answered("a");
        assertThat(detector.timedOut("a", 100, 200)).isFalse();
        assertThat(detector.timedOut("b", 100, 200)).isTrue();
    }
}
