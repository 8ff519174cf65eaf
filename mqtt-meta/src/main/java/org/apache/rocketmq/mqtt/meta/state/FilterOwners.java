// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Changes the rows that name the nodes of each filter, in a transaction. {@link Table#ROUTES} is sorted by node, as the
 * end of a node needs it. Without these rows, the search for one filter would have to try each node.
 *
 * <p>Members of earlier releases would not maintain them, so they begin with {@link Feature#FORMAT_6}. The routes that
 * exist by then are added in steps, by the same log entries on all members. A row that lacks a node would keep messages
 * from it, so no query reads a row before the last step. The constants are part of the stored format.
 */
record FilterOwners(StateTransaction transaction) {

    static final int ROUTES_PER_STEP = 2_000;

    /** The progress is the next key of the routes to add, or this value, which begins no key. */
    private static final byte[] COMPLETE = Keys.afterTexts(Table.NONE);

    private static final Codec<List<String>> NODES = Codec.TEXT.list();

    static boolean isComplete(TableStore store) {
        return Arrays.equals(store.get(Table.MIXED, Keys.FILTER_PROGRESS), COMPLETE);
    }

    /** The nodes with a route for the filter, sorted by name. Only if the rows are {@linkplain #isComplete complete}. */
    static List<String> of(String filter, TableStore store) {
        return nodesIn(store.get(Table.MIXED, keyOf(filter)));
    }

    private static List<String> nodesIn(byte @Nullable [] row) {
        return row == null ? List.of() : NODES.decode(row);
    }

    private static byte[] keyOf(String filter) {
        return Keys.join(Keys.OF_FILTER, Keys.of(filter));
    }

    private static boolean isFilterOfNode(RouteRow route) {
        return route.kind() == Kind.FILTER && !route.owner().equals(RouteRow.STORED);
    }

    /** Follows a change of the routes. A step may have added the route already, or may not have reached it yet. */
    void follow(RouteRow route) {
        if (!isFilterOfNode(route) || !transaction.head.uses(Feature.FORMAT_6)) {
            return;
        }
        byte[] key = keyOf(route.key());
        SortedSet<String> nodes = new TreeSet<>(nodesIn(transaction.get(Table.MIXED, key)));
        if (route.isPresent() ? nodes.add(route.owner()) : nodes.remove(route.owner())) {
            transaction.set(Table.MIXED, key, nodes.isEmpty() ? null : NODES.encode(List.copyOf(nodes)));
        }
    }

    /** Adds some of the routes that are older than these rows, if any are left. */
    void fill() {
        byte[] progress = transaction.get(Table.MIXED, Keys.FILTER_PROGRESS);
        if (!transaction.head.uses(Feature.FORMAT_6) || Arrays.equals(progress, COMPLETE)) {
            return;
        }
        List<RouteRow> routes = new ArrayList<>();
        byte[] next;
        try (RangeScan rows = transaction.scan(Table.ROUTES)) {
            rows.seek(progress == null ? Table.NONE : progress);
            while (rows.isValid() && routes.size() < ROUTES_PER_STEP) {
                RouteRow route = Keys.route(rows.key());
                if (isFilterOfNode(route)) {
                    routes.add(route);
                    rows.next();
                } else { // the filters of an owner come first
                    rows.seek(Keys.afterTexts(Keys.owner(route.owner())));
                }
            }
            next = rows.isValid() ? rows.key() : COMPLETE;
        }
        routes.forEach(this::follow);
        transaction.put(Table.MIXED, Keys.FILTER_PROGRESS, next);
    }
}
