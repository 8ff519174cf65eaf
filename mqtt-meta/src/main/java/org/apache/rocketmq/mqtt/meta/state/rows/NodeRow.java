// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;

/**
 * A node with a lease.
 *
 * @param renewedAt time of the last renewal, by the clock of the state
 * @param sender the metadata client that joined the node; only it may act for the node
 * @param peerAddress address for connections from other nodes; empty if there are none
 * @param features names of the features that the node supports
 */
public record NodeRow(long incarnation, long renewedAt, String sender, String peerAddress, Set<String> features) {

    /** The features that each of the nodes supports; empty without nodes. */
    public static Set<String> commonFeatures(Collection<NodeRow> nodes) {
        Set<String> common = new HashSet<>();
        nodes.forEach(node -> common.addAll(node.features));
        nodes.forEach(node -> common.retainAll(node.features));
        return common;
    }

    public boolean supports(Feature feature) {
        return features.contains(feature.name());
    }
}
