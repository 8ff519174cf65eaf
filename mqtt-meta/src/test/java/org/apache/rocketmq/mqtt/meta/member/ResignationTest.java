// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.host.ManualHost;
import org.junit.jupiter.api.Test;

final class ResignationTest {

    private static final PartitionView WELL = view(new DiskDelay(3, 3, false));
    private static final PartitionView SICK = view(new DiskDelay(3_000, 3_000, true));

    private final ManualHost host = new ManualHost();
    private final Resignation resignation = new Resignation(host);

    private static PartitionView view(DiskDelay own) {
        return new PartitionView(
                "a",
                3,
                Map.of(
                        "a",
                        report(own),
                        "b",
                        report(new DiskDelay(1, 1, false)),
                        "c",
                        report(new DiskDelay(2, 2, false))),
                Set.of());
    }

    private static MemberReport report(DiskDelay disk) {
        return new MemberReport(DiskRoom.Level.AMPLE, disk, true, Set.of(), Map.of());
    }

    private Optional<String> checkAfter(Duration time, long term, PartitionView view) {
        host.pass(time);
        return resignation.check(term, view);
    }

    @Test
    void onlyALeaderThatIsNotNewGivesWay() {
        assertThat(checkAfter(Resignation.REST, -1, SICK)).isEmpty();
        assertThat(checkAfter(Resignation.REST, 1, SICK)).isEmpty();
        assertThat(checkAfter(Resignation.FIRST_PAUSE, 1, WELL)).isEmpty();
        assertThat(resignation.isResting()).isFalse();

        assertThat(checkAfter(Duration.ZERO, 1, SICK)).contains("b");
    }

    @Test
    void aMemberThatHasGivenWayRests() {
        checkAfter(Duration.ZERO, 1, SICK);
        checkAfter(Resignation.FIRST_PAUSE, 1, SICK);

        checkAfter(Resignation.REST.minusMillis(1), -1, WELL);
        assertThat(resignation.isResting()).isTrue();
        checkAfter(Duration.ofMillis(1), -1, WELL);
        assertThat(resignation.isResting()).isFalse();
    }

    @Test
    void attemptsThatFailGoToEachCandidateAndBecomeRare() {
        List<String> attempts = new ArrayList<>();
        for (int second = 0; second < 200; second++) {
            String at = "@" + second;
            resignation.check(1, SICK).ifPresent(next -> attempts.add(next + at));
            host.pass(Duration.ofSeconds(1));
        }
        assertThat(attempts).containsExactly("b@2", "c@4", "b@8", "c@16", "b@32", "c@64", "b@124", "c@184");

        checkAfter(Duration.ZERO, 2, SICK);
        assertThat(checkAfter(Resignation.FIRST_PAUSE, 2, SICK)).contains("b");
    }
}
