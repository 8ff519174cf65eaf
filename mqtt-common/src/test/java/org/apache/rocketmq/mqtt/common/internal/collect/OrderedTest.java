// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.collect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OrderedTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 32, 33, 100})
    void aCopyKeepsTheOrderAndCannotChange(int size) {
        Map<String, Integer> original = new LinkedHashMap<>();
        for (int i = size; i > 0; i--) {
            original.put("key" + i, i);
        }

        Map<String, Integer> copy = Ordered.copyOf(original);
        Map<String, Integer> visited = new LinkedHashMap<>();
        copy.forEach(visited::put);

        assertThat(original).isEqualTo(copy).hasSameHashCodeAs(copy).containsExactlyEntriesOf(visited);
        assertThat(copy.keySet()).containsExactlyElementsOf(original.keySet());
        assertThat(Ordered.copyOf(original.values())).containsExactlyElementsOf(original.values());
        assertThatThrownBy(copy::clear).isInstanceOf(UnsupportedOperationException.class);
        original.put("later", 0);
        assertThat(copy.containsKey("later")).isFalse();
    }
}
