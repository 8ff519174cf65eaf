// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.concurrent.CompletionStage;

/** A session store that tells each node which clients other nodes have claimed. Safe for any thread. */
public interface ClaimBarrier {
    /** Completes when each node knows the claims that this one has got so far, or has no lease. Fails with RETRY. */
    CompletionStage<Void> claimsKnownToAll();
}
