// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;

/**
 * Finds the events that gateways have stored in RocketMQ, for operators. Safe for any thread; no method blocks.
 */
public interface StoredClientEvents {

    /** Whether this node stores events. */
    boolean areStored();

    /**
     * The latest events of a client before a time, the newest first, as the JSON texts of docs/guides/events.md. New events are
     * found after a second or two. Fails with category RETRY if a broker does not answer.
     *
     * @param most maximum number of events, at most 64
     */
    CompletionStage<List<String>> find(ClientId client, long beforeMillis, int most);
}
