// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** A read request to the metadata. Each type has its own type of {@link Answer}. */
public sealed interface Query {

    /**
     * Returns {@link Answer.RetainedPage}, with revisions if {@code numbered} is true.
     *
     * @param hasProperties whether the messages keep their properties of MQTT 5.0, which earlier gateways cannot read
     * @param asOf the revision of the first page, whose values are wanted; 0 for the present ones
     */
    record FindRetained(
            TopicFilter filter,
            @Nullable TopicName after,
            int maxBytes,
            boolean numbered,
            boolean hasProperties,
            long asOf)
            implements Query {
        public FindRetained(
                TopicFilter filter, @Nullable TopicName after, int maxBytes, boolean numbered, boolean hasProperties) {
            this(filter, after, maxBytes, numbered, hasProperties, 0);
        }
    }

    /** Returns {@link Answer.RetainedPages} for filters without wildcards. It ends after {@code maxBytes} of messages. */
    record FindRetainedTopics(List<TopicFilter> topics, int maxBytes) implements Query {}

    /** Returns {@link Answer.BookmarkValues}. */
    record LoadBookmarks(String prefix) implements Query {}

    /** Returns {@link Answer.AccessPage}. */
    record FindAccess(String kind, List<String> names) implements Query {}

    /** Returns {@link Answer.AccessPage}. */
    record ListAccess(String kind, String prefix, String after, int most) implements Query {}

    /** Returns {@link Answer.AccessLog}. */
    record ReadAccessLog(long after) implements Query {}

    /**
     * Asks for changes of the routes and the cluster state. Returns {@link Answer.RouteDelta}.
     *
     * @param since known revision of the routes; negative if none is known
     * @param maxRows maximum number of rows, at least 1
     * @param cursor where to continue a snapshot; otherwise null
     * @param clusterStateSince known revision of the cluster state; negative if none is known,
     *     {@link #NO_CLUSTER_STATE} if it is not needed
     * @param hasFeatures whether the cluster state keeps its features, which earlier gateways cannot read
     */
    record RouteChanges(
            String node,
            long incarnation,
            long since,
            int maxRows,
            RouteRow.@Nullable Cursor cursor,
            long clusterStateSince,
            boolean hasFeatures)
            implements Query {

        public static final long NO_CLUSTER_STATE = Long.MAX_VALUE;

        /** The smallest question for the nodes and the features, of a caller that has not joined. */
        public static final RouteChanges CLUSTER_STATE = new RouteChanges("", -1, -1, 1, null, -1, true);

        /** As gateways without features ask. */
        public RouteChanges(
                String node,
                long incarnation,
                long since,
                int maxRows,
                RouteRow.@Nullable Cursor cursor,
                long clusterStateSince) {
            this(node, incarnation, since, maxRows, cursor, clusterStateSince, false);
        }
    }

    /**
     * Asks for the wills that a node must publish, sorted by epoch. Excludes wills that the node received when it made
     * or ended a claim. Returns {@link Answer.WillPage}.
     *
     * @param afterEpoch epoch of the last will of the previous page; 0 for the first page
     * @param maxBytes approximate size after which a page ends; a page has at least one will if there is any
     * @param hasProperties whether the wills keep their parts of MQTT 5.0, which earlier gateways cannot read
     */
    record DueWills(String node, long incarnation, long afterEpoch, int maxBytes, boolean hasProperties)
            implements Query {}

    /** Returns an {@link Answer.WillPage}, which is empty unless the will is due to this run of the node. */
    record FindDueWill(String node, long incarnation, long epoch) implements Query {}

    /** Returns {@link Answer.Epochs}: those of the ascending epochs whose wills are due to any node. */
    record WhichWillsAreDue(List<Long> epochs) implements Query {}

    /** Returns {@link Answer.Flag}: false if {@link Command.TakeEndedConnections} would certainly return none. */
    record MayHaveEndedConnections() implements Query {}

    /** The last changes of a claim that ended after it was fenced. Returns {@link Answer.LateEnd}. */
    record FindLateEnd(long epoch) implements Query {}

    /** Returns {@link Answer.FoundRoutes}. */
    record FindRoutes(List<String> filters, List<String> clients) implements Query {}

    /** Returns {@link Answer.StatusCounts}. */
    record Status() implements Query {}

    /**
     * Returns {@link Answer.FoundClient}.
     *
     * @param hasSentAhead whether the session keeps what was sent ahead, which earlier gateways cannot read
     */
    record FindClient(ClientId client, boolean hasSentAhead) implements Query {}

    /**
     * Reads the {@link SessionParts} of a large session. Returns {@link Answer.PartPage}.
     *
     * @param from name of the first part; empty for the first page
     */
    record ReadParts(long parts, String from) implements Query {}

    /**
     * Lists clients by id. Returns {@link Answer.ClientPage}.
     *
     * @param after id of the last client that was looked at; null for the first page
     * @param most maximum number of clients, at least 1
     * @param node only clients that are connected to this node; null: all
     */
    record ListClients(
            String prefix,
            @Nullable String after,
            int most,
            boolean includesConnected,
            boolean includesAbsent,
            @Nullable String node)
            implements Query {}

    /** Returns {@link Answer.TimedPage}. */
    record ListTimed(
            String timetable,
            Timetable.Selection selection,
            @Nullable String after,
            int most) implements Query {}

    /** Returns {@link Answer.TimedPage}. */
    record FindTimed(String timetable, String id) implements Query {}

    /** Returns {@link Answer.ClusterView}. */
    record Cluster() implements Query {}

    /** Returns {@link Answer.QuotaPage}. */
    record ListQuotas(@Nullable String user, @Nullable String after, int most, Tenant tenant) implements Query {
        public ListQuotas(@Nullable String user, @Nullable String after, int most) {
            this(user, after, most, Tenant.DEFAULT);
        }
    }

    /** Returns {@link Answer.QuotaRefusals}. */
    record QuotaRefusals() implements Query {}

    /**
     * Lists the clients whose home is another partition. Returns {@link Answer.ClientPage}.
     *
     * @param after null for the first page
     */
    record ListLeaving(@Nullable String after) implements Query {}

    /** Lists the retained messages, or the recent removals, whose home is another partition. Returns {@link Answer.LeavingPage}. */
    record ListLeavingRetained(boolean ofRemovals, @Nullable String after) implements Query {}

    /** Returns an {@link Answer.LeavingPage} with the retained message or removal of a topic, if there is one. */
    record FindLeavingRetained(TopicName topic) implements Query {}
}
