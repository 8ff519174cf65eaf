// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ComparisonsTest {

    private final Comparisons comparisons = new Comparisons();
    private final NavigableMap<Long, Long> own = new TreeMap<>(Map.of(10L, 1L, 20L, 2L));

    ComparisonsTest() {
        comparisons.keepOnly(List.of("b", "c"));
    }

    @Test
    void membersWithoutACommonIndexRaiseNoAlarm() {
        comparisons.compare("b", own, Map.of()); // as an earlier release answers
        comparisons.compare("c", own, Map.of(30L, 3L));

        assertThat(comparisons.problem()).isEmpty();
    }

    @Test
    void differenceStaysUntilANewerChecksumIsEqual() {
        comparisons.compare("b", own, Map.of(10L, 9L));
        comparisons.compare("b", own, Map.of());
        assertThat(comparisons.differing()).containsExactly("b");
        assertThat(comparisons.differsFromMost()).isFalse();

        comparisons.compare("b", own, Map.of(10L, 9L, 20L, 2L));
        assertThat(comparisons.differing()).isEmpty();
    }

    @Test
    void isOutvotedOnlyByMembersThatAgree() {
        comparisons.compare("b", own, Map.of(20L, 8L));
        comparisons.compare("c", own, Map.of(20L, 9L));
        assertThat(comparisons.differsFromMost()).isTrue();
        assertThat(comparisons.isOutvoted()).isFalse();

        comparisons.compare("c", own, Map.of(20L, 8L));
        assertThat(comparisons.isOutvoted()).isTrue();
    }
}
