// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.util.Comparator;
import java.util.List;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each duty to a node by rendezvous hashing: the node with the highest hash of duty and node name holds it. All
 * nodes calculate the same result. When a node joins or leaves, only its own duties move.
 */
public final class DutyAssignment {

    private DutyAssignment() {}

    /** @return the name of the node; null if there are no nodes */
    public static @Nullable String of(String duty, List<Node> living) {
        return living.stream()
                .map(Node::name)
                .max(Comparator.comparingLong((String node) -> Homes.hash(duty + '\0' + node))
                        .thenComparing(Comparator.naturalOrder()))
                .orElse(null);
    }
}
