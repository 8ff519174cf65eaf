// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

/** Nodes that tell when the lease of this node may have become sure again. Safe for any thread. */
public interface LeaseRenewals {

    /** @param listener runs on any thread, and must not block */
    void onRenewal(Runnable listener);

    /** Whether the lease may have ended while this process was suspended, and no renewal was tried to the end since. Cheap. */
    default boolean isLeaseUnchecked() {
        return false;
    }
}
