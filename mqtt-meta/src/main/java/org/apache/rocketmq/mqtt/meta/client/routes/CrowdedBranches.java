// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.topic.SipHash;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteShapes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@linkplain RouteShapes branches} of which this node holds too many routes. Each device may have a first level of
 * its own, so branches share counters by their hash. Guarded by the {@link RouteReplica}.
 */
final class CrowdedBranches {

    private static final int COUNTERS = 4_096;

    /** Further branches are found with their next route. */
    private static final int MOST_FOUND = 1_000;

    private final SipHash hash;
    private final int[] counts = new int[COUNTERS];
    private final Set<String> found = new LinkedHashSet<>();

    CrowdedBranches(SipHash hash) {
        this.hash = hash;
    }

    /** Counts a row that was added or removed. */
    void count(RouteRow row, int most) {
        String branch = RouteShapes.branchOf(row.kind(), row.key());
        if (branch != null) {
            int counter = Math.floorMod(hash.of(branch, 0, branch.length()), COUNTERS);
            counts[counter] += row.isPresent() ? 1 : -1;
            if (row.isPresent() && counts[counter] > most && found.size() < MOST_FOUND) {
                found.add(branch);
            }
        }
    }

    @Nullable
    String first(Predicate<String> hasSummary) {
        found.removeIf(hasSummary);
        return found.isEmpty() ? null : found.iterator().next();
    }
}
