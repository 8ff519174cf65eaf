// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.junit.jupiter.api.Test;

final class StateChecksumsTest {

    @Test
    void waitsForBusyMembersForALimitedTime() {
        try (StateChecksums checksums = new StateChecksums(Host.system())) {
            long last = System.nanoTime() + TimeUnit.HOURS.toNanos(1);
            assertThat(checksums.claimDue(last, false)).isTrue();

            long due = last + TimeUnit.SECONDS.toNanos(10);
            assertThat(checksums.claimDue(due, true)).isFalse();
            assertThat(checksums.claimDue(due, false)).isTrue();
            assertThat(checksums.claimDue(due + TimeUnit.MINUTES.toNanos(2), true))
                    .isTrue();
        }
    }
}
