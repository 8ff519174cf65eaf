// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.storage;

import java.util.Set;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.state.MetaState;
import org.jspecify.annotations.Nullable;

/** Follows the routes of a state like the replica of a node. */
public final class RouteReader {

    private final MetaState state;
    private final String node;
    private final int pageRows;
    private long revision = -1;
    private RouteRow.@Nullable Cursor cursor;

    /** The current routes, as {@code kind owner/key}. */
    public final Set<String> rows = new TreeSet<>();

    int snapshots;

    public RouteReader(MetaState state, String node, int pageRows) {
        this.state = state;
        this.node = node;
        this.pageRows = pageRows;
    }

    /** The current revision of the routes. */
    public static long latest(MetaState state) {
        return ((RouteDelta) state.query(new Query.RouteChanges("n", 1, -1, 1, null, -1))).latest();
    }

    /** Sends one query. */
    public RouteDelta read() {
        RouteDelta delta = (RouteDelta) state.query(new Query.RouteChanges(node, 1, revision, pageRows, cursor, -1));
        if (delta.isSnapshot() && cursor == null) {
            rows.clear();
            snapshots++;
        }
        for (RouteRow row : delta.rows()) {
            String text = row.kind() + " " + row.owner() + "/" + row.key();
            if (row.isPresent()) {
                rows.add(text);
            } else {
                rows.remove(text);
            }
        }
        cursor = delta.next();
        revision = delta.revision();
        return delta;
    }

    /** Sends queries until it has all changes. */
    public Set<String> catchUp() {
        RouteDelta delta = read();
        while (delta.next() != null || delta.revision() < delta.latest()) {
            delta = read();
        }
        return rows;
    }
}
