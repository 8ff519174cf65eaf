// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.apache.rocketmq.mqtt.meta.command.RouteShapes;
import org.apache.rocketmq.mqtt.meta.state.rows.ClaimRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;

/** Reads the committed routes, while entries are being applied. Safe for any thread. */
record RouteQueries(TableStore store) {

    /**
     * The next rows of a snapshot. It leaves out the branches that had a summary when it began; the reader learns of later
     * summaries only from the changes, because earlier pages may lack their shapes.
     */
    List<RouteRow> page(byte[] from, long revision, int most) {
        Set<String> summarized = summarizedAt(revision);
        List<RouteRow> found = new ArrayList<>();
        try (RangeScan rows = store.scan(Table.ROUTES, null)) {
            rows.seek(from);
            while (found.size() < most && rows.isValid()) {
                RouteRow row = Keys.route(rows.key());
                String branch = summarized.isEmpty() ? null : RouteShapes.branchOf(row.kind(), row.key());
                if (branch != null && summarized.contains(branch)) {
                    rows.seek(Keys.afterTexts(Keys.branch(row.owner(), branch)));
                } else {
                    if (row.kind() != Kind.SUMMARY || summarized.contains(row.key())) {
                        found.add(row);
                    }
                    rows.next();
                }
            }
        }
        return found;
    }

    private Set<String> summarizedAt(long revision) {
        byte[] prefix = Keys.route(new RouteRow(Kind.SUMMARY, "", RouteRow.STORED, true));
        Set<String> branches = new LinkedHashSet<>();
        store.rows(Table.ROUTES, prefix, prefix, Integer.MAX_VALUE).forEach((key, since) -> {
            if (Codec.NUMBER.decode(since) <= revision) {
                branches.add(Keys.route(key).key());
            }
        });
        return branches;
    }

    /**
     * Reads two rows for each key: the one of stored sessions, and the one that names the nodes. The revision is read last,
     * so that no row is newer.
     */
    Answer.FoundRoutes find(Query.FindRoutes query) {
        List<RouteRow> found = new ArrayList<>();
        addPresent(Kind.FILTER, query.filters(), RouteRow.STORED, found);
        addPresent(Kind.PEER, query.clients(), RouteRow.STORED, found);
        addNodesOfFilters(query.filters(), found);
        for (String client : query.clients()) {
            ClaimRow claim = store.get(Table.CLAIMS, Keys.of(client));
            String node = claim == null ? null : claim.node(); // a client's route begins and ends with this field
            if (node != null) {
                found.add(new RouteRow(Kind.PEER, client, node, true));
            }
        }
        return new Answer.FoundRoutes(found, StateTransaction.storedHead(store).revision);
    }

    /** Each node is tried while the cluster keeps format 5, and until the {@link FilterOwners} are filled. */
    private void addNodesOfFilters(List<String> filters, List<RouteRow> found) {
        if (FilterOwners.isComplete(store)) {
            for (String filter : filters) {
                FilterOwners.of(filter, store)
                        .forEach(node -> found.add(new RouteRow(Kind.FILTER, filter, node, true)));
            }
        } else if (!filters.isEmpty()) {
            nodes().forEach(node -> addPresent(Kind.FILTER, filters, node, found));
        }
    }

    /** Dead nodes are read last, because a node can die meanwhile. */
    private Set<String> nodes() {
        Set<String> names = new LinkedHashSet<>();
        store.rows(Table.NODES, Table.NONE, Table.NONE, Integer.MAX_VALUE)
                .keySet()
                .forEach(name -> names.add(Keys.text(name)));
        names.addAll(StateTransaction.storedHead(store).ending.keySet());
        return names;
    }

    private void addPresent(Kind kind, List<String> keys, String owner, List<RouteRow> found) {
        for (String key : keys) {
            RouteRow row = new RouteRow(kind, key, owner, true);
            if (store.get(Table.ROUTES, Keys.route(row)) != null) {
                found.add(row);
            }
        }
    }
}
