// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.apache.rocketmq.mqtt.meta.command.RouteShapes;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;

/** Changes the routes and their summaries in a transaction, and records each change. */
record RouteRows(StateTransaction transaction, RecentChanges changes) {

    /** Must be the same on all members. */
    static final int FILTERS_PER_STEP = 2_000;

    /** The progress of a finished summary, which is after all keys. */
    private static final byte[] COMPLETE = Keys.afterTexts(Table.NONE);

    /** Adds or removes a route, and records this if it changes anything. */
    void set(RouteRow route) {
        byte[] key = Keys.route(route);
        if (transaction.has(Table.ROUTES, key) == route.isPresent()) {
            return;
        }
        transaction.set(Table.ROUTES, key, route.isPresent() ? Table.NONE : null);
        new FilterOwners(transaction).follow(route);
        changed(route);
    }

    void setClient(ClientId client, String owner, boolean isPresent) {
        set(new RouteRow(Kind.PEER, client.value(), owner, isPresent));
    }

    /** Counts one more stored session that is subscribed to the filter. */
    void addStored(TopicFilter filter) {
        count(Kind.FILTER, filter.value(), 1);
    }

    void removeStored(TopicFilter filter) {
        count(Kind.FILTER, filter.value(), -1);
    }

    /** Changes the number in a row of {@link RouteRow#STORED}, which exists while that is positive. */
    private void count(Kind kind, String text, long more) {
        byte[] key = Keys.route(new RouteRow(kind, text, RouteRow.STORED, true));
        byte[] row = transaction.get(Table.ROUTES, key);
        long count = (row == null ? 0 : Codec.NUMBER.decode(row)) + more;
        if (count > 0) {
            transaction.put(Table.ROUTES, key, Codec.NUMBER.encode(count));
        } else if (row != null) {
            transaction.delete(Table.ROUTES, key);
        }
        if ((count > 0) == (row == null)) {
            changed(new RouteRow(kind, text, RouteRow.STORED, count > 0));
        }
    }

    /** See {@link Command.SummarizeRoutes}. */
    Result summarize(String branch) {
        if (!transaction.head.uses(Feature.FLEETS)) {
            return new Result.Refused("a summary of routes is " + Feature.NOT_YET);
        }
        byte[] progress = transaction.get(Table.MIXED, progressKey(branch));
        if (Arrays.equals(progress, COMPLETE)) {
            return Result.DONE;
        }
        byte[] next = branch.equals(RouteShapes.CLIENTS)
                ? COMPLETE
                : countShapes(branch, progress == null ? Table.NONE : progress);
        transaction.put(Table.MIXED, progressKey(branch), next);
        if (!Arrays.equals(next, COMPLETE)) {
            return new Result.StillEnding();
        }
        RouteRow summary = new RouteRow(Kind.SUMMARY, branch, RouteRow.STORED, true);
        changed(summary);
        transaction.put(Table.ROUTES, Keys.route(summary), Codec.NUMBER.encode(transaction.head.revision));
        return Result.DONE;
    }

    /** @return the first key that is left */
    private byte[] countShapes(String branch, byte[] from) {
        Map<String, Long> shapes = new TreeMap<>();
        byte[] next;
        try (RangeScan rows = transaction.scan(Table.ROUTES)) {
            rows.seek(from);
            for (int counted = 0; counted < FILTERS_PER_STEP && rows.isValid(); ) {
                byte[] key = rows.key();
                RouteRow row = Keys.route(key);
                byte[] prefix = Keys.branch(row.owner(), branch);
                if (Keys.startsWith(key, prefix)) {
                    shapes.merge(RouteShapes.of(row.key()), 1L, Long::sum);
                    counted++;
                    rows.next();
                } else {
                    boolean isBefore = Arrays.compareUnsigned(key, prefix) < 0;
                    rows.seek(isBefore ? prefix : Keys.afterTexts(Keys.owner(row.owner())));
                }
            }
            next = rows.isValid() ? rows.key() : COMPLETE;
        }
        shapes.forEach((shape, count) -> count(Kind.SHAPE, shape, count));
        return next;
    }

    private static byte[] progressKey(String branch) {
        return Keys.join(Keys.SUMMARY_PROGRESS, Keys.of(branch));
    }

    /** Whether the shape of a route is counted now, and not by a later step of a summary. */
    private boolean hasCountedShape(RouteRow row) {
        String branch = row.kind() == Kind.FILTER ? RouteShapes.branchOf(Kind.FILTER, row.key()) : null;
        byte[] progress = branch == null ? null : transaction.get(Table.MIXED, progressKey(branch));
        return progress != null && Arrays.compareUnsigned(Keys.route(row), progress) < 0;
    }

    /** All routes of a node: its filters and its clients. */
    Iterable<RouteRow> of(String node) {
        SortedMap<byte[], byte[]> rows = transaction.rows(Table.ROUTES, Keys.owner(node), Integer.MAX_VALUE);
        return rows.keySet().stream().map(Keys::route).toList();
    }

    private void changed(RouteRow row) {
        transaction.affectsPolls = true;
        int more = row.isPresent() ? 1 : -1;
        transaction.head.routes += row.kind().isRoute() ? more : 0;
        long revision = ++transaction.head.revision;
        transaction.put(Table.CHANGES, Keys.of(revision), row);
        changes.add(revision, row);
        if (revision > changes.kept) {
            transaction.delete(Table.CHANGES, Keys.of(revision - changes.kept));
        }
        if (hasCountedShape(row)) {
            count(Kind.SHAPE, RouteShapes.of(row.key()), more);
        }
    }
}
