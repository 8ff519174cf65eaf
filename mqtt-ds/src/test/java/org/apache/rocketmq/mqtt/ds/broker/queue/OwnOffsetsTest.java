// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.ds.broker.queue.OwnOffsets.Run;
import org.junit.jupiter.api.Test;

final class OwnOffsetsTest {

    private final OwnOffsets own = new OwnOffsets();

    @Test
    void joinsTwoRunsWhenTheAnswerBetweenThemIsLate() {
        own.stored(0, 2, 100, 0, 1);
        own.stored(3, 2, 300, 0, 2);
        assertThat(own.runBefore(2, 0)).isEqualTo(new Run(0, 2, false, 2, 1));
        assertThat(own.runBefore(3, 0)).isEqualTo(Run.NONE);

        own.stored(2, 1, 200, 0, 3);
        assertThat(own.runBefore(3, 0)).isEqualTo(new Run(0, 5, true, 3, 2));
    }

    @Test
    void forgetsTheOldestRunsAndThoseOfAnotherLog() {
        for (int run = 0; run <= 64; run++) {
            own.stored(2L * run, 1, run, 0, 0);
        }
        assertThat(own.runBefore(1, 0)).isEqualTo(Run.NONE);
        assertThat(own.runBefore(3, 0).end()).isEqualTo(3);

        own.stored(200, 1, 100, 1, 0);
        assertThat(own.runBefore(3, 1)).isEqualTo(Run.NONE);
    }
}
