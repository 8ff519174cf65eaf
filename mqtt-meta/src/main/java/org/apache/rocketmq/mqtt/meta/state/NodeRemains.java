// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.LongFunction;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.state.EndProgress.Part;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.NodeRow;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;

/**
 * Ends what dead nodes leave behind, in a transaction: their due wills, claims and filters. Many rows take several
 * entries, so that the commands of other nodes are applied in between, and these nodes can follow the routes.
 */
record NodeRemains(StateTransaction transaction, SessionRows sessions, DueWillRows wills) {
    /** Must be the same on all members. */
    static final int ROWS_PER_ENTRY = 500;

    /** To be called before {@link #end}. The connections of a node may have ended right after its last renewal. */
    void noteLastRenewal(String node) {
        NodeRow row = transaction.node(node);
        if (row != null && transaction.head.uses(Feature.FORMAT_5)) {
            transaction.put(Table.MIXED, renewalKey(node), Keys.of(row.renewedAt()));
        }
    }

    /** 0 unless the claims of the node are being ended. */
    static long lastRenewal(StateTransaction transaction, String node) {
        byte[] time = transaction.get(Table.MIXED, renewalKey(node));
        return time == null ? 0 : Keys.number(time, 0);
    }

    private void forgetLastRenewal(String node) {
        if (transaction.has(Table.MIXED, renewalKey(node))) {
            transaction.delete(Table.MIXED, renewalKey(node));
        }
    }

    private static byte[] renewalKey(String node) {
        return Keys.join(Keys.OF_ENDING_NODE, Keys.of(node));
    }

    /** Ends the rows of a node at once, or leaves them to {@link #step}. */
    void end(String node, LongFunction<String> newNode) {
        if (needsSteps(node)) {
            transaction.head.ending.put(node, EndProgress.start(Part.WILLS, node));
        } else {
            wills.handOver(node, newNode);
            if (hasRoutes(node)) {
                sessions.endAll(node, newNode);
            }
            forgetLastRenewal(node);
        }
    }

    /** Members of the earlier release end all rows in one entry, and all are upgraded before a feature is in use. */
    boolean needsSteps(String node) {
        return transaction.head.uses(Feature.STEPWISE_ENDS)
                && count(Table.DUE_OF, node) + (hasRoutes(node) ? count(Table.ROUTES, node) : 0) > ROWS_PER_ENTRY;
    }

    private int count(Table<?> table, String node) {
        return transaction.rows(table, Keys.owner(node), ROWS_PER_ENTRY + 1).size();
    }

    /** The routes under the name that owns the wills without a node are those of stored sessions. */
    private static boolean hasRoutes(String node) {
        return !node.equals(DueWillRows.NO_NODE);
    }

    /** Ends the next rows. The wills and clients of all nodes come before the filters. */
    void step(LongFunction<String> newNode) {
        int left = ROWS_PER_ENTRY;
        while (left > 0 && !transaction.head.ending.isEmpty()) {
            Map.Entry<String, EndProgress> next = Collections.min(
                    transaction.head.ending.entrySet(),
                    Map.Entry.<String, EndProgress>comparingByValue(Comparator.comparing(EndProgress::part))
                            .thenComparing(Map.Entry.comparingByKey()));
            left -= step(next.getKey(), next.getValue(), left, newNode);
        }
    }

    /** @return the number of ended rows */
    private int step(String node, EndProgress progress, int most, LongFunction<String> newNode) {
        Part part = progress.part();
        SortedMap<byte[], byte[]> rows = transaction.rows(
                part == Part.WILLS ? Table.DUE_OF : Table.ROUTES,
                progress.from().bytes(),
                part.prefix(node),
                most);
        if (part == Part.WILLS) {
            wills.handOver(node, rows, newNode);
        } else {
            rows.keySet().forEach(key -> sessions.endRoute(Keys.route(key), newNode));
        }
        Map<String, EndProgress> ending = transaction.head.ending;
        if (rows.size() == most) {
            ending.put(node, new EndProgress(part, Payload.of(Keys.after(rows.lastKey()))));
        } else if (part == Part.FILTERS || !hasRoutes(node)) {
            ending.remove(node);
            forgetLastRenewal(node);
        } else {
            ending.put(node, EndProgress.start(part == Part.WILLS ? Part.CLIENTS : Part.FILTERS, node));
        }
        return rows.size();
    }
}
