// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;

/**
 * The live gateway nodes and the duties that they hold. Always sent as a whole, because there are few nodes and duties.
 *
 * @param revision grows with each change
 * @param nodes live nodes, sorted by name
 * @param duties duties with the name of the node that holds each
 * @param features names of the features that the cluster uses, and of the kinds of quotas that are counted
 */
public record ClusterState(long revision, List<Node> nodes, Map<String, String> duties, Set<String> features) {

    private static final String READINESS = "ready/";

    /** The state before the first answer. */
    public static final ClusterState UNKNOWN = new ClusterState(-1, List.of(), Map.of(), Set.of());

    public ClusterState {
        nodes = List.copyOf(nodes);
        duties = Map.copyOf(duties);
        features = Set.copyOf(features);
    }

    /** The duty that only the given node can hold. It holds it while it takes part in the distribution. */
    public static String readiness(String node) {
        return READINESS + node;
    }

    /** Whether a name is reserved for {@link #readiness}. */
    public static boolean isReadiness(String duty) {
        return duty.startsWith(READINESS);
    }

    /** The nodes that take part in the distribution of duties. */
    public List<Node> ready() {
        return nodes.stream()
                .filter(node -> node.name().equals(duties.get(readiness(node.name()))))
                .toList();
    }

    /** Whether a node is live in the given run. */
    public boolean lives(String node, long incarnation) {
        return nodes.stream().anyMatch(each -> each.name().equals(node) && each.incarnation() == incarnation);
    }
}
