// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BackoffTest {

    @Test
    void doublesThePauseUpToTheLimit() {
        Backoff backoff = new Backoff(20, 100);

        assertThat(IntStream.of(0, 1, 2, 3, 58, 59, 64, Integer.MAX_VALUE).mapToObj(backoff::pauseMillis))
                .containsExactly(20L, 40L, 80L, 100L, 100L, 100L, 100L, 100L);
    }

    @Test
    void keepsTheLongestPauseWhenTheCountHasWrappedAround() {
        assertThat(IntStream.of(Integer.MIN_VALUE, Integer.MIN_VALUE + 62, -1)
                        .mapToObj(new Backoff(20, 100)::pauseMillis))
                .containsOnly(100L);
    }
}
