// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.junit.jupiter.api.Test;

final class RecentLateEndsTest {

    private final RecentLateEnds ends = new RecentLateEnds();

    @Test
    void keepsTheFirstStepOfAnEnd() {
        ends.add(7, List.of(new SessionChange.Completed(1)));
        ends.add(7, List.of());
        ends.add(8, List.of());

        assertThat(ends.find(7)).containsExactly(new SessionChange.Completed(1));
        assertThat(ends.find(8)).isEmpty();
        assertThat(ends.find(9)).isNull();
    }

    @Test
    void keepsTheStepThatEndsTheSession() {
        ends.add(7, List.of(new SessionChange.Completed(1)));
        ends.add(7, List.of(new SessionChange.ExpiresAfter(0)));

        assertThat(ends.find(7)).containsExactly(new SessionChange.ExpiresAfter(0));
    }

    @Test
    void forgetsTheOldestAboveItsLimit() {
        List<SessionChange> last = List.of(new SessionChange.Received(1, "k".repeat(RecentLateEnds.MAX_BYTES / 100)));

        for (long epoch = 1; epoch <= 100; epoch++) {
            ends.add(epoch, last);
        }

        assertThat(ends.find(1)).isNull();
        assertThat(ends.find(2)).isEqualTo(last);
        assertThat(ends.find(100)).isEqualTo(last);
    }
}
