// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.SortedMap;
import org.apache.rocketmq.mqtt.common.internal.Codec;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;

/** Changes the routes in a transaction, and records each change. */
record RouteRows(StateTransaction transaction, RecentChanges changes) {

    /** Adds or removes a route, and records this if it changes anything. */
    void set(RouteRow route) {
        byte[] key = Keys.route(route);
        if (transaction.has(Table.ROUTES, key) == route.isPresent()) {
            return;
        }
        if (route.isPresent()) {
            transaction.put(Table.ROUTES, key, Table.NONE);
        } else {
            transaction.delete(Table.ROUTES, key);
        }
        changed(route);
    }

    void setClient(ClientId client, String owner, boolean isPresent) {
        set(new RouteRow(Kind.PEER, client.value(), owner, isPresent));
    }

    /** Counts one more stored session that is subscribed to the filter. */
    void addStored(TopicFilter filter) {
        RouteRow route = new RouteRow(Kind.FILTER, filter.value(), RouteRow.STORED, true);
        long others = storedBy(Keys.route(route));
        transaction.put(Table.ROUTES, Keys.route(route), Codec.NUMBER.encode(others + 1));
        if (others == 0) {
            changed(route);
        }
    }

    void removeStored(TopicFilter filter) {
        RouteRow route = new RouteRow(Kind.FILTER, filter.value(), RouteRow.STORED, false);
        long before = storedBy(Keys.route(route));
        if (before > 1) {
            transaction.put(Table.ROUTES, Keys.route(route), Codec.NUMBER.encode(before - 1));
        } else {
            set(route);
        }
    }

    private long storedBy(byte[] key) {
        byte[] row = transaction.get(Table.ROUTES, key);
        return row == null ? 0 : Codec.NUMBER.decode(row);
    }

    /** All routes of a node: its filters and its clients. */
    Iterable<RouteRow> of(String node) {
        SortedMap<byte[], byte[]> rows = transaction.rows(Table.ROUTES, Keys.owner(node), Integer.MAX_VALUE);
        return rows.keySet().stream().map(Keys::route).toList();
    }

    private void changed(RouteRow row) {
        transaction.affectsPolls = true;
        transaction.head.routes += row.isPresent() ? 1 : -1;
        long revision = ++transaction.head.revision;
        transaction.put(Table.CHANGES, Keys.of(revision), row);
        changes.add(revision, row);
        if (revision > changes.kept) {
            transaction.delete(Table.CHANGES, Keys.of(revision - changes.kept));
        }
    }
}
