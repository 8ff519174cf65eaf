// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.meta.member.MembershipAdmin.Checksums;
import org.junit.jupiter.api.Test;

/** A rolling restart continues when {@code meta.sh members verify} returns 0. */
final class MembersReportTest {

    private static final List<String> ALL = List.of("a:1", "b:1", "c:1");
    private static final List<String> TWO = ALL.subList(0, 2);

    private final List<String> lines = new ArrayList<>();

    @Test
    void succeedsOnlyIfEachNodeVotesAndHasCaughtUp() {
        assertThat(report(ALL, ALL)).isZero();
        assertThat(report(ALL, TWO)).isOne();
        assertThat(report(TWO, TWO)).isOne();
        assertThat(lines).last().asString().startsWith("c:1  no vote");
    }

    private int report(List<String> members, List<String> current) {
        Checksums found =
                new Checksums(members, 7, current.stream().collect(Collectors.toMap(name -> name, name -> "ab")));
        return MembersMain.report(found, ALL, lines::add);
    }
}
