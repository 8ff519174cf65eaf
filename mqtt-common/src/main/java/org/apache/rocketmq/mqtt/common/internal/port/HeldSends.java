// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.MessageStore;

/** A message store that holds all new messages while the brokers in use change: see ADR 013. Safe for any thread. */
public interface HeldSends {

    static HeldSends of(MessageStore store) {
        return store instanceof HeldSends held ? held : () -> CompletableFuture.completedStage(null);
    }

    /** Completes when the latest hold has ended, and its messages are stored or have failed. Never fails. */
    CompletionStage<Void> afterHold();

    default boolean isHolding() {
        return !afterHold().toCompletableFuture().isDone();
    }
}
