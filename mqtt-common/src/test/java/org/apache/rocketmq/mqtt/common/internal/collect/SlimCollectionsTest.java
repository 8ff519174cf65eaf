// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares them with the collections of the JDK, at sizes around 0, 1 and 2. */
final class SlimCollectionsTest {
    private final Random random = new Random(1);

    @Test
    void aQueueBehavesLikeAnArrayDeque() {
        Queue<Integer> slim = new SlimQueue<>();
        Queue<Integer> usual = new ArrayDeque<>();
        for (int i = 0; i < 5_000; i++) {
            Integer value = random.nextInt(3);
            switch (random.nextInt(5)) {
                case 0 -> assertThat(slim.poll()).isEqualTo(usual.poll());
                case 1 -> assertThat(slim.remove(value)).isEqualTo(usual.remove(value));
                case 2 -> assertThat(slim.removeIf(value::equals)).isEqualTo(usual.removeIf(value::equals));
                default -> assertThat(slim.add(value)).isEqualTo(usual.add(value));
            }
            assertThat(slim).containsExactlyElementsOf(usual);
            assertThat(slim.size()).isEqualTo(usual.size());
            assertThat(slim.isEmpty()).isEqualTo(usual.isEmpty());
        }
    }

    @Test
    void aMapBehavesLikeAHashMap() {
        Map<Integer, Integer> slim = Map.of();
        Map<Integer, Integer> usual = new HashMap<>();
        for (int i = 0; i < 5_000; i++) {
            int key = random.nextInt(3);
            if (random.nextBoolean()) {
                slim = SlimMaps.put(slim, key, i);
                usual.put(key, i);
            } else {
                slim = SlimMaps.remove(slim, key);
                usual.remove(key);
            }
            assertThat(slim).isEqualTo(usual);
        }
    }
}
