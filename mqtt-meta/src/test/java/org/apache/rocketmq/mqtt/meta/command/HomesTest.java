// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HomesTest {

    private static final List<ClientId> FLEET = IntStream.range(0, 20_000)
            .mapToObj(i -> new ClientId("device-" + i))
            .toList();

    @Test
    void theFurtherPartitionsGetEqualSharesAndTheRootNone() {
        Map<Integer, Long> shares =
                FLEET.stream().collect(Collectors.groupingBy(client -> Homes.of(client, 11), Collectors.counting()));

        assertThat(shares).hasSize(10).doesNotContainKey(Homes.ROOT);
        assertThat(shares.values()).allMatch(share -> share > 1_800 && share < 2_200);
        assertThat(Homes.of(new ClientId("$share/g/t"), 11)).isEqualTo(Homes.ROOT);
    }

    @Test
    void aClientMovesOnlyToANewPartition() {
        for (ClientId client : FLEET.subList(0, 500)) {
            for (int partitions = 1; partitions < Homes.MOST_PARTITIONS; partitions++) {
                assertThat(Homes.of(client, partitions + 1)).isIn(Homes.of(client, partitions), partitions);
            }
        }
    }

    @Test
    void theTopicsOfADeviceHaveOneHome() {
        List<Integer> homes = Homes.upTo("v1/fleet/d17", Homes.MOST_PARTITIONS);

        assertThat(List.of("v1/fleet/d17/a/2", "v1/fleet/d17/", "v1/fleet/d17/#", "v1/fleet/d17/+/state"))
                .allMatch(filter -> Homes.upTo(filter, Homes.MOST_PARTITIONS).equals(homes));
        assertThat(Homes.upTo("v1/fleet/d18", Homes.MOST_PARTITIONS)).isNotEqualTo(homes);
        assertThat(List.of("#", "v1/#", "v1/+/d17/state", "v1/fleet/+"))
                .allMatch(filter -> Homes.upTo(filter, Homes.MOST_PARTITIONS).isEmpty());
        assertThat(Homes.upTo("$SYS/#", Homes.MOST_PARTITIONS)).containsExactly(Homes.ROOT);
    }

    @Test
    void aTenantIsSpreadByItsLocalNames() {
        Tenant tenant = new Tenant("team7");
        int partitions = Homes.MOST_PARTITIONS;

        assertThat(FLEET.stream()
                        .map(client -> Homes.of(tenant.qualify(client), 11))
                        .distinct())
                .hasSize(10)
                .doesNotContain(Homes.ROOT);
        assertThat(Homes.upTo(tenant.qualify("v1/fleet/d17/#"), partitions))
                .isEqualTo(Homes.upTo(tenant.qualify("v1/fleet/d17/a/2"), partitions))
                .isNotEqualTo(Homes.upTo(tenant.qualify("v1/fleet/d18/a/2"), partitions));
        assertThat(List.of("#", "v1/#", "v1/fleet/+"))
                .allMatch(
                        filter -> Homes.upTo(tenant.qualify(filter), partitions).isEmpty());
        assertThat(Homes.upTo(tenant.qualify("$SYS/#"), partitions)).containsExactly(Homes.ROOT);
        assertThat(Homes.of(tenant.qualify(new ClientId("$share/g/t")), partitions))
                .isEqualTo(Homes.ROOT);
        assertThat(List.of("$", "$tenant:", "$tenant:team7", "$tenant:team7/")).noneMatch(Homes::isOfRoot);
        assertThat(List.of("$share/", "$tenant:team7$")).allMatch(Homes::isOfRoot);
    }

    @Test
    void homesNeverChange() {
        assertThat(Homes.upTo(new ClientId("device-1"), Homes.MOST_PARTITIONS)).containsExactly(0, 1, 10, 20, 28, 29);
    }

    @ParameterizedTest
    @ValueSource(ints = {2027, 2096, 2097, 2113, 2141})
    void epochsOfTheClockStayAheadOfThoseThatAreUsed(int year) {
        long millis = Instant.parse(year + "-01-01T00:00:00Z").toEpochMilli();

        assertThat(Homes.epochAt(millis + 1_000, 1) - Homes.epochAt(millis, 1))
                .isGreaterThan(1_700L * Homes.MOST_PARTITIONS);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1L << 41, (1L << 52) / 1_000 + 1, 1L << 43, Long.MAX_VALUE})
    void epochsOfAnyClockNameTheirPartitionAndFitIntoJson(long millis) {
        for (int partition : List.of(Homes.ROOT, 1, Homes.MOST_PARTITIONS - 1)) {
            long epoch = Homes.nextEpoch(Homes.epochAt(millis, partition) + (1L << 46), partition);

            assertThat(Homes.ofEpoch(epoch)).isEqualTo(partition);
            assertThat(epoch).isBetween(1L, 1L << 53);
        }
    }

    @Test
    void anEpochNamesItsPartition() {
        for (int partition = 0; partition < Homes.MOST_PARTITIONS; partition++) {
            long first = Homes.nextEpoch(Homes.firstEpoch(partition), partition);
            long second = Homes.nextEpoch(first, partition);

            assertThat(List.of(first, second))
                    .doesNotHaveDuplicates()
                    .isSorted()
                    .map(Homes::ofEpoch)
                    .containsOnly(partition);
        }
    }
}
