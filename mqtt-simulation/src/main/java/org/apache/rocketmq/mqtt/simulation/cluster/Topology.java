// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.cluster;

/** Where the members of the metadata run. */
public enum Topology {
    /** Three gateways, and three members on other machines. */
    SEPARATE(3),
    /** Three nodes. The gateway and the member of each fail together. */
    EQUAL_NODES(3),
    /** One node, whose member keeps its lease. */
    SINGLE(1);

    /** As many gateways as members. */
    public final int size;

    Topology(int size) {
        this.size = size;
    }
}
