// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.junit.jupiter.api.Test;

class MemberChecksumsTest {
    private static final String NONE = "member=m role=FOLLOWER state=RUNNING";

    private final MemberChecksums checksums = new MemberChecksums();
    private final Report report = new Report("faults");

    private static String status(String checksum, int index) {
        return NONE + " checksum=" + checksum + " checksumIndex=" + index + "\n";
    }

    private boolean take(String first, String second, String third) {
        return checksums.take(Map.of("meta-1", first, "meta-2", second, "meta-3", third));
    }

    @Test
    void waitsUntilAllMembersHaveAChecksumFromAfterTheRun() {
        assertThat(take(status("0a", 5), status("0a", 5), status("0a", 5))).isFalse();
        assertThat(take(status("0b", 9), status("0b", 9), status("0a", 5))).isFalse();
        assertThat(take(status("0b", 9), status("0b", 9), NONE)).isFalse();
        assertThat(take(status("0b", 9), status("0b", 9), status("0b", 9))).isTrue();
        checksums.describe(report);
        assertThat(report.faults()).isEmpty();
        assertThat(report.number("members", "meta-3", "index")).isEqualTo(9);
    }

    @Test
    void membersWithoutChecksumsDoNotAgree() {
        take(NONE, NONE, NONE);
        assertThat(take(NONE, NONE, NONE)).isFalse();
    }

    @Test
    void reportsADifferenceAtTheSameLogEntry() {
        take(status("0b", 9), status("0c", 9), status("0a", 5));
        checksums.describe(report);
        assertThat(report.faults()).containsExactly("members have different metadata at the same log entry");
    }
}
