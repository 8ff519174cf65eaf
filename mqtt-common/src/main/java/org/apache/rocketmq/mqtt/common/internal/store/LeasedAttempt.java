// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** An attempt that has permission while this node is sure of a lease. */
public record LeasedAttempt(String key, boolean mayBeStored, long receivedAt, BooleanSupplier sure)
        implements PublishStore.Attempt {
    @Override
    public boolean getAsBoolean() {
        return sure.getAsBoolean();
    }

    /** A permission that does not come back once it was refused. Safe for any thread. */
    public static BooleanSupplier untilFirstDoubt(BooleanSupplier isSure) {
        AtomicBoolean hasEnded = new AtomicBoolean();
        return () -> {
            if (!isSure.getAsBoolean()) {
                hasEnded.set(true);
            }
            return !hasEnded.get();
        };
    }
}
