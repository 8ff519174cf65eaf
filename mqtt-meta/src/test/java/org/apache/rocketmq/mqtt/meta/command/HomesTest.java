// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.junit.jupiter.api.Test;

final class HomesTest {

    private static final List<ClientId> FLEET = IntStream.range(0, 20_000)
            .mapToObj(i -> new ClientId("device-" + i))
            .toList();

    @Test
    void theFurtherGroupsGetEqualSharesAndTheRootNone() {
        Map<Integer, Long> shares =
                FLEET.stream().collect(Collectors.groupingBy(client -> Homes.of(client, 11), Collectors.counting()));

        assertThat(shares).hasSize(10).doesNotContainKey(Homes.ROOT);
        assertThat(shares.values()).allMatch(share -> share > 1_800 && share < 2_200);
        assertThat(Homes.of(new ClientId("$share/g/t"), 11)).isEqualTo(Homes.ROOT);
    }

    @Test
    void aClientMovesOnlyToANewGroup() {
        for (ClientId client : FLEET.subList(0, 500)) {
            for (int groups = 1; groups < Homes.MOST_GROUPS; groups++) {
                assertThat(Homes.of(client, groups + 1)).isIn(Homes.of(client, groups), groups);
            }
        }
    }

    @Test
    void theTopicsOfADeviceHaveOneHome() {
        List<Integer> homes = Homes.upTo("v1/fleet/d17", Homes.MOST_GROUPS);

        assertThat(List.of("v1/fleet/d17/a/2", "v1/fleet/d17/", "v1/fleet/d17/#", "v1/fleet/d17/+/state"))
                .allMatch(filter -> Homes.upTo(filter, Homes.MOST_GROUPS).equals(homes));
        assertThat(Homes.upTo("v1/fleet/d18", Homes.MOST_GROUPS)).isNotEqualTo(homes);
        assertThat(List.of("#", "v1/#", "v1/+/d17/state", "v1/fleet/+"))
                .allMatch(filter -> Homes.upTo(filter, Homes.MOST_GROUPS).isEmpty());
        assertThat(Homes.upTo("$SYS/#", Homes.MOST_GROUPS)).containsExactly(Homes.ROOT);
    }

    @Test
    void homesNeverChange() {
        assertThat(Homes.upTo(new ClientId("device-1"), Homes.MOST_GROUPS)).containsExactly(0, 1, 10, 20, 28, 29);
    }

    @Test
    void anEpochNamesItsGroup() {
        for (int group = 0; group < Homes.MOST_GROUPS; group++) {
            long first = Homes.nextEpoch(Homes.firstEpoch(group), group);
            long second = Homes.nextEpoch(first, group);

            assertThat(List.of(first, second))
                    .doesNotHaveDuplicates()
                    .isSorted()
                    .map(Homes::ofEpoch)
                    .containsOnly(group);
        }
    }
}
