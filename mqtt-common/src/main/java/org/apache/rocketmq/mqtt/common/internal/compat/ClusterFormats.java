// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.compat;

import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;

/** What the API and the launcher may use, given the oldest release that can run in the cluster. Safe for any thread; cheap. */
public record ClusterFormats(Nodes nodes) {
    /** Why something is refused. */
    public static final String NOT_YET = Feature.NOT_YET;

    /** Forwards and replays. */
    public boolean hasFormat3() {
        return nodes.allSupport(Feature.TIMETABLES);
    }

    /** Tenants, bridges, proofs of replies, and the users, tokens and fronts in the metadata. */
    public boolean hasFormat4() {
        return nodes.allSupport(Feature.FLEETS);
    }

    /** Expressions in rules, and bridges that relay. */
    public boolean hasFormat5() {
        return nodes.allSupport(Feature.FORMAT_5);
    }
}
