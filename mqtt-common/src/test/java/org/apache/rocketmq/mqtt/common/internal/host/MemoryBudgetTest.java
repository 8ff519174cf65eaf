// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {
    private static final int MB = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(5 * MB, new CountingMeters());
    private final List<String> evicted = new ArrayList<>();

    private MemoryBudget.Entry add(String name, int bytes) {
        MemoryBudget.Entry entry = budget.newEntry(() -> evicted.add(name));
        entry.resize(bytes);
        budget.trim();
        return entry;
    }

    @Test
    void keepsTheEntryOfAClientThatReads() {
        add("first", MB);
        MemoryBudget.Entry read = add("read", MB);
        for (int i = 0; i < 20; i++) {
            read.touch();
            add("stalled", MB);
        }
        assertThat(evicted).hasSize(17).doesNotContain("read");
        assertThat(budget.used()).isEqualTo(5 * MB);
    }

    @Test
    void bytesThatCannotBeEvictedLeaveAFifthToTheCache() {
        budget.add(Use.SOCKETS, 10 * MB);
        List.of("a", "b", "c").forEach(name -> add(name, MB / 2));
        assertThat(evicted).containsExactly("a");
    }

    @Test
    void holdersGetLessAsTheirUseFills() {
        assertThat(budget.allowance(Use.SOCKETS)).isEqualTo(16 << 10);
        budget.add(Use.SOCKETS, MB);
        assertThat(budget.allowance(Use.SOCKETS)).isEqualTo(MemoryBudget.MIN_ALLOWANCE);
        assertThat(budget.allowance(Use.SESSIONS)).isEqualTo(16 << 10);
    }

    @Test
    void keepsOneMessageThatIsLargerThanTheLimit() {
        add("small", 1);
        MemoryBudget.Entry large = add("large", 6 * MB);
        assertThat(evicted).containsExactly("small");
        large.resize(0);
        assertThat(budget.used()).isZero();
    }
}
