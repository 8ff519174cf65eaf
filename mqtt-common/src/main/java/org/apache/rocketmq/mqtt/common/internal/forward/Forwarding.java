// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.forward;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.jspecify.annotations.Nullable;

/** The forwards that this node works on, for operators. Safe for any thread; no method blocks. */
public interface Forwarding {
    /** Reads the forwards from the metadata. Completes when this node has stopped those that were deleted. */
    CompletionStage<Void> reload();

    CompletionStage<List<Status>> running();

    /** Completes when the stored session of a forward has all that this node has forwarded so far. */
    CompletionStage<Void> storeProgress(String name);

    /** Sends one message from this node, beside the session of the forward. */
    CompletionStage<ForwardTarget.Trial> test(Forward forward, ForwardTarget.Item message);

    /**
     * @param forwarded messages that the receiver has accepted since this node took the forward over
     * @param behind messages that wait
     * @param oldestAtMillis when the oldest of them was stored; 0 if that is not known
     * @param problem why the last request failed; null if it did not
     */
    record Status(
            String name,
            long version,
            long forwarded,
            Unread behind,
            long oldestAtMillis,
            @Nullable String problem,
            Bridge.@Nullable State bridge) {}
}
