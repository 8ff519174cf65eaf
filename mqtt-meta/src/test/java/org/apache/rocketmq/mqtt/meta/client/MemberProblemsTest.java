// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.junit.jupiter.api.Test;

final class MemberProblemsTest {

    private static final Answer.Member LEADER = new Answer.Member("a:1", "leader", 0);
    private static final Answer.Member FOLLOWER = new Answer.Member("b:1", "follower", 100);

    @Test
    void namesAMemberThatIsAwayForLong() {
        assertThat(MemberProblems.of(List.of(LEADER, FOLLOWER, new Answer.Member("c:1", "follower", 5_000))))
                .isEmpty();
        assertThat(MemberProblems.of(List.of(LEADER, FOLLOWER, new Answer.Member("c:1", "follower", 60_000))))
                .singleElement(STRING)
                .contains("c:1 does not answer");
    }

    @Test
    void namesTheStatusCommandOfNodesAndOfSeparateMembers() {
        String silent = MemberProblems.of(List.of(LEADER, new Answer.Member("c:1", "follower", 60_000)))
                .get(0);

        assertThat(List.of(silent, MemberProblems.NO_LEADER))
                .allSatisfy(text -> assertThat(text).contains("mqtt.sh status", "separate member: meta.sh status"));
    }

    @Test
    void namesTheSicknessOfAMemberRatherThanItsSilence() {
        Map.of(
                        Answer.Member.HANGING_DISK,
                        "c:1 has a disk that hangs",
                        Answer.Member.SLOW_DISK + Answer.Member.LOW_DISK,
                        "c:1 has a slow disk",
                        Answer.Member.UNREACHED,
                        "c:1 runs, but accepts no connections")
                .forEach((sickness, text) -> assertThat(MemberProblems.of(
                                List.of(LEADER, FOLLOWER, new Answer.Member("c:1", "follower" + sickness, 60_000))))
                        .singleElement(STRING)
                        .contains(text));
    }

    @Test
    void warnsOfAPartitionOfTwo() {
        assertThat(MemberProblems.of(List.of(LEADER))).isEmpty();
        assertThat(MemberProblems.of(List.of(LEADER, FOLLOWER)))
                .singleElement(STRING)
                .contains("two members");
    }
}
