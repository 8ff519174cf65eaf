// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.state.rows.ClaimRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.SessionRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Transit;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Answers queries about clients, with a single read or the read of a range. Limits the rows of a page, so that a query
 * that finds little does not take long. Safe for any thread.
 */
record ClientQueries(TableStore store) {

    static final int MAX_ROWS = 10_000;

    Answer find(Query.FindClient query, ProgressLog progress) {
        ClientId client = query.client();
        byte[] key = Keys.of(client.value());
        ClaimRow row;
        SessionRow session;
        synchronized (progress) {
            row = store.get(Table.CLAIMS, key);
            byte[] stored = row == null || !row.hasState() ? null : store.get(Table.SESSIONS, key);
            session = stored == null
                    ? new SessionRow(SessionState.EMPTY, 0)
                    : progress.complete(client, SessionRow.CODEC.decode(stored));
        }
        return new Answer.FoundClient(
                row == null || row.isOnlyWill() ? null : client(client.value(), row),
                query.hasSentAhead() ? session.state() : session.state().withoutSentAhead(),
                session.parts());
    }

    Answer list(Query.ListClients query) {
        if (query.most() < 1) {
            throw new IllegalArgumentException("most: " + query.most() + " (expected: >= 1)");
        }
        return query.node() == null && !query.includesAbsent() ? connected(query) : range(query);
    }

    /** Merges the clients of all nodes and the parked ones: there may be a million stored sessions between two. */
    private Answer connected(Query.ListClients query) {
        List<Answer.ClientPage> pages = new ArrayList<>();
        pages.add(range(query, Table.MIXED, Keys.OF_PARKED));
        for (byte[] node : store.rows(Table.NODES, Table.NONE, Table.NONE, Integer.MAX_VALUE)
                .keySet()) {
            pages.add(range(query, Table.ROUTES, Keys.clientsOf(Keys.text(node))));
        }
        return Answer.ClientPage.merge(pages, query.most());
    }

    /** The clients of one node are in its routes, all others in the claims. Both have the order of the ids. */
    private Answer.ClientPage range(Query.ListClients query) {
        String node = query.node();
        return node == null ? range(query, Table.CLAIMS, Table.NONE) : range(query, Table.ROUTES, Keys.clientsOf(node));
    }

    /** @param owner what the keys have before the client id */
    private Answer.ClientPage range(Query.ListClients query, Table<?> table, byte[] owner) {
        boolean isIndex = owner.length > 0;
        byte[] prefix = Keys.join(owner, Keys.of(query.prefix()));
        List<Answer.Client> found = new ArrayList<>();
        String last = null;
        try (RangeScan rows = store.scan(table, Keys.end(prefix))) {
            rows.seek(query.after() == null ? prefix : Keys.join(owner, Keys.after(Keys.of(query.after()))));
            for (int read = 0; rows.isValid() && Keys.startsWith(rows.key(), prefix); read++) {
                if (found.size() == query.most() || read == MAX_ROWS) {
                    return new Answer.ClientPage(found, last);
                }
                byte[] key = Arrays.copyOfRange(rows.key(), owner.length, rows.key().length);
                ClaimRow row = isIndex
                        ? store.get(Table.CLAIMS, key)
                        : Table.CLAIMS.rows().decode(rows.value());
                last = Keys.text(key);
                if (row != null && isWanted(query, last, row)) {
                    found.add(client(last, row));
                }
                rows.next();
            }
        }
        return new Answer.ClientPage(found, null);
    }

    private static boolean isWanted(Query.ListClients query, @Nullable String id, ClaimRow row) {
        return !row.isOnlyWill()
                && (row.isConnected() ? query.includesConnected() : query.includesAbsent())
                && (query.node() == null || query.node().equals(row.node()))
                && (!isGroup(id) || isGroup(query.prefix()));
    }

    /** Whether the row is the session of a shared subscription. */
    private static boolean isGroup(@Nullable String id) {
        return id != null && (id.startsWith(TopicFilter.SHARED) || id.startsWith(TopicFilter.SHARED_IN_ORDER));
    }

    static Answer.Client client(String id, ClaimRow row) {
        String node = row.transit() instanceof Transit.Parked parked ? parked.lastNode() : row.node();
        return new Answer.Client(
                new ClientId(id), row.epochOfConnect(), !row.clean(), row.endedAt(), node, row.expirySeconds());
    }
}
