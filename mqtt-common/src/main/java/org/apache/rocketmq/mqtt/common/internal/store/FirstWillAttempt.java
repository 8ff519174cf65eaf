// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.util.function.BooleanSupplier;

/**
 * The first attempt to store a will that follows no unfinished message of its client. Wills come by the thousand when a
 * node dies or a fleet loses its links, so a store may gather them. The permission ends when the lease is in doubt,
 * because another node may get the will then. Safe for any thread.
 */
public record FirstWillAttempt(String key, long receivedAt, BooleanSupplier isLeaseSure)
        implements PublishStore.Attempt {
    public FirstWillAttempt {
        isLeaseSure = LeasedAttempt.untilFirstDoubt(isLeaseSure);
    }

    @Override
    public boolean mayBeStored() {
        return false;
    }

    @Override
    public boolean getAsBoolean() {
        return isLeaseSure.getAsBoolean();
    }
}
