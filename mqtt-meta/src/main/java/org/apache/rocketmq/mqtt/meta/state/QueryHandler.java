// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.state.rows.DueWillRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.RetainedRow;
import org.apache.rocketmq.mqtt.meta.state.rows.TimetableKeys;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/** Answers one query from the committed tables. Safe for any thread. */
record QueryHandler(
        TableStore store,
        RecentChanges recent,
        ProgressLog progress,
        RecentLateEnds lateEnds,
        EarliestTimes earliest,
        StateHeader head,
        DecodedNodes nodes) {

    Answer answer(Query query) {
        return switch (query) {
            case Query.FindRetained find -> get(find);
            case Query.FindRetainedTopics find -> getAll(find);
            case Query.LoadBookmarks load -> bookmarks(load.prefix());
            case Query.FindAccess find -> AccessRows.find(store, find);
            case Query.ListAccess list -> AccessRows.list(store, list);
            case Query.ReadAccessLog read -> AccessRows.logAfter(store, read.after());
            case Query.RouteChanges changes -> routes(changes);
            case Query.FindRoutes find -> new RouteQueries(store).find(find);
            case Query.DueWills wills -> wills(wills);
            case Query.FindDueWill find -> will(find);
            case Query.WhichWillsAreDue which ->
                new Answer.Epochs(which.epochs().stream()
                        .filter(epoch -> store.get(Table.DUE, Keys.of(epoch)) != null)
                        .toList());
            case Query.MayHaveEndedConnections _ -> new Answer.Flag(earliest.of(Keys.BY_UNREPORTED_END) <= head.clock);
            case Query.FindLateEnd find -> new Answer.LateEnd(lateEnds.find(find.epoch()));
            case Query.Status _ ->
                new Answer.StatusCounts(
                        head.sessions, head.claims, head.retained, head.routes, head.nodes, head.dueWills, head.index);
            case Query.Cluster _ -> cluster();
            case Query.FindClient find -> new ClientQueries(store).find(find, progress);
            case Query.ReadParts read -> SessionPartRows.page(store, read);
            case Query.ListClients list -> new ClientQueries(store).list(list);
            case Query.ListLeaving list -> new LeavingQueries(store, head).list(list);
            case Query.ListLeavingRetained list -> new LeavingQueries(store, head).list(list);
            case Query.FindLeavingRetained find -> new LeavingQueries(store, head).find(find.topic());
            case Query.ListTimed list -> new TimetableQueries(store, new TimetableKeys(list.timetable())).list(list);
            case Query.FindTimed find ->
                new TimetableQueries(store, new TimetableKeys(find.timetable())).find(find.id());
            case Query.ListQuotas list -> new QuotaQueries(store).list(list, head);
            case Query.QuotaRefusals _ -> new QuotaQueries(store).refusals();
        };
    }

    /** Filters with wildcards need a {@link WildcardSearch}. */
    private Answer.RetainedPage get(Query.FindRetained find) {
        byte[] topic = Keys.of(find.filter().value());
        RetainedRow row = find.after() == null ? store.get(Table.RETAINED, topic) : null;
        return page(
                row == null || head.isTooOld(topic, row) ? List.of() : List.of(row.message(topic)), null, find, head);
    }

    private Answer getAll(Query.FindRetainedTopics find) {
        List<Page> pages = new ArrayList<>();
        long bytes = 0;
        for (TopicFilter topic : find.topics()) {
            Page page = get(new Query.FindRetained(topic, null, find.maxBytes(), true, true))
                    .page();
            pages.add(page);
            bytes += page.messages().isEmpty() ? 0 : page.messages().get(0).weight();
            if (bytes >= find.maxBytes()) {
                break;
            }
        }
        return new Answer.RetainedPages(pages);
    }

    /** The rows can be newer than the header. */
    static Answer.RetainedPage page(
            List<Message> found, @Nullable TopicName next, Query.FindRetained find, StateHeader head) {
        long newest = found.stream().mapToLong(Message::revision).reduce(head.epoch, Math::max);
        List<Message> readable = find.hasProperties()
                ? found
                : found.stream().map(PlainParts::of).toList();
        return new Answer.RetainedPage(new Page(readable, next, find.numbered() ? newest : 0));
    }

    private Answer bookmarks(String begin) {
        if (begin.equals(Bookmarks.RESTORE)) {
            return new Answer.BookmarkValues(head.backupTerm == 0 ? Map.of() : Map.of(begin, head.backupTerm));
        }
        byte[] prefix = Keys.of(begin);
        Map<String, Long> found = new HashMap<>();
        store.rows(Table.BOOKMARKS, prefix, prefix, Integer.MAX_VALUE)
                .forEach((name, value) -> found.put(Keys.text(name), value));
        return new Answer.BookmarkValues(found);
    }

    private Answer routes(Query.RouteChanges query) {
        if (query.maxRows() < 1) {
            throw new IllegalArgumentException("maxRows: " + query.maxRows() + " (expected: >= 1)");
        }
        if (query.cursor() != null) {
            byte[] last = Keys.route(query.cursor().last());
            return snapshot(query, query.cursor().revision(), Keys.after(last));
        }
        if (query.since() >= 0 && query.since() <= head.revision) {
            List<RouteRow> rows = changes(query.since(), query.maxRows());
            if (!rows.isEmpty() || query.since() == head.revision) {
                return delta(query, false, rows, query.since() + rows.size(), null);
            }
        }
        return snapshot(query, head.revision, Table.NONE);
    }

    /** The changes after a revision; empty if the first of them is not kept any more. */
    private List<RouteRow> changes(long since, int most) {
        List<RouteRow> latest = recent.between(since, Math.min(head.revision, since + most));
        if (!latest.isEmpty() || since == head.revision) {
            return latest;
        }
        SortedMap<byte[], RouteRow> found = store.rows(Table.CHANGES, Keys.of(since + 1), Table.NONE, most);
        boolean isComplete = !found.isEmpty() && Keys.number(found.firstKey(), 0) == since + 1;
        return isComplete ? List.copyOf(found.values()) : List.of();
    }

    /** Reads a page of the routes. Routes can change between pages, so the reader must then apply the changes. */
    private Answer snapshot(Query.RouteChanges query, long revision, byte[] from) {
        List<RouteRow> found = new RouteQueries(store).page(from, revision, query.maxRows());
        // if the table ends with this page, the next one is empty
        boolean isLast = found.size() < query.maxRows();
        RouteRow.Cursor next = isLast ? null : new RouteRow.Cursor(revision, found.get(found.size() - 1));
        return delta(query, true, found, revision, next);
    }

    private Answer delta(
            Query.RouteChanges query,
            boolean isSnapshot,
            List<RouteRow> rows,
            long revision,
            RouteRow.@Nullable Cursor next) {
        boolean isJoined = nodes.isJoined(query.node(), query.incarnation());
        long latest = Math.max(revision, head.revision);
        return new Answer.RouteDelta(
                isSnapshot,
                rows,
                revision,
                next,
                latest,
                isJoined,
                isJoined && head.willsToTell.containsKey(query.node()),
                clusterState(query));
    }

    private @Nullable ClusterState clusterState(Query.RouteChanges query) {
        if (query.clusterStateSince() == Query.RouteChanges.NO_CLUSTER_STATE
                || query.clusterStateSince() == head.clusterState) {
            return null;
        }
        Set<String> features = new HashSet<>();
        if (query.hasFeatures()) {
            features.addAll(head.featuresInUse); // they outlast the leases of all nodes
            features.addAll(nodes.features());
            new QuotaQueries(store).counted().forEach(kind -> features.add(kind.name()));
        }
        return new ClusterState(head.clusterState, nodes.living(), nodes.duties(), features);
    }

    /** Calculates the age of leases with the clock of the state, which advances with each entry. */
    private Answer cluster() {
        List<Answer.Living> living = new ArrayList<>();
        store.rows(Table.NODES, Table.NONE, Table.NONE, Integer.MAX_VALUE)
                .forEach((name, row) -> living.add(new Answer.Living(
                        new Node(Keys.text(name), row.peerAddress(), row.incarnation()),
                        Math.max(0, head.clock - row.renewedAt()))));
        return new Answer.ClusterView(List.of(), living, nodes.duties());
    }

    private Answer will(Query.FindDueWill query) {
        DueWillRow row = store.get(Table.DUE, Keys.of(query.epoch()));
        return new Answer.WillPage(
                row != null && row.node().equals(query.node()) && nodes.isJoined(query.node(), query.incarnation())
                        ? List.of(row.will())
                        : List.of(),
                true,
                List.of());
    }

    private Answer wills(Query.DueWills query) {
        List<DueWill> found = new ArrayList<>();
        List<Long> untried = new ArrayList<>();
        if (!nodes.isJoined(query.node(), query.incarnation())) {
            return new Answer.WillPage(found, true, untried);
        }
        byte[] prefix = Keys.dueOf(query.node(), true);
        long bytes = 0;
        try (RangeScan byNodeKeys = store.scan(Table.DUE_OF, Keys.end(prefix))) {
            byNodeKeys.seek(Keys.join(prefix, Keys.of(query.afterEpoch() + 1)));
            for (; byNodeKeys.isValid(); byNodeKeys.next()) {
                DueWillRow row = store.get(Table.DUE, Keys.of(Keys.number(byNodeKeys.key(), prefix.length)));
                if (row == null) {
                    continue; // published after the scan began
                }
                if (!found.isEmpty() && bytes >= query.maxBytes()) {
                    return new Answer.WillPage(found, false, untried);
                }
                DueWill will = row.will();
                found.add(query.hasProperties() ? will : PlainParts.of(will));
                if (Arrays.equals(byNodeKeys.value(), DueWillRows.UNTRIED)) {
                    untried.add(will.claim().epoch());
                }
                bytes += will.will().message(will.claim().client(), 0).weight();
            }
        }
        return new Answer.WillPage(found, true, untried);
    }
}
