// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.WillStore;

/** All that a gateway asks of its store of wills. The store of a plug-in has an adapter. Any thread; stages fail with RETRY. */
public interface Wills extends WillStore {
    /** Whether the caller makes the first attempt to store a will that was reported to it. It needs no search. True at most once. */
    boolean takeFirstAttempt(DueWill will);

    /** Whether the store can delete wills, and so decides whether a node may publish one. If not, {@link #isDueHere} can cost a log entry. */
    boolean isFencing();

    /**
     * Deletes the will of a claim, also if it has become due. Call this after a DISCONNECT [MQTT-3.14.4-3]. Without
     * fencing, it at most keeps the will of a live claim from becoming due.
     */
    CompletionStage<Void> discard(Claim claim);

    /** False if the will was discarded or published before this call, or is due to another node or run. */
    CompletionStage<Boolean> isDueHere(Claim claim);

    /**
     * Passes a will that this node could not store to the node where its client is connected now.
     * {@link #isDueHere} tells the result.
     */
    CompletionStage<Void> offerToClientsNode(Claim ended);

    /** Completes when a node has stored a will that {@link Sessions.Granted} names, or it is discarded. Never fails. */
    CompletionStage<Void> whenNotDue(Claim ended);

    /** Deletes the will of a claim that has ended. It needs no fencing. */
    CompletionStage<Void> discardDue(Claim ended);

    /** Like {@link #isDueHere}, for a claim that one of this node has ended. It needs no fencing, but a log entry. */
    CompletionStage<Boolean> isDueAfterTakeover(Claim ended);
}
