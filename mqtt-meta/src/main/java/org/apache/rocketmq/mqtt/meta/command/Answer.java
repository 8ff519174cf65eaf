// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.jspecify.annotations.Nullable;

/** The answer to a {@link Query}. */
public sealed interface Answer {

    /** @param page page with revision 0 if the query did not ask for revisions */
    record RetainedPage(Page page) implements Answer {}

    /** One page for each of the first topics of the query. */
    record RetainedPages(List<Page> pages) implements Answer {}

    record BookmarkValues(Map<String, Long> values) implements Answer {}

    record AccessPage(List<AccessStore.Row> rows) implements Answer {}

    record AccessLog(AccessStore.Log log) implements Answer {}

    record TimedPage(Timetable.Page page) implements Answer {}

    /**
     * Changes of the routes, or a page of a snapshot if the changes are not kept any more.
     *
     * @param isSnapshot whether the rows belong to a snapshot; its first page replaces everything known before
     * @param rows rows to apply in order
     * @param revision revision to ask from next; for a snapshot, valid after its last page
     * @param next where the snapshot continues; null on its last page, and for changes
     * @param latest current revision; there are more changes if it is above {@code revision}
     * @param isJoined whether the asking node has a lease in its incarnation; otherwise it must join again
     * @param hasWills whether {@link Query.DueWills} would return any for the node
     * @param clusterState current cluster state; null if the node has it already or did not ask for it
     */
    record RouteDelta(
            boolean isSnapshot,
            List<RouteRow> rows,
            long revision,
            RouteRow.@Nullable Cursor next,
            long latest,
            boolean isJoined,
            boolean hasWills,
            @Nullable ClusterState clusterState)
            implements Answer {}

    /** @param revision each row was read at this revision, or at an earlier one since the query was sent */
    record FoundRoutes(List<RouteRow> rows, long revision) implements Answer {}

    /** @param untried epochs of the wills that were never due to another node or run */
    record WillPage(List<DueWill> wills, boolean isLast, List<Long> untried) implements Answer {}

    /**
     * Counts of the whole cluster after a log entry.
     *
     * @param sessions stored sessions, connected or not
     * @param claims connected clients
     * @param dueWills wills that are due and not published
     */
    record StatusCounts(
            long sessions, long claims, long retained, long routes, long nodes, long dueWills, long appliedIndex)
            implements Answer {

        /** Adds those of a further partition, which has the same nodes. */
        public StatusCounts plus(StatusCounts other) {
            return new StatusCounts(
                    sessions + other.sessions,
                    claims + other.claims,
                    retained + other.retained,
                    routes + other.routes,
                    nodes,
                    dueWills + other.dueWills,
                    appliedIndex);
        }
    }

    /** @param last null if the end is not known */
    record LateEnd(@Nullable List<SessionChange> last) implements Answer {}

    /** The cluster as a member knows it: the members with the leader first, live nodes by name, holders of duties. */
    record ClusterView(List<Member> members, List<Living> nodes, Map<String, String> duties) implements Answer {}

    /**
     * A client with its latest claim.
     *
     * @param endedAt time at which the claim ended; 0 if the client is connected
     * @param node node to which the client is connected; null if it is not connected
     * @param expirySeconds how long the session is kept after the claim has ended
     */
    record Client(
            ClientId id,
            long epoch,
            boolean isStored,
            long endedAt,
            @Nullable String node,
            long expirySeconds) {

        /** A parked client has its last node, and the time at which it left that. */
        public boolean isParked() {
            return node != null && endedAt != 0;
        }
    }

    /**
     * @param client null if the client is not connected and has no session
     * @param parts for {@link Query.ReadParts}; 0 if the state is complete
     */
    record FoundClient(@Nullable Client client, SessionState state, long parts) implements Answer {}

    /**
     * @param parts as they are stored, in the format {@link MetaCodec#STATE}
     * @param next name of the next part; null on the last page
     */
    record PartPage(List<Payload> parts, @Nullable String next) implements Answer {}

    /** @param next id to continue after; null on the last page. There can be more pages after an empty one */
    record ClientPage(List<Client> clients, @Nullable String next) implements Answer {

        /** Joins pages that begin at the same id, as far as all are complete. */
        public static ClientPage merge(List<ClientPage> pages, int most) {
            Comparator<String> order =
                    Comparator.comparing(id -> id.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);
            NavigableMap<String, Client> found = new TreeMap<>(order);
            pages.forEach(
                    page -> page.clients.forEach(client -> found.put(client.id().value(), client)));
            String completeTo = pages.stream()
                    .map(ClientPage::next)
                    .filter(Objects::nonNull)
                    .min(order)
                    .orElse(null);
            Collection<Client> complete = (completeTo == null ? found : found.headMap(completeTo, true)).values();
            List<Client> clients = complete.stream().limit(most).toList();
            return new ClientPage(
                    clients,
                    clients.size() < complete.size()
                            ? clients.get(most - 1).id().value()
                            : completeTo);
        }
    }

    /**
     * A member of the partition, and the time since the leader last heard from it.
     *
     * @param role its role in the Raft library, or {@link #JOINING}; may continue with the other constants. Gateways of earlier releases look for {@link #LOW_DISK} and {@link #DIFFERS} at its end
     */
    record Member(String address, String role, long silentMillis) {

        /** It receives the metadata, and has no vote yet. */
        public static final String JOINING = "joining";

        /** Its checksum is not that of the leader; for the leader, not that of most members. */
        public static final String DIFFERS = ", differs";

        public static final String LOW_DISK = ", disk fills";

        public static final String SLOW_DISK = ", disk is slow";

        public static final String HANGING_DISK = ", disk hangs";

        /** It runs, but some gateways or members get no answers from it. */
        public static final String UNREACHED = ", not reached";
    }

    /** A live gateway node and the time since its lease was renewed. */
    record Living(Node node, long silentMillis) {}

    record Epochs(List<Long> epochs) implements Answer {}

    record Flag(boolean isSet) implements Answer {}

    record QuotaPage(Quotas.Page page) implements Answer {}

    record QuotaRefusals(List<Quotas.Refused> refusals) implements Answer {}

    /** @param next topic to continue after; null on the last page */
    record LeavingPage(List<LeavingRetained> rows, @Nullable String next) implements Answer {}
}
