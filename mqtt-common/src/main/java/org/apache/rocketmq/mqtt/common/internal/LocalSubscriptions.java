// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;

/** The subscriptions of the clients that are connected to this node, for operators. Any thread; no method blocks. */
public interface LocalSubscriptions {

    /** The shared groups whose messages this node reads for all members. */
    List<Group> groups();

    /** @param group as {@link GroupIds} names it */
    CompletionStage<List<ConnectedClients.Connection>> members(ClientId group, int most);

    /** Counts the topic filters, without their group. */
    CompletionStage<TopicLevels> levels(String prefix, int most);

    /** The messages that wait for all clients and groups. */
    CompletionStage<Long> backlog();

    /**
     * A group in the last second. The rates are averages of about ten seconds.
     *
     * @param id as {@link GroupIds} names it
     * @param members on all nodes
     * @param unfinished messages that members have, or get next, and have not acknowledged
     * @param backlog messages behind these
     * @param oldestMillis since when the oldest message is unfinished; 0 if there is none
     */
    record Group(
            String id,
            int members,
            int unfinished,
            long backlog,
            long oldestMillis,
            double arrivingPerSecond,
            double finishedPerSecond) {}
}
