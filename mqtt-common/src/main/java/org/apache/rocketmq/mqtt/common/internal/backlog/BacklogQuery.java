// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.util.List;

/**
 * Says which messages wait for a session at one moment. Immutable.
 *
 * @param isAway whether no gateway reads for the session
 */
public record BacklogQuery(List<UnreadQueue> queues, BacklogLimits limits, boolean isAway, long nowMillis) {

    public BacklogQuery {
        queues = List.copyOf(queues);
    }
}
