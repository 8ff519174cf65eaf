// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.junit.jupiter.api.Test;

final class PendingLoginTest {

    private static final long TIMEOUT = 10;

    private long now;
    private final PendingLogin login = new PendingLogin(null, Tenant.DEFAULT, 0, () -> false, () -> now);

    @Test
    void aLoginThatHasEndedLeavesTheQueueAtOnce() {
        AtomicBoolean hasLeft = new AtomicBoolean();
        login.end();

        login.startWaiting(() -> hasLeft.set(true));

        assertThat(hasLeft).isTrue();
    }

    @Test
    void aWaitExtendsTheTimeOutButNotForEver() {
        login.startWaiting(() -> {});

        now = 5 * TIMEOUT;
        assertThat(login.nanosLeft(0, TIMEOUT)).isPositive();
        now = 6 * TIMEOUT;
        assertThat(login.nanosLeft(0, TIMEOUT)).isZero();
    }
}
