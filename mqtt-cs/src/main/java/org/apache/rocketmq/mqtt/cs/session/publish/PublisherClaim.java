// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.jspecify.annotations.Nullable;

/** The claim under which a connection publishes, and what the client's earlier and later connections mean for it. */
public interface PublisherClaim {
    Claim value();

    PublishPermit permit();

    /** Null while no will or message must be stored before the messages of this connection. */
    @Nullable
    MessageHold hold();

    /** Whether a later connection of the client has claimed the session. Any thread. */
    boolean isTakenOver();

    /** Whether the lease under which the claim was made has ended. The gateway may have a new lease. Any thread. */
    boolean hasLostLease();

    /**
     * Completes when the client's closed connections no longer send messages of QoS 2 to a broker.
     *
     * @param incarnations of the gateways of these connections, by their names
     */
    CompletionStage<Void> awaitEarlierSends(Map<String, Long> incarnations);

    /**
     * Tells the client's next connection that a DISCONNECT has ended the session.
     *
     * @return whether that connection has confirmed that it does not resume the session; never fails
     */
    CompletionStage<Boolean> announceSessionEnd();
}
