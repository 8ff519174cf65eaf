// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What one member knows about the health of all members at one moment.
 *
 * @param reports by address, of this member and of the voters that answer it
 * @param heardGateways the senders of the probes that arrive at this member
 */
record PartitionView(String self, int voters, Map<String, MemberReport> reports, Set<String> heardGateways) {

    MemberReport own() {
        return Objects.requireNonNull(reports.get(self));
    }

    /** The living gateways that say that they do not reach a member. A gateway that is silent says nothing. */
    Set<String> gatewaysWithout(String member) {
        Set<String> gateways = new TreeSet<>();
        reports.values().forEach(report -> gateways.addAll(report.complaints().getOrDefault(member, Set.of())));
        if (member.equals(self)) {
            gateways.removeAll(heardGateways); // they have connected again, or are too busy to read the answers
        }
        return gateways;
    }

    /** The members that say that they do not reach a member. */
    Set<String> membersWithout(String member) {
        return reports.entrySet().stream()
                .filter(each -> each.getValue().unreached().contains(member))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * The members that would lead better than this one, the best one first. No member that is chosen for one reason
     * would choose this one for the other reason, so the leadership comes to rest.
     */
    List<String> betterLeaders() {
        return reports.entrySet().stream()
                .filter(each -> !each.getKey().equals(self) && each.getValue().mayLead())
                .filter(each -> hasBetterDisk(each.getKey(), each.getValue())
                        || isBetterReached(each.getKey(), each.getValue()))
                .sorted(Comparator.comparingInt((Map.Entry<String, MemberReport> each) ->
                                gatewaysWithout(each.getKey()).size())
                        .thenComparingLong(each -> each.getValue().disk().worstMillis()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** A slow leader is still better than one that gateways do not reach, but a hanging one serves no gateway. */
    private boolean hasBetterDisk(String member, MemberReport report) {
        DiskDelay own = own().disk();
        return hasMajority(report, own::isFarSlowerThan)
                && (own.hangs()
                        || gatewaysWithout(member).size()
                                <= gatewaysWithout(self).size());
    }

    private boolean isBetterReached(String member, MemberReport report) {
        DiskDelay own = own().disk();
        return gatewaysWithout(member).size() < gatewaysWithout(self).size()
                && hasMajority(report, disk -> !disk.hangs() && !disk.isFarSlowerThan(own));
    }

    /** A leader commits an entry when its own disk has it, and the disks of a majority. */
    private boolean hasMajority(MemberReport leader, Predicate<DiskDelay> isGood) {
        long good = reports.entrySet().stream()
                .filter(each -> !leader.unreached().contains(each.getKey()))
                .filter(each -> isGood.test(each.getValue().disk()))
                .count();
        return isGood.test(leader.disk()) && good > voters / 2;
    }
}
