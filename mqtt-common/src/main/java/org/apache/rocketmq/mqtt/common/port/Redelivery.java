// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/**
 * Delivers a stored message to one client again, for operators. Safe for any thread; does not block.
 */
@FunctionalInterface
public interface Redelivery {

    /** Has the dead letters of the webhook for events, but no session. No client can connect with this id. */
    ClientId WEBHOOK = new ClientId(TopicFilter.SHARED + "/webhook");

    /** Stores a copy in the client's own queue, from which its session delivers it, now or when the client is back. */
    CompletionStage<Void> deliverAgain(ClientId client, Message message);
}
