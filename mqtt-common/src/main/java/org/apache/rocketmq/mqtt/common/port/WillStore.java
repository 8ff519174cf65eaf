// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;

/**
 * Stores the wills of claims that ended without a release, because their node died or another claim followed. A will is
 * kept until it is published. Safe for any thread; stages fail with RETRY.
 */
public interface WillStore {

    /**
     * Registers a listener for the wills that this node must publish, now or later, because a node died, including an
     * earlier run of this node. An unpublished will may be reported again, to any node. A will that
     * {@link SessionStore#claim} returned is not reported while its claimer lives.
     */
    void listen(Consumer<DueWill> listener);

    /** Marks a will as published, after its message was stored. */
    CompletionStage<Void> published(DueWill will);

    /** Whether the caller makes the first attempt to store a will that was reported to it. It needs no search. True at most once. */
    boolean takeFirstAttempt(DueWill will);

    /** Deletes the will of a claim, also if it has become due. Call this after a DISCONNECT [MQTT-3.14.4-3]. */
    CompletionStage<Void> discard(Claim claim);

    /** False if the will was discarded or published before this call, or is due to another node or run. */
    CompletionStage<Boolean> isDueHere(Claim claim);

    /**
     * Passes a will that this node could not store to the node where its client is connected now.
     * {@link #isDueHere} tells the result.
     */
    CompletionStage<Void> offerToClientsNode(Claim ended);

    /** Completes when a node has stored a will that {@link SessionStore.Granted} names, or it is discarded. Never fails. */
    CompletionStage<Void> whenNotDue(Claim ended);
}
