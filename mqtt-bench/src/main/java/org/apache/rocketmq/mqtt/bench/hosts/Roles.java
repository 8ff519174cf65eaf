// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.util.List;

/** The numbers of the nodes by their roles when a fault begins. A fault of one follower hits {@code follower}. */
record Roles(int leader, int follower, int other) {
    static final List<Integer> NODES = List.of(1, 2, 3);

    /** In place of a node: all are healthy. */
    static final int NO_NODE = 0;

    /** For people. */
    String name(int node) {
        return "h" + node + (node == leader ? " (leader)" : "");
    }
}
