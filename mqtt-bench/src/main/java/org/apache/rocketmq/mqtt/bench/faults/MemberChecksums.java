// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;
import org.apache.rocketmq.mqtt.bench.load.MetricsPage;
import org.apache.rocketmq.mqtt.bench.load.Report;

/** Checks that all members of a group have the same metadata at the end of a run. Belongs to the thread of the scenario. */
final class MemberChecksums {
    private static final Pattern IN_STATUS = Pattern.compile("checksum=(\\p{XDigit}+) checksumIndex=(\\d+)");

    /** @param index of the log entry after which the member took it; -1 if it has none */
    private record Checksum(String value, long index) {
        static Checksum of(String status) {
            Matcher found = IN_STATUS.matcher(status);
            return found.find() ? new Checksum(found.group(1), Long.parseLong(found.group(2))) : new Checksum("-", -1);
        }
    }

    private final Map<String, Checksum> latest = new TreeMap<>();

    /** The highest index of the first reading. Only a later checksum covers the whole run. */
    private long firstIndex = -1;

    /** Waits for the next checksums, which the leader requests by itself. */
    static void check(Cluster cluster, List<Node> group, Report report) {
        MemberChecksums checksums = new MemberChecksums();
        try {
            Wait.until(
                    "all members have a new checksum at one log entry", () -> checksums.take(statuses(cluster, group)));
        } catch (IOException e) {
            report.fault(String.valueOf(e.getMessage()));
        }
        checksums.describe(report);
    }

    private static Map<String, String> statuses(Cluster cluster, List<Node> group) throws IOException {
        Map<String, String> statuses = new TreeMap<>();
        for (Node member : group) {
            statuses.put(member.toString(), MetricsPage.text(cluster.page(member, "/status")));
        }
        return statuses;
    }

    /** Takes the page {@code /status} of each member, and tells whether their checksums are new and can be compared. */
    boolean take(Map<String, String> statuses) {
        boolean first = latest.isEmpty();
        statuses.forEach((member, status) -> latest.put(member, Checksum.of(status)));
        long highest = latest.values().stream().mapToLong(Checksum::index).max().orElse(-1);
        if (first) {
            firstIndex = highest;
        }
        return highest > firstIndex && latest.values().stream().allMatch(one -> one.index == highest);
    }

    void describe(Report report) {
        latest.forEach(
                (member, one) -> report.row("members", "member", member, "checksum", one.value, "index", one.index));
        if (latest.values().stream().distinct().count()
                > latest.values().stream().map(Checksum::index).distinct().count()) {
            report.fault("members have different metadata at the same log entry");
        }
    }
}
