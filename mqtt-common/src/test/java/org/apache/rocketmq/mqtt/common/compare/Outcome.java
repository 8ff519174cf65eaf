// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.List;
import java.util.Set;

/**
 * The result of one program on both servers.
 *
 * @param differences those that are not listed
 * @param known the listed ones that have occurred
 * @param deliveries how many the clients of the gateway have received
 */
record Outcome(Program program, List<Difference> differences, Set<KnownDifference> known, long deliveries) {

    /** The kind of the first difference. */
    String kind() {
        return differences.get(0).kind();
    }

    boolean shows(String kind) {
        return differences.stream().anyMatch(difference -> difference.kind().equals(kind));
    }
}
