// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.internal.topic.TopicLevels;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;

/** The subscriptions of the clients that are connected to this node, for operators. Any thread; no method blocks. */
public interface LocalSubscriptions {

    /** Unlike {@link ConnectedClients#count}, without the sessions of groups, queues and forwards. */
    long countClients();

    /** The shared groups whose messages this node reads for all members, if their ids pass the test. */
    CompletionStage<List<Group>> groups(Predicate<String> isWanted);

    /** Omits the clients that are not connected to this node. */
    CompletionStage<Map<ClientId, Unread>> unread(Collection<ClientId> clients);

    /** @param group as {@code GroupIds} names it */
    CompletionStage<List<ConnectedClients.Connection>> members(ClientId group, int most);

    /**
     * The wanted subscriptions of the first clients that have one, in the order of the client ids.
     *
     * @param isWanted runs on event loops, for each subscription of the searched clients
     * @param mostClients of each, all wanted subscriptions are returned
     */
    CompletionStage<List<ConnectedClients.Subscriber>> search(
            Predicate<ClientId> isSearched, Predicate<TopicFilter> isWanted, int mostClients);

    /** Empty if the client is not connected to this node. */
    CompletionStage<Optional<Traffic>> traffic(ClientId client);

    /** Counts the topic filters, without their group. */
    CompletionStage<TopicLevels> levels(String prefix, int most);

    /** At least so many messages wait for all clients and groups. The metrics of the groups use this count too. */
    CompletionStage<Long> backlog(BacklogCounter counter);

    /**
     * The messages of one connection, with the bytes of their payloads. A repeated message counts again.
     *
     * @param hasMoved whether a front has moved the connection to this node; the counts begin then
     */
    record Traffic(long messagesIn, long bytesIn, long messagesOut, long bytesOut, boolean hasMoved) {}

    /**
     * A group at one moment. The rates are averages of about ten seconds.
     *
     * @param id as {@code GroupIds} names it
     * @param members on all nodes
     * @param unfinished messages that members have, or get next, and have not acknowledged
     * @param unread messages behind these
     * @param oldestMillis since when the oldest message is unfinished; 0 if there is none
     */
    record Group(
            String id,
            int members,
            int unfinished,
            Unread unread,
            long oldestMillis,
            double arrivingPerSecond,
            double finishedPerSecond) {}
}
