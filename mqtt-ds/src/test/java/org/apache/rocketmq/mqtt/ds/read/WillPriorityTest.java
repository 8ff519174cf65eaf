// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.apache.rocketmq.mqtt.ds.read.WillPriority.LONGEST_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class WillPriorityTest {

    private boolean hasDueWills = true;
    private final WillPriority wills = new WillPriority(() -> hasDueWills);

    @Test
    void holdsChecksBackOnlyWhileTheWillsOfADeadGatewayAreDue() {
        assertThat(wills.mustChecksWait(-1)).isFalse();
        wills.onGatewayDeath(0, false);
        assertThat(wills.mustChecksWait(1)).isTrue();
        hasDueWills = false;
        assertThat(wills.mustChecksWait(2)).isFalse();
    }

    @Test
    void delaysChecksForALimitedTimeAlsoIfFurtherGatewaysDie() {
        wills.onGatewayDeath(0, false);
        wills.onGatewayDeath(LONGEST_NANOS - 1, true);
        assertThat(wills.mustChecksWait(LONGEST_NANOS - 1)).isTrue();
        assertThat(wills.mustChecksWait(LONGEST_NANOS)).isFalse();

        wills.onGatewayDeath(2 * LONGEST_NANOS, false);
        assertThat(wills.mustChecksWait(2 * LONGEST_NANOS)).isTrue();
    }
}
