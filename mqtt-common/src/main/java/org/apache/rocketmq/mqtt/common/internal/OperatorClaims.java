// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;

/** A store of sessions that tells an operator's change from the return of a client. Safe for any thread; never blocks. */
public interface OperatorClaims {
    /**
     * Claims a client, but makes a will of {@link DrainedWills} due instead of cancelling it. Fails with RETRY, and has no
     * effect, while the connection of the client moves.
     */
    CompletionStage<Claimed> claimForOperator(ClaimRequest request);
}
