// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;

/** A store of sessions that holds back the wills of clients whose gateway stops. Safe for any thread; never blocks. */
public interface DrainedWills {
    /**
     * Lets the will of a live claim wait at least so long after the claim has ended, also without a stored session. Any
     * claim of the client from now until then cancels the will. May be repeated. Has no effect if the claim is fenced,
     * or during an upgrade from a release without it.
     */
    CompletionStage<Void> delayWill(Claim claim, Duration delay);
}
