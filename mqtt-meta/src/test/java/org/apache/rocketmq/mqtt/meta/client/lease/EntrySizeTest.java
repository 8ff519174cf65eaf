// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EntrySizeTest {
    private static final Duration ONE_COMMAND = Duration.ofNanos(200_000);

    /** With full entries, six gateways would make each query wait for five seconds. */
    @ParameterizedTest
    @ValueSource(ints = {2, 6, 19})
    void theEntriesOfAllBusyGatewaysFillOneRound(int count) {
        List<EntrySize> gateways = Stream.generate(EntrySize::new).limit(count).toList();
        Duration round = Duration.ZERO;
        for (int i = 0; i < 20; i++) {
            round = ONE_COMMAND.multipliedBy(
                    gateways.stream().mapToInt(EntrySize::commands).sum());
            assertThat(round).isLessThanOrEqualTo(EntrySize.ROUND);
            for (EntrySize gateway : gateways) {
                gateway.onAnswer(gateway.commands(), round.toNanos());
            }
        }
        assertThat(round).isCloseTo(EntrySize.ROUND, Duration.ofMillis(10));
    }

    @Test
    void growsWhileEntriesAreFullAndBeginsAgainAfterASmallOne() {
        EntrySize size = new EntrySize();
        for (int expected : new int[] {512, 1_024, 2_048, 4_096, 4_096}) {
            size.onAnswer(size.commands(), 0);
            assertThat(size.commands()).isEqualTo(expected);
        }

        size.onAnswer(1, 0);

        assertThat(size.commands()).isEqualTo(EntrySize.FEWEST);
    }
}
