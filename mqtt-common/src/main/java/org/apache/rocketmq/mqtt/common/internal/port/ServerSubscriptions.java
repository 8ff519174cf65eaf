// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/**
 * Changes the subscriptions of a client for an operator: in its connection to this node, or else in its stored session.
 * Safe for any thread; no method blocks.
 */
public interface ServerSubscriptions {

    /**
     * Completes when the client gets all new messages. Creates a stored session if the client has none. Fails with
     * REFUSED and the reason.
     *
     * @param expirySeconds how long a stored session is kept, see {@link SessionStore.ClaimRequest}
     */
    CompletionStage<Void> subscribe(ClientId client, TopicFilter filter, Qos qos, long expirySeconds);

    /** @return whether the client had the subscription */
    CompletionStage<Boolean> unsubscribe(ClientId client, TopicFilter filter, long expirySeconds);
}
