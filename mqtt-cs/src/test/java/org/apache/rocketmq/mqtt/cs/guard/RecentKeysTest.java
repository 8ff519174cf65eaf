// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RecentKeysTest {

    private final RecentKeys<String> keys = new RecentKeys<>(10);

    @Test
    void keepsTheLatestKeysAndForgetsOldOnes() {
        for (long key = 0; key < 100; key++) {
            keys.put(key, "value");
            assertThat(LongStream.rangeClosed(Math.max(0, key - 9), key)).allMatch(keys::contains);
            assertThat(keys.contains(key - 20)).isFalse();
        }
    }

    @Test
    void doesNotBringAnOldValueBack() {
        LongStream.range(0, 10).forEach(key -> keys.put(key, "old"));
        keys.put(3, "new");

        assertThat(keys.remove(3)).isEqualTo("new");
        assertThat(keys.remove(3)).isNull();
        assertThat(keys.remove(4)).isEqualTo("old");
    }
}
