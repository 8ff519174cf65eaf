// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.util.function.BooleanSupplier;

/**
 * The first attempt to store a will that follows no unfinished message of its client. Wills come by the thousand when a
 * node dies or a fleet loses its links, so a store may gather them. The permission ends when the lease is in doubt,
 * because another node may get the will then. Safe for any thread.
 */
public final class FirstWillAttempt implements PublishStore.Attempt {

    private final String key;
    private final long receivedAt;
    private final BooleanSupplier isLeaseSure;
    private volatile boolean hasEnded;

    public FirstWillAttempt(String key, long receivedAt, BooleanSupplier isLeaseSure) {
        this.key = key;
        this.receivedAt = receivedAt;
        this.isLeaseSure = isLeaseSure;
    }

    @Override
    public String key() {
        return key;
    }

    @Override
    public boolean mayBeStored() {
        return false;
    }

    @Override
    public long receivedAt() {
        return receivedAt;
    }

    @Override
    public boolean getAsBoolean() {
        if (!isLeaseSure.getAsBoolean()) {
            hasEnded = true;
        }
        return !hasEnded;
    }

    @Override
    public void finished() {} // no connection waits for it
}
