// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter.Effort;
import org.junit.jupiter.api.Test;

final class CountAllowanceTest {

    private long nanos;
    private final CountAllowance allowance = new CountAllowance(() -> nanos);

    private int spendAll(Effort effort) {
        int pulls = 0;
        for (; allowance.permits(effort); pulls++) {
            allowance.spend(1);
        }
        return pulls;
    }

    @Test
    void theBackgroundLeavesAHalfToOperators() {
        assertThat(spendAll(Effort.BACKGROUND)).isEqualTo(2_048);
        assertThat(spendAll(Effort.STORED)).isEqualTo(2_048);
    }

    @Test
    void growsWithTimeUpToItsLimit() {
        spendAll(Effort.STORED);
        nanos += TimeUnit.SECONDS.toNanos(2);
        assertThat(spendAll(Effort.STORED)).isEqualTo(1_000);
        nanos += TimeUnit.HOURS.toNanos(1);
        assertThat(spendAll(Effort.STORED)).isEqualTo(4_096);
    }
}
