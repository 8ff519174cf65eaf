// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class UnreachedMembersTest {

    private final UnreachedMembers members = new UnreachedMembers();

    /** The member a, which gets no answers from c. Nor does the gateway one. */
    private void check(int times, Set<String> heard) {
        MemberReport own = new MemberReport(
                DiskRoom.Level.AMPLE, DiskDelay.UNKNOWN, true, Set.of("c"), Map.of("c", Set.of("one")));
        for (int i = 0; i < times; i++) {
            members.check(new PartitionView("a", 3, Map.of("a", own), Set.of("one")), heard);
        }
    }

    @Test
    void namesAMemberThatIsHeardButNotReachedForLong() {
        check(UnreachedMembers.LASTING_CHECKS - 1, Set.of("c"));
        assertThat(members.from("c")).isEmpty();

        check(1, Set.of("c"));
        assertThat(members.from("c")).containsExactly("member a", "gateway one");
        assertThat(members.from("a")).isEmpty();
    }

    @Test
    void aSilentMemberMayBeDead() {
        check(UnreachedMembers.LASTING_CHECKS, Set.of("c"));
        check(1, Set.of());
        assertThat(members.from("c")).isEmpty();
    }
}
