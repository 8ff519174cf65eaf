// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;

/** A store of sessions in which a claim can {@linkplain SessionParking wait for a move}. Safe for any thread. */
public interface WithdrawableClaims {
    /**
     * Stops waiting, and fails with RETRY, when the client has given up. The claim would otherwise take over the client's
     * next attempt at another gateway.
     *
     * @param isWanted asked on any thread
     */
    CompletionStage<Claimed> claim(ClaimRequest request, BooleanSupplier isWanted);
}
