// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the members that run, but that some gateways or members do not reach. One thread calls {@link #check}; any thread
 * reads.
 */
final class UnreachedMembers {

    /** Longer than the others need to connect to a member that has started. */
    static final int LASTING_CHECKS = 10;

    private volatile Map<String, Finding> findings = Map.of();

    private record Finding(List<String> from, int checks) {}

    /** @param heardMembers the senders of the probes that arrive at this member */
    void check(PartitionView view, Set<String> heardMembers) {
        Set<String> running = new HashSet<>(heardMembers);
        running.addAll(view.reports().keySet());
        Map<String, Finding> found = new HashMap<>();
        for (String member : running) {
            List<String> from = Stream.concat(
                            view.membersWithout(member).stream().map(address -> "member " + address),
                            view.gatewaysWithout(member).stream().map(node -> "gateway " + node))
                    .toList();
            if (!from.isEmpty()) {
                Finding before = findings.get(member);
                found.put(member, new Finding(from, before == null ? 1 : Math.min(before.checks + 1, LASTING_CHECKS)));
            }
        }
        findings = found;
    }

    /** The members and gateways that do not reach a member; empty unless that has lasted. */
    List<String> from(String member) {
        Finding finding = findings.get(member);
        return finding == null || finding.checks < LASTING_CHECKS ? List.of() : finding.from;
    }
}
