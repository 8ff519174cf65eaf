// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import org.apache.rocketmq.mqtt.common.port.Nodes;

/** Nodes that tell when the lease of this node may have become sure again. Safe for any thread. */
public interface LeaseRenewals {
    /** For the nodes of a plug-in, which must be asked again and again. */
    LeaseRenewals UNTOLD = listener -> {};

    static LeaseRenewals of(Nodes nodes) {
        return nodes instanceof LeaseRenewals own ? own : UNTOLD;
    }

    /** @param listener runs on any thread after a renewal, and must not block */
    void onRenewal(Runnable listener);

    /**
     * Whether the lease may have ended while this process was suspended, and no renewal has made it sure since.
     * The listeners run when this turns false. Cheap.
     */
    default boolean isLeaseUnchecked() {
        return false;
    }

    /** Whether this node has stepped back, and closed all clients by ending their lease. Their requests may still be running. */
    default boolean isEmptyRun() {
        return false;
    }
}
