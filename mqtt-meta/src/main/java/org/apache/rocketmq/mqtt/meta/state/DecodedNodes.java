// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.NodeRow;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;

/**
 * The living nodes and their duties, which each poll for routes needs. They are read once for each {@link
 * StateHeader#clusterState}, so they lack what changes without it: the times of the leases. Immutable.
 *
 * @param revision the rows are at least as new
 * @param living sorted by name
 * @param runs the incarnation of each living node
 * @param features those that all living nodes support
 */
record DecodedNodes(
        long revision, List<Node> living, Map<String, Long> runs, Set<String> features, Map<String, String> duties) {

    static final DecodedNodes NONE = new DecodedNodes(-1, List.of(), Map.of(), Set.of(), Map.of());

    static DecodedNodes read(TableStore store, long revision) {
        Map<byte[], NodeRow> rows = store.rows(Table.NODES, Table.NONE, Table.NONE, Integer.MAX_VALUE);
        List<Node> living = new ArrayList<>();
        Map<String, Long> runs = new HashMap<>();
        rows.forEach((name, row) -> {
            living.add(new Node(Keys.text(name), row.peerAddress(), row.incarnation()));
            runs.put(Keys.text(name), row.incarnation());
        });
        Map<String, String> duties = new HashMap<>();
        store.rows(Table.DUTIES, Table.NONE, Table.NONE, Integer.MAX_VALUE)
                .forEach((duty, holder) -> duties.put(Keys.text(duty), holder.node()));
        return new DecodedNodes(
                revision,
                List.copyOf(living),
                Map.copyOf(runs),
                Set.copyOf(NodeRow.commonFeatures(rows.values())),
                Map.copyOf(duties));
    }

    boolean isJoined(String node, long incarnation) {
        Long run = runs.get(node);
        return run != null && run == incarnation;
    }
}
