// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PartitionViewTest {

    private static final DiskDelay FAST = new DiskDelay(3, 8, false);
    private static final DiskDelay SLOW = new DiskDelay(1_500, 1_600, false);
    private static final DiskDelay HANGING = new DiskDelay(2_500, 2_500, true);

    private final Map<String, DiskDelay> disks = new HashMap<>(Map.of("a", FAST, "b", FAST, "c", FAST));
    private final Map<String, Set<String>> complaints = new HashMap<>();
    private final Map<String, Set<String>> unreached = new HashMap<>();
    private final Set<String> resting = new HashSet<>();
    private final Set<String> heardGateways = new HashSet<>();
    private int voters = 3;

    private List<String> betterThan(String leader) {
        Map<String, MemberReport> reports = new HashMap<>();
        disks.forEach((member, disk) -> reports.put(
                member,
                new MemberReport(
                        DiskRoom.Level.AMPLE,
                        disk,
                        !resting.contains(member),
                        unreached.getOrDefault(member, Set.of()),
                        complaints)));
        return new PartitionView(leader, voters, reports, heardGateways).betterLeaders();
    }

    @Test
    void aHealthyLeaderStaysAlsoIfFollowersAreFasterOrSick() {
        disks.putAll(Map.of("a", new DiskDelay(400, 900, false), "c", HANGING));
        complaints.put("c", Set.of("one"));
        assertThat(betterThan("a")).isEmpty();
    }

    @Test
    void aSlowLeaderPrefersTheFastestFollower() {
        disks.putAll(Map.of("a", SLOW, "b", new DiskDelay(3, 90, false)));
        assertThat(betterThan("a")).containsExactly("c", "b");
    }

    @Test
    void theLeaderStaysIfAllDisksAreSlow() {
        disks.putAll(Map.of("a", SLOW, "b", new DiskDelay(20, 700, false), "c", new DiskDelay(600, 800, false)));
        assertThat(betterThan("a")).isEmpty();
    }

    @Test
    void theLeaderStaysIfTheMajorityNeedsASlowDiskAnyway() {
        disks.putAll(Map.of("a", HANGING, "b", HANGING));
        assertThat(betterThan("a")).isEmpty();

        disks.remove("b");
        assertThat(betterThan("a")).isEmpty();
    }

    @Test
    void fiveMembersNeedThreeGoodDisks() {
        voters = 5;
        disks.putAll(Map.of("a", SLOW, "d", SLOW));
        assertThat(betterThan("a")).isEmpty();

        disks.put("e", FAST);
        assertThat(betterThan("a")).containsExactlyInAnyOrder("b", "c", "e");
    }

    @Test
    void aLeaderThatGatewaysDoNotReachPrefersTheMemberThatMostReach() {
        complaints.putAll(Map.of("a", Set.of("one", "two"), "b", Set.of("three")));
        assertThat(betterThan("a")).containsExactly("c", "b");
    }

    @Test
    void theLeaderStaysIfNoMemberIsReachedBetter() {
        complaints.putAll(Map.of("a", Set.of("one"), "b", Set.of("one"), "c", Set.of("two")));
        assertThat(betterThan("a")).isEmpty();
    }

    @Test
    void aComplaintDoesNotCountWhileTheLeaderHearsTheGateway() {
        complaints.put("a", Set.of("one"));
        heardGateways.add("one");
        assertThat(betterThan("a")).isEmpty();
    }

    @Test
    void aMemberThatCannotWinAnElectionIsNotChosen() {
        complaints.put("a", Set.of("one"));
        unreached.putAll(Map.of("b", Set.of("a", "c"), "c", Set.of("a")));
        assertThat(betterThan("a")).containsExactly("c");
    }

    @Test
    void aMemberThatMayNotLeadStillCountsForTheMajority() {
        disks.put("a", HANGING);
        resting.add("b");
        assertThat(betterThan("a")).containsExactly("c");
    }

    @Test
    void onlyAHangingLeaderGivesWayToAMemberThatFewerGatewaysReach() {
        complaints.putAll(Map.of("b", Set.of("one"), "c", Set.of("one", "two")));
        disks.put("a", SLOW);
        assertThat(betterThan("a")).isEmpty();

        disks.put("a", HANGING);
        assertThat(betterThan("a")).containsExactly("b", "c");
    }

    @Test
    void aDiskOfAnEarlierReleaseIsNotKnownToBeBetter() {
        disks.putAll(Map.of("a", HANGING, "b", DiskDelay.UNKNOWN));
        assertThat(betterThan("a")).isEmpty();
    }

    @Test
    void theLeadershipComesToRestUnderAllLastingFaults() {
        List<DiskDelay> kinds = List.of(
                FAST,
                new DiskDelay(200, 450, false),
                new DiskDelay(600, 600, false),
                SLOW,
                new DiskDelay(9_000, 9_000, false),
                HANGING);
        List<Set<String>> gateways = List.of(Set.of(), Set.of("one"), Set.of("one", "two"));
        int states = kinds.size() * gateways.size();
        for (int number = 0; number < states * states * states; number++) {
            int rest = number;
            for (String member : List.of("a", "b", "c")) {
                disks.put(member, kinds.get(rest % kinds.size()));
                complaints.put(member, gateways.get(rest % states / kinds.size()));
                rest /= states;
            }
            assertNoCircleAfter(List.of("a"));
        }
    }

    private void assertNoCircleAfter(List<String> leaders) {
        for (String next : betterThan(leaders.get(leaders.size() - 1))) {
            assertThat(leaders).as("%s %s", disks, complaints).doesNotContain(next);
            assertNoCircleAfter(Stream.concat(leaders.stream(), Stream.of(next)).toList());
        }
    }
}
