// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.faults.Fault.Kind;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.junit.jupiter.api.Test;

class FaultScheduleTest {
    private static final FaultSchedule SCHEDULE = new FaultSchedule(3, 2, Replication.SLAVE, false);
    private static final int HOUR_MILLIS = 3_600_000;

    private static List<Fault> schedule(long seed, int gapMillis, Set<Kind> kinds) {
        return SCHEDULE.make(seed, HOUR_MILLIS, gapMillis, kinds);
    }

    @Test
    void hitsTheFrontOnlyIfThereIsOne() {
        Set<Kind> kinds = EnumSet.of(Kind.KILL, Kind.PAUSE);
        assertThat(new FaultSchedule(3, 2, Replication.NONE, true).make(7, HOUR_MILLIS, 5_000, kinds))
                .extracting(Fault::type)
                .contains("kill front", "pause front");
        assertThat(schedule(7, 5_000, kinds)).extracting(Fault::family).doesNotContain("front");
    }

    @Test
    void givesTheSameFaultsForTheSameSeed() {
        Set<Kind> all = EnumSet.allOf(Kind.class);
        assertThat(schedule(7, 5_000, all)).isEqualTo(schedule(7, 5_000, all)).isNotEqualTo(schedule(8, 5_000, all));
    }

    @Test
    void keepsTheGap() {
        List<Fault> faults = schedule(7, 5_000, EnumSet.allOf(Kind.class));
        for (int i = 1; i < faults.size(); i++) {
            int gap = faults.get(i).atMillis() - faults.get(i - 1).atMillis();
            assertThat(gap).isGreaterThanOrEqualTo(5_000);
        }
        assertThat(faults).allSatisfy(fault -> assertThat(fault.atMillis()).isLessThan(HOUR_MILLIS));
    }

    @Test
    void atMostTwoFaultsOverlapAndNeverTwoOfOneFamily() {
        List<Fault> faults = schedule(7, 1_000, EnumSet.allOf(Kind.class));
        for (int i = 0; i < faults.size(); i++) {
            int at = faults.get(i).atMillis();
            List<Fault> there = faults.subList(0, i + 1).stream()
                    .filter(other -> other.endMillis() > at)
                    .toList();
            assertThat(there).hasSizeLessThanOrEqualTo(2);
            assertThat(there.stream().map(Fault::family).distinct()).hasSameSizeAs(there);
        }
    }

    @Test
    void makesOnlyTheGivenKindsAndHitsEveryProcess() {
        List<Fault> kills = schedule(7, 5_000, EnumSet.of(Kind.KILL));
        assertThat(kills).allSatisfy(fault -> assertThat(fault.kind()).isEqualTo(Kind.KILL));
        assertThat(kills.stream().map(Fault::target).collect(Collectors.toSet()))
                .containsExactlyInAnyOrder(
                        "gateway-1",
                        "gateway-2",
                        "gateway-3",
                        "meta-leader",
                        "meta-follower",
                        "broker-1",
                        "broker-2",
                        "slave-1",
                        "names-1");
    }

    @Test
    void cutsAndSlowsLinksOnly() {
        List<Fault> cuts = schedule(7, 5_000, EnumSet.of(Kind.CUT, Kind.SILENCE, Kind.SLOW));
        assertThat(cuts).allSatisfy(fault -> assertThat(fault.target()).contains(">"));
        assertThat(cuts.stream().map(Fault::family).collect(Collectors.toSet()))
                .containsExactlyInAnyOrder("gateway", "meta", "broker", "names");
    }

    @Test
    void onlyFaultsOfBrokersAndNameServersMoveTopics() {
        assertThat(fault("broker-2").movesTopics()).isTrue();
        assertThat(fault("gateway-1>broker-1").movesTopics()).isTrue();
        assertThat(fault("names-1").movesTopics()).isTrue();
        assertThat(fault("gateway-1").movesTopics()).isFalse();
        assertThat(fault("gateway-1>meta").movesTopics()).isFalse();
        assertThat(fault("meta-leader").movesTopics()).isFalse();
    }

    @Test
    void onlyAPauseSuspendsAGateway() {
        assertThat(new Fault(1, 0, 1_000, Kind.PAUSE, "gateway-1", 0, 0).suspendsGateway())
                .isTrue();
        assertThat(new Fault(1, 0, 1_000, Kind.PAUSE, "meta-1", 0, 0).suspendsGateway())
                .isFalse();
        assertThat(fault("gateway-1").suspendsGateway()).isFalse();
    }

    private static Fault fault(String target) {
        return new Fault(1, 0, 1_000, Kind.KILL, target, 0, 0);
    }

    private static String type(Kind kind, String target) {
        return new Fault(1, 0, 1, kind, target, 0, 0).type();
    }

    @Test
    void faultsOfOneTypeHaveTheSameName() {
        assertThat(type(Kind.KILL, "gateway-2")).isEqualTo("kill gateway");
        assertThat(type(Kind.KILL, "meta-leader")).isEqualTo("kill meta-leader");
        assertThat(type(Kind.CUT, "clients>gateway-1")).isEqualTo("cut clients to gateway");
        assertThat(type(Kind.SLOW, "gateway-1>gateway-2")).isEqualTo("slow gateway to gateway");
        assertThat(type(Kind.SILENCE, "gateway-1>gateway")).isEqualTo("silence gateway to all of gateway");
        assertThat(type(Kind.CUT, "meta-leader>meta")).isEqualTo("cut meta-leader to all of meta");
    }

    @Test
    void upgradesTheMembersThenTheGatewaysTwiceBeforeAnyOtherFault() {
        List<Fault> faults = schedule(7, 5_000, EnumSet.complementOf(EnumSet.of(Kind.GO_BACK)));
        assertThat(faults.subList(0, 9))
                .allMatch(fault -> fault.kind() == Kind.UPGRADE)
                .extracting(Fault::target)
                .containsExactly(
                        "meta-next",
                        "meta-next",
                        "meta-next",
                        "gateway-1",
                        "gateway-2",
                        "gateway-3",
                        "gateway-1",
                        "gateway-2",
                        "gateway-3");
        assertThat(faults.subList(9, faults.size()).stream().map(Fault::kind).distinct())
                .containsExactlyInAnyOrderElementsOf(EnumSet.complementOf(EnumSet.of(Kind.UPGRADE, Kind.GO_BACK)));
        assertThat(SCHEDULE.make(7, 1_000, 5_000, EnumSet.of(Kind.UPGRADE))).hasSize(9);
    }

    @Test
    void goesBackInTheOppositeOrderWhileTheWayIsOpenAndThenUpgradesAgain() {
        List<Fault> faults = SCHEDULE.make(7, 1_000, 5_000, EnumSet.of(Kind.UPGRADE, Kind.GO_BACK));

        assertThat(faults).hasSize(6 + 6 + 9);
        assertThat(faults.subList(6, 12))
                .allMatch(fault -> fault.kind() == Kind.GO_BACK)
                .extracting(Fault::family)
                .containsExactly("gateway", "gateway", "gateway", "meta", "meta", "meta");
        assertThat(faults.subList(12, 21)).allMatch(fault -> fault.kind() == Kind.UPGRADE);
    }

    @Test
    void upgradesAFrontLastAndBeforeAnyPlannedFault() {
        FaultSchedule schedule = new FaultSchedule(3, 2, Replication.NONE, true);
        List<Fault> upgrade = schedule.make(7, HOUR_MILLIS, 5_000, EnumSet.of(Kind.UPGRADE, Kind.GO_BACK));

        assertThat(upgrade).hasSize(6 + 6 + 9 + 1);
        assertThat(upgrade).filteredOn(fault -> fault.family().equals("front")).containsExactly(upgrade.getLast());
        assertThat(schedule.withPlanned(upgrade, 7, HOUR_MILLIS, 5_000, FaultSchedule.PLANNED))
                .startsWith(upgrade.toArray(Fault[]::new))
                .hasSizeGreaterThan(upgrade.size());
    }

    @Test
    void onlyBehindAFrontMustClientsNotNoticeAGatewaysChangeOfRelease() {
        List<Fault> faults = new FaultSchedule(1, 1, Replication.NONE, true)
                .make(7, 1_000, 5_000, EnumSet.of(Kind.UPGRADE, Kind.GO_BACK));

        assertThat(faults)
                .filteredOn(fault -> fault.isPlanned(true))
                .extracting(Fault::type)
                .containsExactly("upgrade gateway", "go-back gateway", "upgrade gateway", "upgrade gateway");
        assertThat(faults).noneMatch(fault -> fault.isPlanned(false));
    }

    @Test
    void aRestartOfAnUpgradeOverlapsWithNothing() {
        Fault upgrade = new Fault(1, 0, 0, Kind.UPGRADE, "meta-next", 0, 0);
        assertThat(upgrade.waitsFor(List.of())).isFalse();
        assertThat(upgrade.waitsFor(List.of(fault("gateway-1")))).isTrue();
        assertThat(fault("gateway-1").waitsFor(List.of(upgrade))).isTrue();
        assertThat(fault("gateway-1").waitsFor(List.of(fault("broker-1")))).isFalse();
        assertThat(fault("gateway-1").waitsFor(List.of(fault("gateway-2")))).isTrue();
        assertThat(fault("gateway-1").waitsFor(List.of(fault("broker-1"), fault("names-1"))))
                .isTrue();
    }

    @Test
    void neverHitsBothReplicasInControllerMode() {
        assertThat(new FaultSchedule(3, 2, Replication.CONTROLLER, false)
                        .make(7, HOUR_MILLIS, 5_000, EnumSet.of(Kind.KILL)))
                .extracting(Fault::target)
                .contains(Targets.REPLICA)
                .doesNotContain("slave-1");
        assertThat(fault(Targets.REPLICA).waitsFor(List.of(fault("broker-1")))).isTrue();
    }

    @Test
    void aBrokerThatOnlyRefusesMessagesExplainsNoDuplicate() {
        assertThat(Stream.of(Kind.KILL, Kind.FAILOVER, Kind.STARVE, Kind.READ_ONLY, Kind.FULL_DISK)
                        .filter(kind -> new Fault(1, 0, 1, kind, "broker-1", 0, 0).failsBroker()))
                .containsExactly(Kind.KILL, Kind.FAILOVER, Kind.STARVE);
    }

    /** Reports name a seed, to repeat their run with a later build. */
    @Test
    void aSeedKeepsItsFaults() throws UsageException {
        Set<Kind> usual = FaultTest.kinds(Options.of("faults"));
        assertThat(SCHEDULE.make(314_159, 120_000, 12_000, usual))
                .extracting(fault -> fault.atMillis() / 1_000 + " s: " + fault + " for " + fault.lastsMillis() + " ms")
                .containsExactly(
                        "9 s: pause meta-follower for 10764 ms",
                        "21 s: cut gateway-2>broker-1 for 7428 ms",
                        "40 s: pause gateway-3 for 7135 ms",
                        "53 s: cut gateway-2>broker-1 for 2300 ms",
                        "77 s: kill meta-leader for 9639 ms",
                        "91 s: kill gateway-2 for 6165 ms",
                        "113 s: slow gateway-2>broker-1 by 295 ms, 205465 B/s for 1698 ms");
    }
}
